import { getRetainedPasswordsName } from "../../../components/backup";
import { componentType } from "../../../components/util";
import { hasPlaceholder } from "../evaluate/resources/outputs";
import { buildResourceUrn, type Registration } from "../evaluate/resources/registration";
import { revealSecrets } from "../evaluate/resources/secrets";
import { type KubeApi, toObjectRef } from "../kubernetes/client";
import { getDeployedRelease, getInstanceName, isFrontEnd } from "../kubernetes/frontEnd";
import type { KubeObject } from "../kubernetes/kinds";
import { getKind, getName, getObjectKey } from "../kubernetes/objects";
import type { RecordedInputs, RecordedOutputs } from "../pulumi/componentValues";
import type { DesiredState } from "../pulumi/desiredState";
import { readLiveStack } from "../pulumi/liveStack";
import type { StateResource } from "../pulumi/state/deployment";
import { mapObject } from "../util/json";
import { findPulumiEntry } from "./ownership";
import {
  buildGeneratedState,
  buildObjectState,
  recoverGeneratedValues,
  toProviderReference,
  toStateSecrets,
} from "./providerState";

/** A stack's state, reconstructed from the program and the cluster. */
export interface ReconstructedState {
  /** Resources in `pulumi stack import` format. `provider` is "" for resources of a default provider. */
  readonly resources: readonly StateResource[];
  /** Declared resources that aren't in the cluster, which `up` creates. */
  readonly missing: readonly Registration[];
  /** Number of resources that the program no longer declares, which `up` deletes. */
  readonly orphanCount: number;
}

type Objects = ReadonlyMap<string, KubeObject>;

/** The part of a resource's state that depends on its type. */
type ResourceValues = Pick<StateResource, "id" | "inputs" | "outputs">;

/** Reconstructs the state from the desired state and the live objects. Changes nothing. */
export async function reconstructState(
  api: KubeApi,
  stack: DesiredState,
): Promise<ReconstructedState> {
  const registrations = (stack.registrations ?? []).filter(({ existing }) => !existing);
  const { pairs, leftOver } = await readLiveStack(api, stack.resources);
  const objects = new Map<string, KubeObject>();
  for (const { resource, live } of pairs) {
    if (live !== undefined && resource.urn !== undefined) objects.set(resource.urn, live);
  }
  // Evaluation merges several patches of an object into one manifest, which belongs to the last patch.
  for (const { type, urn, inputs } of registrations) {
    if (!type.endsWith("Patch") || objects.has(urn)) continue;
    const live = await api.find(toObjectRef(mapObject(inputs, revealSecrets)));
    if (live !== undefined) objects.set(urn, live);
  }
  const states = await buildStates(registrations, objects);
  const orphans = buildOrphanStates(leftOver, registrations);
  return {
    resources: [...states.values(), ...orphans],
    missing: registrations.filter(({ urn }) => !states.has(urn)),
    orphanCount: orphans.length,
  };
}

async function buildStates(
  registrations: readonly Registration[],
  objects: Objects,
): Promise<Map<string, StateResource>> {
  const matches = registrations.flatMap(({ urn, inputs }) => {
    const live = objects.get(urn);
    return live === undefined ? [] : [{ inputs, live }];
  });
  const values = recoverGeneratedValues(matches);
  const states = new Map<string, StateResource>();
  for (const resource of registrations) {
    // Skip the Secret's patches, and let `up` recreate them. With one shared field manager, they would remove each
    // other's passwords.
    if (resource.type.endsWith(":SecretPatch")) continue;
    const state =
      buildResourceState(resource, objects) ?? (await buildGeneratedState(resource, values));
    if (state !== undefined) states.set(resource.urn, { ...buildCommonFields(resource), ...state });
  }
  return states;
}

function buildResourceState(resource: Registration, objects: Objects): ResourceValues | undefined {
  if (!resource.custom) return buildComponentState(resource, objects);
  if (resource.type.startsWith("pulumi:providers:")) return buildProviderState(resource);
  const live = objects.get(resource.urn);
  return live && buildObjectState(resource.inputs, live);
}

