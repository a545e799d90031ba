import type { InputPath } from "../../pulumi/componentValues";
import { getValue, type Json } from "../../util/json";
import { findStep, type FrontEndChange } from "../frontEnd";
import { createItem, type PlanItem, type PlanRule } from "../item";
import { explainChange, findChangedInputs, getComponentInputs } from "./inputs";

/** An input that limits how long data is kept, and the object that carries it. */
interface Retention {
  readonly input: InputPath;
  readonly data: string;
  readonly object: readonly [kind: string, suffix: string];
}

const retentions: readonly Retention[] = [
  {
    input: "terminatedVmRetentionDays",
    data: "the records and accounting of terminated VMs",
    object: ["CronJob", "-showback"],
  },
  {
    input: "vmBackup.terminatedVmRetentionDays",
    data: "the backups of terminated VMs",
    object: ["Secret", "-vm-backup"],
  },
];

/** Reports a changed retention period. A new or shorter one is destructive. */
export const historyRule: PlanRule = (change) =>
  retentions.map((retention) => describeRetentionPeriod(change, retention));

function describeRetentionPeriod(
  change: FrontEndChange,
  { input, data, object }: Retention,
): PlanItem | undefined {
  const step = findStep(change, ...object);
  // Without the previous inputs, assume that the period is new.
  const [before, after] = (getComponentInputs(change) ?? [undefined, change.declared]).map(
    (inputs) => getValue(inputs, ...input.split(".")),
  );
  if (step === undefined || before === after) return undefined;
  const isDestructive = after !== undefined && !isLonger(after, before);
  // Removing a whole feature has its own item.
  if (!isDestructive && findChangedInputs(change, input).length === 0) return undefined;
  const period = typeof after === "number" ? `${after} days` : "a period";
  const summary =
    after === undefined
      ? `${data} are no longer deleted`
      : `${data} are permanently deleted ${period} after the termination`;
  const text = explainChange(change, summary, [], input);
  return createItem(
    isDestructive ? "HistoryDeleted" : "FeatureChanged",
    text,
    [step],
    isDestructive,
  );
}

function isLonger(after: Json, before: Json | undefined): boolean {
  return typeof after === "number" && typeof before === "number" && after > before;
}
