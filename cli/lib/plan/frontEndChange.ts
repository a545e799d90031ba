import { componentType } from "../../../components/util";
import { type JsonObject, textAt } from "../util/json";
import type { FieldChange } from "./compare/fields";
import { isBelow } from "./compare/replacement";
import type { Side } from "./compare/snapshot";
import type { Step } from "./compare/step";

/** Changes of one front-end. */
export interface FrontEndChange {
  readonly name: string;
  /** True if it was there before. */
  readonly existed: boolean;
  /** True if it is there afterwards. */
  readonly exists: boolean;
  readonly steps: readonly Step[];
  /** Versions of this package, before and after, if they are known. */
  readonly releases?: readonly [before: string | undefined, after: string | undefined];
  /** Its arguments afterwards, also where none changes. */
  readonly declared?: JsonObject | undefined;
  /** Arguments that interrupted updates have changed. */
  readonly open?: readonly string[];
  /** Seconds that its last restart took, if that is known. */
  readonly restartSeconds?: number | undefined;
  /** Claims that never got a volume. */
  readonly unusedClaims?: readonly string[];
}

/** Steps by the front-end that they belong to; the rest is the program's own. */
export function byFrontEnd(
  before: Side,
  after: Side,
  steps: readonly Step[],
): { frontEnds: FrontEndChange[]; others: Step[] } {
  const names = (side: Side): Set<string> =>
    new Set(side.resources.filter(({ type }) => type === componentType).map(({ name }) => name));
  const [existed, exists] = [names(before), names(after)];
  const renamed = new Map<string, string>();
  for (const { type, before: old, after: now } of steps) {
    if (type !== componentType || !old || !now) continue;
    renamed.set(old.name, now.name);
    existed.add(now.name);
  }
  const owner = ({ before: old, after: now }: Step): string | undefined =>
    now?.frontEnd ?? renamed.get(old?.frontEnd ?? "") ?? old?.frontEnd;
  const all = [...new Set(steps.map(owner))].filter((name) => name !== undefined).sort();
  return {
    frontEnds: all.map((name) => ({
      name,
      existed: existed.has(name),
      exists: exists.has(name),
      steps: steps.filter((step) => owner(step) === name),
      releases: [before.release, after.release] as const,
      declared: after.resources.find((one) => one.type === componentType && one.name === name)
        ?.inputs,
      open: before.open?.[name] ?? [],
      restartSeconds: before.restarts?.[name],
      unusedClaims: before.unusedClaims ?? [],
    })),
    others: steps.filter((step) => owner(step) === undefined),
  };
}

/** The step of the resource `<front-end><suffix>` of a kind. */
export function stepAt(
  { name, steps }: FrontEndChange,
  kind: string,
  suffix: string,
): Step | undefined {
  return steps.find((step) => step.kind === kind && step.name === name + suffix);
}

/** The changes of a field, and of what is in it. */
export function changesBelow(step: Step | undefined, field: string): FieldChange[] {
  return (step?.changes ?? []).filter(({ path }) => isBelow(path, field));
}

/** A text among a resource's inputs, before and after. */
export function textsAt(
  step: Step | undefined,
  path: readonly string[],
): [before: string | undefined, after: string | undefined] {
  return [textAt(step?.before?.inputs, ...path), textAt(step?.after?.inputs, ...path)];
}

/** Name of the object in the cluster; the resource's name if the object has none of its own. */
export function objectName(step: Step): string {
  const [before, after] = textsAt(step, ["metadata", "name"]);
  return after ?? before ?? step.name;
}
