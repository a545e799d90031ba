import { isIPv6 } from "node:net";
import { componentType, packageName } from "../../../../components/util";
import { kindOf, nameOf, namespaceOf } from "../../kubernetes/objectMeta";
import { asObject, listAt, objectAt, textAt, type Json, type JsonObject } from "../../util/json";
import { type Manifest } from "../manifests/render";
import { className, type Request } from "./resource";
import {
  isSecret,
  marked,
  placeholder,
  placeholderPrefix,
  placeholderText,
  wrapAsKey,
} from "./secrets";

/** A text that stands for a value that only a deployment creates, and its meaning. */
export interface Placeholder {
  readonly text: string;
  readonly meaning: string;
}

/** The end of a placeholder by which a value is compared with that of another rehearsal. */
export const identityEnd = /-of-[0-9a-f]{8}(?![0-9a-f])/g;

/** The answer to the registration of a resource. */
export interface Answer {
  readonly id: string;
  readonly state: JsonObject;
  readonly placeholders: readonly Placeholder[];
}

const keyPair = ["Openssh", "Pem"].flatMap((form) => [`privateKey${form}`, `publicKey${form}`]);
const certificate = ["certPem", "validityStartTime", "validityEndTime"];
const fingerprints = ["publicKeyFingerprintMd5", "publicKeyFingerprintSha256"];

/** Outputs that providers compute, by type. Those of other types are unknown to the program, as in any preview. */
export const outputsByType: Readonly<Record<string, readonly string[]>> = {
  "random:index/randomBytes:RandomBytes": ["base64", "hex"],
  "random:index/randomId:RandomId": ["b64Std", "b64Url", "dec", "hex"],
  "random:index/randomPassword:RandomPassword": ["bcryptHash", "result"],
  "random:index/randomString:RandomString": ["result"],
  "random:index/randomUuid:RandomUuid": ["result"],
  "random:index/randomUuid4:RandomUuid4": ["result"],
  "random:index/randomUuid7:RandomUuid7": ["result"],
  "tls:index/certRequest:CertRequest": ["certRequestPem", "keyAlgorithm"],
  "tls:index/locallySignedCert:LocallySignedCert": [...certificate, "caKeyAlgorithm"],
  "tls:index/selfSignedCert:SelfSignedCert": [...certificate, "keyAlgorithm"],
  "tls:index/privateKey:PrivateKey": ["privateKeyPemPkcs8", ...keyPair, ...fingerprints],
};

/**
 * Answers for a resource: its inputs, and a placeholder for each output that is known to come from its provider. With an
 * `identity`, what is generated differs where the resource is another one.
 */
export function answerFor(
  request: Request,
  manifest: Manifest | undefined,
  identity?: string,
): Answer {
  const answer =
    manifest === undefined
      ? providerAnswer(request, identity)
      : kubernetesAnswer(request, manifest, identity);
  const state = { ...answer.state };
  for (const key of request.secretOutputs) {
    const value = state[key];
    if (value !== undefined && !isSecret(value)) state[key] = marked(value);
  }
  return { ...answer, state };
}

function kubernetesAnswer(request: Request, manifest: Manifest, identity?: string): Answer {
  const name = nameOf(manifest.content) ?? request.name;
  const namespace = namespaceOf(manifest.content) ?? "default";
  const given = request.inputs["metadata"] ?? null;
  // The UID of other objects stays unknown: by the UID of a Service, the front-end sees whether its namespace exists.
  const hasPods = identity !== undefined && "template" in objectAt(manifest.content, "spec");
  const uid: JsonObject = hasPods ? { uid: identity } : {};
  const metadata = isSecret(given) ? given : { ...asObject(given), name, namespace, ...uid };
  const placeholders = addresses(manifest.content, name);
  const status = placeholders.map(({ text }) => ({ hostname: text }));
  return {
    id: `${namespace}/${name}`,
    state: {
      ...request.inputs,
      metadata,
      ...(publishes(manifest.content) ? { status: { loadBalancer: { ingress: status } } } : {}),
    },
    placeholders,
  };
}

