import { componentType } from "../../../../components/util";
import { isDefault } from "../../../../components/validation";
import { isObject, type Json, type JsonObject } from "../../util/json";
import { enumeratedBriefly } from "../../util/text";
import type { FieldChange } from "../compare/fields";
import { isFingerprint } from "../compare/snapshot";
import type { Step } from "../compare/step";
import { changesBelow, type FrontEndChange, stepAt } from "../frontEndChange";

/** Reason why a pod with these changes restarts, as the end of a sentence: "`timeZone` changes". */
export function causeOf(change: FrontEndChange, changes: readonly FieldChange[]): string {
  const names = changedArguments(change).filter((name) => !outside.includes(groupOf(name)));
  // Backups of machines are in the pod if they have a volume there.
  const isInPod = changes.some(({ path }) => path.includes("vm-backup"));
  // An interrupted update may have changed their number already, or never.
  const isResized = changesBelow(stepAt(change, "StatefulSet", ""), "spec.replicas").length > 0;
  const isMonitored = stepAt(change, "Secret", "-monitor-key") !== undefined;
  const isIdle = (name: string): boolean =>
    unlikely.test(name) ||
    hasNoTrace(name, changes) ||
    (groupOf(name) === "vmBackup" && !isInPod) ||
    (name === "replicas" && !isResized) ||
    (name === "keyRotation.monitorKeyGeneration" && !isMonitored);
  const likely = names.filter((name) => !isIdle(name));
  if (names.length > 0) return changing(likely.length > 0 ? likely : names);
  const [before, after] = change.releases ?? [];
  if (before !== after) return `opennebula-kubernetes goes from ${before ?? ""} to ${after ?? ""}`;
  // A transform, or a release that this comparison doesn't know.
  if (changes.every(isImage)) return "the image changes";
  const parts = [...new Set(changes.map(partOf))];
  return `its specification changes (${enumeratedBriefly(parts)})`;
}

// None of them is in the pod.
const outside = ["hypervisors", "enrolment", "backup", "access", "ingress", "gateway"];

// They alone change nothing in the pod.
const unlikely =
  /^(storage\.(size|retain|storageClass|accessMode)|showback\.(enabled|schedule)|keyRotation\.(hostKey|backupPassword)Generations|expose\.loadBalancerSourceRanges|createNamespace|publicUrl|startTimeoutSeconds)$/;

