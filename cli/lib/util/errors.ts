import { CodedError, getErrorMessage, tryOrUndefined } from "../../../components/util";

export { getErrorMessage, tryOrUndefined };

/** An invalid command line, configuration or precondition. The CLI prints the message and exits with 2. */
export class UsageError extends CodedError {
  override readonly name = "UsageError";
}

/** Returns the reason why a request failed, which `fetch` hides in the error's `cause`. */
export function getRequestErrorMessage(error: unknown): string {
  const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  // Take the first error of an AggregateError, which has one error for each IP address of the host name.
  const text = getErrorMessage(cause instanceof AggregateError ? cause.errors[0] : cause);
  const code = cause instanceof Error && "code" in cause ? String(cause.code) : "";
  return unknownIssuer.test(code)
    ? `${text}; if a TLS-inspecting proxy is in use, set NODE_EXTRA_CA_CERTS to its CA certificate`
    : text;
}

const unknownIssuer =
  /^(SELF_SIGNED_CERT_IN_CHAIN|DEPTH_ZERO_SELF_SIGNED_CERT|UNABLE_TO_(GET_ISSUER_CERT(_LOCALLY)?|VERIFY_LEAF_SIGNATURE))$/;
