import type { OpType, StepEventMetadata, StepEventStateMetadata } from "@pulumi/pulumi/automation";
import { componentType } from "../../../components/util";
import { signatureKey, signatures } from "../evaluate/resources/registration";
import { isKind, type KubeObject } from "../kubernetes/kinds";
import { isObject, mapObject, type Json, type JsonObject } from "../util/json";
import { getPlainString } from "../util/serialized";
import { splitPropertyPath } from "./compare/fields";
import { diffInputs, GeneratedNames } from "./compare/generatedValues";
import { isRenamed } from "./compare/identity";
import { findReplacingPaths } from "./compare/replacement";
import { getResourceKey } from "./compare/resourceKey";
import {
  createSecretMark,
  type SnapshotResource,
  type StackSnapshot,
  toReadableValue,
} from "./compare/snapshot";
import { type StepOperation, type PlanStep, getStepIdentity } from "./compare/step";

// Maps Pulumi's operations to those that a plan shows. Reads and state cleanups aren't shown.
const operations: Readonly<Partial<Record<OpType, StepOperation>>> = {
  create: "create",
  import: "create",
  update: "update",
  delete: "delete",
  replace: "replace",
  "create-replacement": "replace",
  "delete-replaced": "replace",
  "import-replacement": "replace",
};

/** Converts the events of a Pulumi preview or update to the snapshots and steps that an offline comparison produces. */
export function convertEngineSteps(
  project: string,
  stack: string,
  events: readonly StepEventMetadata[],
): { before: StackSnapshot; after: StackSnapshot; steps: PlanStep[] } {
  const changed = mergeEvents(events.filter(isProgramStep));
  const toSnapshot = (side: StepSide): StackSnapshot => ({
    project,
    stack,
    encrypted: {},
    resources: changed.map((change) => change[side]).filter((resource) => resource !== undefined),
  });
  const [before, after] = [toSnapshot("before"), toSnapshot("after")];
  const names = new GeneratedNames().add(...changed);
  const replaced = changed.filter(({ operation }) => operation === "replace");
  replaced.forEach(({ after }) => names.replaced.add(after?.key ?? ""));
  return { before, after, steps: changed.flatMap((change) => toStep(change, names)) };
}

function isProgramStep({ op, type, urn }: StepEventMetadata): boolean {
  // Omit default providers, because Pulumi creates and deletes them implicitly with the resources that use them.
  const isDefault = type.startsWith("pulumi:providers:") && /::default(_[^:]*)?$/.test(urn);
  return op !== "refresh" && type !== "pulumi:pulumi:Stack" && !isDefault;
}

interface ResourceChange {
  readonly operation: StepOperation | undefined;
  readonly before?: SnapshotResource;
  readonly after?: SnapshotResource;
  /** The inputs that the engine reports as the reason for a replacement. */
  readonly keys: readonly string[];
}

/** Merges the events by resource. The engine reports a replacement in up to three events. */
function mergeEvents(events: readonly StepEventMetadata[]): ResourceChange[] {
  const oldStates = new Map<string, StepEventStateMetadata>();
  const newStates = new Map<string, StepEventStateMetadata>();
  // The event that deletes a replaced resource has no diff, so its secrets would look unchanged.
  const engineDiffs = new Map<string, Pick<StepEventMetadata, "detailedDiff" | "diffs">>();
  for (const step of events) {
    const { detailedDiff, diffs } = step;
    if (listChangedPaths(step).length > 0) engineDiffs.set(step.urn, { detailedDiff, diffs });
    if (step.old) oldStates.set(step.old.urn, step.old);
    if (step.new) newStates.set(step.new.urn, step.new);
  }
  const changed = new Map<string, ResourceChange>();
  for (const event of events) {
    if (event.op === "read") continue;
    const step = { ...event, ...engineDiffs.get(event.urn) };
    const known = changed.get(step.urn);
    const oldFrontEnd = findFrontEndName(step.old?.urn ?? "", oldStates);
    const newFrontEnd = findFrontEndName(step.new?.urn ?? "", newStates);
    changed.set(step.urn, {
      before: toSnapshotResource(step, "before", oldFrontEnd) ?? known?.before,
      after: toSnapshotResource(step, "after", newFrontEnd) ?? known?.after,
      operation: operations[step.op] ?? known?.operation,
      keys: [...new Set([...(known?.keys ?? []), ...(step.keys ?? [])])],
    });
  }
  return [...changed.values()];
}

