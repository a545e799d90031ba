import { hash } from "node:crypto";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import {
  buildObjectMetadata,
  getCommonName,
  getObjectAnnotations,
  type IssuerSettings,
  KeyAlgorithm,
  getReplaceableOptions,
  type Scope,
} from "../kubernetes";
import type { Addresses } from "../network";
import { shell } from "../util";
import { mergeHooks, onFailure } from "../validation";
import {
  type CertificateNames,
  getCertificateNames,
  type TlsNetworkSettings,
} from "./certificateNames";
import {
  caValidityDays,
  type Certificate,
  type SelfSignedSettings,
  type TlsSettings,
} from "./settings";

/** Creates the certificate from its configured source, unless the user supplies a Secret. */
export function createCertificate(
  scope: Scope,
  tls: TlsSettings,
  settings: TlsNetworkSettings,
  addresses: Addresses,
): Certificate {
  const { certificateSecret, issuer, selfSigned, timeoutSeconds } = tls;
  const authority = pulumi.output("");
  if (certificateSecret !== undefined) {
    return { secretName: certificateSecret, caCertificate: authority };
  }
  const names = getCertificateNames(settings, addresses);
  const secretName = `${scope.name}-tls`;
  if (issuer !== undefined) {
    const certificate = createCertManagerCertificate(scope, secretName, {
      issuer,
      names,
      timeoutSeconds,
    });
    return { secretName, resources: [certificate], caCertificate: authority };
  }
  return selfSigned === undefined
    ? { caCertificate: authority }
    : createSelfSigned(scope, secretName, selfSigned, names);
}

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
function createCertManagerCertificate(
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

// Clients have supported P-256 since 2014, and it costs the front-end a tenth of the CPU time of RSA.
const keyArgs: tls.PrivateKeyArgs = { algorithm: "ECDSA", ecdsaCurve: "P256" };

/** Creates a long-lived CA, and a server certificate that the pods renew with the CA's key. */
function createSelfSigned(
  scope: Scope,
  resource: string,
  { validityDays }: SelfSignedSettings,
  names: CertificateNames,
): Certificate {
  const { name, opts } = scope;
  const caSecretName = `${resource}-ca`;
  const ca = createCa(caSecretName, name, opts);
  const { privateKeyPem } = new tls.PrivateKey(resource, keyArgs, opts);
  const subject = { commonName: name };
  const request = new tls.CertRequest(resource, { privateKeyPem, subject, ...names }, opts);
  const args = {
    certRequestPem: request.certRequestPem,
    caPrivateKeyPem: ca.privateKeyPem,
    caCertPem: ca.certPem,
    allowedUses: ["digital_signature", "server_auth"],
    validityPeriodHours: validityDays * 24,
    earlyRenewalHours: validityDays * 8,
  };
  const certificate = new tls.LocallySignedCert(resource, args, opts);
  const caCertificate = pulumi.unsecret(ca.certPem);
  const resources = [
    createTlsSecret(scope, resource, {
      "tls.crt": certificate.certPem,
      "tls.key": privateKeyPem,
      "ca.crt": caCertificate,
    }),
    createTlsSecret(scope, caSecretName, { "tls.crt": caCertificate, "tls.key": ca.privateKeyPem }),
  ];
  return { secretName: resource, caSecretName, resources, caCertificate };
}

// The Secret has a fixed name, so that a running pod receives a new certificate. New content replaces the Secret, and
// Pulumi would then replace every resource that uses one of its outputs, so pods refer to the name as a plain string.
function createTlsSecret(
  scope: Scope,
  resource: string,
  stringData: Record<string, pulumi.Input<string>>,
): k8s.core.v1.Secret {
  const metadata = buildObjectMetadata(resource, scope);
  const args = { metadata, type: "kubernetes.io/tls", stringData };
  return new k8s.core.v1.Secret(resource, args, getReplaceableOptions(scope));
}

function createCa(
  resource: string,
  name: string,
  opts: pulumi.CustomResourceOptions,
): Record<"certPem" | "privateKeyPem", pulumi.Output<string>> {
  const { privateKeyPem, publicKeyPem } = new tls.PrivateKey(resource, keyArgs, opts);
  // Trust stores confuse CAs that have the same name.
  const id = publicKeyPem.apply((key) => hash("sha256", key).slice(0, 8));
  const args: tls.SelfSignedCertArgs = {
    privateKeyPem,
    isCaCertificate: true,
    setSubjectKeyId: true,
    allowedUses: ["cert_signing", "crl_signing"],
    subject: { commonName: pulumi.interpolate`OpenNebula ${name} ${id}` },
    validityPeriodHours: caValidityDays * 24,
    earlyRenewalHours: 730 * 24,
  };
  // An existing CA keeps its name, because clients trust it under that name.
  const { certPem } = new tls.SelfSignedCert(resource, args, {
    ...opts,
    ignoreChanges: ["subject"],
  });
  return { certPem, privateKeyPem };
}
