const known = new WeakSet();

/**
 * Lets Pulumi print the errors of this program. Its source maps name a file "node_modules/@pulumi/output.ts", whose package Node
 * searches for ever when it colours a stack: `up` took all memory, and never said what was wrong.
 */
export function keepStacksReadable(): void {
  // Without Pulumi's own listener, another one would hide the error.
  if (known.has(process) || process.listenerCount("uncaughtException") === 0) return;
  known.add(process);
  process.prependListener("uncaughtException", (error: unknown) => {
    if (error instanceof Error) error.stack = readableStack(error.stack);
  });
}

/** A stack in which each file of a package is in the package's folder. */
export function readableStack(stack = ""): string {
  return stack.replaceAll(/(node_modules[\\/]@pulumi)([\\/])(?=[^\\/\n]*$)/gm, "$1$2pulumi$2");
}

/**
 * Corrects the Pulumi SDK's paths in the stack traces of an error and its causes. The SDK's source maps omit the package name
 * ("node_modules/@pulumi/output.ts"). Pulumi prints errors with `util.inspect(error, { colors: true })`, which loops on such a
 * path until Node.js runs out of memory.
 */
export function repairStackTrace(error: unknown): void {
  if (!(error instanceof Error)) return;
  error.stack = readableStack(error.stack);
  repairStackTrace(error.cause);
}
