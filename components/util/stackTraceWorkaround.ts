/**
 * Corrects the Pulumi SDK's paths in the stack traces of an error and its causes. The SDK's source maps omit the package name
 * ("node_modules/@pulumi/output.ts"). Pulumi prints errors with `util.inspect(error, { colors: true })`, which loops on such a
 * path until Node.js runs out of memory.
 */
export function repairStackTrace(error: unknown): void {
  const seen = new Set<Error>();
  for (
    let current = error;
    current instanceof Error && !seen.has(current);
    current = current.cause
  ) {
    seen.add(current);
    current.stack = current.stack?.replaceAll(
      /(node_modules[\\/]@pulumi)([\\/])(?=[^\\/\n]*$)/gm,
      "$1$2pulumi$2",
    );
  }
}
