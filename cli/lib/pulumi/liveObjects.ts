import { type Address, addressOf, type Api } from "../kubernetes/client";
import { instanceOf } from "../kubernetes/frontEndLabels";
import { nameOf, newestFirst } from "../kubernetes/objectMeta";
import { type JsonObject, textAt, valueAt } from "../util/json";
import { type DeclaredResource, isGenerated } from "./desiredState";

/** A declared object, and its counterpart in the cluster. */
export interface Pair {
  readonly resource: DeclaredResource;
  /** With the names that generated names have in the cluster. */
  readonly declared: JsonObject;
  /** Undefined if it doesn't exist. */
  readonly live: JsonObject | undefined;
}

/** A stack's objects in the cluster. */
export interface LiveStack {
  readonly pairs: readonly Pair[];
  /** Objects with the labels of a declared front-end that the stack doesn't declare. */
  readonly leftOver: readonly JsonObject[];
}

type Declared = DeclaredResource & { readonly object: JsonObject };

/** Finds each declared object in the cluster. An object with a generated name is found by its resource's name. */
export async function liveStack(
  api: Api,
  resources: readonly DeclaredResource[],
): Promise<LiveStack> {
  const declared = resources.filter(
    (one): one is Declared => one.object !== undefined && !one.existing,
  );
  const lists = await listsFor(api, declared);
  const named = new Map(
    await Promise.all(
      declared
        .filter(({ isUnnamed }) => !isUnnamed)
        .map(async (one) => [one, await api.find(addressOf(one.object))] as const),
    ),
  );
  const users = JSON.stringify([...named.values()]);
  const found = declared.map((resource) => {
    const { object, isUnnamed } = resource;
    const candidates = isUnnamed ? (lists.get(listKey(addressOf(object))) ?? []) : [];
    return { resource, live: named.get(resource) ?? usedOf(resource, candidates, users) };
  });
  const names = found.flatMap(({ resource, live }) =>
    live && resource.isUnnamed
      ? [[nameOf(resource.object) ?? "", nameOf(live) ?? ""] as const]
      : [],
  );
  const pairs = found.map(({ resource, live }) => ({
    resource,
    declared: renamed(resource.object, names),
    live,
  }));
  return { pairs, leftOver: leftOver(pairs, [...lists.values()].flat()) };
}

/** All objects of the declared kinds in their namespaces. */
async function listsFor(
  api: Api,
  declared: readonly Declared[],
): Promise<Map<string, readonly JsonObject[]>> {
  const addresses = declared.map(({ object }) => addressOf(object));
  const namespaced = addresses.filter(({ namespace }) => namespace !== undefined);
  const distinct = new Map(namespaced.map((address) => [listKey(address), address]));
  const lists = [...distinct].map(
    async ([key, { apiVersion, kind, namespace }]) =>
      [key, await api.list(apiVersion, kind, namespace)] as const,
  );
  return new Map(await Promise.all(lists));
}

function listKey({ apiVersion, kind, namespace }: Address): string {
  return `${apiVersion} ${kind} ${namespace ?? ""}`;
}

/** The object of a generated name that others use. An update that failed may have left a newer one, which nobody uses. */
function usedOf(
  { name, object }: Declared,
  objects: readonly JsonObject[],
  users: string,
): JsonObject | undefined {
  const generated = newestFirst(objects.filter((one) => isGenerated(nameOf(one) ?? "", name)));
  const used = generated.find((one) => users.includes(JSON.stringify(nameOf(one))));
  return objects.find((one) => nameOf(one) === nameOf(object)) ?? used ?? generated[0];
}

function renamed(object: JsonObject, names: readonly (readonly [string, string])[]): JsonObject {
  const text = names.reduce(
    (result, [from, to]) => result.replaceAll(JSON.stringify(from), JSON.stringify(to)),
    JSON.stringify(object),
  );
  return JSON.parse(text) as JsonObject;
}

function leftOver(pairs: readonly Pair[], objects: readonly JsonObject[]): JsonObject[] {
  const identity = (object: JsonObject): string => JSON.stringify(addressOf(object));
  const known = new Set(pairs.map(({ live = {} }) => identity(live)));
  const owners = new Set(pairs.map(({ declared }) => ownerOf(declared)));
  return objects.filter((object) => {
    const owner = ownerOf(object);
    // Kubernetes deletes an object together with its owner.
    const isOwned = valueAt(object, "metadata", "ownerReferences") !== undefined;
    return owner !== undefined && owners.has(owner) && !isOwned && !known.has(identity(object));
  });
}

/** The front-end in an object's labels, and the tool that manages it. */
function ownerOf(object: JsonObject): string | undefined {
  const manager = textAt(object, "metadata", "labels", "app.kubernetes.io/managed-by");
  const instance = instanceOf(object);
  return manager && instance && `${manager} ${instance}`;
}
