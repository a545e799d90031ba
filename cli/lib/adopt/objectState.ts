import { isSecret, marked, revealed } from "../evaluate/resources/secrets";
import { kindOf, nameOf, namespaceOf } from "../kubernetes/objectMeta";
import {
  asObject,
  isObject,
  type Json,
  type JsonObject,
  mapObject,
  objectAt,
  textAt,
} from "../util/json";
import { findPulumiManager } from "./fieldManagers";
import { sealed } from "./secretValues";

/** Annotation of Pulumi's provider on an object whose name it has made. */
const autonamed = "pulumi.com/autonamed";

/** What Pulumi's state has of a Kubernetes object beside its place in the program. */
export interface ObjectState extends JsonObject {
  id: string;
  inputs: JsonObject;
  outputs: JsonObject;
}

/** The state of an object that a program declares, as Pulumi's provider would have left it. */
export function objectState(declared: JsonObject, live: JsonObject): ObjectState {
  const isAutonamed = textAt(declared, "metadata", "name") === undefined;
  const shape = isAutonamed ? withName(declared, live) : declared;
  const inputs = asObject(sharedPart(withoutText(shape), live));
  const { managedFields: _, ...metadata } = objectAt(live, "metadata");
  const outputs: JsonObject = {
    ...asObject(sharedPart(withoutText(shape), { ...live, metadata }, true)),
    __inputs: inputs,
    __initialApiVersion: textAt(live, "apiVersion") ?? "",
    ...fieldManager(live),
  };
  // Jobs write secrets, too, into objects that are declared without any.
  if (kindOf(live) === "Secret") outputs["data"] = sealed(live["data"] ?? {});
  return { id: idOf(live), inputs, outputs };
}

/** The provider's id of an object. */
export function idOf(live: JsonObject): string {
  return [namespaceOf(live), nameOf(live)].filter((part) => part !== undefined).join("/");
}

// Under the same name, Pulumi also removes what the program doesn't declare any more. Without one, the provider picks a new name.
function fieldManager(live: JsonObject): JsonObject {
  const name = findPulumiManager(live);
  return name === undefined ? {} : { __fieldManager: name };
}

function withName(declared: JsonObject, live: JsonObject): JsonObject {
  const metadata = objectAt(declared, "metadata");
  const annotations = { ...objectAt(metadata, "annotations"), [autonamed]: "true" };
  return { ...declared, metadata: { ...metadata, name: nameOf(live) ?? "", annotations } };
}

/** A Secret with all its content in `data`, where the API server puts it. */
function withoutText(object: JsonObject): JsonObject {
  if (kindOf(object) !== "Secret") return object;
  const { stringData = {}, data = {}, ...rest } = object;
  const content = { ...asObject(revealed(data)), ...asObject(revealed(stringData)) };
  if (Object.keys(content).length === 0) return rest;
  return { ...rest, data: marked(content) };
}

/**
 * The declared fields with the values that the cluster has. Nobody but an update knows what is generated, and only there it
 * counts. With `isWhole`, the other fields are there as well.
 */
function sharedPart(declared: Json, live: Json, isWhole = false): Json {
  if (isSecret(declared)) return sealed(sharedPart(revealed(declared), live, isWhole));
  if (isObject(declared) && isObject(live)) {
    const shared = Object.entries(live).filter(([key]) => key in declared || isWhole);
    return mapObject(Object.fromEntries(shared), (value, key) =>
      key in declared ? sharedPart(declared[key] ?? null, value, isWhole) : value,
    );
  }
  if (!Array.isArray(declared) || !Array.isArray(live)) return live;
  const pairs = paired(declared, live);
  if (isWhole) return live.map((item) => sharedPart(pairs.get(item) ?? item, item, true));
  return live.flatMap((item) => {
    const own = pairs.get(item);
    return own === undefined ? [] : [sharedPart(own, item)];
  });
}

/**
 * The declared item of each item in the cluster: by its name, where several may have the same, as mounts of one volume. A
 * generated name differs, so the item in its place belongs to it.
 */
function paired(declared: readonly Json[], live: readonly Json[]): ReadonlyMap<Json, Json> {
  const nameOf = (item: Json): Json | undefined => asObject(item)["name"];
  const left = [...live];
  const pairs = new Map<Json, Json>();
  const unpaired = declared.filter((item) => {
    const found = left.findIndex((one) => isObject(one) && nameOf(one) === nameOf(item));
    if (found < 0 || nameOf(item) === undefined) return true;
    for (const one of left.splice(found, 1)) pairs.set(one, item);
    return false;
  });
  for (const [index, item] of unpaired.entries()) {
    const one = left[index];
    if (one !== undefined) pairs.set(one, item);
  }
  return pairs;
}

/** Reference to a provider of the program's own, as the found state has it; "" for one that Pulumi makes. */
export function referenceOf(provider: string): string {
  const urn = provider.slice(0, provider.lastIndexOf("::"));
  return urn === "" ? "" : `${urn}::${urn.split("::").at(-1) ?? ""}`;
}
