import { createHash } from "node:crypto";
import * as fs from "node:fs";
import * as path from "node:path";
import { isLabelled, kindOf, nameOf, namespaceOf } from "../../kubernetes/objectMeta";
import { Failure } from "../../util/errors";
import { isObject, textAt, type Json, type JsonObject } from "../../util/json";
import { toYaml } from "../../yaml/dump";
import { finished, type Manifest } from "./render";

/** A manifest under the name of its file. */
export interface ManifestFile {
  readonly file: string;
  readonly urn: string;
  readonly manifest: Manifest;
  /** The file's content. */
  readonly text: string;
}

// Not .yaml or .json: `kubectl apply -f FOLDER` would read it.
const listOfFiles = ".rehearsal";
const ownFile = /^\d\d-[a-z0-9][a-z0-9.-]*\.yaml$/;

// `kubectl apply -f FOLDER` takes files by name: what others need comes first.
const kindOrder: readonly (readonly string[])[] = [
  ["Namespace"],
  ["CustomResourceDefinition", "PriorityClass", "StorageClass", "RuntimeClass", "IngressClass"],
  ["ResourceQuota", "LimitRange", "NetworkPolicy"],
  ["ServiceAccount", "Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding"],
  ["Secret", "ConfigMap"],
  ["PersistentVolume", "PersistentVolumeClaim"],
  ["Service"],
];
const workloads = ["Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "Pod", "Job", "CronJob"];

/** Gives each manifest its file, in the order of applying. */
export function manifestFiles(registered: ReadonlyMap<string, Manifest>): ManifestFile[] {
  const manifests = withPatchesMerged(registered);
  const names = fileNames(manifests);
  const files = [...manifests].map(([urn, manifest]) => {
    return fileOf(names.get(urn) ?? "", urn, manifest);
  });
  return files.sort((a, b) => (a.file < b.file ? -1 : 1));
}

// A comparison needs no texts, and writing them takes longer than making the objects.
function fileOf(file: string, urn: string, manifest: Manifest): ManifestFile {
  let text: string | undefined;
  return {
    ...{ file, urn, manifest },
    get text() {
      return (text ??= toYaml(manifest.content));
    },
  };
}

/**
 * All but the test pod, and the pod that makes a load balancer give an address. Only Pulumi's engine waits for what these find
 * out. Their specs can't change later, and some clusters take no pod without a controller.
 */
export function appliedByHand(files: readonly ManifestFile[]): ManifestFile[] {
  const own = { "app.kubernetes.io/name": "opennebula" };
  const trial = { ...own, "app.kubernetes.io/component": "trial" };
  return files.filter(({ manifest: { content } }) => {
    const isEndpoint = nameOf(content)?.endsWith("-first-endpoint") === true;
    const isTrial = ["Pod", "Job"].includes(kindOf(content)) && isLabelled(content, trial);
    return !isTrial && !(isEndpoint && isLabelled(content, own));
  });
}

/** Writes the files, and removes those of an earlier run that are obsolete. It never touches other files. */
export function writeFiles(folder: string, files: readonly ManifestFile[]): void {
  fs.mkdirSync(folder, { recursive: true });
  const list = path.join(folder, listOfFiles);
  const earlier = fs.existsSync(list) ? fs.readFileSync(list, "utf8").split("\n") : [];
  const own = new Set(earlier.filter((name) => ownFile.test(name)));
  const foreign = files.find(
    ({ file }) => !own.has(file) && fs.existsSync(path.join(folder, file)),
  );
  if (foreign !== undefined) {
    throw new Failure(
      `${path.join(folder, foreign.file)} exists, and no rehearsal wrote it; move it, or choose another folder with --out.`,
    );
  }
  const changed = files.filter((each) => !own.has(each.file) || !isUpToDate(folder, each));
  const kept = new Set(files.filter((each) => !changed.includes(each)).map(({ file }) => file));
  for (const name of own) if (!kept.has(name)) fs.rmSync(path.join(folder, name), { force: true });
  // The list is written first, so that the next run knows the files of an interrupted one.
  fs.writeFileSync(list, files.map(({ file }) => `${file}\n`).join(""));
  for (const { file, text, manifest } of changed) {
    const mode = manifest.confidential ? 0o600 : 0o644;
    fs.writeFileSync(path.join(folder, file), text, { mode, flag: "wx" });
  }
}

// Creating a file takes ten times as long as reading one, and most files don't change.
function isUpToDate(folder: string, { file, text, manifest }: ManifestFile): boolean {
  if (manifest.confidential) return false;
  const found = fs.lstatSync(path.join(folder, file), { throwIfNoEntry: false });
  if (found?.isFile() !== true || (found.mode & 0o777) !== 0o644) return false;
  return fs.readFileSync(path.join(folder, file), "utf8") === text;
}

/**
 * One manifest for each object, with all patches of it. It belongs to the resource that declares the object, else to the last
 * patch.
 */
function withPatchesMerged(manifests: ReadonlyMap<string, Manifest>): Map<string, Manifest> {
  const merged = new Map<string, [urn: string, manifest: Manifest]>();
  // The declaration comes before its patches.
  const isLater = ([urn]: [string, Manifest]): number => Number(isPatch(urn));
  for (const [urn, manifest] of [...manifests].sort((a, b) => isLater(a) - isLater(b))) {
    const { content } = manifest;
    const names = [namespaceOf(content) ?? "", nameOf(content) ?? ""];
    const identity = [group(content), kindOf(content), ...names].join(" ");
    const [owner, part] = merged.get(identity) ?? [];
    if (owner === undefined || part === undefined) merged.set(identity, [urn, manifest]);
    else if (isPatch(urn)) {
      merged.set(identity, [isPatch(owner) ? urn : owner, mergedManifest(part, manifest)]);
    } else {
      throw new Failure(
        `Two resources describe the same object, ${kindOf(content)} ${nameOf(content) ?? ""}: ` +
          `${label(owner)} and ${label(urn)}; give one of them another name or namespace.`,
      );
    }
  }
  return new Map(merged.values());
}

function mergedManifest(first: Manifest, second: Manifest): Manifest {
  const name = nameOf(first.content) ?? "";
  return {
    content: finished(mergedObject(first.content, second.content), name),
    shown: finished(mergedObject(first.shown, second.shown), name),
    confidential: first.confidential || second.confidential,
  };
}

function mergedObject(first: JsonObject, second: JsonObject): JsonObject {
  const entries = Object.entries(second).map(([key, value]): [string, Json] => {
    const other = first[key];
    return [key, isObject(other) && isObject(value) ? mergedObject(other, value) : value];
  });
  return { ...first, ...Object.fromEntries(entries) };
}

function isPatch(urn: string): boolean {
  const [, , type = ""] = urn.split("::");
  return type.startsWith("kubernetes:", type.lastIndexOf("$") + 1) && type.endsWith("Patch");
}

// The shortest unique name: the namespace and the API group are added only where needed.
function fileNames(manifests: ReadonlyMap<string, Manifest>): Map<string, string> {
  const all = [...manifests].map(([urn, { content }]) => {
    const namespace = namespaceOf(content);
    const parts = [[], [namespace], [namespace, group(content)]];
    return { urn, names: parts.map((each) => fileName(content, each)) };
  });
  const times = new Map<string, number>();
  for (const key of all.flatMap(({ names }) => names.map((name, form) => `${form} ${name}`))) {
    times.set(key, (times.get(key) ?? 0) + 1);
  }
  const shortest = (names: readonly string[]): string | undefined =>
    names.find((name, form) => times.get(`${form} ${name}`) === 1) ?? names.at(-1);
  const chosen = all.map(({ urn, names }) => [urn, shortest(names) ?? ""] as const);
  const isTaken = (file: string): boolean => chosen.filter((each) => each[1] === file).length > 1;
  // Such as a role "a:b" beside one "a-b".
  const longer = (urn: string, file: string): string =>
    file.replace(/yaml$/, `${createHash("sha256").update(urn).digest("hex").slice(0, 8)}.yaml`);
  return new Map(chosen.map(([urn, file]) => [urn, isTaken(file) ? longer(urn, file) : file]));
}

function fileName(content: JsonObject, parts: readonly (string | undefined)[]): string {
  const kind = kindOf(content);
  const known = [kind, ...parts, nameOf(content) ?? ""].filter((part) => part !== undefined);
  return `${rank(kind)}-${known
    .join("-")
    .toLowerCase()
    .replace(/[^a-z0-9.-]+/g, "-")}.yaml`;
}

function rank(kind: string): string {
  const found = kindOrder.findIndex((kinds) => kinds.includes(kind));
  if (found >= 0) return `${String(found)}0`.padStart(2, "0");
  return workloads.includes(kind) ? "80" : "90";
}

function group(content: JsonObject): string {
  return /^(.+)\//.exec(textAt(content, "apiVersion") ?? "")?.[1] ?? "core";
}

function label(urn: string): string {
  const [, , type = "", name = ""] = urn.split("::");
  return `${type.slice(type.lastIndexOf(":") + 1)} "${name}"`;
}
