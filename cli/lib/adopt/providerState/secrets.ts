import { createHash, createPrivateKey, createPublicKey, X509Certificate } from "node:crypto";
import { type Registration, signatureKey, signatures } from "../../evaluate/resources/registration";
import {
  createPlaceholder,
  isSecret,
  placeholderPrefix,
  revealSecrets,
} from "../../evaluate/resources/secrets";
import { isKind, type KubeObject } from "../../kubernetes/kinds";
import {
  asObject,
  isObject,
  type Json,
  type JsonObject,
  mapObject,
  replaceDeep,
} from "../../util/json";
import { getPlainString } from "../../util/serialized";

/** Generated values found in live Secrets, keyed by the placeholder that represents each during evaluation. */
export type GeneratedValues = ReadonlyMap<string, string>;

/** The ID and outputs of a generated password or key in Pulumi's state. */
export interface GeneratedState {
  readonly id: string;
  readonly outputs: JsonObject;
}

/** PEM encodings that the TLS provider uses, by key type. */
const pemTypes: Readonly<Record<string, "pkcs1" | "sec1">> = { rsa: "pkcs1", ecdsa: "sec1" };

// PKCS #8 prefix of a 32-byte Ed25519 seed. sshpk writes a different encoding, which OpenSSL rejects.
const ed25519Header = Buffer.from("302e020100300506032b657004220420", "hex");

type GetOutput = (key: string) => string | undefined;

type BuildState = (
  inputs: JsonObject,
  output: GetOutput,
  values: GeneratedValues,
) => Promise<GeneratedState | undefined>;

const builders: Readonly<Record<string, BuildState>> = {
  "random:index/randomPassword:RandomPassword": buildPasswordState,
  "tls:index/privateKey:PrivateKey": buildKeyState,
  "tls:index/selfSignedCert:SelfSignedCert": buildCertificateState,
};

/** Rebuilds the state of a generated password or key. Returns undefined if its value isn't in the cluster. */
export async function buildGeneratedState(
  { type, name, inputs }: Pick<Registration, "type" | "name" | "inputs">,
  values: GeneratedValues,
): Promise<GeneratedState | undefined> {
  return builders[type]?.(inputs, (key) => values.get(createPlaceholder(name, key)), values);
}

// Every provider default must be present. A missing one counts as a change and regenerates the password.
function buildPasswordState(
  inputs: JsonObject,
  output: GetOutput,
): Promise<GeneratedState | undefined> {
  const result = output("result");
  if (result === undefined) return Promise.resolve(undefined);
  const kinds = { lower: true, upper: true, number: true, numeric: true, special: true };
  const minimums = { minLower: 0, minUpper: 0, minNumeric: 0, minSpecial: 0 };
  const __meta = '{"schema_version":"3"}';
  const outputs = { __meta, ...kinds, ...minimums, ...inputs, id: "none" };
  return Promise.resolve({ id: "none", outputs: { ...outputs, result: toStateSecret(result) } });
}

async function buildKeyState(
  inputs: JsonObject,
  output: GetOutput,
): Promise<GeneratedState | undefined> {
  const encoded = output("privateKeyOpenssh") ?? output("privateKeyPem");
  if (encoded === undefined) return undefined;
  const { default: sshpk } = await import("sshpk");
  const key = sshpk.parsePrivateKey(encoded, "auto");
  key.comment = "";
  const seed = key.parts.find(({ name }) => name === "k")?.data;
  const privateKey =
    key.type === "ed25519" && seed !== undefined
      ? createPrivateKey({
          key: Buffer.concat([ed25519Header, seed]),
          format: "der",
          type: "pkcs8",
        })
      : createPrivateKey(key.toString("pkcs8"));
  const pkcs8 = privateKey.export({ type: "pkcs8", format: "pem" });
  const pem = privateKey.export({ type: pemTypes[key.type] ?? "pkcs8", format: "pem" });
  const publicKey = key.toPublic();
  const id = createHash("sha1").update(pem).digest("hex");
  const outputs = {
    __meta: '{"schema_version":"1"}',
    rsaBits: 2048,
    ecdsaCurve: "P224",
    ...inputs,
    id,
    privateKeyOpenssh: toStateSecret(output("privateKeyOpenssh") ?? key.toString("openssh")),
    privateKeyPem: toStateSecret(output("privateKeyPem") ?? pem),
    privateKeyPemPkcs8: toStateSecret(pkcs8),
    publicKeyOpenssh: `${publicKey.toString("ssh").trim()}\n`,
    publicKeyPem: createPublicKey(privateKey).export({ type: "spki", format: "pem" }),
    publicKeyFingerprintMd5: publicKey.fingerprint("md5").toString("hex").replace(/^MD5:/i, ""),
    publicKeyFingerprintSha256: publicKey.fingerprint("sha256").toString(),
  };
  return { id, outputs };
}

