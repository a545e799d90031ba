import { componentType } from "../../../components/util";
import { isMade } from "../evaluate/resources/placeholders";
import type { Registration } from "../evaluate/resources/resource";
import { revealed } from "../evaluate/resources/secrets";
import { addressOf, type Api } from "../kubernetes/client";
import { isFrontEnd, releaseOf } from "../kubernetes/frontEndLabels";
import { nameOf } from "../kubernetes/objectMeta";
import type { RehearsedStack } from "../pulumi/desiredState";
import { liveStack } from "../pulumi/liveObjects";
import { asObject, type JsonObject } from "../util/json";
import { generatedState, generatedValues } from "./generatedSecrets";
import { objectState, referenceOf } from "./objectState";
import { leftOverStates } from "./orphans";
import { withSealed } from "./secretValues";

/** What a stack's state would be if it had never been lost. */
export interface FoundState {
  /** Resources as Pulumi imports them. Those of a provider that Pulumi makes have "" in its place. */
  readonly resources: readonly JsonObject[];
  /** What isn't in the cluster: `up` makes it. */
  readonly lacking: readonly Registration[];
  /** How many of the resources the program doesn't declare any more: `up` deletes them. */
  readonly leftOver: number;
}

type Objects = ReadonlyMap<string, JsonObject>;

/** Puts the state together from what the program declares and what the cluster has. Changes nothing. */
export async function foundState(api: Api, stack: RehearsedStack): Promise<FoundState> {
  const registrations = (stack.registrations ?? []).filter(({ existing }) => !existing);
  const { pairs, leftOver } = await liveStack(api, stack.resources);
  const objects = new Map<string, JsonObject>();
  for (const { resource, live } of pairs) {
    if (live !== undefined && resource.urn !== undefined) objects.set(resource.urn, live);
  }
  // The rehearsal has one object of several patches, which belongs to the last one.
  for (const { type, urn, inputs } of registrations) {
    if (!type.endsWith("Patch") || objects.has(urn)) continue;
    const live = await api.find(addressOf(asObject(revealed(inputs))));
    if (live !== undefined) objects.set(urn, live);
  }
  const states = await statesOf(registrations, objects);
  const left = leftOverStates(leftOver, registrations);
  return {
    resources: [...states.values(), ...left],
    lacking: registrations.filter(({ urn }) => !states.has(urn)),
    leftOver: left.length,
  };
}

async function statesOf(
  registrations: readonly Registration[],
  objects: Objects,
): Promise<Map<string, JsonObject>> {
  const matches = registrations.flatMap(({ urn, inputs }) => {
    const live = objects.get(urn);
    return live === undefined ? [] : [{ inputs, live }];
  });
  const values = generatedValues(matches);
  const states = new Map<string, JsonObject>();
  for (const one of registrations) {
    // Several patches add passwords to one Secret. With one field manager for all, each would remove the others'; so `up` adds them anew.
    if (one.type.endsWith(":SecretPatch")) continue;
    const state = stateOf(one, objects) ?? (await generatedState(one, values));
    if (state !== undefined) states.set(one.urn, { ...placeOf(one), ...state });
  }
  return states;
}

function stateOf(one: Registration, objects: Objects): object | undefined {
  if (!one.custom) return componentState(one, objects);
  if (one.type.startsWith("pulumi:providers:")) return providerState(one);
  const live = objects.get(one.urn);
  return live && objectState(one.inputs, live);
}

/**
 * The state of a component. A front-end's has the version and the image that run, by which Pulumi checks the next update:
 * a database never goes back.
 */
function componentState({ type, name, inputs }: Registration, objects: Objects): JsonObject {
  const given = asObject(withSealed(inputs));
  const own = [...objects.values()].find((one) => isFrontEnd(one) && nameOf(one) === name);
  if (type !== componentType) return { inputs: given, outputs: {} };
  const { version, image } = releaseOf(own);
  return {
    inputs: { ...given, ...(version && { version }) },
    outputs: { ...(image && { imageReference: image }) },
  };
}

/** A provider of the program's own. What is unknown of it is left out: that counts as no change of the cluster. */
function providerState({ urn, inputs }: Registration): object {
  const known = Object.entries(inputs).filter(([, value]) => !isMade(value));
  const settings = withSealed(Object.fromEntries(known));
  return { id: urn.split("::").at(-1), inputs: settings, outputs: settings };
}

function placeOf({ urn, type, custom, parent, provider, lifecycle }: Registration): JsonObject {
  const isOwnProvider = type.startsWith("pulumi:providers:");
  return {
    urn,
    type,
    custom,
    ...(parent !== "" && { parent }),
    // The rehearsal's id of a provider isn't the one in the state.
    ...(custom && !isOwnProvider && { provider: referenceOf(provider) }),
    ...(lifecycle?.isProtected === true && { protect: true }),
    ...(lifecycle?.isRetained === true && { retainOnDelete: true }),
  };
}
