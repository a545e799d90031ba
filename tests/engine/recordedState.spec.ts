import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Deployment } from "@pulumi/pulumi/automation";
import { expect } from "chai";
import {
  asObject,
  isObject,
  type Json,
  type JsonObject,
  getObjects,
  replaceDeep,
  getString,
} from "../../cli/lib/util/json";
import { getTestImageConfig } from "../support/engine/engineProject";
import { recordResourceChanges } from "../support/engine/resourceChanges";
import { expandableStorageClass, TypicalChangeStack } from "../support/engine/typicalChangeStack";
import { kubectl, serializeList } from "../support/kubernetes/kubectl";
import { projectRoot } from "../support/projectFiles";

// The state of the base front-end of the typical changes, as the last release deployed it (before the first release: as
// the recording commit did). Record it again for each release with UPDATE_RECORDED_STATE=1.
const file = join(projectRoot, "tests", "recorded-state.json");
const name = "recorded-test";
// Each run uses a unique StorageClass name, which the recording replaces with this name.
const recordedClass = "outcome-grows";
const destructiveChange =
  /^(replace|delete|create) (StatefulSet|PersistentVolumeClaim(Patch)?|Secret) /;

const secretSignature = "1b47061264138c4ac30d75fd1eb44270";
// Matches passwords, keys and hashes, but not words, names or addresses.
const randomString = /[A-Za-z0-9+/=$.]{16,}/g;
// Keys that differ in every deployment and don't affect a diff.
const volatileKeys = [
  "managedFields",
  "created",
  "modified",
  "sourcePosition",
  "stackTrace",
  "time",
];

/** Serializes a state with a fake in place of each secret. Equal secrets get equal fakes. */
function redactSecrets(state: unknown): string {
  const secrets = [...new Set(findSecrets(state))];
  const plain = secrets.filter((secret) => decodeBase64(secret) === undefined);
  const fakes = new Map(findRandomStrings(plain).map((text, index) => [text, buildFake(index)]));
  const redact = createReplacer(fakes);
  // Kubernetes Secrets contain the same values in base64, so their fakes must be the encoded fakes.
  for (const secret of secrets) {
    const text = decodeBase64(secret);
    if (text !== undefined) fakes.set(secret, Buffer.from(redact(text)).toString("base64"));
  }
  const omitVolatile = (key: string, value: unknown): unknown =>
    volatileKeys.includes(key) ? undefined : value;
  return createReplacer(fakes)(JSON.stringify(state, omitVolatile));
}

function buildFake(index: number): string {
  return `Fake${String(index).padStart(4, "0")}`.padEnd(16, "0");
}

function findRandomStrings(secrets: readonly string[]): string[] {
  const found = new Set(secrets.flatMap((secret) => secret.match(randomString) ?? []));
  return [...found].filter((text) =>
    [/[a-z]/, /[A-Z]/, /\d/].every((pattern) => pattern.test(text)),
  );
}

function createReplacer(fakes: ReadonlyMap<string, string>): (text: string) => string {
  // Replace the longest secrets first, because one can contain another.
  const ordered = [...fakes].sort(([a], [b]) => b.length - a.length || (a < b ? -1 : 1));
  return (text) =>
    ordered
      .reduce((result, [secret, fake]) => result.replaceAll(secret, fake), text)
      .replaceAll("PRIVATE KEY-----", "FAKE KEY-----");
}

/** Decodes base64, or returns undefined unless the result is printable text. */
function decodeBase64(text: string): string | undefined {
  if (!/^[A-Za-z0-9+/]{8,}={0,2}$/.test(text) || text.length % 4 !== 0) return undefined;
  const decoded = Buffer.from(text, "base64").toString("latin1");
  return /^[\t\n\r -~]+$/.test(decoded) ? decoded : undefined;
}

/** Returns the plaintext of all secret values in a state. */
function findSecrets(value: unknown): string[] {
  if (Array.isArray(value)) return value.flatMap(findSecrets);
  if (!isObject(value)) return [];
  const { plaintext } = value;
  if (typeof plaintext === "string" && Object.values(value).includes(secretSignature)) {
    return listStrings(JSON.parse(plaintext));
  }
  return Object.values(value).flatMap(findSecrets);
}

function listStrings(value: unknown): string[] {
  if (typeof value === "string") return [value];
  return typeof value === "object" && value !== null
    ? Object.values(value).flatMap(listStrings)
    : [];
}

describe("upgrade from the recorded state of the last release", function () {
  this.timeout(900_000);
  let stack: TypicalChangeStack;

  before(async () => {
    if (process.env["UPDATE_RECORDED_STATE"] === "1") await record();
    stack = await TypicalChangeStack.prepare(name, await getTestImageConfig());
  });

  after(() => stack.remove());

  async function record(): Promise<void> {
    const deployed = await TypicalChangeStack.deploy(name);
    const text = redactSecrets(await deployed.project.stack.exportStack());
    const inOneLine = JSON.stringify(JSON.parse(text));
    writeFileSync(file, `${inOneLine.replaceAll(expandableStorageClass, recordedClass)}\n`);
    await deployed.remove();
  }

  it("doesn't replace the StatefulSet, the PVC or the Secrets", async () => {
    expect(existsSync(file)).to.equal(true);
    const text = readFileSync(file, "utf8").replaceAll(recordedClass, expandableStorageClass);
    const state = JSON.parse(mergeFieldManagers(text)) as Deployment;
    const all = listManagedObjects(state);
    for (const manager of new Set(all.map((resource) => resource.manager))) {
      const objects = all
        .filter((resource) => resource.manager === manager)
        .map(({ object }) => object);
      const args = ["apply", "--server-side", `--field-manager=${manager}`, "-f", "-"];
      await kubectl(args, { input: serializeList(objects) });
    }
    await stack.project.stack.importStack(state);
    const changes = await recordResourceChanges((options) => stack.project.stack.preview(options));
    expect(changes).to.include(`update StatefulSet ${name}`);
    // The recorded release had no backups by default.
    expect(changes.filter((change) => destructiveChange.test(change))).to.have.members([
      `create PersistentVolumeClaimPatch ${name}-backup`,
      `create Secret ${name}-backup`,
    ]);
  });
});

/** Gives all objects except Patch resources the same field manager, so that one `kubectl apply` creates them. */
function mergeFieldManagers(text: string): string {
  const shared = getObjects(JSON.parse(text) as Json, "deployment", "resources")
    .filter((resource) => getString(resource, "type")?.endsWith("Patch"))
    .map((resource) => getString(resource, "outputs", "__fieldManager"));
  return text.replaceAll(/pulumi-kubernetes-[0-9a-f]{8}/g, (manager) =>
    shared.includes(manager) ? manager : "pulumi-kubernetes-recorded",
  );
}

/**
 * Returns a state's Kubernetes objects with their field managers, because Pulumi changes only fields that it manages.
 * Omits Jobs, which have finished.
 */
function listManagedObjects({ deployment }: Deployment): { manager: string; object: JsonObject }[] {
  return getObjects(deployment as Json, "resources")
    .filter((resource) => /^kubernetes:(?!batch)/.test(getString(resource, "type") ?? ""))
    .filter(({ external }) => external !== true)
    .map((resource) => ({
      manager: getString(resource, "outputs", "__fieldManager") ?? "pulumi",
      object: asObject(replaceDeep(resource["inputs"] ?? null, unwrapSecret)),
    }));
}

function unwrapSecret(part: Json): Json | undefined {
  const secret = getString(part, "plaintext");
  return secret === undefined ? undefined : (JSON.parse(secret) as Json);
}
