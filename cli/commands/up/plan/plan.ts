import type { Side } from "../../../lib/plan/compare/snapshot";
import type { Step } from "../../../lib/plan/compare/step";
import { engineSteps } from "../../../lib/plan/engine/steps";
import { byFrontEnd, objectName } from "../../../lib/plan/frontEndChange";
import { type Chapter, chaptersOf } from "../../../lib/plan/plan";
import { stepTitle } from "../../../lib/plan/render/text";
import { isKept } from "../../../lib/plan/rules/auxiliaryResources";
import { changedArguments } from "../../../lib/plan/rules/restartReasons";
import type { ChangedArguments } from "../../../lib/pulumi/state/stackTags";
import { inOneLine } from "../../../lib/terminal/output";
import { enumerated } from "../../../lib/util/text";
import type { Told } from "../progress/engineEvents";

/** What an update will do, according to the engine's preview. */
export interface Plan {
  readonly chapters: readonly Chapter[];
  readonly steps: readonly Step[];
  /** True if any plan item is destructive. Such items are marked with "!". */
  readonly isGrave: boolean;
  /** Objects to be deleted, such as "Service one". */
  readonly deleted: readonly string[];
  /** True if a refresh changes the state. */
  readonly isRefreshed: boolean;
  /** Outputs that change although no resource does. */
  readonly outputs: readonly string[];
  /** Changed input paths by front-end. */
  readonly changed: ChangedArguments;
}

/**
 * Builds the plan from the engine's preview events. `unfinished` holds the inputs that interrupted updates have
 * changed.
 */
export function planOf(
  project: string,
  stack: string,
  events: Told,
  unfinished: ChangedArguments = {},
  clusterFacts: Pick<Side, "restarts" | "unusedClaims"> = {},
): Plan {
  const { before: previous, after, steps } = engineSteps(project, stack, events.steps);
  const before = { ...previous, ...clusterFacts, open: unfinished };
  const sections = chaptersOf(before, after, steps);
  const { frontEnds } = byFrontEnd(before, after, steps);
  const isDestructive = sections.some(({ sentences: items }) => items.some(({ grave }) => grave));
  const deleted = steps
    .filter((step) => step.operation === "delete" && !isKept(step) && !isFinishedWorkload(step))
    .map((step) => `${step.kind} ${objectName(step)}`);
  return {
    chapters: sections,
    steps,
    isGrave: isDestructive,
    deleted,
    isRefreshed: events.isRefreshed,
    outputs: events.outputs,
    changed: Object.fromEntries(
      frontEnds.map((frontEnd) => [frontEnd.name, changedArguments(frontEnd)]),
    ),
  };
}

/** Returns true for a front-end's Jobs and preflight pods, whose deletion needs no warning. */
function isFinishedWorkload({ kind, before }: Step): boolean {
  return before?.frontEnd !== undefined && ["Job", "Pod"].includes(kind);
}

/** Formats the plan for the terminal. */
export function planText({ chapters: sections, steps, isRefreshed, outputs }: Plan): string {
  if (steps.length === 0) {
    const names = outputs.map((name) => `the output ${name}`);
    const stateChanges = [...names, ...(isRefreshed ? ["the recorded cluster state"] : [])];
    return stateChanges.length === 0
      ? "No changes."
      : `No resource changes, only ${enumerated(stateChanges)}.`;
  }
  const nonEmpty = sections.filter(({ sentences: items }) => items.length > 0);
  // If no plan item explains the changes, list the raw steps.
  if (nonEmpty.length === 0) return steps.map((step) => `  - ${stepTitle(step)}`).join("\n");
  return nonEmpty
    .flatMap(({ frontEnd, sentences: items }) => [
      frontEnd === undefined ? "Other resources:" : `Front-end ${frontEnd}:`,
      ...items.map(({ grave, text }) => `  ${grave ? "!" : "-"} ${inOneLine(text)}`),
    ])
    .join("\n");
}
