import { setTimeout } from "node:timers/promises";

/** The time between two checks in milliseconds, or a function that waits. */
type Interval = number | (() => Promise<unknown>);

/** Calls `check` until it returns anything but undefined, and returns that value. Has no timeout. */
export async function poll<T>(interval: Interval, check: () => Promise<T | undefined>): Promise<T> {
  for (;;) {
    const result = await check();
    if (result !== undefined) return result;
    await (typeof interval === "number" ? setTimeout(interval) : interval());
  }
}

/** Calls `check`, at least once, until it returns a truthy value. Returns that value, or undefined after `seconds`. */
export async function pollUntil<T>(
  seconds: number,
  intervalMs: number,
  check: () => Promise<T> | T,
) {
  const deadline = Date.now() + seconds * 1000;
  const result = await poll(intervalMs, async () => {
    const value = await check();
    if (value) return value;
    return Date.now() < deadline ? undefined : null;
  });
  return result ?? undefined;
}
