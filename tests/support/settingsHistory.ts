import type { StackSnapshot } from "../../cli/lib/plan/compare/snapshot";
import { OpenNebula } from "../../index";
import { chances, oneOf, someOf } from "./chances";
import { sideInProcess } from "./inProcess";
import { sampleKeys } from "./sampleKeys";
import { minimal } from "./scenarios";
import { SettingsCloud } from "./settingsCloud";
import type { Events } from "./settingsEvents";
import type { JsonObject } from "./wire";

type Choice = Readonly<Record<string, unknown>>;

/** An `up` after some settings have changed, by their paths. One that is undefined is left out. */
export type Up = readonly [changes: Choice, events?: Events];

const generations = [undefined, [1, 2], [2, 1], [2]];
const bucket = { s3: { bucket: "backups", accessKeyId: "id", secretAccessKey: "key" } };
const copies = { s3: { bucket: "copies", accessKeyId: "another-id", secretAccessKey: "key" } };
const slave = { mode: "slave", master: "http://192.0.2.9:2633/RPC2" };
const shared = { accessMode: "ReadWriteMany" };
/** Backups that outlive the cluster, with a password that people have. */
const own = { repository: bucket, password: "a-first-password" };
/** As the manual says, after somebody has deleted the namespace. */
const recovery: Up = [
  { backup: own, restore: { snapshot: "latest" } },
  { isNamespaceGone: true, isSaved: true },
];

/** What people change together, and to what. Few settings change often, since faults are where changes meet. */
const themes: readonly Readonly<Record<string, readonly unknown[]>>[] = [
  {
    "storage.retain": [undefined, false, true],
    "storage.existingClaim": [undefined, "kept"],
    "storage.storageClass": [undefined, "fast"],
    createNamespace: [undefined, false],
    namespace: [undefined, "team"],
    database: [undefined, { bundled: {} }, { bundled: {}, migrateFrom: "sqlite" }],
  },
  {
    backup: [
      ...[undefined, {}, { repository: bucket }, { password: "a-first-password" }],
      { repository: { volume: { existingClaim: "others" } } },
    ],
    vmBackup: [undefined, {}, { copy: copies }],
    "keyRotation.backupPasswordGenerations": generations,
  },
  {
    "keyRotation.sshKeyGenerations": generations,
    "keyRotation.furtherSshPublicKeys": [undefined, [sampleKeys.pkcs1.publicKey]],
    "credentials.sshPrivateKey": [undefined, sampleKeys.pkcs1.privateKey],
  },
  {
    replicas: [undefined, 3],
    "storage.datastores": [shared],
    "storage.retain": [undefined, false],
    "storage.existingClaim": [undefined, "kept"],
    "credentials.oneadminPassword": ["a-password-of-the-federation"],
    federation: [undefined, { mode: "master" }, slave],
    "keyRotation.databasePasswordGenerations": generations,
    database: [undefined, { bundled: {} }],
  },
  {
    backup: [own],
    restore: [undefined, ...[{}, { force: true }].map((one) => ({ snapshot: "latest", ...one }))],
    "keyRotation.sshKeyGenerations": generations,
    database: [undefined, { bundled: {} }],
  },
];

/** The component's arguments. */
function argumentsOf(choice: Choice): JsonObject {
  const args: Record<string, unknown> = { ...minimal, hypervisors: [{ name: "kvm1" }] };
  for (const [path, value] of Object.entries(choice)) {
    const [group = "", key] = path.split(".");
    if (value === undefined) continue;
    args[group] = key === undefined ? value : { ...Object(args[group]), [key]: value };
  }
  return JSON.parse(JSON.stringify(args)) as JsonObject;
}

const sides = new Map<string, Promise<StackSnapshot | string>>();

/** What holds data, and what opens something: the comparison of the rest would take most of the time. */
const kinds =
  /:(OpenNebula|Namespace|NamespacePatch|PersistentVolumeClaim|PersistentVolumeClaimPatch|Secret|SecretPatch|StatefulSet|Job|CronJob|ConfigMap|RandomPassword|PrivateKey)$/;

/** What the program declares with these arguments, or why they are refused. */
function declaredBy(args: JsonObject): Promise<StackSnapshot | string> {
  const key = JSON.stringify(args);
  const found =
    sides.get(key) ??
    sideInProcess(() => Reflect.construct(OpenNebula, ["one", args])).then(
      (side) => ({ ...side, resources: side.resources.filter(({ type }) => kinds.test(type)) }),
      (error: unknown) => `refused: ${String(error)}`,
    );
  sides.set(key, found);
  return found;
}

/** Does one `up` after the other, and returns what became of each, and the promises that the last one broke. */
export async function play(ups: readonly Up[]): Promise<{ log: string[]; broken: string[] }> {
  const cloud = new SettingsCloud();
  const log: string[] = [];
  let choice: Choice = {};
  for (const [changes, events = {}] of ups) {
    const next = { ...choice, ...changes };
    const args = argumentsOf(next);
    const side = await declaredBy(args);
    const result = typeof side === "string" ? side : cloud.up(args, side, events);
    const shown = JSON.stringify([changes, events]).replace(/-----BEGIN[^"]+/g, "a key");
    log.push(`${shown}: ${result}`);
    // Who is refused takes the change back.
    if (!result.startsWith("refused")) choice = next;
    if (cloud.broken.length > 0) break;
  }
  return { log, broken: [...cloud.broken] };
}

/** The changes of this number: another number, other changes. */
export function historyOf(seed: number): Up[] {
  const chance = chances(seed);
  const theme = oneOf(themes, chance);
  const isLikely = (share: number): boolean => chance() < share;
  return Array.from({ length: 3 + Math.floor(chance() * 4) }, (_, index): Up => {
    if ("restore" in theme && index === 0) return [{ backup: own }, { isSaved: true }];
    if ("restore" in theme && isLikely(0.2)) return recovery;
    const changed = someOf(Object.entries(theme), 1 + Math.floor(chance() * 2), chance);
    return [
      Object.fromEntries(
        changed.map(([path, values]) => [path, values[Math.floor(chance() * values.length)]]),
      ),
      {
        ...(isLikely(0.3) && { failing: 2 + Math.floor(chance() * 30) }),
        ...(isLikely(0.15) && { isOff: true }),
        ...(isLikely(0.5) && { isSaved: true }),
        ...(isLikely(0.08) && { isDestroyed: true }),
      },
    ];
  });
}
