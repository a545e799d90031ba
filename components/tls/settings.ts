import { isIP } from "node:net";
import type * as pulumi from "@pulumi/pulumi";
import { type Issuer, type IssuerSettings, resolveIssuer } from "../kubernetes";
import {
  checkFields,
  getIfKnown,
  isDnsName,
  objectNameRule,
  type Problems,
  type Rule,
  wholeNumberRule,
  type WithDefaults,
} from "../validation";

/** Validity of the generated CA: 20 years, because a new CA would have to be distributed to all clients. */
export const caValidityDays = 7300;

// Apple's systems reject a certificate that is valid for more than 825 days.
const defaultValidityDays = 730;

/** A certificate that the component issues with a generated CA. */
export interface SelfSigned {
  /**
   * Validity of the certificate in days, from 1 to 7300. In the last third of that period, the front-end renews the
   * certificate with the same CA. Apple's systems accept at most 825. Default: 730.
   */
  validityDays?: number;
}

/**
 * TLS 1.2 and 1.3 on all client ports. XML-RPC, gRPC, Sunstone and OneFlow keep their port numbers and accept only TLS.
 * OneGate also accepts HTTP. Set at most one certificate source: `selfSigned`, `certificateSecret` or `issuer`. A new
 * certificate takes effect without a restart.
 */
export interface Tls {
  /** Set to false to serve all ports without TLS, so that passwords cross the network unencrypted. Default: true. */
  enabled?: boolean;
  /**
   * Issue the certificate with a generated CA, as without any source. The `caCertificate` output contains the CA's
   * certificate. If this is set, `providerConfig` requires that the workstation trusts that CA.
   */
  selfSigned?: SelfSigned;
  /** Name of a kubernetes.io/tls Secret in the namespace. You create and renew the Secret. */
  certificateSecret?: pulumi.Input<string>;
  /** cert-manager issuer that issues and renews the certificate. */
  issuer?: Issuer;
  /**
   * Additional DNS names and IP addresses for the certificate, such as those of the nodes. Unless `publicNames` is set,
   * it always includes `hostname`, the host of `publicUrl`, the load balancer's address, `expose.externalIPs` and the
   * in-cluster names. Conflicts with `certificateSecret`. Default: none.
   */
  names?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Request from `issuer` only the host of `publicUrl`, `hostname` if it is a public DNS name, and `names`. Required
   * for a public CA such as Let's Encrypt (ACME), which rejects in-cluster names. Clients in the cluster must then
   * connect to the public name. Default: false.
   */
  publicNames?: boolean;
  /**
   * Seconds that `up` waits for the first certificate from `issuer`, from 10 to 3600. Default: 60; 300 with
   * `publicNames`.
   */
  timeoutSeconds?: number;
}

export type SelfSignedSettings = Required<SelfSigned>;
export interface TlsSettings extends WithDefaults<Tls, "names" | "publicNames" | "timeoutSeconds"> {
  readonly selfSigned?: SelfSignedSettings;
  /** True if the user has chosen no certificate source, so that no client can be expected to trust the CA. */
  readonly hasDefaultSource: boolean;
  readonly issuer?: IssuerSettings;
}

/** The front-end's TLS certificate, stored in a Secret. */
export interface Certificate {
  /** Name of the Secret; undefined without TLS. */
  readonly secretName?: pulumi.Input<string>;
  /** Name of the Secret with the generated CA's key; undefined for any other source. */
  readonly caSecretName?: string;
  /** Resources that must exist before the pods start. */
  readonly resources?: readonly pulumi.Resource[];
  /** PEM certificate of the generated CA, or "" if there is none. */
  readonly caCertificate: pulumi.Output<string>;
}

const sources = ["selfSigned", "certificateSecret", "issuer"] as const;

/** Validates `tls` and applies defaults. Returns undefined if TLS is disabled, as it is by default inside the cluster. */
export function resolveTls(
  problems: Problems,
  input: Tls | undefined,
  isExternal: boolean,
): TlsSettings | undefined {
  const tls = input ?? { enabled: isExternal };
  if (tls.enabled === false) return undefined;
  const present = sources.filter((source) => tls[source] !== undefined);
  if (present.length > 1) {
    const violation = `has several certificate sources (${present.join(", ")}). Set only one.`;
    problems.addWithoutValue("tls", violation, "Conflict");
  }
  const hasDefaultSource = present.length === 0;
  const selfSigned = hasDefaultSource ? {} : tls.selfSigned;
  const { certificateSecret, issuer, names = [], publicNames = false } = tls;
  if (certificateSecret !== undefined && getIfKnown(names)?.length !== 0) {
    const violation = "has no effect on the certificate in `tls.certificateSecret`. Omit it.";
    problems.addWithoutValue("tls.names", violation, "Conflict");
  }
  if (publicNames && issuer === undefined) {
    problems.add(
      "tls.publicNames",
      true,
      "has no effect without `tls.issuer`. Omit it.",
      "Conflict",
    );
  }
  const settings = {
    enabled: true,
    timeoutSeconds: publicNames ? 300 : 60,
    ...tls,
    names,
    publicNames,
    hasDefaultSource,
    selfSigned: selfSigned && { validityDays: defaultValidityDays, ...selfSigned },
    issuer: issuer && resolveIssuer(problems, "tls.issuer", issuer),
  };
  return checkFields<TlsSettings>(problems, "tls", settings, {
    timeoutSeconds: wholeNumberRule("a valid timeout", 10, 3600, "seconds"),
    names: certificateNameRule,
    certificateSecret: objectNameRule,
    selfSigned: { validityDays: wholeNumberRule("a valid period", 1, caValidityDays, "days") },
  });
}

/** Accepts a DNS name, a wildcard name or an IP address. */
export const certificateNameRule: Rule<string> = (value) =>
  isIP(value) !== 0 || isDnsName(value.replace(/^\*\./, ""))
    ? undefined
    : 'must be a DNS name or an IP address without scheme or port, such as "cloud.example.net".';
