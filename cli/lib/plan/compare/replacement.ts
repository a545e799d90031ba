import { isMade } from "../../evaluate/resources/placeholders";
import { fixedFields, isMadeWhole } from "../../evaluate/resources/replacementFields";
import { kubernetesProvider } from "../../kubernetes/providerCluster";
import { isObject, type Json, type JsonObject } from "../../util/json";
import { type FieldChange, fieldChanges, segments } from "./fields";
import { type Declared, isFingerprint } from "./snapshot";

type Subject = Pick<Declared, "type" | "inputs" | "changesInPlace">;

/** Paths of the changes for which Pulumi has to replace the resource. */
export function replacingPaths(
  { type, inputs, changesInPlace = false }: Subject,
  changes: readonly FieldChange[],
): string[] {
  const paths = changes.map(({ path }) => path);
  if (isMadeWhole(type)) return paths;
  if (type === kubernetesProvider) return movingPaths(inputs, changes);
  if (!type.startsWith("kubernetes:")) return [];
  const fields = fixedFields(inputs, changesInPlace);
  return paths.filter((path) => fields.some((field) => isBelow(path, field)));
}

/** Inputs of the Kubernetes provider that make it connect to another cluster, as far as they show it. */
function movingPaths(inputs: JsonObject, changes: readonly FieldChange[]): string[] {
  const at = (field: string): FieldChange[] => changes.filter(({ path }) => isBelow(path, field));
  const others = (field: string): FieldChange[] =>
    at(field).filter(({ before, after }) => before !== undefined && after !== undefined);
  const identifier = "clusterIdentifier";
  if (inputs[identifier] !== undefined && at(identifier).length === 0) return [];
  const unknown = ["kubeconfig", "context", "cluster"].flatMap((field) =>
    at(field).filter(({ after }) => isMade(after)),
  );
  const known = [...others(identifier), ...others("activeCluster"), ...at("renderYamlToDirectory")];
  return [...known, ...unknown].map(({ path }) => path);
}

/** Paths in `replaceOnChanges` at which inputs differ. */
export function chosenPaths(
  { lifecycle }: Declared,
  before: JsonObject,
  after: JsonObject,
): string[] {
  return (lifecycle?.replacing ?? [])
    .filter((path) => differAt(before, after, segments(path)))
    .map((path) => `replaceOnChanges ${path}`);
}

function differAt(
  before: Json | undefined,
  after: Json | undefined,
  [first, ...rest]: readonly string[],
): boolean {
  if (first === undefined || isFingerprint(before)) return fieldChanges(before, after).length > 0;
  const [old, now] = [membersOf(before), membersOf(after)];
  // A parent that is added or removed as a whole doesn't count as a change of the path.
  if (old === undefined || now === undefined) return false;
  const keys = first === "*" ? Object.keys({ ...old, ...now }) : [first];
  return keys.some((key) => differAt(old[key], now[key], rest));
}

function membersOf(value: Json | undefined): JsonObject | undefined {
  if (Array.isArray(value)) return Object.fromEntries(Object.entries(value));
  return isObject(value) ? value : undefined;
}

/** True if a path is a field, or something in it. */
export function isBelow(path: string, field: string): boolean {
  return path === field || (path.startsWith(field) && /^[.[ ]/.test(path.slice(field.length)));
}
