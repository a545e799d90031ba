// Verifies server certificates by the rules of Go, where they differ from those of Node.js.
import { readdirSync, readFileSync } from "node:fs";
import { isIP } from "node:net";
import { delimiter, join } from "node:path";
import tls from "node:tls";
import { CodedError, tryOrUndefined } from "../util";

/** The TLS settings of a kubeconfig, with certificates and keys in PEM format. */
export interface TlsSettings {
  /** Bundle of trusted certificates. Default: those of the operating system. */
  readonly ca?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  /** Name to send and verify instead of the host name. */
  readonly serverName?: string | undefined;
  readonly isInsecure?: boolean;
}

/** Returns a function that builds the TLS options for a connection to a host. */
export function prepareTls(
  { ca, cert, key, serverName, isInsecure = false }: TlsSettings,
  env: NodeJS.ProcessEnv,
): (host: string) => tls.ConnectionOptions {
  if (isInsecure && ca !== undefined) {
    throw new CodedError(
      "InvalidKubeconfig",
      "The kubeconfig's cluster has both a certificate authority and insecure-skip-tls-verify, which would ignore it. Remove one of the two.",
    );
  }
  const secureContext = tls.createSecureContext({
    ca: isInsecure ? [] : ca === undefined ? readSystemCertificates(env) : splitBundle(ca),
    ...(cert !== undefined && key !== undefined && { cert, key }),
    // Go trusts every certificate of the bundle, OpenSSL by default only a root.
    allowPartialTrustChain: true,
    // Go accepts the 1024-bit RSA keys that Node.js rejects by default.
    ciphers: `${tls.DEFAULT_CIPHERS}:@SECLEVEL=1`,
  });
  return (host) => {
    const name = serverName ?? host.replace(/^\[|\]$/g, "");
    return {
      secureContext,
      rejectUnauthorized: !isInsecure,
      servername: isIP(name) === 0 ? name : "",
      checkServerIdentity: (_, certificate) => tls.checkServerIdentity(name, certificate),
    };
  };
}

// Passed as one string, a bundle ends at its first invalid certificate. Go skips that one.
const findCertificates = (text: string): string[] =>
  text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];

function splitBundle(bundle: string): string[] {
  const certificates = findCertificates(bundle);
  if (certificates.length > 0) return certificates;
  throw new CodedError(
    "InvalidKubeconfig",
    "The kubeconfig's certificate authority contains no PEM certificate. Download the kubeconfig again.",
  );
}

const systemBundles = [
  "/etc/ssl/certs/ca-certificates.crt",
  "/etc/pki/tls/certs/ca-bundle.crt",
  "/etc/ssl/ca-bundle.pem",
  "/etc/ssl/cert.pem",
];

/** Returns the CAs of the operating system, which Node.js ignores, in addition to those of Node.js. */
function readSystemCertificates(env: NodeJS.ProcessEnv): string[] {
  const listFiles = (directory: string): string[] =>
    tryOrUndefined(() => readdirSync(directory).map((name) => join(directory, name))) ?? [];
  const files = [
    ...(env["SSL_CERT_FILE"] ? [env["SSL_CERT_FILE"]] : systemBundles),
    ...(env["SSL_CERT_DIR"]?.split(delimiter).flatMap(listFiles) ?? []),
    env["NODE_EXTRA_CA_CERTS"] ?? "",
  ];
  const bundles = files.map((file) => tryOrUndefined(() => readFileSync(file, "utf8")) ?? "");
  // macOS and Windows keep their CAs in a store.
  const store = process.platform === "linux" ? [] : tls.getCACertificates("system");
  return [...new Set([...bundles, ...store, ...tls.rootCertificates].flatMap(findCertificates))];
}