/**
 * Builds the state of a component. A front-end records the running version and image, against which the next update is
 * checked, because a database can't be downgraded.
 */
function buildComponentState(
  { type, name, inputs }: Registration,
  objects: Objects,
): ResourceValues {
  const stateInputs = mapObject(inputs, toStateSecrets);
  const statefulSet = [...objects.values()]
    .filter(isFrontEnd)
    .find((object) => getName(object) === name);
  if (type !== componentType) return { inputs: stateInputs, outputs: {} };
  const { version, image } = getDeployedRelease(statefulSet);
  const running: RecordedInputs = version ? { version } : {};
  const outputs: RecordedOutputs = image ? { imageReference: image } : {};
  return { inputs: { ...stateInputs, ...running }, outputs };
}

/**
 * Builds the state of an explicit provider. Unknown settings are omitted, which doesn't count as a change of cluster.
 */
function buildProviderState({ urn, inputs }: Registration): ResourceValues {
  const known = Object.entries(inputs).filter(([, value]) => !hasPlaceholder(value));
  const settings = mapObject(Object.fromEntries(known), toStateSecrets);
  return { id: urn.split("::").at(-1), inputs: settings, outputs: settings };
}

function buildCommonFields(resource: Registration): StateResource {
  const { urn, type, custom, parent, provider, lifecycle } = resource;
  const isProvider = type.startsWith("pulumi:providers:");
  return {
    urn,
    type,
    custom,
    ...(parent !== "" && { parent }),
    // Translate the provider reference, because a provider's ID in the offline evaluation differs from the state's.
    ...(custom && !isProvider && { provider: toProviderReference(provider) }),
    ...(lifecycle?.isProtected === true && { protect: true }),
    ...(lifecycle?.isRetained === true && { retainOnDelete: true }),
  };
}

/** Kinds that hold data, which adoption never schedules for deletion. */
const retainedKinds = ["Namespace", "PersistentVolumeClaim"];

/**
 * Builds state entries for a front-end's objects that the program doesn't declare, so that the next `up` deletes them.
 * Each resource is named after its object.
 */
function buildOrphanStates(
  objects: readonly KubeObject[],
  registrations: readonly Registration[],
): StateResource[] {
  return objects
    .filter((object) => !isRetained(object) && findPulumiEntry(object) !== undefined)
    .map((object) => buildOrphanState(object, registrations))
    .filter((state) => state !== undefined);
}

/**
 * Returns true if an object outlives its stack. Old backups may be readable only with the passwords in the retained
 * Secret.
 */
function isRetained(object: KubeObject): boolean {
  const name = getRetainedPasswordsName({ name: getInstanceName(object) ?? "" });
  return (
    retainedKinds.includes(getKind(object)) ||
    (getKind(object) === "Secret" && getName(object) === name)
  );
}

function buildOrphanState(
  object: KubeObject,
  registrations: readonly Registration[],
): StateResource | undefined {
  const { apiVersion, kind, name } = toObjectRef(object);
  const isSameKind = ({ type, inputs }: Registration): boolean =>
    toObjectRef(inputs).apiVersion === apiVersion &&
    getKind(inputs) === kind &&
    !type.endsWith("Patch");
  const sameKind = registrations.find(isSameKind);
  const owner = registrations.find(
    (resource) => resource.type === componentType && resource.name === getInstanceName(object),
  );
  if (sameKind === undefined || owner === undefined) return undefined;
  const { type } = sameKind;
  const [stack = "", project = ""] = owner.urn.replace("urn:pulumi:", "").split("::");
  const urn = buildResourceUrn({ type, name, parent: owner.urn }, stack, project);
  const state = buildObjectState({ apiVersion, kind, metadata: getObjectKey(object) }, object);
  const provider = toProviderReference(sameKind.provider);
  return { urn, type, custom: true, parent: owner.urn, provider, ...state };
}