function publishes(object: JsonObject): boolean {
  return ["Service", "Ingress"].includes(kindOf(object));
}

// The reserved domain `invalid` never resolves, so a forgotten placeholder fails at once.
const balancerDomain = ".load-balancer.invalid";
// Only at the beginning of a word: tried at each letter of a long one, it would take the square of its length.
const balancerAddress = /(?<![a-z0-9.-])[a-z0-9.-]+\.load-balancer\.invalid/;

/** Placeholders in a text: of values, and of addresses. */
export function placeholdersIn(text: string): string[] {
  const both = new RegExp(`${placeholderText.source}|${balancerAddress.source}`, "g");
  return text.match(both) ?? [];
}

/** True if a value contains something that only a deployment creates. */
export function isMade(value: unknown): boolean {
  const text = JSON.stringify(value ?? null);
  return text.includes(placeholderPrefix) || text.includes(balancerDomain);
}

/** A text with the balancer's real address in the place of the placeholder; undefined where it's needed and unknown. */
export function withBalancer(text: string, address: string | undefined): string | undefined {
  if (!balancerAddress.test(text)) return text;
  return address && text.replace(balancerAddress, isIPv6(address) ? `[${address}]` : address);
}

function addresses(object: JsonObject, name: string): Placeholder[] {
  const kind = kindOf(object);
  const isBalanced = kind === "Service" && objectAt(object, "spec")["type"] === "LoadBalancer";
  if (!isBalanced && kind !== "Ingress") return [];
  const owner = sharedBy(object) ?? name;
  const text = owner + balancerDomain;
  return [{ text, meaning: `address that the cluster gives to ${kind} ${owner}` }];
}

// A front-end may have two Services, which must get one address.
function sharedBy(object: JsonObject): string | undefined {
  const labels = objectAt(object, "metadata", "labels");
  return labels["app.kubernetes.io/managed-by"] === packageName
    ? textAt(labels, "app.kubernetes.io/instance")
    : undefined;
}

function providerAnswer(request: Request, identity?: string): Answer {
  const known = imageState(request);
  const missing = (outputsByType[request.type] ?? []).filter(
    (key) => !(key in request.inputs) && !(key in known),
  );
  const made = missing.map((key) => ({
    key,
    text: placeholder(request.name, key, ...(identity ? ["of", identity] : [])),
    meaning: `${key} of ${className(request.type)} ${request.name}`,
  }));
  return {
    id: textAt(known, "id") ?? placeholder(request.name, "id"),
    state: {
      ...request.inputs,
      ...known,
      ...Object.fromEntries(made.map(({ key, text }) => [key, formatOutput(request, key, text)])),
    },
    placeholders: made,
  };
}

// A program may pass its own generated key to the component, which validates the format.
function formatOutput({ parent }: Request, key: string, text: string): string {
  return key.startsWith("privateKey") && !parent.includes(componentType) ? wrapAsKey(text) : text;
}

/** True if the outputs of a type have placeholders. Outputs of other types are unknown. */
export function isAnswered({ type }: Pick<Request, "type">): boolean {
  return type in outputsByType || /^docker(-build)?:/.test(type);
}

// The digest of an image exists only after the build, so manifests have its tag instead.
function imageState({ type, inputs }: Request): JsonObject {
  switch (type) {
    case "docker:index/image:Image":
      return named(inputs["imageName"], ["repoDigest", "baseImageName"]);
    case "docker:index/remoteImage:RemoteImage":
      return named(inputs["name"], ["repoDigest"]);
    case "docker-build:index:Image":
      return named(listAt(inputs, "tags")[0], ["ref"]);
    default:
      return {};
  }
}

function named(name: Json | undefined, keys: readonly string[]): JsonObject {
  return name === undefined ? {} : Object.fromEntries(keys.map((key) => [key, name]));
}
