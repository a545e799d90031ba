import { isSecret, markSecret, revealSecrets } from "../../evaluate/resources/secrets";
import { isKind, type KubeObject } from "../../kubernetes/kinds";
import { getName, getNamespace } from "../../kubernetes/objects";
import { getDeclaredObject, type StateResource } from "../../pulumi/state/deployment";
import { asObject, isObject, type Json, type JsonObject, mapObject } from "../../util/json";
import { getKnownObject } from "../../util/serialized";
import { findPulumiManager } from "../ownership";
import { toStateSecret } from "./secrets";

/** Annotation that the Kubernetes provider sets on auto-named objects. */
const autonamed = "pulumi.com/autonamed";

/** The ID, inputs and outputs of a Kubernetes object in Pulumi's state. */
export interface ObjectState extends JsonObject {
  id: string;
  inputs: JsonObject;
  outputs: JsonObject;
}

/** Builds the state of a declared object as the Kubernetes provider would have recorded it. */
export function buildObjectState(declared: KubeObject, live: KubeObject): ObjectState {
  const isAutonamed = getName(declared) === undefined;
  const shape = isAutonamed ? addAutoName(declared, live) : declared;
  const inputs = asObject(projectLiveValues(mergeStringData(shape), live));
  const { managedFields: _, ...metadata } = live.metadata ?? {};
  const outputs: JsonObject = {
    ...asObject(projectLiveValues(mergeStringData(shape), { ...live, metadata }, true)),
    __inputs: inputs,
    __initialApiVersion: live.apiVersion ?? "",
    ...buildFieldManagerOutput(live),
  };
  // Record a Secret's live data even if the program declares none, because Jobs write data into such Secrets.
  if (isKind(live, "Secret")) outputs["data"] = toStateSecret(live.data ?? {});
  return { id: getProviderObjectId(live), inputs, outputs };
}

/**
 * Builds the state of an object whose creation was interrupted. The outputs come from the inputs, whose secrets are encrypted.
 * `initErrors` makes Pulumi update the object, which waits for it to be ready and records the real outputs.
 */
export function buildInterruptedState(resource: StateResource, live: KubeObject): StateResource {
  const inputs = getDeclaredObject(resource);
  const outputs = {
    ...inputs,
    metadata: { ...inputs.metadata, uid: live.metadata?.uid ?? "" },
    __inputs: inputs,
    ...buildFieldManagerOutput(live),
  };
  const initErrors = ["The creation was interrupted."];
  return { ...resource, id: getProviderObjectId(live), outputs, initErrors };
}

/** Returns the provider's ID of an object: `namespace/name`, or `name` if it is cluster-scoped. */
export function getProviderObjectId(live: KubeObject): string {
  return [getNamespace(live), getName(live)].filter((part) => part !== undefined).join("/");
}

// Records the object's field manager in the state, so that Pulumi can remove fields that the program drops.
function buildFieldManagerOutput(live: KubeObject): JsonObject {
  const name = findPulumiManager(live);
  return name === undefined ? {} : { __fieldManager: name };
}

function addAutoName(declared: KubeObject, live: KubeObject): JsonObject {
  const metadata = getKnownObject(declared.metadata);
  const annotations = { ...getKnownObject(metadata?.annotations), [autonamed]: "true" };
  return { ...declared, metadata: { ...metadata, name: getName(live) ?? "", annotations } };
}

/** Moves the `stringData` of a Secret into `data`, as the API server does. */
function mergeStringData(object: KubeObject): JsonObject {
  if (!isKind(object, "Secret")) return object;
  const { stringData = {}, data = {}, ...rest } = object;
  const content = { ...asObject(revealSecrets(data)), ...asObject(revealSecrets(stringData)) };
  if (Object.keys(content).length === 0) return rest;
  return { ...rest, data: markSecret(content) };
}

/**
 * Returns the declared fields with their live values, since generated values are known only in the cluster. With
 * `includeUndeclared`, all other live fields are included as well.
 */
function projectLiveValues(declared: Json, live: Json, includeUndeclared = false): Json {
  if (isSecret(declared)) {
    return toStateSecret(projectLiveValues(revealSecrets(declared), live, includeUndeclared));
  }
  if (isObject(declared) && isObject(live)) {
    const shared = Object.entries(live).filter(([key]) => key in declared || includeUndeclared);
    return mapObject(Object.fromEntries(shared), (value, key) =>
      key in declared ? projectLiveValues(declared[key] ?? null, value, includeUndeclared) : value,
    );
  }
  if (!Array.isArray(declared) || !Array.isArray(live)) return live;
  const pairs = pairItems(declared, live);
  if (includeUndeclared) {
    return live.map((item) => projectLiveValues(pairs.get(item) ?? item, item, true));
  }
  return live.flatMap((item) => {
    const match = pairs.get(item);
    return match === undefined ? [] : [projectLiveValues(match, item)];
  });
}

/**
 * Maps each live list item to its declared item. Items match by name, in order where names repeat, as with mounts of
 * one volume. The rest match by position, since generated names differ.
 */
function pairItems(declared: readonly Json[], live: readonly Json[]): ReadonlyMap<Json, Json> {
  const readName = (item: Json): Json | undefined => asObject(item)["name"];
  const remaining = [...live];
  const pairs = new Map<Json, Json>();
  const unpaired = declared.filter((item) => {
    const found = remaining.findIndex(
      (candidate) => isObject(candidate) && readName(candidate) === readName(item),
    );
    if (found < 0 || readName(item) === undefined) return true;
    for (const candidate of remaining.splice(found, 1)) pairs.set(candidate, item);
    return false;
  });
  for (const [index, item] of unpaired.entries()) {
    const candidate = remaining[index];
    if (candidate !== undefined) pairs.set(candidate, item);
  }
  return pairs;
}

/** Returns the reference to an explicit provider in the reconstructed state, or "" for a default provider. */
export function toProviderReference(provider: string): string {
  const urn = provider.slice(0, provider.lastIndexOf("::"));
  return urn === "" ? "" : `${urn}::${urn.split("::").at(-1) ?? ""}`;
}
