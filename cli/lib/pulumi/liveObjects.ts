import { type Address, addressOf, type Api } from "../kubernetes/client";
import { instanceOf } from "../kubernetes/frontEndLabels";
import { nameOf, newestFirst } from "../kubernetes/objectMeta";
import { type JsonObject, textAt, valueAt } from "../util/json";
import { type DeclaredResource, isGenerated } from "./desiredState";

/** A desired object and its live counterpart. */
export interface Pair {
  readonly resource: DeclaredResource;
  /** The desired object, with auto-generated names replaced by the live names. */
  readonly declared: JsonObject;
  /** Undefined if the object doesn't exist in the cluster. */
  readonly live: JsonObject | undefined;
}

/** A stack's objects in the cluster. */
export interface LiveStack {
  readonly pairs: readonly Pair[];
  /** Objects that have the labels of one of the stack's front-ends but aren't in the program. */
  readonly leftOver: readonly JsonObject[];
}

type ManagedResource = DeclaredResource & { readonly object: JsonObject };

/** Finds each desired object in the cluster. Auto-named objects are matched by their resource name. */
export async function liveStack(
  api: Api,
  resources: readonly DeclaredResource[],
): Promise<LiveStack> {
  const managed = resources.filter(
    (resource): resource is ManagedResource => resource.object !== undefined && !resource.existing,
  );
  const lists = await listByKind(api, managed);
  const named = new Map(
    await Promise.all(
      managed
        .filter(({ isUnnamed }) => !isUnnamed)
        .map(async (resource) => [resource, await api.find(addressOf(resource.object))] as const),
    ),
  );
  const referrers = JSON.stringify([...named.values()]);
  const found = managed.map((resource) => {
    const { object, isUnnamed } = resource;
    const candidates = isUnnamed ? (lists.get(getListKey(addressOf(object))) ?? []) : [];
    return {
      resource,
      live: named.get(resource) ?? findAutoNamed(resource, candidates, referrers),
    };
  });
  const names = found.flatMap(({ resource, live }) =>
    live && resource.isUnnamed
      ? [[nameOf(resource.object) ?? "", nameOf(live) ?? ""] as const]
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
  api: Api,
  managed: readonly ManagedResource[],
): Promise<Map<string, readonly JsonObject[]>> {
  const references = managed.map(({ object }) => addressOf(object));
  const namespaced = references.filter(({ namespace }) => namespace !== undefined);
  const distinct = new Map(namespaced.map((reference) => [getListKey(reference), reference]));
  const lists = [...distinct].map(
    async ([key, { apiVersion, kind, namespace }]) =>
      [key, await api.list(apiVersion, kind, namespace)] as const,
  );
  return new Map(await Promise.all(lists));
}

function getListKey({ apiVersion, kind, namespace }: Address): string {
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
  const generated = newestFirst(
    objects.filter((candidate) => isGenerated(nameOf(candidate) ?? "", name)),
  );
  const used = generated.find((candidate) => referrers.includes(JSON.stringify(nameOf(candidate))));
  return objects.find((candidate) => nameOf(candidate) === nameOf(object)) ?? used ?? generated[0];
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

function findOrphans(pairs: readonly Pair[], objects: readonly JsonObject[]): JsonObject[] {
  const getKey = (object: JsonObject): string => JSON.stringify(addressOf(object));
  const known = new Set(pairs.map(({ live = {} }) => getKey(live)));
  const owners = new Set(pairs.map(({ declared }) => getOwnerKey(declared)));
  return objects.filter((object) => {
    const owner = getOwnerKey(object);
    // Kubernetes deletes an object together with its owner.
    const isOwned = valueAt(object, "metadata", "ownerReferences") !== undefined;
    return owner !== undefined && owners.has(owner) && !isOwned && !known.has(getKey(object));
  });
}

/** Returns a key made of an object's managed-by and instance labels. */
function getOwnerKey(object: JsonObject): string | undefined {
  const manager = textAt(object, "metadata", "labels", "app.kubernetes.io/managed-by");
  const instance = instanceOf(object);
  return manager && instance && `${manager} ${instance}`;
}
