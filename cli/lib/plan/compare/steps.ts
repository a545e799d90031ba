import { kubernetesProviderType } from "../../kubernetes/cluster";
import { getName, getNamespace } from "../../kubernetes/objects";
import { formatList } from "../../util/format";
import { diffFields, type FieldChange } from "./fields";
import { diffInputs, GeneratedNames, normalizeInputs } from "./generatedValues";
import { isRenamed, type ResourcePair, ResourceMatcher } from "./identity";
import { findReplaceOnChanges, findReplacingPaths } from "./replacement";
import { formatResourceKey, getResourceKey } from "./resourceKey";
import { getResourceKind, type SnapshotResource, type StackSnapshot } from "./snapshot";
import { getStepIdentity, type PlanStep } from "./step";

/** A resource that exists on both sides, and the changes in the settings of its provider. */
export interface KeptResource extends Required<ResourcePair> {
  readonly providerChanges: readonly FieldChange[];
}

/** The two sides of a stack, and their differences. */
export interface Comparison {
  readonly before: StackSnapshot;
  readonly after: StackSnapshot;
  readonly steps: PlanStep[];
  readonly kept: readonly KeptResource[];
}

/** Computes the steps for the changed resources, in registration order like the Pulumi engine. */
export function compareSnapshots(before: StackSnapshot, after: StackSnapshot): Comparison {
  const kept: KeptResource[] = [];
  const matcher = new ResourceMatcher(before);
  const names = new GeneratedNames().add(
    ...before.resources.map((resource) => ({ before: resource })),
  );
  const replaced: PlanStep[] = [];
  const steps = after.resources.flatMap((resource) => {
    const pair = matcher.match(resource);
    const resourceSteps = computeStep(pair, names.add(pair));
    if (pair.before !== undefined) {
      const providerChanges = diffProviders(pair.before, resource, names);
      kept.push({ before: pair.before, after: resource, providerChanges });
    }
    for (const step of resourceSteps.filter(({ operation }) => operation === "replace")) {
      names.replaced.add(resource.key);
      replaced.push(step);
      if (isDeletedFirst(step)) {
        names.cascade = findCascadingReplacements(replaced, before.resources);
      }
    }
    return resourceSteps;
  });
  steps.push(...matcher.listUnmatched().flatMap((pair) => computeStep(pair, names)));
  return { before, after, steps, kept };
}

function computeStep(pair: ResourcePair, names: GeneratedNames): PlanStep[] {
  const { before, after } = pair;
  const resource = after ?? before;
  if (resource === undefined) return [];
  const identity = getStepIdentity(resource);
  if (before === undefined || after === undefined) {
    const operation = before === undefined ? "create" : "delete";
    const isRejected = before?.lifecycle?.isProtected;
    return [{ ...identity, before, after, operation, changes: [], replacedBy: [], isRejected }];
  }
  const diff = diffResource(before, after, names);
  const step = { ...identity, before, after, ...diff };
  if (diff.replacedBy.length > 0) {
    // Pulumi deletes a resource in a cascading replacement first, so removing `protect` in the same update is too late.
    const isCascaded = names.cascade.has(before.key);
    const isProtected = isCascaded || after.lifecycle?.isProtected;
    const isRejected = before.lifecycle?.isProtected && isProtected;
    return [{ ...step, operation: "replace", isRejected }];
  }
  if (diff.changes.length > 0) return [{ ...step, operation: "update" }];
  return isRenamed(pair) ? [{ ...step, operation: "rename" }] : [];
}

/**
 * Diffs two versions of a resource. `replacedBy` is empty for an in-place update. Like the Pulumi engine, this reports
 * only the first kind of replacement reason that applies.
 */
function diffResource(
  before: SnapshotResource,
  after: SnapshotResource,
  names: GeneratedNames,
): Pick<PlanStep, "changes" | "replacedBy" | "isMoved"> {
  const [oldInputs, newInputs] = normalizeInputs(before, after, names);
  const changes = diffFields(oldInputs, newInputs, "", true);
  const moved = findProviderReasons(before, after, names);
  const cascaded = names.cascade.get(before.key);
  const reasons = [
    moved,
    findOptionReasons(before, after, names),
    [...findReplacingPaths(after, changes), ...findReplaceOnChanges(after, oldInputs, newInputs)],
    cascaded === undefined ? [] : [cascaded],
  ];
  const replacedBy = reasons.find((candidates) => candidates.length > 0) ?? [];
  return { changes, replacedBy, isMoved: moved.length > 0 };
}

