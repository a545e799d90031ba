import { keptPasswordsName } from "../../../components/backup";
import { componentType } from "../../../components/util";
import { type Registration, urnOf } from "../evaluate/resources/resource";
import { addressOf } from "../kubernetes/client";
import { instanceOf } from "../kubernetes/frontEndLabels";
import { kindOf, nameOf, namespaceOf } from "../kubernetes/objectMeta";
import type { JsonObject } from "../util/json";
import { findPulumiEntry } from "./fieldManagers";
import { objectState, referenceOf } from "./providerState";

/** Kinds that hold data, which adoption never schedules for deletion. */
const retainedKinds = ["Namespace", "PersistentVolumeClaim"];

/**
 * Builds state entries for a front-end's objects that the program doesn't declare, so that the next `up` deletes them.
 * Each resource is named after its object.
 */
export function leftOverStates(
  objects: readonly JsonObject[],
  registrations: readonly Registration[],
): JsonObject[] {
  return objects
    .filter((object) => !isRetained(object) && findPulumiEntry(object) !== undefined)
    .map((object) => buildOrphanState(object, registrations))
    .filter((state) => state !== undefined);
}

/**
 * Returns true if an object outlives its stack. Old backups may be readable only with the passwords in the retained
 * Secret.
 */
function isRetained(object: JsonObject): boolean {
  const name = keptPasswordsName({ name: instanceOf(object) ?? "" });
  return (
    retainedKinds.includes(kindOf(object)) ||
    (kindOf(object) === "Secret" && nameOf(object) === name)
  );
}

function buildOrphanState(
  object: JsonObject,
  registrations: readonly Registration[],
): JsonObject | undefined {
  const { apiVersion, kind, name } = addressOf(object);
  const isSameKind = ({ type, inputs }: Registration): boolean =>
    inputs["apiVersion"] === apiVersion && kindOf(inputs) === kind && !type.endsWith("Patch");
  const sameKind = registrations.find(isSameKind);
  const owner = registrations.find(
    (resource) => resource.type === componentType && resource.name === instanceOf(object),
  );
  if (sameKind === undefined || owner === undefined) return undefined;
  const { type, provider } = sameKind;
  const [stack = "", project = ""] = owner.urn.replace("urn:pulumi:", "").split("::");
  const urn = urnOf({ type, name, parent: owner.urn }, stack, project);
  const metadata = { name: nameOf(object) ?? "", namespace: namespaceOf(object) ?? "default" };
  const state = objectState({ apiVersion, kind, metadata }, object);
  return { urn, type, custom: true, parent: owner.urn, provider: referenceOf(provider), ...state };
}
