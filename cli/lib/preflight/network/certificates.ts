import { createPrivateKey, X509Certificate } from "node:crypto";
import { ApiError, type KubeApi } from "../../kubernetes/client";
import type { Certificate, Ingress, Issuer, Secret, StatefulSet } from "../../kubernetes/kinds";
import {
  getAnnotation,
  getName,
  getNamespace,
  getPodSpec,
  getSecretValue,
  listKnownStrings,
} from "../../kubernetes/objects";
import type { InputPath } from "../../pulumi/componentValues";
import { listDesiredObjects } from "../../pulumi/desiredState";
import { tryOrUndefined } from "../../util/errors";
import { listKnownItems } from "../../util/serialized";
import {
  fail,
  pass,
  type PreflightContext,
  type PreflightFinding,
  readCondition,
  warn,
} from "../check";

// Days before a certificate expires from which to warn. The Prometheus alert uses the same threshold.
const warningDays = 14;

/** A user-supplied TLS Secret that the stack references. */
interface TlsSecretRef {
  readonly name: string;
  readonly namespace: string;
  /** The input that names the Secret. */
  readonly property: InputPath;
  /** The hostnames that the certificate must cover, if the referencing object lists any. */
  readonly hosts: readonly string[];
}

/** Checks the certificates that the user provides in Secrets. */
export async function checkCertificates(context: PreflightContext): Promise<PreflightFinding[]> {
  const { api, stack } = context;
  const generated = [
    ...listDesiredObjects(stack, "Secret").map(getName),
    ...listDesiredObjects(stack, "Certificate").map((object) => object.spec?.secretName),
  ];
  const supplied = [
    ...listDesiredObjects(stack, "StatefulSet").flatMap(listPodSecrets),
    ...listDesiredObjects(stack, "Ingress").flatMap(listIngressSecrets),
  ].filter(({ name }) => !generated.includes(name));
  return Promise.all(supplied.map((secret) => checkSecret(api, secret)));
}

function listPodSecrets(statefulSet: StatefulSet): TlsSecretRef[] {
  const namespace = getNamespace(statefulSet) ?? "default";
  const volumes = listKnownItems(getPodSpec(statefulSet).volumes);
  return volumes.flatMap((volume) => {
    const name = volume.secret?.secretName;
    if (volume.name !== "certificate" || !name) return [];
    return [{ name, namespace, property: "tls.certificateSecret", hosts: [] }];
  });
}

function listIngressSecrets(ingress: Ingress): TlsSecretRef[] {
  const annotations = Object.keys(ingress.metadata?.annotations ?? {});
  // Skip an Ingress with a cert-manager issuer annotation, because cert-manager creates its Secret.
  if (annotations.some((key) => /^cert-manager\.io\/(cluster-)?issuer$/.test(key))) return [];
  const namespace = getNamespace(ingress) ?? "default";
  return listKnownItems(ingress.spec?.tls).flatMap((tls) => {
    const name = tls.secretName;
    const hosts = listKnownStrings(tls.hosts);
    return name ? [{ name, namespace, property: "ingress.tlsSecret", hosts }] : [];
  });
}

async function checkSecret(api: KubeApi, secret: TlsSecretRef): Promise<PreflightFinding> {
  const { name, namespace, property } = secret;
  const title = `Secret ${name} in namespace ${namespace}`;
  try {
    const found = await api.find({ apiVersion: "v1", kind: "Secret", name, namespace });
    if (found !== undefined) return checkKeyPair(title, found, secret);
  } catch (error) {
    if (!(error instanceof ApiError && error.code === 403)) throw error;
    return warn(`Skipped ${title} (${property}): you may not read it.`);
  }
  return fail(
    `${title} was not found. Create it with \`kubectl create secret tls\`, or correct ${property}.`,
  );
}

function checkKeyPair(title: string, secret: Secret, reference: TlsSecretRef): PreflightFinding {
  const { property, hosts } = reference;
  const decode = (key: string): string => getSecretValue(secret, key) ?? "";
  const certificate = tryOrUndefined(() => new X509Certificate(decode("tls.crt")));
  const key = tryOrUndefined(() => createPrivateKey(decode("tls.key")));
  if (certificate === undefined) {
    return fail(`tls.crt of ${title} isn't a certificate. Correct it, or ${property}.`);
  }
  if (key === undefined || !certificate.checkPrivateKey(key)) {
    return fail(
      `tls.key of ${title} doesn't match tls.crt, or has a passphrase. Store a matching pair.`,
    );
  }
  const missing = hosts.filter((host) => certificate.checkHost(host) === undefined);
  if (missing.length > 0) {
    return fail(
      `The certificate in ${title} doesn't cover ${missing.join(", ")}. Replace it, or correct publicUrl.`,
    );
  }
  return checkExpiry(title, new Date(certificate.validTo));
}