function toStep(change: ResourceChange, names: GeneratedNames): PlanStep[] {
  const { before, after, keys } = change;
  const operation = change.operation ?? (isRenamed(change) ? "rename" : undefined);
  const resource = after ?? before;
  if (operation === undefined || resource === undefined) return [];
  const step = {
    ...getStepIdentity(resource),
    operation,
    before: operation === "create" ? undefined : before,
    after: operation === "delete" ? undefined : after,
  };
  const hasNoDiff = operation === "create" || operation === "delete" || operation === "rename";
  if (before === undefined || after === undefined || hasNoDiff) {
    return [{ ...step, changes: [], replacedBy: [] }];
  }
  const changes = diffInputs(before, after, names);
  const paths = operation === "replace" ? findReplacingPaths(after, changes) : [];
  return [{ ...step, changes, replacedBy: paths.length > 0 ? paths : keys }];
}

export type StepSide = "before" | "after";

// The Pulumi engine writes this in place of every secret in its events.
const maskedValue = "[secret]";
const autonamedAnnotation = "pulumi.com/autonamed";

export function toSnapshotResource(
  step: StepEventMetadata,
  side: StepSide,
  frontEnd: string | undefined,
): SnapshotResource | undefined {
  const state = side === "before" ? step.old : step.new;
  // The state may be null at run time, although Pulumi's event type declares it as undefined.
  if (!state) return undefined;
  const { inputs, generatedName } = extractGeneratedName(
    sanitizeInputs({ ...state.inputs }, side, listChangedPaths(step)),
  );
  return {
    key: getResourceKey(state.urn),
    type: state.type,
    name: getUrnName(state.urn),
    inputs,
    aliases: [],
    lifecycle: { isProtected: state.protect, isRetained: state.retainOnDelete },
    frontEnd,
    generatedName,
  };
}

/** Returns the name of the front-end that a resource is or belongs to. */
export function findFrontEndName(
  urn: string,
  states: ReadonlyMap<string, StepEventStateMetadata>,
): string | undefined {
  const state = states.get(urn);
  if (state === undefined) return undefined;
  if (state.type === componentType) return getUrnName(urn);
  return findFrontEndName(state.parent, states);
}

function getUrnName(urn: string): string {
  return urn.split("::").slice(3).join("::");
}

/** Replaces the secrets in an event's inputs with marks, and removes the provider's internal fields. */
function sanitizeInputs(
  inputs: JsonObject,
  side: StepSide,
  changed: readonly string[][],
): JsonObject {
  // If a map is secret as a whole, take the changed keys from the engine's diff, because its values are masked.
  const markSecret = (path: readonly string[]): Json => {
    const below = changed.filter((key) => key.length > path.length && overlapsAny(key, [path]));
    const fields = below.map(
      (other) => [other[path.length] ?? "", createSecretMark(side)] as const,
    );
    return fields.length === 0
      ? createSecretMark(overlapsAny(path, changed) ? side : "same")
      : Object.fromEntries(fields);
  };
  const sanitize = (value: Json, path: readonly string[]): Json => {
    if (isSecret(value)) return markSecret(path);
    if (value === maskedValue) return createSecretMark(overlapsAny(path, changed) ? side : "same");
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
  const sanitized = sanitizeObject(mapObject(inputs, toReadableValue), []);
  // The provider stores as `data` what the program passed as `stringData`.
  const { data, ...rest } = sanitized;
  const isStringData = isKind(inputs, "Secret") && isSecret(inputs.data);
  return isStringData && data !== undefined ? { ...rest, stringData: data } : sanitized;
}

function isSecret(value: Json | undefined): boolean {
  return isObject(value) && value[signatureKey] === signatures.secret;
}

// Secrets are masked on both sides, so only the engine's diff shows whether they changed. The provider reports changes
// to a Secret's `stringData` under `data`.
function listChangedPaths({ detailedDiff, diffs }: StepEventMetadata): string[][] {
  const listed = detailedDiff ? Object.keys(detailedDiff) : (diffs ?? []);
  return listed.map(splitPropertyPath).flatMap((path) => {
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

function extractGeneratedName(inputs: KubeObject): { inputs: JsonObject; generatedName?: string } {
  const metadata = inputs.metadata ?? {};
  const { [autonamedAnnotation]: generated, ...annotations } = metadata.annotations ?? {};
  const generatedName = getPlainString(metadata.name);
  if (generated === undefined || generatedName === undefined) return { inputs };
  const { name: _, annotations: __, ...rest } = metadata;
  const declared = Object.keys(annotations).length > 0 ? { ...rest, annotations } : rest;
  return { inputs: { ...inputs, metadata: declared }, generatedName };
}
