import { setTimeout } from "node:timers/promises";
import { CodedError } from "../../../components/util";

export { pollUntil } from "../../../components/util";

/** Resolves to the result of `promise`, or to `fallback` if it rejects or takes longer than `seconds`. */
export function withTimeoutFallback<T, Fallback>(
  promise: Promise<T>,
  seconds: number,
  fallback: Fallback,
) {
  const timeout = setTimeout(seconds * 1000, fallback, { ref: false });
  return Promise.race([promise.catch(() => fallback), timeout]);
}

/** Awaits `promise`, or rejects with the code "Timeout" as soon as `signal` aborts. */
export function rejectOnTimeout<T>(promise: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const onAbort = (): void => {
      reject(new CodedError("Timeout", "no response within the time limit"));
    };
    if (signal.aborted) onAbort();
    signal.addEventListener("abort", onAbort);
    void promise.then(resolve, reject).finally(() => {
      signal.removeEventListener("abort", onAbort);
    });
  });
}

/** Awaits `promise`, calling `onTick` with the elapsed seconds at each interval until it settles. */
export async function withHeartbeat<T>(
  promise: Promise<T>,
  onTick: (seconds: number) => void,
  intervalSeconds = 20,
): Promise<T> {
  const startedAt = performance.now();
  const timer = setInterval(() => {
    onTick(Math.round((performance.now() - startedAt) / 1000));
  }, intervalSeconds * 1000);
  try {
    return await promise;
  } finally {
    clearInterval(timer);
  }
}

/** Resolves to true if `promise` is fulfilled, and to false if it is rejected. */
export function succeeds(promise: Promise<unknown>): Promise<boolean> {
  return promise.then(() => true).catch(() => false);
}
