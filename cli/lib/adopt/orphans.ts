import { keptPasswordsName } from "../../../components/backup";
import { componentType } from "../../../components/util";
import { type Registration, urnOf } from "../evaluate/resources/resource";
import { addressOf } from "../kubernetes/client";
import { instanceOf } from "../kubernetes/frontEndLabels";
import { kindOf, nameOf, namespaceOf } from "../kubernetes/objectMeta";
import type { JsonObject } from "../util/json";
import { findPulumiEntry } from "./fieldManagers";
import { objectState, referenceOf } from "./objectState";

/** Kinds that have data: nothing here deletes them. */
const kept = ["Namespace", "PersistentVolumeClaim"];

/**
 * The states of objects that belong to a front-end, and that the program doesn't declare: the next `up` deletes them. Each has
 * its own name as a resource, which no program declares.
 */
export function leftOverStates(
  objects: readonly JsonObject[],
  registrations: readonly Registration[],
): JsonObject[] {
  return objects
    .filter((one) => !isKept(one) && findPulumiEntry(one) !== undefined)
    .map((one) => leftOverState(one, registrations))
    .filter((one) => one !== undefined);
}

/** True if an object outlives its stack. Backups of the past may open with the passwords in the Secret only. */
function isKept(object: JsonObject): boolean {
  const name = keptPasswordsName({ name: instanceOf(object) ?? "" });
  return kept.includes(kindOf(object)) || (kindOf(object) === "Secret" && nameOf(object) === name);
}

function leftOverState(
  object: JsonObject,
  registrations: readonly Registration[],
): JsonObject | undefined {
  const { apiVersion, kind, name } = addressOf(object);
  const isAlike = ({ type, inputs }: Registration): boolean =>
    inputs["apiVersion"] === apiVersion && kindOf(inputs) === kind && !type.endsWith("Patch");
  const alike = registrations.find(isAlike);
  const owner = registrations.find(
    (one) => one.type === componentType && one.name === instanceOf(object),
  );
  if (alike === undefined || owner === undefined) return undefined;
  const { type, provider } = alike;
  const [stack = "", project = ""] = owner.urn.replace("urn:pulumi:", "").split("::");
  const urn = urnOf({ type, name, parent: owner.urn }, stack, project);
  const metadata = { name: nameOf(object) ?? "", namespace: namespaceOf(object) ?? "default" };
  const state = objectState({ apiVersion, kind, metadata }, object);
  return { urn, type, custom: true, parent: owner.urn, provider: referenceOf(provider), ...state };
}