function findOptionReasons(
  before: SnapshotResource,
  after: SnapshotResource,
  names: GeneratedNames,
): string[] {
  const { trigger, replaceWith = [], deletedWith = "" } = after.lifecycle ?? {};
  const previous = before.lifecycle?.trigger;
  // `replacementTrigger` causes a replacement only if it is set both before and after, with different values.
  const isTriggered =
    previous !== undefined &&
    trigger !== undefined &&
    diffInputs({ inputs: { trigger: previous } }, { inputs: { trigger } }, names).length > 0;
  const describeOption = (option: string, urns: readonly string[]): string[] =>
    urns
      .map(getResourceKey)
      .filter((key) => names.replaced.has(key))
      .map((key) => `${option} ${formatResourceKey(key)}, which is replaced`);
  return [
    ...(isTriggered ? ["replacementTrigger"] : []),
    ...describeOption("replaceWith", replaceWith),
    ...describeOption("deletedWith", [deletedWith]),
  ];
}

function findProviderReasons(
  before: SnapshotResource,
  after: SnapshotResource,
  names: GeneratedNames,
): string[] {
  const { provider = defaultProvider } = after;
  if (!after.type.startsWith("kubernetes:")) return [];
  const changes = diffProviders(before, after, names);
  const resource = { type: kubernetesProviderType, inputs: provider.inputs };
  const paths = findReplacingPaths(resource, changes);
  const text = `its provider ${provider.name} differs in ${formatList(paths)}`;
  return paths.length === 0 ? [] : [text];
}

function diffProviders(before: SnapshotResource, after: SnapshotResource, names: GeneratedNames) {
  return diffInputs(before.provider ?? defaultProvider, after.provider ?? defaultProvider, names);
}

const defaultProvider: Pick<SnapshotResource, "name" | "inputs"> = { name: "default", inputs: {} };

/**
 * Returns, by resource key, why Pulumi replaces a resource: one of its immutable inputs depends, directly or
 * transitively, on a resource that is deleted before being replaced. `dependsOn` alone causes no replacement.
 */
function findCascadingReplacements(
  replaced: readonly Replacement[],
  resources: readonly SnapshotResource[],
): Map<string, string> {
  const deleted = new Map(
    replaced.filter(isDeletedFirst).flatMap(({ before }) => (before ? [toEntry(before)] : [])),
  );
  const cascade = new Map<string, string>();
  for (let count = -1; count < cascade.size;) {
    count = cascade.size;
    for (const resource of resources) {
      const reason = cascade.has(resource.key) ? undefined : findCascadeReason(resource, deleted);
      if (reason === undefined) continue;
      cascade.set(resource.key, reason);
      deleted.set(...toEntry(resource));
    }
  }
  return cascade;
}

function toEntry(resource: SnapshotResource): [key: string, shown: string] {
  return [resource.key, `${getResourceKind(resource)} ${resource.name}`];
}

type Replacement = Pick<PlanStep, "before" | "after" | "changes" | "replacedBy">;

/**
 * Returns true if the old resource is deleted before its replacement is created. Kubernetes can't hold two objects with
 * the same name, so the provider deletes first unless `deleteBeforeReplace` overrides that. The provider isn't
 * consulted if a resource option causes the replacement.
 */
export function isDeletedFirst({ before, after, changes, replacedBy }: Replacement): boolean {
  if (before === undefined || after === undefined) return false;
  const [oldName, newName] = [before, after].map(({ inputs }) => getName(inputs));
  const [from, to] = [before, after].map(({ inputs }) => getNamespace(inputs));
  const collides =
    after.type.startsWith("kubernetes:") &&
    !after.type.endsWith("Patch") &&
    newName !== undefined &&
    oldName === newName &&
    from === to;
  const isByProvider = findReplacingPaths(after, changes).some((path) => replacedBy.includes(path));
  return after.lifecycle?.deleteBeforeReplace ?? (collides && isByProvider);
}

function findCascadeReason(
  resource: SnapshotResource,
  deleted: Map<string, string>,
): string | undefined {
  const { type, inputs, provider, lifecycle, sources = {} } = resource;
  const deletedProvider = provider && deleted.get(provider.key);
  const deletedOwner = deleted.get(getResourceKey(lifecycle?.deletedWith ?? ""));
  if (deletedProvider !== undefined) return `its provider ${deletedProvider} is deleted first`;
  if (deletedOwner !== undefined) return `deletedWith ${deletedOwner}, which is deleted first`;
  for (const [input, keys] of Object.entries(sources)) {
    const source = keys.map((key) => deleted.get(key)).find((label) => label !== undefined);
    const value = inputs[input];
    if (source === undefined || value === undefined) continue;
    if (type.endsWith("Patch") && input !== "metadata") continue;
    // A Kubernetes object's `metadata` always counts as immutable, because it holds the explicit or generated name.
    const isNamed = type.startsWith("kubernetes:") && input === "metadata";
    const fields = diffFields({ [input]: value }, { [input]: {} });
    const isRequested =
      findReplaceOnChanges(resource, inputs, { ...inputs, [input]: null }).length > 0;
    if (isNamed || isRequested || findReplacingPaths(resource, fields).length > 0) {
      return `${input} depends on ${source}, which is deleted first`;
    }
  }
  return undefined;
}
