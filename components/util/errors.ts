/** Identifies the cause of an error in PascalCase, like a Kubernetes `reason`. Match this, never the message. */
export type ErrorCode = Capitalize<string>;

/** An expected error, with a message for the user and a code for callers and tests. */
export class CodedError extends Error {
  constructor(
    readonly code: ErrorCode,
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
    repairStackTrace(this);
    markAsRunError(this);
  }
}

/**
 * Makes Pulumi print only the message of an uncaught error, as it does for a `RunError`. The error keeps its class, and
 * the CLI needn't load the SDK.
 */
export function markAsRunError(error: Error): void {
  let { message } = error;
  Object.defineProperties(error, {
    __pulumiRunError: { value: true },
    message: {
      get: () => message,
      // The SDK adds this prefix once for each resource that uses a failed Output.
      set: (text: string) => {
        message = text.replace(/^error serializing property "[^"]*": /, "");
      },
    },
  });
}

/** Rejects an operation that would lose data or break a running front-end. */
export class GuardError extends CodedError {}

export function hasErrorCode(error: unknown, code: ErrorCode): error is CodedError {
  return error instanceof CodedError && error.code === code;
}

/** Returns the message of an error or of a WebSocket error event. */
export function getErrorMessage(error: unknown): string {
  const hasMessage = typeof error === "object" && error !== null && "message" in error;
  return String(hasMessage ? error.message : error);
}

/** Returns the result of `action`, or undefined if it throws. */
export function tryOrUndefined<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}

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
