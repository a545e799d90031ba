import { componentType } from "../../../../components/util";
import { getPodRestart, isDefault } from "../../../../components/validation";
import { listInputs } from "../../frontend/inputUses";
import {
  getRecordedInputs,
  type InputPath,
  type RecordedInputs,
} from "../../pulumi/componentValues";
import { formatShortList } from "../../util/format";
import { getValue, isObject, type Json } from "../../util/json";
import type { FieldChange } from "../compare/fields";
import { isFingerprint } from "../compare/snapshot";
import type { PlanStep } from "../compare/step";
import { findStep, type FrontEndChange, getFieldChanges } from "../frontEnd";
import { type Explanation, formatSentences } from "../item";

/** Why the pods restart. */
export interface RestartReason {
  /** A clause, such as "`timeZone` changes". */
  readonly text: string;
  /** The inputs that the clause names. */
  readonly inputs: readonly string[];
}

export function getRestartReason(
  change: FrontEndChange,
  changes: readonly FieldChange[],
): RestartReason {
  const inputs = findRestartCauses(change, changes);
  const text = inputs.length > 0 ? formatChangedInputs(inputs) : formatOtherReason(change, changes);
  return { text, inputs };
}

function formatOtherReason(change: FrontEndChange, changes: readonly FieldChange[]): string {
  const [before = "", after = ""] = change.releases ?? [];
  if (before !== after) return `opennebula-kubernetes changes from ${before} to ${after}`;
  // No input change explains the restart, so name the changed pod fields. A transform or a package upgrade causes this.
  const isImageOnly = changes.every(({ path }) => /ontainers\[[^\]]+\]\.image$/.test(path));
  if (isImageOnly) return "the image changes";
  return `the pod spec changes (${formatShortList([...new Set(changes.map(formatPodField))])})`;
}

/** Returns the changed inputs that account for the changed pod fields. */
function findRestartCauses(change: FrontEndChange, fields: readonly FieldChange[]): string[] {
  const names = listChangedInputs(change).filter((name) => getPodRestart(name) !== "no");
  const values = new Map(names.map((name) => [name, listInputValues(change, name)]));
  // Two inputs may get the same value. Its copy then belongs to the input that always restarts the pods.
  const owners = names.filter((name) => getPodRestart(name) === "yes");
  const isOwnCopy = (field: FieldChange, name: string): boolean =>
    isCopyOf(field, values.get(name)) &&
    (owners.includes(name) || !owners.some((owner) => isCopyOf(field, values.get(owner))));
  const isVisible = (name: string): boolean =>
    fields.some((field) => isNamedAfter(field, name) || isOwnCopy(field, name));
  // A field that is no copy of an input, such as a digest, may derive from any of them.
  const hasDerived = fields.some((field) => !isCopyOf(field, [...values.values()].flat()));
  const likely = names.filter((name) => isVisible(name) || (hasDerived && owners.includes(name)));
  // The inputs of an interrupted update may have reached the pods already.
  const certain = likely.filter((name) => isVisible(name) || !change.open?.includes(name));
  return [certain, likely].find((causes) => causes.length > 0) ?? names;
}

/** Returns true if a pod field, or the object that it refers to, has an input's name, as in `volumes[vm-backup]`. */
function isNamedAfter({ path, after }: FieldChange, name: string): boolean {
  const normalize = (text: string): string => text.toLowerCase().replace(/[-_]/g, "");
  const text = normalize(`${path} ${typeof after === "string" ? after : ""}`);
  const [group = "", member = group] = normalize(name).split(".");
  return text.includes(group) || text.includes(`[${member}]`);
}

/** Returns true if a pod field gains or loses nothing but the given values. */
function isCopyOf({ before, after }: FieldChange, values: readonly string[] = []): boolean {
  const own = listValues(after ?? before);
  return own.length > 0 && own.every((value) => values.includes(value));
}

/** Lists the values that an input has before or after the update. */
function listInputValues(change: FrontEndChange, name: string): string[] {
  const all = getComponentInputs(change) ?? [change.declared];
  return all.flatMap((inputs) => listValues(getValue(inputs, ...name.split("."))));
}

/** Lists the strings and numbers in a value, except for the names of list items. */
function listValues(value: Json | undefined): string[] {
  if (typeof value === "string" || typeof value === "number") return [String(value)];
  return Object.entries(value ?? {}).flatMap(([key, item]: [string, Json]) =>
    key === "name" ? [] : listValues(item),
  );
}

/** Returns the changed inputs that are, or belong to, one of `groups`; all changed inputs if no group is given. */
export function findChangedInputs(
  change: FrontEndChange,
  ...groups: readonly InputPath[]
): string[] {
  return listChangedInputs(change).filter(
    (name) =>
      groups.length === 0 || groups.some((group) => group === name || group === getGroup(name)),
  );
}

export function hasChangedInputs(change: FrontEndChange, ...groups: readonly InputPath[]): boolean {
  return findChangedInputs(change, ...groups).length > 0;
}

/** Formats input names as a clause, such as "`timeZone` changes". */
export function formatChangedInputs(names: readonly string[]): string {
  const quoted = names.map((name) => `\`${name}\``);
  return `${formatShortList(quoted)} ${names.length === 1 ? "changes" : "change"}`;
}

