import type { StepEventMetadata, StepEventStateMetadata } from "@pulumi/pulumi/automation";
import { componentType } from "../../../../components/util";
import { signatureKey, signatures } from "../../evaluate/resources/signatures";
import {
  asObject,
  isObject,
  mapObject,
  objectAt,
  textAt,
  type Json,
  type JsonObject,
} from "../../util/json";
import { segments } from "../compare/fields";
import { readable } from "../compare/readableValues";
import { keyOf } from "../compare/resourceKey";
import { type Declared, secretMark } from "../compare/snapshot";

/** Side of a step. */
export type End = "before" | "after";

// Text that the engine writes instead of each secret, in all its messages.
const coveredValue = "[secret]";
const autonamedSuffix = "pulumi.com/autonamed";

/** A resource as the engine reports it, in the form of a rehearsal's. */
export function declaredBy(
  step: StepEventMetadata,
  end: End,
  frontEnd: string | undefined,
): Declared | undefined {
  const state = end === "before" ? step.old : step.new;
  // The engine writes null where its type says that there is nothing.
  if (!state) return undefined;
  const { inputs, generatedName } = withoutGeneratedName(
    presented(asObject(state.inputs), end, changedPaths(step)),
  );
  return {
    ...{ key: keyOf(state.urn), type: state.type, name: nameIn(state.urn) },
    inputs,
    aliases: [],
    lifecycle: { isProtected: state.protect, isRetained: state.retainOnDelete },
    frontEnd,
    generatedName,
  };
}

/** Name of the front-end that a state belongs to, or is. */
export function frontEndOf(
  urn: string,
  states: ReadonlyMap<string, StepEventStateMetadata>,
): string | undefined {
  const state = states.get(urn);
  if (state === undefined) return undefined;
  if (state.type === componentType) return nameIn(urn);
  return frontEndOf(state.parent, states);
}

function nameIn(urn: string): string {
  return urn.split("::").slice(3).join("::");
}

/** Inputs from the engine with marks for secrets, and without the provider's internal fields. */
function presented(inputs: JsonObject, end: End, changed: readonly string[][]): JsonObject {
  // A map that is encrypted as a whole: the engine's list has the fields of it that change.
  const sealed = (path: readonly string[]): Json => {
    const below = changed.filter((one) => one.length > path.length && isAmong(one, [path]));
    const fields = below.map((one) => [one[path.length] ?? "", secretMark(end)] as const);
    return fields.length === 0
      ? secretMark(isAmong(path, changed) ? end : "same")
      : Object.fromEntries(fields);
  };
  const show = (value: Json, path: readonly string[]): Json => {
    if (isSecret(value)) return sealed(path);
    if (value === coveredValue) return secretMark(isAmong(path, changed) ? end : "same");
    if (Array.isArray(value)) return value.map((item, i) => show(item, [...path, String(i)]));
    return isObject(value) ? members(value, path) : value;
  };
  const members = (value: JsonObject, path: readonly string[]): JsonObject => {
    // The provider drops the empty value of a variable, but not while another one is unknown.
    const isDropped = (key: string): boolean =>
      key.startsWith("__") || (key === "value" && value[key] === "" && "name" in value);
    const own = Object.entries(value).filter(([key]) => !isDropped(key));
    return mapObject(Object.fromEntries(own), (item, key) => show(item, [...path, key]));
  };
  const shown = members(mapObject(inputs, readable), []);
  // The provider keeps what the program gives as text.
  const { data, ...rest } = shown;
  const isText = textAt(inputs, "kind") === "Secret" && isSecret(inputs["data"]);
  return isText && data !== undefined ? { ...rest, stringData: data } : shown;
}

function isSecret(value: Json | undefined): boolean {
  return isObject(value) && value[signatureKey] === signatures.secret;
}

// A secret is covered on both sides, so only the engine's own list says whether it is another one. The provider
// compares what a Secret's stringData becomes in the cluster, its data.
function changedPaths({ detailedDiff, diffs }: StepEventMetadata): string[][] {
  const listed = detailedDiff ? Object.keys(detailedDiff) : (diffs ?? []);
  return listed.map(segments).flatMap((path) => {
    const [first, ...rest] = path;
    return first === "data" ? [path, ["stringData", ...rest]] : [path];
  });
}

function isAmong(path: readonly string[], changed: readonly (readonly string[])[]): boolean {
  return changed.some((one) => {
    const length = Math.min(one.length, path.length);
    return one.slice(0, length).every((part, i) => part === path[i]);
  });
}

function withoutGeneratedName(inputs: JsonObject): { inputs: JsonObject; generatedName?: string } {
  const metadata = objectAt(inputs, "metadata");
  const { [autonamedSuffix]: generated, ...annotations } = objectAt(metadata, "annotations");
  const generatedName = textAt(metadata, "name");
  if (generated === undefined || generatedName === undefined) return { inputs };
  const { name: _, annotations: __, ...rest } = metadata;
  const left: JsonObject = Object.keys(annotations).length === 0 ? rest : { ...rest, annotations };
  return { inputs: { ...inputs, metadata: left }, generatedName };
}
