import type { SnapshotResource, StackSnapshot } from "../../../cli/lib/plan/compare/snapshot";
import type { PlanStep } from "../../../cli/lib/plan/compare/step";
import { compareSnapshots, isDeletedFirst } from "../../../cli/lib/plan/compare/steps";
import { getAt, isObject } from "../util/jsonPath";

/** A resource in the state. A replacement with the same name has a different ID. */
export interface StateEntry {
  readonly resource: SnapshotResource;
  readonly id: string;
}

/** The cluster that the engine modifies. */
export interface FakeProvider {
  /** Creates or updates an object. Throws if the cluster rejects it. */
  put: (entry: StateEntry, isNew: boolean) => void;
  remove: (entry: StateEntry) => void;
}

/** A minimal model of the Pulumi engine. It runs the steps of an update in order, and can fail at any step. */
export class FakeEngine {
  readonly state = new Map<string, StateEntry>();
  /** Replaced resources that are pending deletion at the end of an update. */
  private replaced: StateEntry[] = [];
  private createdCount = 0;

  constructor(private readonly provider: FakeProvider) {}

  /** Runs an update that fails at step number `failingStep`, or never if it is 0. Returns the error, if any. */
  up(after: StackSnapshot, failingStep = 0): string | undefined {
    const resources = [...this.state.values()].map(({ resource }) => resource);
    const steps = new Map(
      compareSnapshots({ ...after, resources }, after).steps.flatMap((step) =>
        step.after ? [[step.after.key, step] as const] : [],
      ),
    );
    let count = 0;
    const startStep = (description: string): void => {
      count += 1;
      if (count === failingStep) throw new Error(`step ${String(count)} fails: ${description}`);
    };
    try {
      for (const resource of after.resources) {
        const step = steps.get(resource.key);
        if (step) startStep(`${step.operation} ${step.kind} ${step.name}`);
        this.put(resource, step);
      }
      this.deleteObsolete(after, startStep);
      return undefined;
    } catch (error) {
      return String(error);
    }
  }

  /** Deletes all resources in reverse order. */
  destroy(): void {
    for (const [key, entry] of [...this.state].reverse()) {
      this.provider.remove(entry);
      this.state.delete(key);
    }
  }

  /** Drops resources that were deleted in the cluster from the state, as `up --refresh` does. */
  refresh(isGone: (entry: SnapshotResource) => boolean): void {
    for (const [key, { resource }] of this.state) if (isGone(resource)) this.state.delete(key);
  }

  private put(resource: SnapshotResource, step: PlanStep | undefined): void {
    const key = step?.before?.key ?? resource.key;
    const previous = this.state.get(key);
    const isReplaced = previous !== undefined && step?.operation === "replace";
    if (isReplaced && isDeletedFirst(step)) this.provider.remove(previous);
    const isNew = previous === undefined || isReplaced;
    const next = isNew
      ? { resource, id: `${resource.name} #${String((this.createdCount += 1))}` }
      : { resource: applyIgnoreChanges(previous.resource, resource), id: previous.id };
    if (step) this.provider.put(next, isNew);
    this.state.delete(key);
    this.state.set(resource.key, next);
    if (isReplaced && !isDeletedFirst(step)) this.replaced.push(previous);
  }

  private deleteObsolete(
    { resources }: StackSnapshot,
    startStep: (description: string) => void,
  ): void {
    const desiredKeys = new Set(resources.map(({ key }) => key));
    const removed = [...this.state].filter(([key]) => !desiredKeys.has(key)).reverse();
    for (const entry of [...this.replaced]) {
      startStep(`delete the replaced ${entry.resource.name}`);
      this.provider.remove(entry);
      this.replaced.shift();
    }
    for (const [key, entry] of removed) {
      startStep(`delete ${entry.resource.name}`);
      this.provider.remove(entry);
      this.state.delete(key);
    }
  }
}

/** Returns the new resource, with the previous values of the properties in `ignoreChanges`. */
function applyIgnoreChanges(before: SnapshotResource, after: SnapshotResource): SnapshotResource {
  const inputs = structuredClone(after.inputs);
  for (const path of after.lifecycle?.ignoreChanges ?? []) {
    const [last = "", ...parents] = path.split(".").reverse();
    const parent = parents.length === 0 ? inputs : getAt(inputs, parents.reverse().join("."));
    const previous = getAt(before.inputs, path);
    if (!isObject(parent)) continue;
    if (previous === undefined) Reflect.deleteProperty(parent, last);
    else parent[last] = previous;
  }
  return { ...after, inputs };
}