// A new certificate for the bundled database would restart the server, and running pods wouldn't trust it.
function buildCertificateState(
  inputs: JsonObject,
  output: GetOutput,
  values: GeneratedValues,
): Promise<GeneratedState | undefined> {
  const certPem = output("certPem");
  const { privateKeyPem = null } = inputs;
  const key = values.get(getPlainString(revealSecrets(privateKeyPem))?.trim() ?? "");
  if (certPem === undefined || key === undefined) return Promise.resolve(undefined);
  const { serialNumber, validFrom, validTo, publicKey } = new X509Certificate(certPem);
  const id = BigInt(`0x${serialNumber}`).toString();
  const outputs = {
    earlyRenewalHours: 0,
    isCaCertificate: false,
    setAuthorityKeyId: false,
    setSubjectKeyId: false,
    ...inputs,
    id,
    certPem,
    keyAlgorithm: publicKey.asymmetricKeyType === "ec" ? "ECDSA" : "RSA",
    privateKeyPem: toStateSecret(key),
    readyForRenewal: false,
    validityStartTime: new Date(validFrom).toISOString(),
    validityEndTime: new Date(validTo).toISOString(),
  };
  return Promise.resolve({ id, outputs });
}

/** The inputs of a declared object, paired with the live object. */
export interface LiveMatch {
  readonly inputs: JsonObject;
  readonly live: KubeObject;
}

/** Recovers generated values: each is in the live Secret at the key where the evaluated Secret has its placeholder. */
export function recoverGeneratedValues(matches: readonly LiveMatch[]): GeneratedValues {
  const found = new Map<string, string>();
  for (const { inputs, live } of matches) {
    collect(revealSecrets(decodeSecretData(inputs)), decodeSecretData(live), found);
  }
  return found;
}

function decodeSecretData(object: KubeObject): JsonObject {
  if (!isKind(object, "Secret")) return object;
  const decoded = mapObject(asObject(revealSecrets(object.data ?? {})), (value) =>
    typeof value === "string" ? Buffer.from(value, "base64").toString() : value,
  );
  return { data: { ...decoded, ...asObject(revealSecrets(object.stringData ?? {})) } };
}

function collect(declared: Json, live: Json | undefined, found: Map<string, string>): void {
  if (typeof declared === "string") {
    const name = declared.trim();
    const isPlaceholder = name.startsWith(placeholderPrefix) && !/\s/.test(name);
    if (isPlaceholder && typeof live === "string" && !found.has(name)) found.set(name, live);
  } else if (isObject(declared) && isObject(live)) {
    for (const [key, value] of Object.entries(declared)) collect(value, live[key], found);
  }
}

/** Wraps a value as a plaintext secret for `pulumi stack import`, which encrypts it. */
export function toStateSecret(value: Json): JsonObject {
  return { [signatureKey]: signatures.secret, plaintext: JSON.stringify(revealSecrets(value)) };
}

/** Converts every secret in an evaluated value to the `pulumi stack import` format. */
export function toStateSecrets(value: Json): Json {
  return replaceDeep(value, (part) => (isSecret(part) ? toStateSecret(part) : undefined));
}
