/** Returns a value that a `before` hook sets, and throws if the hook hasn't run yet. */
export function requireInitialized<T>(value: T | undefined): T {
  if (value === undefined) throw new Error("The suite's before hook hasn't run");
  return value;
}