/** Returns " because `timeZone` changes", or "" without inputs. */
export function formatReason(inputs: readonly string[]): string {
  return inputs.length === 0 ? "" : ` because ${formatChangedInputs(inputs)}`;
}

function getGroup(name: string): string {
  return name.split(".")[0] ?? "";
}

/** Returns the component's inputs before and after the update, or undefined if they are unknown. */
export function getComponentInputs(
  change: FrontEndChange,
): readonly [before: RecordedInputs, after: RecordedInputs] | undefined {
  const { before, after } = findComponentStep(change) ?? {};
  // Treat empty previous inputs as unknown, because the state then didn't record the component's inputs.
  const isKnown = before !== undefined && Object.keys(before.inputs).length > 0;
  return isKnown ? [getRecordedInputs(before), getRecordedInputs(after)] : undefined;
}

/** Lists the inputs whose effective value changes, at most two levels deep, such as "expose.type". */
export function listChangedInputs(change: FrontEndChange): string[] {
  const effective = getInputChanges(change).filter(
    ({ path, before, after }) => !isDefaultValue(path, before) || !isDefaultValue(path, after),
  );
  return [...new Set([...effective.flatMap(listInputNames), ...(change.open ?? [])])].sort();
}

/** Lists the inputs that differ as written, including those that only switch between omitted and the default value. */
export function listEditedInputs(change: FrontEndChange): string[] {
  return [...new Set(getInputChanges(change).flatMap(listInputNames))].sort();
}

function getInputChanges(change: FrontEndChange): readonly FieldChange[] {
  return (getComponentInputs(change) && findComponentStep(change)?.changes) ?? [];
}

/** Returns true if the value has the same effect as omitting the input. */
function isDefaultValue(path: string, value: Json | undefined): boolean {
  if (value === undefined) return true;
  const fieldPath = path.replace(/\[[^\]]*\]/g, "");
  // Compare an input object field by field only if it is in `plainGroups`. Others enable a feature by being present.
  const isPlain = plainGroups.test(fieldPath) && isObject(value) && !isFingerprint(value);
  if (!isPlain) return isDefault(fieldPath, value);
  return Object.keys(value).every((key) => isDefaultValue(`${fieldPath}.${key}`, value[key]));
}

const plainGroups = new RegExp(
  `^(${listInputs(({ plan }) => plan === "fields").join("|")}|${"services" satisfies InputPath}\\.\\w+)$`,
);

function findComponentStep({ steps }: FrontEndChange): PlanStep | undefined {
  return steps.find(({ type }) => type === componentType);
}

const featureGroups: readonly string[] = listInputs(({ plan }) => plan === "feature");

function listInputNames({ path, before, after }: FieldChange): string[] {
  const [fieldPath = ""] = path.split(/[[ ]/);
  const [name = "", member] = fieldPath.split(".");
  if (member !== undefined) return [`${name}.${member}`];
  if (featureGroups.includes(name)) return [name];
  // For an input object that is added or removed, list its fields that differ from their defaults.
  const group = before ?? after;
  const isGroup = isObject(group) && !isFingerprint(group) && fieldPath === path;
  const isAddedOrRemoved = isGroup && (before === undefined || after === undefined);
  const members = isAddedOrRemoved
    ? Object.keys(group).filter((key) => !isDefaultValue(`${name}.${key}`, group[key]))
    : [];
  return members.length === 0 ? [name] : members.map((key) => `${name}.${key}`);
}

/** Names the part of the pod that a field belongs to, such as "env of oned". */
function formatPodField({ path }: FieldChange): string {
  const fieldPath = path.replace(/^spec\.template\.(spec\.)?/, "");
  const [, container = "", field = ""] =
    /^\w*[cC]ontainers\[([^\]]+)\]\.?(\w*)/.exec(fieldPath) ?? [];
  if (container === "") return fieldPath;
  return field === "" ? container : `${field} of ${container}`;
}

/** The StatefulSet field whose changes restart the pods. */
export const podTemplatePath = "spec.template";

export function restartsFrontEnd(change: FrontEndChange): boolean {
  const statefulSet = findStep(change, "StatefulSet");
  if (statefulSet === undefined || !change.existed || !change.exists) return false;
  return (
    statefulSet.operation !== "update" || getFieldChanges(statefulSet, podTemplatePath).length > 0
  );
}

/** Returns true if the update restarts the bundled database, which every API call needs. */
export function restartsDatabase(change: FrontEndChange): boolean {
  const server = findStep(change, "StatefulSet", "-database");
  return server?.operation === "update" && getFieldChanges(server, podTemplatePath).length > 0;
}

export function causesDowntime(change: FrontEndChange): boolean {
  return restartsFrontEnd(change) || restartsDatabase(change);
}

export function getNoRestartNote(change: FrontEndChange): string[] {
  return causesDowntime(change) ? [] : ["no pods restart"];
}

/** Formats a plan item as "SUMMARY because INPUT changes. DETAILS". `groups` limits the inputs that are named. */
export function explainChange(
  change: FrontEndChange,
  summary: string,
  details: readonly string[] = [],
  ...groups: readonly InputPath[]
): Explanation {
  const inputs = findChangedInputs(change, ...groups);
  const sentences = [summary + formatReason(inputs), ...details, ...getNoRestartNote(change)];
  return { text: formatSentences(...sentences), inputs };
}
