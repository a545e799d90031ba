import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import * as tls from "@pulumi/tls";
import { buildObjectMetadata, type Scope } from "../kubernetes";
import type { CertificateNames } from "./certificateNames";
import type { Certificate, SelfSignedSettings } from "./settings";

// Clients have supported P-256 since 2014, and it costs the front-end a tenth of the CPU time of RSA.
const keyArgs: tls.PrivateKeyArgs = { algorithm: "ECDSA", ecdsaCurve: "P256" };

/** Validity of the self-signed CA: 20 years, because a new CA would have to be distributed to all clients. */
const caValidityDays = 7300;

/** Creates a long-lived CA, and a renewable server certificate that the CA signs. */
export function createSelfSigned(
  scope: Scope,
  resource: string,
  { validityDays }: SelfSignedSettings,
  names: CertificateNames,
): Certificate {
  const { name, opts } = scope;
  const ca = createCa(`${resource}-ca`, name, validityDays, opts);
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
  const stringData = {
    "tls.crt": certificate.certPem,
    "tls.key": privateKeyPem,
    "ca.crt": caCertificate,
  };
  // The Secret has a fixed name, so that a running pod receives a renewed certificate. New content replaces the Secret,
  // and Pulumi would then replace every resource that uses one of its outputs, so the name is returned as a plain
  // string.
  const secretArgs = { metadata: buildObjectMetadata(resource, scope), type: "kubernetes.io/tls" };
  const secret = new k8s.core.v1.Secret(resource, { ...secretArgs, stringData }, opts);
  return { secretName: resource, certificate: secret, caCertificate };
}

function createCa(
  resource: string,
  name: string,
  validityDays: number,
  opts: pulumi.CustomResourceOptions,
): tls.SelfSignedCert {
  const { privateKeyPem } = new tls.PrivateKey(resource, keyArgs, opts);
  const args: tls.SelfSignedCertArgs = {
    privateKeyPem,
    isCaCertificate: true,
    setSubjectKeyId: true,
    allowedUses: ["cert_signing", "crl_signing"],
    subject: { commonName: `OpenNebula ${name}` },
    validityPeriodHours: caValidityDays * 24,
    // Renew the CA one certificate lifetime before it expires, so that no server certificate outlives the CA.
    earlyRenewalHours: validityDays * 24,
  };
  return new tls.SelfSignedCert(resource, args, opts);
}
