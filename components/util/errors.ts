import { markAsRunError } from "../pulumiErrors";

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
    markAsRunError(this);
  }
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
