import { type ObjectRef, toObjectRef, type KubeApi } from "../kubernetes/client";
import { getInstanceName } from "../kubernetes/frontEnd";
import type { KubeObject } from "../kubernetes/kinds";
import { getLabel, getName, sortNewestFirst } from "../kubernetes/objects";
import type { JsonObject } from "../util/json";
import { type DesiredResource, isAutoName } from "./desiredState";

/** A desired object and its live counterpart. */
export interface ObjectPair {
  readonly resource: DesiredResource;
  /** The desired object, with auto-generated names replaced by the live names. */
  readonly declared: JsonObject;
  /** The live object, or undefined if it doesn't exist in the cluster. */
  readonly live: JsonObject | undefined;
}

export interface LiveStack {
  readonly pairs: readonly ObjectPair[];
  /** Objects that have the labels of one of the stack's front-ends but aren't in the program. */
  readonly leftOver: readonly JsonObject[];
}

type ManagedResource = DesiredResource & { readonly object: JsonObject };

/** Finds each desired object in the cluster. Auto-named objects are matched by their resource name. */
export async function readLiveStack(
  api: KubeApi,
  resources: readonly DesiredResource[],
): Promise<LiveStack> {
  const managed = resources.filter(
    (resource): resource is ManagedResource => resource.object !== undefined && !resource.existing,
  );
  const lists = await listByKind(api, managed);
  const named = new Map(
    await Promise.all(
      managed
        .filter(({ isUnnamed }) => !isUnnamed)
        .map(async (resource) => [resource, await api.find(toObjectRef(resource.object))] as const),
    ),
  );
  const referrers = JSON.stringify([...named.values()]);
  const found = managed.map((resource) => {
    const { object, isUnnamed } = resource;
    const candidates = isUnnamed ? (lists.get(getListKey(toObjectRef(object))) ?? []) : [];
    const live = named.get(resource) ?? findAutoNamed(resource, candidates, referrers);
    return { resource, live };
  });
  const names = found.flatMap(({ resource, live }) =>
    live && resource.isUnnamed
      ? [[getName(resource.object) ?? "", getName(live) ?? ""] as const]
      : [],
  );
  const pairs = found.map(({ resource, live }) => ({
    resource,
    declared: replaceNames(resource.object, names),
    live,
  }));
  return { pairs, leftOver: findOrphans(pairs, [...lists.values()].flat()) };
}

/** Lists all objects of the desired kinds in their namespaces. */
async function listByKind(
  api: KubeApi,
  managed: readonly ManagedResource[],
): Promise<Map<string, readonly JsonObject[]>> {
  const references = managed.map(({ object }) => toObjectRef(object));
  const namespaced = references.filter(({ namespace }) => namespace !== undefined);
  const distinct = new Map(namespaced.map((reference) => [getListKey(reference), reference]));
  const lists = [...distinct].map(
    async ([key, { apiVersion, kind, namespace }]) =>
      [key, await api.list(apiVersion, kind, namespace)] as const,
  );
  return new Map(await Promise.all(lists));
}

function getListKey({ apiVersion, kind, namespace }: ObjectRef): string {
  return `${apiVersion} ${kind} ${namespace ?? ""}`;
}

/**
 * Finds an auto-named object, preferring the one that other objects reference. A failed update may have left a newer,
 * unused one.
 */
function findAutoNamed(
  { name, object }: ManagedResource,
  objects: readonly JsonObject[],
  referrers: string,
): JsonObject | undefined {
  const generated = sortNewestFirst(
    objects.filter((candidate) => isAutoName(getName(candidate) ?? "", name)),
  );
  const used = generated.find((candidate) =>
    referrers.includes(JSON.stringify(getName(candidate))),
  );
  return (
    objects.find((candidate) => getName(candidate) === getName(object)) ?? used ?? generated[0]
  );
}

function replaceNames(
  object: JsonObject,
  names: readonly (readonly [string, string])[],
): JsonObject {
  const text = names.reduce(
    (result, [from, to]) => result.replaceAll(JSON.stringify(from), JSON.stringify(to)),
    JSON.stringify(object),
  );
  return JSON.parse(text) as JsonObject;
}

function findOrphans(pairs: readonly ObjectPair[], objects: readonly KubeObject[]): JsonObject[] {
  const getKey = (object: JsonObject): string => JSON.stringify(toObjectRef(object));
  const known = new Set(pairs.map(({ live = {} }) => getKey(live)));
  const owners = new Set(pairs.map(({ declared }) => getOwnerKey(declared)));
  return objects.filter((object) => {
    const owner = getOwnerKey(object);
    // Skip objects that have an owner, because Kubernetes garbage-collects them with that owner.
    const isOwned = object.metadata?.ownerReferences !== undefined;
    return owner !== undefined && owners.has(owner) && !isOwned && !known.has(getKey(object));
  });
}

/** Returns a key made of an object's managed-by and instance labels. */
function getOwnerKey(object: KubeObject): string | undefined {
  const manager = getLabel(object, "app.kubernetes.io/managed-by");
  const instance = getInstanceName(object);
  return manager && instance && `${manager} ${instance}`;
}
