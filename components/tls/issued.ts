import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import {
  commonNameOf,
  type IssuerSettings,
  KeyAlgorithm,
  objectAnnotations,
  objectMetadata,
  type Scope,
} from "../kubernetes";
import { shell } from "../util";
import { onFailure } from "../validation";
import type { CertificateNames } from "./names";

/** A certificate that an issuer is to make. */
export interface CertificateRequest {
  readonly issuer: IssuerSettings;
  readonly names: CertificateNames;
  /** Seconds until `up` fails without it. */
  readonly timeoutSeconds: number;
}

/** Spec of the Certificate that cert-manager is to make. */
export function certificateSpec(secretName: string, { issuer, names }: CertificateRequest) {
  const { name, kind, group, keyAlgorithm = KeyAlgorithm.ECDSA, commonName } = issuer;
  const isNamed = commonName !== undefined || keyAlgorithm === KeyAlgorithm.RSA;
  const size = keyAlgorithm === KeyAlgorithm.RSA ? 2048 : 256;
  return {
    secretName,
    ...(isNamed ? { commonName: names.dnsNames.apply((all) => commonNameOf(issuer, all)) } : {}),
    ...names,
    issuerRef: { name, kind, group },
    privateKey: { algorithm: keyAlgorithm, size, rotationPolicy: "Always" },
    usages: ["digital signature", "key encipherment", "server auth"],
  };
}

/** Makes cert-manager issue a certificate, and waits until its Secret exists. */
export function createIssued(
  scope: Scope,
  resource: string,
  request: CertificateRequest,
): pulumi.Resource {
  const { annotations: _own, ...metadata } = objectMetadata(resource, scope);
  const annotations = { ...objectAnnotations(scope), "pulumi.com/waitFor": "condition=Ready" };
  return new k8s.apiextensions.CustomResource(
    resource,
    {
      apiVersion: "cert-manager.io/v1",
      kind: "Certificate",
      metadata: { ...metadata, annotations },
      spec: certificateSpec(resource, request),
    },
    { ...scope.opts, ...waiting(scope, request) },
  );
}

function waiting(
  { name, namespace, opts: { hooks } }: Scope,
  { issuer, timeoutSeconds }: CertificateRequest,
): pulumi.CustomResourceOptions {
  const time = `${timeoutSeconds}s`;
  const told = onFailure(`${name}-tells-of-issuer`, () => {
    pulumi
      .output({ issuer, namespace })
      .apply((known) => pulumi.log.error(missingIssuer(known.issuer, known.namespace)));
  });
  const onError = [...(hooks?.onError ?? []), ...(told.onError ?? [])];
  return {
    customTimeouts: { create: time, update: time },
    ...(onError.length === 0 ? {} : { hooks: { ...hooks, onError } }),
  };
}

/** Advice for a certificate that cert-manager doesn't make in time. */
export function missingIssuer(
  { name, kind, group }: pulumi.Unwrap<IssuerSettings>,
  namespace: string,
): string {
  const place = kind === "Issuer" ? ` in the namespace ${namespace}` : "";
  return (
    `tls.issuer: cert-manager made no certificate by ${kind} "${name}" (${group}) in time. See whether it exists` +
    `${place} and is ready (\`${shell`kubectl get ${kind.toLowerCase()} ${name}`}\`), and \`kubectl describe certificaterequest\` ` +
    "for its reason; give `tls.timeoutSeconds` to one that takes long. A public authority such as Let's Encrypt needs " +
    '`tls.publicNames: true`, and Vault by default `tls.issuer.keyAlgorithm: "RSA"`.'
  );
}
