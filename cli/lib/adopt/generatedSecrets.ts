import { createHash, createPrivateKey, createPublicKey } from "node:crypto";
import type { Registration } from "../evaluate/resources/resource";
import { placeholder, placeholderPrefix, revealed } from "../evaluate/resources/secrets";
import { asObject, isObject, type Json, type JsonObject, mapObject, objectAt } from "../util/json";
import { sealed } from "./secretValues";

/** A value that was generated, as a Secret has it, by the placeholder that stands for it in a rehearsal. */
export type Generated = ReadonlyMap<string, string>;

/** What Pulumi's state has of a password or a key beside its inputs. */
export interface GeneratedState {
  readonly id: string;
  readonly outputs: JsonObject;
}

/** Forms in which the provider writes keys, by their types. */
const pemTypes: Readonly<Record<string, "pkcs1" | "sec1">> = { rsa: "pkcs1", ecdsa: "sec1" };

// What stands before the 32 bytes of such a key in PKCS #8; the library writes another form, which OpenSSL refuses.
const ed25519Header = Buffer.from("302e020100300506032b657004220420", "hex");

type Output = (key: string) => string | undefined;

const makers: Readonly<
  Record<string, (inputs: JsonObject, output: Output) => Promise<GeneratedState | undefined>>
> = {
  "random:index/randomPassword:RandomPassword": passwordState,
  "tls:index/privateKey:PrivateKey": keyState,
};

/** The state of a generated password or key; undefined if its value isn't in the cluster. */
export async function generatedState(
  { type, name, inputs }: Pick<Registration, "type" | "name" | "inputs">,
  values: Generated,
): Promise<GeneratedState | undefined> {
  return makers[type]?.(inputs, (key) => values.get(placeholder(name, key)));
}

// Each default has to be there: a missing one would count as changed, and make another password.
function passwordState(inputs: JsonObject, output: Output): Promise<GeneratedState | undefined> {
  const result = output("result");
  if (result === undefined) return Promise.resolve(undefined);
  const kinds = { lower: true, upper: true, number: true, numeric: true, special: true };
  const least = { minLower: 0, minUpper: 0, minNumeric: 0, minSpecial: 0 };
  const outputs = { __meta: '{"schema_version":"3"}', ...kinds, ...least, ...inputs, id: "none" };
  return Promise.resolve({ id: "none", outputs: { ...outputs, result: sealed(result) } });
}

async function keyState(inputs: JsonObject, output: Output): Promise<GeneratedState | undefined> {
  const own = output("privateKeyOpenssh") ?? output("privateKeyPem");
  if (own === undefined) return undefined;
  const { default: sshpk } = await import("sshpk");
  const key = sshpk.parsePrivateKey(own, "auto");
  key.comment = "";
  const seed = key.parts.find(({ name }) => name === "k")?.data;
  const whole =
    key.type === "ed25519" && seed !== undefined
      ? createPrivateKey({
          key: Buffer.concat([ed25519Header, seed]),
          format: "der",
          type: "pkcs8",
        })
      : createPrivateKey(key.toString("pkcs8"));
  const pkcs8 = whole.export({ type: "pkcs8", format: "pem" }).toString();
  const pem = whole.export({ type: pemTypes[key.type] ?? "pkcs8", format: "pem" }).toString();
  const publicKey = key.toPublic();
  const id = createHash("sha1").update(pem).digest("hex");
  const outputs = {
    ...{ __meta: '{"schema_version":"1"}', rsaBits: 2048, ecdsaCurve: "P224", ...inputs, id },
    privateKeyOpenssh: sealed(output("privateKeyOpenssh") ?? key.toString("openssh")),
    privateKeyPem: sealed(output("privateKeyPem") ?? pem),
    privateKeyPemPkcs8: sealed(pkcs8),
    publicKeyOpenssh: `${publicKey.toString("ssh").trim()}\n`,
    publicKeyPem: createPublicKey(whole).export({ type: "spki", format: "pem" }).toString(),
    publicKeyFingerprintMd5: publicKey.fingerprint("md5").toString("hex").replace(/^MD5:/i, ""),
    publicKeyFingerprintSha256: publicKey.fingerprint("sha256").toString(),
  };
  return { id, outputs };
}

/** A registered object's inputs, and the object in the cluster. */
export interface Match {
  readonly inputs: JsonObject;
  readonly live: JsonObject;
}

/** Finds generated values: a Secret has each of them where a rehearsal has its placeholder. */
export function generatedValues(matches: readonly Match[]): Generated {
  const found = new Map<string, string>();
  for (const { inputs, live } of matches) {
    collect(asObject(revealed(withData(inputs))), withData(live), found);
  }
  return found;
}

/** A Secret with its data as text, which the cluster has in base64. */
function withData(object: JsonObject): JsonObject {
  if (object["kind"] !== "Secret") return object;
  const decoded = mapObject(asObject(revealed(objectAt(object, "data"))), (value) =>
    typeof value === "string" ? Buffer.from(value, "base64").toString() : value,
  );
  return { data: { ...decoded, ...asObject(revealed(objectAt(object, "stringData"))) } };
}

function collect(declared: Json, live: Json | undefined, found: Map<string, string>): void {
  if (typeof declared === "string") {
    const name = declared.trim();
    const isWhole = name.startsWith(placeholderPrefix) && !/\s/.test(name);
    if (isWhole && typeof live === "string" && !found.has(name)) found.set(name, live);
  } else if (isObject(declared) && isObject(live)) {
    for (const [key, value] of Object.entries(declared)) collect(value, live[key], found);
  }
}
