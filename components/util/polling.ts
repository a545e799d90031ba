import { setTimeout } from "node:timers/promises";

/** Calls `check`, at least once, until it returns a truthy value. Returns that value, or undefined after `seconds`. */
export async function pollUntil<T>(
  seconds: number,
  intervalMs: number,
  check: () => Promise<T> | T,
) {
  const deadline = Date.now() + seconds * 1000;
  for (;;) {
    const result = await check();
    if (result) return result;
    if (Date.now() >= deadline) return undefined;
    await setTimeout(intervalMs);
  }
}
