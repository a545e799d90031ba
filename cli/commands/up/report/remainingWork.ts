import { componentType } from "../../../../components/util";
import { keyOf } from "../../../lib/plan/compare/resourceKey";
import { objectName } from "../../../lib/plan/frontEndChange";
import { durationText } from "../../../lib/util/duration";
import { enumeratedBriefly } from "../../../lib/util/text";
import type { Plan } from "../plan/plan";
import type { Told } from "../progress/engineEvents";

/** How an update has ended that isn't done, and what the next one goes on with. */
export function openText(
  plan: Pick<Plan, "steps"> | undefined,
  { steps: begun, ended }: Told,
  milliseconds: number,
): string {
  const head = `Stopped after ${durationText(milliseconds)}`;
  const isIdle = begun.every(({ op }) => /^(same|read|refresh)$/.test(op));
  if (isIdle) return `${head}. Nothing was changed.`;
  const done = new Set([...ended.keys()].map(keyOf));
  const open = (plan?.steps ?? [])
    .filter(({ key, type }) => type !== componentType && !done.has(key))
    .map((step) => `${step.kind} ${objectName(step)}`);
  const left = open.length === 0 ? "" : ` Still to do: ${enumeratedBriefly(open)}.`;
  return `${head}.${left} The next \`up\` goes on from there.`;
}
