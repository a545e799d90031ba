import { setTimeout } from "node:timers/promises";

/** Resolves to the result of `promise`, or to `fallback` if it rejects or takes longer than `seconds`. */
export function withTimeoutFallback<T, Fallback>(
  promise: Promise<T>,
  seconds: number,
  fallback: Fallback,
) {
  const timeout = setTimeout(seconds * 1000, fallback, { ref: false });
  return Promise.race([promise.catch(() => fallback), timeout]);
}
