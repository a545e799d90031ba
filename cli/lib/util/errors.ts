import { CodedError } from "../../../components/util";

/** An invalid command line, configuration or precondition. The CLI prints the message and exits with 2. */
export class UsageError extends CodedError {
  override readonly name = "UsageError";
}

/** A `UsageError` that has no code yet. */
export class Failure extends UsageError {
  constructor(message: string, options?: ErrorOptions) {
    super("Unknown", message, options);
  }
}

/** The message of an error, or of the event with which a WebSocket fails. */
export function errorText(error: unknown): string {
  const hasMessage = typeof error === "object" && error !== null && "message" in error;
  return String(hasMessage ? error.message : error);
}

/** Reason why a request failed, which `fetch` hides in the cause of its error. */
export function requestErrorText(error: unknown): string {
  const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  // A name with several addresses has an error for each.
  const text = errorText(cause instanceof AggregateError ? cause.errors[0] : cause);
  const code = cause instanceof Error && "code" in cause ? String(cause.code) : "";
  return unknownIssuer.test(code)
    ? `${text}; if a proxy of your company opens TLS, name its certificate in NODE_EXTRA_CA_CERTS`
    : text;
}

const unknownIssuer =
  /^(SELF_SIGNED_CERT_IN_CHAIN|DEPTH_ZERO_SELF_SIGNED_CERT|UNABLE_TO_(GET_ISSUER_CERT(_LOCALLY)?|VERIFY_LEAF_SIGNATURE))$/;
