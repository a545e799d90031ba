import { createPrivateKey, X509Certificate } from "node:crypto";
import { type Api, ApiError } from "../../kubernetes/client";
import { nameOf, namespaceOf } from "../../kubernetes/objectMeta";
import { objectsOf } from "../../pulumi/desiredState";
import { type JsonObject, objectAt, objectsAt, textAt, textsAt } from "../../util/json";
import type { Subject } from "../context";
import { ok, fails, warning, type Finding } from "../result";

// The alert fires 14 days before a certificate expires, too.
const warningDays = 14;

/** A Secret with a certificate that the stack uses and the user creates. */
interface GivenSecret {
  readonly name: string;
  readonly namespace: string;
  /** Argument that names it. */
  readonly property: string;
  /** Names that the certificate has to cover, as far as the object lists them. */
  readonly hosts: readonly string[];
}

/** Checks the certificates that the user provides in Secrets. */
export async function certificateFindings({ api, stack }: Subject): Promise<Finding[]> {
  const generated = [
    ...objectsOf(stack, "Secret").map(nameOf),
    ...objectsOf(stack, "Certificate").map((one) => textAt(one, "spec", "secretName")),
  ];
  const given = [
    ...objectsOf(stack, "StatefulSet").flatMap(secretsOfPod),
    ...objectsOf(stack, "Ingress").flatMap(secretsOfIngress),
  ].filter(({ name }) => !generated.includes(name));
  return Promise.all(given.map((secret) => secretFinding(api, secret)));
}

function secretsOfPod(statefulSet: JsonObject): GivenSecret[] {
  const namespace = namespaceOf(statefulSet) ?? "default";
  const volumes = objectsAt(statefulSet, "spec", "template", "spec", "volumes");
  return volumes.flatMap((volume) => {
    const name = textAt(volume, "secret", "secretName");
    if (volume["name"] !== "certificate" || name === undefined) return [];
    return [{ name, namespace, property: "tls.certificateSecret", hosts: [] }];
  });
}

function secretsOfIngress(ingress: JsonObject): GivenSecret[] {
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

async function secretFinding(api: Api, secret: GivenSecret): Promise<Finding> {
  const { name, namespace, property } = secret;
  const title = `Secret ${name} in namespace ${namespace}`;
  try {
    const found = await api.find({ apiVersion: "v1", kind: "Secret", name, namespace });
    if (found !== undefined) return contentFinding(title, found, secret);
  } catch (error) {
    if (!(error instanceof ApiError && error.code === 403)) throw error;
    return warning(`this user may not read the ${title} of ${property}, so it isn't checked.`);
  }
  return fails(
    `there is no ${title}; create it with \`kubectl create secret tls\`, or correct ${property}.`,
  );
}

function contentFinding(
  title: string,
  secret: JsonObject,
  { property, hosts }: GivenSecret,
): Finding {
  const file = (key: string): string =>
    Buffer.from(textAt(secret, "data", key) ?? "", "base64").toString();
  const certificate = readable(() => new X509Certificate(file("tls.crt")));
  const key = readable(() => createPrivateKey(file("tls.key")));
  if (certificate === undefined) {
    return fails(`tls.crt of ${title} isn't a certificate; correct it, or ${property}.`);
  }
  if (key === undefined || !certificate.checkPrivateKey(key)) {
    return fails(
      `tls.key of ${title} isn't the key of its tls.crt, or has a passphrase; store a matching pair.`,
    );
  }
  const missing = hosts.filter((host) => certificate.checkHost(host) === undefined);
  if (missing.length > 0) {
    return fails(
      `the certificate of ${title} doesn't cover ${missing.join(", ")}; store one that does, or correct publicUrl.`,
    );
  }
  return validityFinding(title, new Date(certificate.validTo));
}

function validityFinding(title: string, end: Date): Finding {
  const days = (end.getTime() - Date.now()) / (24 * 3600 * 1000);
  const date = end.toISOString().slice(0, 10);
  if (days <= 0) return fails(`the certificate of ${title} expired on ${date}; renew it.`);
  return days < warningDays
    ? warning(`the certificate of ${title} expires on ${date}; renew it, without a restart.`)
    : ok(`the certificate of ${title} is valid until ${date}.`);
}

function readable<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
