import { createPrivateKey, X509Certificate } from "node:crypto";
import { type Api, ApiError } from "../../kubernetes/client";
import { nameOf, namespaceOf } from "../../kubernetes/objectMeta";
import { objectsOf } from "../../pulumi/desiredState";
import { type JsonObject, objectAt, objectsAt, textAt, textsAt } from "../../util/json";
import type { Subject } from "../context";
import { ok, fails, warning, type Finding } from "../result";

// Matches the Prometheus alert, which fires 14 days before a certificate expires.
const warningDays = 14;

/** A user-supplied TLS Secret that the stack references. */
interface TlsSecretRef {
  readonly name: string;
  readonly namespace: string;
  /** The input that names the Secret. */
  readonly property: string;
  /** The hostnames that the certificate must cover, if the referencing object lists any. */
  readonly hosts: readonly string[];
}

/** Checks the certificates that the user provides in Secrets. */
export async function certificateFindings({ api, stack }: Subject): Promise<Finding[]> {
  const generated = [
    ...objectsOf(stack, "Secret").map(nameOf),
    ...objectsOf(stack, "Certificate").map((object) => textAt(object, "spec", "secretName")),
  ];
  const supplied = [
    ...objectsOf(stack, "StatefulSet").flatMap(listPodSecrets),
    ...objectsOf(stack, "Ingress").flatMap(listIngressSecrets),
  ].filter(({ name }) => !generated.includes(name));
  return Promise.all(supplied.map((secret) => checkSecret(api, secret)));
}

function listPodSecrets(statefulSet: JsonObject): TlsSecretRef[] {
  const namespace = namespaceOf(statefulSet) ?? "default";
  const volumes = objectsAt(statefulSet, "spec", "template", "spec", "volumes");
  return volumes.flatMap((volume) => {
    const name = textAt(volume, "secret", "secretName");
    if (volume["name"] !== "certificate" || name === undefined) return [];
    return [{ name, namespace, property: "tls.certificateSecret", hosts: [] }];
  });
}

function listIngressSecrets(ingress: JsonObject): TlsSecretRef[] {
  const annotations = Object.keys(objectAt(ingress, "metadata", "annotations"));
  // cert-manager creates the Secret.
  if (annotations.some((key) => /^cert-manager\.io\/(cluster-)?issuer$/.test(key))) return [];
  const namespace = namespaceOf(ingress) ?? "default";
  return objectsAt(ingress, "spec", "tls").flatMap((tls) => {
    const name = textAt(tls, "secretName");
    const hosts = textsAt(tls, "hosts");
    return name === undefined ? [] : [{ name, namespace, property: "ingress.tlsSecret", hosts }];
  });
}

async function checkSecret(api: Api, secret: TlsSecretRef): Promise<Finding> {
  const { name, namespace, property } = secret;
  const title = `Secret ${name} in namespace ${namespace}`;
  try {
    const found = await api.find({ apiVersion: "v1", kind: "Secret", name, namespace });
    if (found !== undefined) return checkKeyPair(title, found, secret);
  } catch (error) {
    if (!(error instanceof ApiError && error.code === 403)) throw error;
    return warning(`Skipped ${title} (${property}): you may not read it.`);
  }
  return fails(
    `${title} was not found. Create it with \`kubectl create secret tls\`, or correct ${property}.`,
  );
}

function checkKeyPair(title: string, secret: JsonObject, reference: TlsSecretRef): Finding {
  const { property, hosts } = reference;
  const decode = (key: string): string =>
    Buffer.from(textAt(secret, "data", key) ?? "", "base64").toString();
  const certificate = tryParse(() => new X509Certificate(decode("tls.crt")));
  const key = tryParse(() => createPrivateKey(decode("tls.key")));
  if (certificate === undefined) {
    return fails(`tls.crt of ${title} isn't a certificate. Correct it, or ${property}.`);
  }
  if (key === undefined || !certificate.checkPrivateKey(key)) {
    return fails(
      `tls.key of ${title} doesn't match tls.crt, or has a passphrase. Store a matching pair.`,
    );
  }
  const missing = hosts.filter((host) => certificate.checkHost(host) === undefined);
  if (missing.length > 0) {
    return fails(
      `The certificate in ${title} doesn't cover ${missing.join(", ")}. Replace it, or correct publicUrl.`,
    );
  }
  return checkExpiry(title, new Date(certificate.validTo));
}

function checkExpiry(title: string, expiry: Date): Finding {
  const days = (expiry.getTime() - Date.now()) / (24 * 3600 * 1000);
  const date = expiry.toISOString().slice(0, 10);
  if (days <= 0) return fails(`The certificate in ${title} expired on ${date}. Renew it.`);
  return days < warningDays
    ? warning(`The certificate in ${title} expires on ${date}. Renew it; no restart is needed.`)
    : ok(`The certificate in ${title} is valid until ${date}.`);
}

function tryParse<T>(parse: () => T): T | undefined {
  try {
    return parse();
  } catch {
    return undefined;
  }
}
