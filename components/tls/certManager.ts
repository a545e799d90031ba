import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import {
  getCommonName,
  type IssuerSettings,
  KeyAlgorithm,
  getObjectAnnotations,
  buildObjectMetadata,
  type Scope,
} from "../kubernetes";
import { shell } from "../util";
import { mergeHooks, onFailure } from "../validation";
import type { CertificateNames } from "./certificateNames";

export interface CertificateRequest {
  readonly issuer: IssuerSettings;
  readonly names: CertificateNames;
  /** How long `up` waits for the certificate. */
  readonly timeoutSeconds: number;
}

export function buildCertificateSpec(secretName: string, { issuer, names }: CertificateRequest) {
  const { name, kind, group, keyAlgorithm = KeyAlgorithm.ECDSA, commonName } = issuer;
  const hasCommonName = commonName !== undefined || keyAlgorithm === KeyAlgorithm.RSA;
  const size = keyAlgorithm === KeyAlgorithm.RSA ? 2048 : 256;
  return {
    secretName,
    ...(hasCommonName
      ? { commonName: names.dnsNames.apply((dnsNames) => getCommonName(issuer, dnsNames)) }
      : {}),
    ...names,
    issuerRef: { name, kind, group },
    privateKey: { algorithm: keyAlgorithm, size, rotationPolicy: "Always" },
    usages: ["digital signature", "key encipherment", "server auth"],
  };
}

/** Creates a cert-manager Certificate, and waits until it is ready. */
export function createCertManagerCertificate(
  scope: Scope,
  resource: string,
  request: CertificateRequest,
): pulumi.Resource {
  const { name, namespace, opts } = scope;
  const annotations = { ...getObjectAnnotations(scope), "pulumi.com/waitFor": "condition=Ready" };
  const args = {
    apiVersion: "cert-manager.io/v1",
    kind: "Certificate",
    metadata: { ...buildObjectMetadata(resource, scope), annotations },
    spec: buildCertificateSpec(resource, request),
  };
  const explainTimeout = onFailure(`${name}-tells-of-issuer`, () => {
    pulumi
      .output({ issuer: request.issuer, namespace })
      .apply((resolved) =>
        pulumi.log.error(describeIssuerTimeout(resolved.issuer, resolved.namespace)),
      );
  });
  const timeout = `${request.timeoutSeconds}s`;
  return new k8s.apiextensions.CustomResource(resource, args, {
    ...opts,
    customTimeouts: { create: timeout, update: timeout },
    hooks: mergeHooks(opts.hooks, explainTimeout),
  });
}

/** Returns the error message for a certificate that cert-manager didn't issue in time. */
export function describeIssuerTimeout(
  { name, kind, group }: pulumi.Unwrap<IssuerSettings>,
  namespace: string,
): string {
  const location = kind === "Issuer" ? ` in namespace ${namespace}` : "";
  return (
    `tls.issuer: timed out waiting for a certificate from ${kind} "${name}" (${group}). Check that the issuer exists` +
    `${location} and is ready (\`${shell`kubectl get ${kind.toLowerCase()} ${name}`}\`), and run \`kubectl describe certificaterequest\` ` +
    "for the reason. For a slow issuer, raise `tls.timeoutSeconds`. A public CA such as Let's Encrypt requires " +
    '`tls.publicNames: true`, and Vault by default requires `tls.issuer.keyAlgorithm: "RSA"`.'
  );
}
