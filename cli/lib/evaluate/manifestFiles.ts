import { createHash } from "node:crypto";
import type { KubeObject } from "../kubernetes/kinds";
import { getKind, getName, getNamespace } from "../kubernetes/objects";
import { UsageError } from "../util/errors";
import { isObject, type Json, type JsonObject } from "../util/json";
import { toYaml } from "../yaml/jsYaml";
import { finalizeManifest, type Manifest } from "./manifest";

export interface ManifestFile {
  readonly file: string;
  readonly urn: string;
  readonly manifest: Manifest;
  readonly text: string;
}

// `kubectl apply -f DIRECTORY` applies files in name order, so dependencies come first.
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

/** Assigns a file name to each manifest, and sorts the files in apply order. */
export function toManifestFiles(registered: ReadonlyMap<string, Manifest>): ManifestFile[] {
  const manifests = mergePatches(registered);
  const names = assignFileNames(manifests);
  return [...manifests]
    .map(([urn, manifest]) => createFile(names.get(urn) ?? "", urn, manifest))
    .sort((a, b) => (a.file < b.file ? -1 : 1));
}

// Serializes lazily: `diff` needs no YAML, and producing it is slower than building the objects.
function createFile(file: string, urn: string, manifest: Manifest): ManifestFile {
  let text: string | undefined;
  return {
    file,
    urn,
    manifest,
    get text() {
      return (text ??= toYaml(manifest.content));
    },
  };
}

/**
 * Merges patches into one manifest per object, keyed by the URN of the declaring resource, or else of the last patch.
 */
function mergePatches(manifests: ReadonlyMap<string, Manifest>): Map<string, Manifest> {
  const merged = new Map<string, [urn: string, manifest: Manifest]>();
  // Sort patches last, so that each is merged into the manifest that declares its object.
  const isLater = ([urn]: [string, Manifest]): number => Number(isPatch(urn));
  for (const [urn, manifest] of [...manifests].sort((a, b) => isLater(a) - isLater(b))) {
    const { content } = manifest;
    const names = [getNamespace(content) ?? "", getName(content) ?? ""];
    const identity = [getApiGroup(content), getKind(content), ...names].join(" ");
    const [owner, part] = merged.get(identity) ?? [];
    if (owner === undefined || part === undefined) merged.set(identity, [urn, manifest]);
    else if (isPatch(urn)) {
      merged.set(identity, [isPatch(owner) ? urn : owner, mergeManifests(part, manifest)]);
    } else {
      throw new UsageError(
        "DuplicateObject",
        `Two resources describe the same object, ${getKind(content)} ${getName(content) ?? ""}: ` +
          `${formatResource(owner)} and ${formatResource(urn)}. Give one of them another name or namespace.`,
      );
    }
  }
  return new Map(merged.values());
}

function mergeManifests(first: Manifest, second: Manifest): Manifest {
  const name = getName(first.content) ?? "";
  return {
    content: finalizeManifest(mergeObjects(first.content, second.content), name),
    shown: finalizeManifest(mergeObjects(first.shown, second.shown), name),
    confidential: first.confidential || second.confidential,
  };
}

function mergeObjects(first: JsonObject, second: JsonObject): JsonObject {
  const entries = Object.entries(second).map(([key, value]): [string, Json] => {
    const other = first[key];
    return [key, isObject(other) && isObject(value) ? mergeObjects(other, value) : value];
  });
  return { ...first, ...Object.fromEntries(entries) };
}

function isPatch(urn: string): boolean {
  const [, , type = ""] = urn.split("::");
  return type.startsWith("kubernetes:", type.lastIndexOf("$") + 1) && type.endsWith("Patch");
}

// Picks the shortest unique file name: the namespace and the API group are added only where needed.
function assignFileNames(manifests: ReadonlyMap<string, Manifest>): Map<string, string> {
  const all = [...manifests].map(([urn, { content }]) => {
    const namespace = getNamespace(content);
    const parts = [[], [namespace], [namespace, getApiGroup(content)]];
    return { urn, names: parts.map((entry) => buildFileName(content, entry)) };
  });
  const counts = new Map<string, number>();
  for (const key of all.flatMap(({ names }) => names.map((name, form) => `${form} ${name}`))) {
    counts.set(key, (counts.get(key) ?? 0) + 1);
  }
  const pickShortest = (names: readonly string[]): string | undefined =>
    names.find((name, form) => counts.get(`${form} ${name}`) === 1) ?? names.at(-1);
  const chosen = all.map(({ urn, names }) => [urn, pickShortest(names) ?? ""] as const);
  const isTaken = (file: string): boolean => chosen.filter((entry) => entry[1] === file).length > 1;
  // Names can still collide after sanitizing, such as "a:b" and "a-b".
  const addHash = (urn: string, file: string): string =>
    file.replace(/yaml$/, `${createHash("sha256").update(urn).digest("hex").slice(0, 8)}.yaml`);
  return new Map(chosen.map(([urn, file]) => [urn, isTaken(file) ? addHash(urn, file) : file]));
}

function buildFileName(content: JsonObject, parts: readonly (string | undefined)[]): string {
  const kind = getKind(content);
  const known = [kind, ...parts, getName(content) ?? ""].filter((part) => part !== undefined);
  const name = known.join("-").toLowerCase();
  return `${getOrderPrefix(kind)}-${name.replace(/[^a-z0-9.-]+/g, "-")}.yaml`;
}

function getOrderPrefix(kind: string): string {
  const found = kindOrder.findIndex((kinds) => kinds.includes(kind));
  if (found >= 0) return `${found}0`;
  return workloads.includes(kind) ? "80" : "90";
}

function getApiGroup(content: KubeObject): string {
  return /^(.+)\//.exec(content.apiVersion ?? "")?.[1] ?? "core";
}

function formatResource(urn: string): string {
  const [, , type = "", name = ""] = urn.split("::");
  return `${type.slice(type.lastIndexOf(":") + 1)} "${name}"`;
}
