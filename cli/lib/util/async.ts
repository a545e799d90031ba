import { setTimeout } from "node:timers/promises";

/** The answer, or the other one if it fails or takes more than so many seconds. */
export function inTime<T, Other>(answer: Promise<T>, seconds: number, other: Other) {
  const late = setTimeout(seconds * 1000, other, { ref: false });
  return Promise.race([answer.catch(() => other), late]);
}
