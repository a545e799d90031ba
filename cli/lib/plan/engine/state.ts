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

export type End = "before" | "after";

// The Pulumi engine writes this in place of every secret in its events.
const maskedValue = "[secret]";
const autonamedAnnotation = "pulumi.com/autonamed";

/** Converts the old or new state of an engine event to a snapshot resource. */
export function declaredBy(
  step: StepEventMetadata,
  side: End,
  frontEnd: string | undefined,
): Declared | undefined {
  const state = side === "before" ? step.old : step.new;
  // The engine sends null where its type declares undefined.
  if (!state) return undefined;
  const { inputs, generatedName } = extractGeneratedName(
    sanitizeInputs(asObject(state.inputs), side, listChangedPaths(step)),
  );
  return {
    ...{ key: keyOf(state.urn), type: state.type, name: getUrnName(state.urn) },
    inputs,
    aliases: [],
    lifecycle: { isProtected: state.protect, isRetained: state.retainOnDelete },
    frontEnd,
    generatedName,
  };
}

/** Returns the name of the front-end that a resource is or belongs to. */
export function frontEndOf(
  urn: string,
  states: ReadonlyMap<string, StepEventStateMetadata>,
): string | undefined {
  const state = states.get(urn);
  if (state === undefined) return undefined;
  if (state.type === componentType) return getUrnName(urn);
  return frontEndOf(state.parent, states);
}

function getUrnName(urn: string): string {
  return urn.split("::").slice(3).join("::");
}

/** Replaces the secrets in an event's inputs with marks, and removes the provider's internal fields. */
function sanitizeInputs(inputs: JsonObject, side: End, changed: readonly string[][]): JsonObject {
  // If a map is encrypted as a whole, only the engine's diff shows which of its keys change.
  const markSecret = (path: readonly string[]): Json => {
    const below = changed.filter((key) => key.length > path.length && overlapsAny(key, [path]));
    const fields = below.map((other) => [other[path.length] ?? "", secretMark(side)] as const);
    return fields.length === 0
      ? secretMark(overlapsAny(path, changed) ? side : "same")
      : Object.fromEntries(fields);
  };
  const sanitize = (value: Json, path: readonly string[]): Json => {
    if (isSecret(value)) return markSecret(path);
    if (value === maskedValue) return secretMark(overlapsAny(path, changed) ? side : "same");
    if (Array.isArray(value)) return value.map((item, i) => sanitize(item, [...path, String(i)]));
    return isObject(value) ? sanitizeObject(value, path) : value;
  };
  const sanitizeObject = (value: JsonObject, path: readonly string[]): JsonObject => {
    // The provider drops an environment variable's empty value, except while another value is unknown.
    const isDropped = (key: string): boolean =>
      key.startsWith("__") || (key === "value" && value[key] === "" && "name" in value);
    const kept = Object.entries(value).filter(([key]) => !isDropped(key));
    return mapObject(Object.fromEntries(kept), (item, key) => sanitize(item, [...path, key]));
  };
  const sanitized = sanitizeObject(mapObject(inputs, readable), []);
  // The provider stores as `data` what the program passed as `stringData`.
  const { data, ...rest } = sanitized;
  const isStringData = textAt(inputs, "kind") === "Secret" && isSecret(inputs["data"]);
  return isStringData && data !== undefined ? { ...rest, stringData: data } : sanitized;
}

function isSecret(value: Json | undefined): boolean {
  return isObject(value) && value[signatureKey] === signatures.secret;
}

// Secrets are masked on both sides, so only the engine's diff shows whether they changed. The provider reports changes
// to a Secret's `stringData` under `data`.
function listChangedPaths({ detailedDiff, diffs }: StepEventMetadata): string[][] {
  const listed = detailedDiff ? Object.keys(detailedDiff) : (diffs ?? []);
  return listed.map(segments).flatMap((path) => {
    const [first, ...rest] = path;
    return first === "data" ? [path, ["stringData", ...rest]] : [path];
  });
}

function overlapsAny(path: readonly string[], changed: readonly (readonly string[])[]): boolean {
  return changed.some((other) => {
    const length = Math.min(other.length, path.length);
    return other.slice(0, length).every((part, i) => part === path[i]);
  });
}

function extractGeneratedName(inputs: JsonObject): { inputs: JsonObject; generatedName?: string } {
  const metadata = objectAt(inputs, "metadata");
  const { [autonamedAnnotation]: generated, ...annotations } = objectAt(metadata, "annotations");
  const generatedName = textAt(metadata, "name");
  if (generated === undefined || generatedName === undefined) return { inputs };
  const { name: _, annotations: __, ...rest } = metadata;
  if (Object.keys(annotations).length > 0) rest["annotations"] = annotations;
  return { inputs: { ...inputs, metadata: rest }, generatedName };
}
