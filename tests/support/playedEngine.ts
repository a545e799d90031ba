import { isDeletedFirst } from "../../cli/lib/plan/compare/cascade";
import { computeSteps } from "../../cli/lib/plan/compare/computeSteps";
import type { SnapshotResource, StackSnapshot } from "../../cli/lib/plan/compare/snapshot";
import type { PlanStep } from "../../cli/lib/plan/compare/step";
import { at, isObject } from "./wire";

/** A resource in the state. Another one of the same name has another identity. */
export interface Kept {
  readonly declared: SnapshotResource;
  readonly id: string;
}

/** What an engine changes. */
export interface Changed {
  /** Makes an object, or changes it. Throws what the cluster answers. */
  put: (one: Kept, isNew: boolean) => void;
  remove: (one: Kept) => void;
}

/** Pulumi's engine, as far as objects and their state need it: it does the steps of an update in order, and may fail at any. */
export class PlayedEngine {
  readonly state = new Map<string, Kept>();
  /** Former objects whose successors are there; the end of an update deletes them. */
  private replaced: Kept[] = [];
  private made = 0;

  constructor(private readonly changed: Changed) {}

  /** Does an update, whose step of that number fails; 0 is for none. Returns why it ended early. */
  up(after: StackSnapshot, failing = 0): string | undefined {
    const resources = [...this.state.values()].map(({ declared }) => declared);
    const steps = new Map(
      computeSteps({ ...after, resources }, after).flatMap((step) =>
        step.after ? [[step.after.key, step] as const] : [],
      ),
    );
    let count = 0;
    const begin = (what: string): void => {
      count += 1;
      if (count === failing) throw new Error(`step ${String(count)} fails: ${what}`);
    };
    try {
      for (const declared of after.resources) {
        const step = steps.get(declared.key);
        if (step) begin(`${step.operation} ${step.kind} ${step.name}`);
        this.put(declared, step);
      }
      this.removeRest(after, begin);
      return undefined;
    } catch (error) {
      return String(error);
    }
  }

  /** Deletes all that the state has, the last one first. */
  destroy(): void {
    for (const [key, one] of [...this.state].reverse()) {
      this.changed.remove(one);
      this.state.delete(key);
    }
  }

  /** Forgets what somebody has deleted in the cluster, as `up --refresh` does. */
  refresh(isGone: (one: SnapshotResource) => boolean): void {
    for (const [key, { declared }] of this.state) if (isGone(declared)) this.state.delete(key);
  }

  private put(declared: SnapshotResource, step: PlanStep | undefined): void {
    const key = step?.before?.key ?? declared.key;
    const former = this.state.get(key);
    const isReplaced = former !== undefined && step?.operation === "replace";
    if (isReplaced && isDeletedFirst(step)) this.changed.remove(former);
    const isNew = former === undefined || isReplaced;
    const next = isNew
      ? { declared, id: `${declared.name} #${String((this.made += 1))}` }
      : { declared: withIgnored(former.declared, declared), id: former.id };
    if (step) this.changed.put(next, isNew);
    this.state.delete(key);
    this.state.set(declared.key, next);
    if (isReplaced && !isDeletedFirst(step)) this.replaced.push(former);
  }

  private removeRest({ resources }: StackSnapshot, begin: (what: string) => void): void {
    const declared = new Set(resources.map(({ key }) => key));
    const gone = [...this.state].filter(([key]) => !declared.has(key)).reverse();
    for (const one of [...this.replaced]) {
      begin(`delete the former ${one.declared.name}`);
      this.changed.remove(one);
      this.replaced.shift();
    }
    for (const [key, one] of gone) {
      begin(`delete ${one.declared.name}`);
      this.changed.remove(one);
      this.state.delete(key);
    }
  }
}

/** The inputs with the former values of what `ignoreChanges` names. */
function withIgnored(before: SnapshotResource, after: SnapshotResource): SnapshotResource {
  const inputs = structuredClone(after.inputs);
  for (const path of after.lifecycle?.ignoreChanges ?? []) {
    const [last = "", ...parents] = path.split(".").reverse();
    const place = parents.length === 0 ? inputs : at(inputs, parents.reverse().join("."));
    const former = at(before.inputs, path);
    if (!isObject(place)) continue;
    if (former === undefined) Reflect.deleteProperty(place, last);
    else place[last] = former;
  }
  return { ...after, inputs };
}
