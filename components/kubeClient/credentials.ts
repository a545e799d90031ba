import { readFileSync } from "node:fs";
import { CodedError, getErrorMessage, tryOrUndefined } from "../util";
import type { UserEntry } from "./kubeconfig";
import type { StringFields } from "./stringFields";

/** The token or client certificate with which a request authenticates. */
export interface Credential {
  /** Value of the Authorization header. */
  readonly authorization?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
}

/** Provides the credential of a kubeconfig user. */
export interface Authenticator {
  getCredential(): Credential | Promise<Credential>;
  /** Records that the server accepted the credential. */
  accept?(): void;
  /** Handles a 401 response to a request that started at `startTime`. Returns true if a retry may succeed. */
  renew?(startTime: number): boolean;
}

type PemKey =
  | "certificate-authority"
  | "client-certificate"
  | "client-key"
  | "idp-certificate-authority";

/** Returns the PEM text that a kubeconfig entry holds in `KEY-data`, or in the file that `KEY` names. */
export function readPem(
  entry: StringFields<PemKey | `${PemKey}-data`>,
  key: PemKey,
): string | undefined {
  const data = entry[`${key}-data`];
  return data === undefined ? readFile(entry[key], key) : Buffer.from(data, "base64").toString();
}

function readFile(file: string | undefined, key: string): string | undefined {
  try {
    return file && readFileSync(file, "utf8");
  } catch (error) {
    const message = `The kubeconfig's ${key} can't be read (${getErrorMessage(error)}). Correct the path or its permissions.`;
    throw new CodedError("KubeconfigUnreadable", message, { cause: error });
  }
}

/** Reads a user's token, password or client certificate. Other processes may rotate the files at any time. */
export function readStaticCredential(user: UserEntry): Credential {
  const { token: inline, username, password = "" } = user;
  const readToken = () => readFile(user.tokenFile, "tokenFile")?.trim();
  const token = inline === undefined ? readToken() : tryOrUndefined(readToken) || inline;
  const cert = readPem(user, "client-certificate");
  return {
    authorization: token ? `Bearer ${token}` : username && formatBasicAuth(username, password),
    cert,
    key: cert && readPem(user, "client-key"),
  };
}

export function formatBasicAuth(username: string, password: string): string {
  return `Basic ${Buffer.from(`${username}:${password}`).toString("base64")}`;
}

/** Builds the headers with which a kubeconfig user impersonates another user. */
export function buildImpersonationHeaders(user: UserEntry): Record<string, string[]> {
  const escape = (key: string): string =>
    encodeURIComponent(key).replaceAll("(", "%28").replaceAll(")", "%29");
  const fields = Object.entries({
    User: user.as,
    Uid: user["as-uid"],
    Group: user["as-groups"],
    ...Object.fromEntries(
      Object.entries(user["as-user-extra"] ?? {}).map(([key, values]) => [
        `Extra-${escape(key)}`,
        values,
      ]),
    ),
  });
  const headers = fields.map(([name, field]): [string, string[]] => [
    `Impersonate-${name}`,
    // Node.js writes headers as Latin-1, and the server reads them as UTF-8.
    [field].flat().flatMap((value) => (value ? Buffer.from(value).toString("latin1") : [])),
  ]);
  return Object.fromEntries(headers.filter(([, values]) => values.length > 0));
}
