import { componentType } from "../../../../components/util";
import { keyOf } from "../../../lib/plan/compare/resourceKey";
import { objectName } from "../../../lib/plan/frontEndChange";
import { durationText } from "../../../lib/util/duration";
import { enumeratedBriefly } from "../../../lib/util/text";
import type { Plan } from "../plan/plan";
import type { Told } from "../progress/engineEvents";

/** Describes a failed or canceled update, and lists the planned steps that didn't complete. */
export function openText(
  plan: Pick<Plan, "steps"> | undefined,
  { steps: started, ended: completed }: Told,
  elapsedMs: number,
): string {
  const prefix = `Stopped after ${durationText(elapsedMs)}`;
  const isUnchanged = started.every(({ op }) => /^(same|read|refresh)$/.test(op));
  if (isUnchanged) return `${prefix}. Nothing was changed.`;
  const done = new Set([...completed.keys()].map(keyOf));
  const remaining = (plan?.steps ?? [])
    .filter(({ key, type }) => type !== componentType && !done.has(key))
    .map((step) => `${step.kind} ${objectName(step)}`);
  const list = remaining.length === 0 ? "" : ` Remaining: ${enumeratedBriefly(remaining)}.`;
  return `${prefix}.${list} Run \`up\` again to resume.`;
}
