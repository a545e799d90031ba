import { X509Certificate } from "node:crypto";
import { commandName } from "../../lib/args/parse";
import type { Api } from "../../lib/kubernetes/client";
import { namespaceOf } from "../../lib/kubernetes/objectMeta";
import { type JsonObject, objectsAt, textAt } from "../../lib/util/json";

/** The end of the certificate on a front-end's ports, ISO 8601 in UTC; undefined without one, or if nobody may read it. */
export async function certificateEnd(
  api: Pick<Api, "find">,
  statefulSet: JsonObject | undefined,
): Promise<string | undefined> {
  const volumes = objectsAt(statefulSet, "spec", "template", "spec", "volumes");
  const volume = volumes.find((one) => one["name"] === "certificate");
  const name = textAt(volume, "secret", "secretName");
  if (name === undefined) return undefined;
  const namespace = statefulSet && namespaceOf(statefulSet);
  try {
    const secret = await api.find({ apiVersion: "v1", kind: "Secret", name, namespace });
    const text = Buffer.from(textAt(secret, "data", "tls.crt") ?? "", "base64");
    return new Date(new X509Certificate(text).validTo).toISOString();
  } catch {
    return undefined;
  }
}

const day = 24 * 3600 * 1000;

/** What there is to do about a certificate; undefined if it is good for two weeks more, which is when the alert begins. */
export function certificateLine(end: string | undefined, now: number): string | undefined {
  if (end === undefined || Date.parse(end) > now + 14 * day) return undefined;
  const verb = Date.parse(end) > now ? "expires" : "expired";
  return `${verb} on ${end.slice(0, 10)}: ${commandName} up --refresh renews a self-signed one; replace your own`;
}
