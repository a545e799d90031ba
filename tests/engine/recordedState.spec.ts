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
import { changesOf } from "../support/changes";
import { kubectl, listOf } from "../support/kubectl";
import { claimClass, PlannedStack } from "../support/plannedStack";
import { builtImage } from "../support/project";

// The state that the last release left behind, of the front-end that typical changes begin with. Before the first
// release it is that of the commit which recorded it. UPDATE_RECORDED_STATE=1 records it anew: when there is a release.
const file = join(__dirname, "..", "recorded-state.json");
const name = "recorded-test";
// Each run has a class of its own.
const recordedClass = "outcome-grows";
const kept = /^(replace|delete|create) (StatefulSet|PersistentVolumeClaim(Patch)?|Secret) /;

const secretSignature = "1b47061264138c4ac30d75fd1eb44270";
// Of a password, a key or a hash; a word, a name or an address looks otherwise.
const randomText = /[A-Za-z0-9+/=$.]{16,}/g;
// What changes with each deployment, and nothing compares.
const passing = ["managedFields", "created", "modified", "sourcePosition", "stackTrace", "time"];

/** A state as text, with a fake in the place of each secret, the same one wherever the same secret is. */
function withFakes(state: unknown): string {
  const secrets = [...new Set(secretTexts(state))];
  const plain = secrets.filter((secret) => decoded(secret) === undefined);
  const fakes = new Map(randomTexts(plain).map((text, index) => [text, fakeOf(index)]));
  const whole = replaced(fakes);
  // Kubernetes' Secrets hold the same in base64, whose fakes have to be those of what is in it.
  for (const secret of secrets) {
    const text = decoded(secret);
    if (text !== undefined) fakes.set(secret, Buffer.from(whole(text)).toString("base64"));
  }
  const kept = (key: string, value: unknown): unknown =>
    passing.includes(key) ? undefined : value;
  return replaced(fakes)(JSON.stringify(state, kept));
}

function fakeOf(index: number): string {
  return `Fake${String(index).padStart(4, "0")}`.padEnd(16, "0");
}

function randomTexts(secrets: readonly string[]): string[] {
  const found = new Set(secrets.flatMap((secret) => secret.match(randomText) ?? []));
  return [...found].filter((text) => [/[a-z]/, /[A-Z]/, /\d/].every((kind) => kind.test(text)));
}

function replaced(fakes: ReadonlyMap<string, string>): (text: string) => string {
  // The longest first: one may be a part of another.
  const ordered = [...fakes].sort(([a], [b]) => b.length - a.length || (a < b ? -1 : 1));
  return (text) =>
    ordered
      .reduce((result, [secret, fake]) => result.replaceAll(secret, fake), text)
      .replaceAll("PRIVATE KEY-----", "FAKE KEY-----");
}

/** What a text in base64 says, if that can be read. */
function decoded(text: string): string | undefined {
  if (!/^[A-Za-z0-9+/]{8,}={0,2}$/.test(text) || text.length % 4 !== 0) return undefined;
  const read = Buffer.from(text, "base64").toString("latin1");
  return /^[\t\n\r -~]+$/.test(read) ? read : undefined;
}

/** Texts that a state keeps as secrets, in the clear. */
function secretTexts(value: unknown): string[] {
  if (Array.isArray(value)) return value.flatMap(secretTexts);
  if (!isObject(value)) return [];
  const { plaintext } = value;
  if (typeof plaintext === "string" && Object.values(value).includes(secretSignature)) {
    return leaves(JSON.parse(plaintext));
  }
  return Object.values(value).flatMap(secretTexts);
}

function leaves(value: unknown): string[] {
  if (typeof value === "string") return [value];
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(leaves) : [];
}

describe("the recorded state of the last release", function () {
  this.timeout(900_000);
  let stack: PlannedStack;

  before(async () => {
    if (process.env["UPDATE_RECORDED_STATE"] === "1") await record();
    stack = await PlannedStack.prepare(name, await builtImage());
  });

  after(() => stack.end());

  async function record(): Promise<void> {
    const deployed = await PlannedStack.deploy(name);
    const text = withFakes(await deployed.project.stack.exportStack());
    const inOneLine = JSON.stringify(JSON.parse(text));
    writeFileSync(file, `${inOneLine.replaceAll(claimClass, recordedClass)}\n`);
    await deployed.end();
  }

  it("keeps its StatefulSet, its claim and its Secrets under the new code", async () => {
    expect(existsSync(file)).to.equal(true);
    const text = readFileSync(file, "utf8").replaceAll(recordedClass, claimClass);
    const state = JSON.parse(withFewManagers(text)) as Deployment;
    const all = objectsOf(state);
    for (const manager of new Set(all.map((one) => one.manager))) {
      const objects = all.filter((one) => one.manager === manager).map(({ object }) => object);
      const args = ["apply", "--server-side", `--field-manager=${manager}`, "-f", "-"];
      await kubectl(args, { input: listOf(objects) });
    }
    await stack.project.stack.importStack(state);
    const changes = await changesOf((to) => stack.project.stack.preview(to));
    expect(changes).to.include(`update StatefulSet ${name}`);
    expect(changes.filter((change) => kept.test(change))).to.deep.equal([]);
  });
});

/** One manager for all objects but those that others have made, so that one command applies them. */
function withFewManagers(text: string): string {
  const shared = getObjects(JSON.parse(text) as Json, "deployment", "resources")
    .filter((one) => getString(one, "type")?.endsWith("Patch"))
    .map((one) => getString(one, "outputs", "__fieldManager"));
  return text.replaceAll(/pulumi-kubernetes-[0-9a-f]{8}/g, (manager) =>
    shared.includes(manager) ? manager : "pulumi-kubernetes-recorded",
  );
}

/** The objects that a state declares, and who has to apply them: Pulumi changes fields of its own only. Its Jobs have ended. */
function objectsOf({ deployment }: Deployment): { manager: string; object: JsonObject }[] {
  return getObjects(deployment as Json, "resources")
    .filter((one) => /^kubernetes:(?!batch)/.test(getString(one, "type") ?? ""))
    .filter(({ external }) => external !== true)
    .map((one) => ({
      manager: getString(one, "outputs", "__fieldManager") ?? "pulumi",
      object: asObject(replaceDeep(one["inputs"] ?? null, clearText)),
    }));
}

function clearText(part: Json): Json | undefined {
  const secret = getString(part, "plaintext");
  return secret === undefined ? undefined : (JSON.parse(secret) as Json);
}
