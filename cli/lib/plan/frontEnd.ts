import { componentType } from "../../../components/util";
import { getName } from "../kubernetes/objects";
import { getRecordedInputs, type RecordedInputs } from "../pulumi/componentValues";
import type { JsonObject } from "../util/json";
import { getPlainString } from "../util/serialized";
import type { FieldChange } from "./compare/fields";
import { isWithinField } from "./compare/replacement";
import type { StackSnapshot } from "./compare/snapshot";
import type { PlanStep } from "./compare/step";

export interface FrontEndChange {
  readonly name: string;
  /** Whether the front-end exists before and after the update. */
  readonly existed: boolean;
  readonly exists: boolean;
  readonly steps: readonly PlanStep[];
  /** The version of this package before and after the update, if known. */
  readonly releases?: readonly [before: string | undefined, after: string | undefined];
  /** The component's inputs after the update, even if they are unchanged. */
  readonly declared?: RecordedInputs | undefined;
  /** The inputs that earlier, interrupted updates have already changed. */
  readonly open?: readonly string[];
  /** The duration of the last restart, if known. */
  readonly restartSeconds?: number | undefined;
  /** The names of the PVCs that were never bound. */
  readonly unusedClaims?: readonly string[];
}

/** Groups steps by front-end. `others` has the steps that belong to no front-end. */
export function groupByFrontEnd(
  before: StackSnapshot,
  after: StackSnapshot,
  steps: readonly PlanStep[],
): { frontEnds: FrontEndChange[]; others: PlanStep[] } {
  const getComponents = ({ resources }: StackSnapshot) =>
    resources.filter(({ type }) => type === componentType);
  const existed = new Set(getComponents(before).map(({ name }) => name));
  const inputs = new Map(
    getComponents(after).map((component) => [component.name, getRecordedInputs(component)]),
  );
  const renamed = new Map<string | undefined, string>();
  for (const step of steps) {
    if (step.type !== componentType || !step.before || !step.after) continue;
    renamed.set(step.before.name, step.after.name);
    existed.add(step.after.name);
  }
  const getFrontEnd = (step: PlanStep): string | undefined =>
    step.after?.frontEnd ?? renamed.get(step.before?.frontEnd) ?? step.before?.frontEnd;
  const all = [...new Set(steps.map(getFrontEnd))].filter((name) => name !== undefined).sort();
  return {
    frontEnds: all.map((name) => ({
      name,
      existed: existed.has(name),
      exists: inputs.has(name),
      steps: steps.filter((step) => getFrontEnd(step) === name),
      releases: [before.release, after.release] as const,
      declared: inputs.get(name),
      open: before.open?.[name] ?? [],
      restartSeconds: before.restarts?.[name],
      unusedClaims: before.unusedClaims ?? [],
    })),
    others: steps.filter((step) => getFrontEnd(step) === undefined),
  };
}

/** Finds the step for the resource of the given kind that is named `<front-end><suffix>`. */
export function findStep(change: FrontEndChange, kind: string, suffix = ""): PlanStep | undefined {
  return change.steps.find((step) => step.kind === kind && step.name === change.name + suffix);
}

/** Returns a step's changes to a field, including nested fields. */
export function getFieldChanges(step: PlanStep | undefined, field: string): FieldChange[] {
  return (step?.changes ?? []).filter(({ path }) => isWithinField(path, field));
}

/** Reads a string from a resource's inputs, before and after the step. An empty or secret string is undefined. */
export function getInputStrings(
  step: PlanStep | undefined,
  read: (inputs: JsonObject) => string | undefined,
): [before: string | undefined, after: string | undefined] {
  const { before, after } = step ?? {};
  return [
    getPlainString(before && read(before.inputs)),
    getPlainString(after && read(after.inputs)),
  ];
}

/** Returns the object's `metadata.name`, or the resource name if the object is auto-named. */
export function getObjectName(step: PlanStep): string {
  const [before, after] = getInputStrings(step, getName);
  return after ?? before ?? step.name;
}

/** Formats the object of a step, such as "Service one". */
export function formatObject(step: PlanStep): string {
  return `${step.kind} ${getObjectName(step)}`;
}