function checkExpiry(title: string, expiry: Date): PreflightFinding {
  const days = (expiry.getTime() - Date.now()) / (24 * 3600 * 1000);
  const date = expiry.toISOString().slice(0, 10);
  if (days <= 0) return fail(`The certificate in ${title} expired on ${date}. Renew it.`);
  return days < warningDays
    ? warn(`The certificate in ${title} expires on ${date}. Renew it; no restart is needed.`)
    : pass(`The certificate in ${title} is valid until ${date}.`);
}

const certManager = "cert-manager.io";

interface IssuerRef {
  readonly name: string;
  readonly kind: string;
  readonly group: string;
  readonly namespace: string | undefined;
  /** The input that names the issuer. */
  readonly property: InputPath;
  /** True if the certificate includes cluster-internal names. */
  readonly signsInternal: boolean;
}

/** Checks that the issuers of the stack's certificates exist and are ready. */
export async function checkIssuers({ api, stack }: PreflightContext): Promise<PreflightFinding[]> {
  const used = [
    ...listDesiredObjects(stack, "Certificate").map(getCertificateIssuer),
    ...listDesiredObjects(stack, "Ingress").flatMap(listIngressIssuers),
  ];
  const distinct = new Map(used.map((issuer) => [JSON.stringify(issuer), issuer]));
  return Promise.all([...distinct.values()].map((issuer) => checkIssuer(api, issuer)));
}

function getCertificateIssuer(certificate: Certificate): IssuerRef {
  const issuer = certificate.spec?.issuerRef;
  return {
    name: issuer?.name ?? "",
    kind: issuer?.kind || "Issuer",
    group: issuer?.group || certManager,
    namespace: getNamespace(certificate),
    property: "tls.issuer",
    signsInternal: listKnownStrings(certificate.spec?.dnsNames).includes("localhost"),
  };
}

function listIngressIssuers(ingress: Ingress): IssuerRef[] {
  const getSetting = (key: string) => getAnnotation(ingress, `${certManager}/${key}`);
  const clusterIssuer = getSetting("cluster-issuer");
  const name = clusterIssuer ?? getSetting("issuer");
  if (name === undefined) return [];
  const kind = clusterIssuer ? "ClusterIssuer" : (getSetting("issuer-kind") ?? "Issuer");
  const group = getSetting("issuer-group") ?? certManager;
  const namespace = getNamespace(ingress);
  return [{ name, kind, group, namespace, property: "ingress.issuer", signsInternal: false }];
}

async function checkIssuer(api: KubeApi, issuer: IssuerRef): Promise<PreflightFinding> {
  const { name, kind, group, property, signsInternal } = issuer;
  const apiVersion = `${certManager}/v1`;
  if ((await api.resource(apiVersion, "Certificate")) === undefined) {
    return fail(`${property} needs cert-manager, which isn't installed. Install cert-manager.`);
  }
  if (group !== certManager) return pass(`Skipped external issuer ${kind} ${name} (${group}).`);
  const namespace = kind === "ClusterIssuer" ? undefined : issuer.namespace;
  const title = `${kind} ${name}${namespace === undefined ? "" : ` in namespace ${namespace}`}`;
  const found: Issuer | undefined = await api.find({ apiVersion, kind, name, namespace });
  if (!found) return fail(`${title} was not found. Create it, or correct ${property}.`);
  if (signsInternal && found.spec?.acme !== undefined) {
    return fail(
      `${title} uses a public CA (ACME), which can't sign cluster-internal names. Set tls.publicNames: true.`,
    );
  }
  const { isTrue, message } = readCondition(found, "Ready");
  const effect = "`up` fails if no certificate is issued within tls.timeoutSeconds.";
  return isTrue ? pass(`${title} is ready.`) : warn(`${title} isn't ready${message}. ${effect}`);
}