// Fields of the pod that these arguments decide on.
const traces: Readonly<Record<string, RegExp>> = {
  "image.reference": /\.image$/,
  "image.pullPolicy": /\.imagePullPolicy$/,
  "image.pullSecrets": /\.imagePullSecrets\b/,
  annotations: /^spec\.template\.metadata\.annotations\b/,
  containerLimits: /\.resources\b/,
  "credentials.oneadminPassword": /\.volumes\[credentials\]/,
  database: /\[OPENNEBULA_DB_|\[database\]/,
  federation: /\[OPENNEBULA_FEDERATION\]/,
  hostname: /\.hostAliases\b|\[OPENNEBULA_HOSTNAME\]/,
  labels: /^spec\.template\.metadata\.labels\b/,
  monitorAddress: /\[OPENNEBULA_MONITOR_ADDRESS\]/,
  monitorPort: /\[OPENNEBULA_MONITOR_PORT\]/,
  onegateEndpoint: /\[OPENNEBULA_ONEGATE_ENDPOINT\]/,
  scheduling: /\.(affinity|nodeSelector|priorityClassName|tolerations)\b/,
  "storage.datastores": /\[datastores\]/,
  timeZone: /\.env(\[TZ\]|$)/,
  tls: /\[(certificate|tls)\]/,
};

/** True if the pod stays as it is there: an update that failed had written the argument, and not yet the pod. */
function hasNoTrace(name: string, changes: readonly FieldChange[]): boolean {
  const trace = traces[name] ?? traces[groupOf(name)];
  return trace !== undefined && !changes.some(({ path }) => trace.test(path));
}

/** " because `backup.schedule` changes", if an argument at these places does, else nothing. */
export function because(change: FrontEndChange, ...places: readonly string[]): string {
  const names = changedArguments(change).filter(
    (name) => places.length === 0 || places.includes(groupOf(name)) || places.includes(name),
  );
  return names.length === 0 ? "" : ` because ${changing(names)}`;
}

/** "`timeZone` changes". */
export function changing(names: readonly string[]): string {
  const shown = names.map((name) => `\`${name}\``);
  return `${enumeratedBriefly(shown)} ${names.length === 1 ? "changes" : "change"}`;
}

function groupOf(name: string): string {
  return name.split(".")[0] ?? "";
}

/** The component's arguments, before and after; undefined if the comparison doesn't have them. */
export function argumentsOf(
  change: FrontEndChange,
): readonly [before: JsonObject, after: JsonObject] | undefined {
  const { before, after } = componentOf(change) ?? {};
  // A state without arguments says nothing about them.
  const isKnown = before !== undefined && Object.keys(before.inputs).length > 0;
  return isKnown ? [before.inputs, after?.inputs ?? {}] : undefined;
}

/** Arguments of the component that differ in their effect, with their members, such as "expose.type". */
export function changedArguments(change: FrontEndChange): string[] {
  const felt = writtenChanges(change).filter(
    ({ path, before, after }) => !isUsual(path, before) || !isUsual(path, after),
  );
  return [...new Set([...felt.flatMap(argumentsIn), ...(change.open ?? [])])].sort();
}

/** The same with those that somebody has written, or left out, with their default. */
export function writtenArguments(change: FrontEndChange): string[] {
  return [...new Set(writtenChanges(change).flatMap(argumentsIn))].sort();
}

function writtenChanges(change: FrontEndChange): readonly FieldChange[] {
  return (argumentsOf(change) && componentOf(change)?.changes) ?? [];
}

/** True if everything is as it would be without this value. */
function isUsual(path: string, value: Json | undefined): boolean {
  if (value === undefined) return true;
  const place = path.replace(/\[[^\]]*\]/g, "");
  // Other groups mean something by being there.
  const isPlain = plainGroups.test(place) && isObject(value) && !isFingerprint(value);
  if (!isPlain) return isDefault(place, value);
  return Object.entries(value).every(([name, one]) => isUsual(`${place}.${name}`, one));
}

const plainGroups = /^(enrolment|expose|raft|scheduling|services(\.\w+)?|showback|storage)$/;

function componentOf({ steps }: FrontEndChange): Step | undefined {
  return steps.find(({ type }) => type === componentType);
}

// Groups that switch something on by being there.
const switches = [
  ...["backup", "federation", "gateway", "ingress", "internetProxy", "metrics"],
  ...["recovery", "restore", "tproxy", "vmBackup"],
];

function argumentsIn({ path, before, after }: FieldChange): string[] {
  const [place = ""] = path.split(/[[ ]/);
  const [name = "", member] = place.split(".");
  if (member !== undefined) return [`${name}.${member}`];
  if (switches.includes(name)) return [name];
  // A group that is new or goes is known by what is in it.
  const group = before ?? after;
  const isGroup = isObject(group) && !isFingerprint(group) && place === path;
  const isWhole = isGroup && (before === undefined || after === undefined);
  const members = isWhole
    ? Object.keys(group).filter((one) => !isUsual(`${name}.${one}`, group[one]))
    : [];
  return members.length === 0 ? [name] : members.map((one) => `${name}.${one}`);
}

/** True if a container gets another image. */
export function isImage({ path }: FieldChange): boolean {
  return /ontainers\[[^\]]+\]\.image$/.test(path);
}

/** The part of the pod that a field belongs to, such as "env of oned". */
function partOf({ path }: FieldChange): string {
  const place = path.replace(/^spec\.template\.(spec\.)?/, "");
  const [, container = "", field = ""] = /^\w*[cC]ontainers\[([^\]]+)\]\.?(\w*)/.exec(place) ?? [];
  if (container === "") return place;
  return field === "" ? container : `${field} of ${container}`;
}
