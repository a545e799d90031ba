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

/** What an update will do, from the engine's preview. */
export interface Plan {
  readonly chapters: readonly Chapter[];
  readonly steps: readonly Step[];
  /** A sentence is marked with "!". */
  readonly isGrave: boolean;
  /** What is deleted, such as "Service one". */
  readonly deleted: readonly string[];
  /** The state changes by a refresh. */
  readonly isRefreshed: boolean;
  /** Outputs that change though no resource does. */
  readonly outputs: readonly string[];
  /** Arguments of front-ends that change. */
  readonly changed: ChangedArguments;
}

/** Reads the engine's preview of a stack. `open` is what interrupted updates have changed, and `known` what the last ones tell of the cluster. */
export function planOf(
  project: string,
  stack: string,
  told: Told,
  open: ChangedArguments = {},
  known: Pick<Side, "restarts" | "unusedClaims"> = {},
): Plan {
  const { before: recorded, after, steps } = engineSteps(project, stack, told.steps);
  const before = { ...recorded, ...known, open };
  const chapters = chaptersOf(before, after, steps);
  const { frontEnds } = byFrontEnd(before, after, steps);
  const isGrave = chapters.some(({ sentences }) => sentences.some(({ grave }) => grave));
  const deleted = steps
    .filter((step) => step.operation === "delete" && !isKept(step) && !isDone(step))
    .map((step) => `${step.kind} ${objectName(step)}`);
  return {
    chapters,
    steps,
    isGrave,
    deleted,
    isRefreshed: told.isRefreshed,
    outputs: told.outputs,
    changed: Object.fromEntries(frontEnds.map((one) => [one.name, changedArguments(one)])),
  };
}

/** True for a Job or a test pod of a front-end. Nobody misses what has ended. */
function isDone({ kind, before }: Step): boolean {
  return before?.frontEnd !== undefined && ["Job", "Pod"].includes(kind);
}

/** The plan in words. */
export function planText({ chapters, steps, isRefreshed, outputs }: Plan): string {
  if (steps.length === 0) {
    const names = outputs.map((name) => `the output ${name}`);
    const noted = [...names, ...(isRefreshed ? ["what the state says of the cluster"] : [])];
    return noted.length === 0
      ? "Nothing changes."
      : `No resource changes, only ${enumerated(noted)}.`;
  }
  const own = chapters.filter(({ sentences }) => sentences.length > 0);
  // Changes that no sentence explains are named all the same.
  if (own.length === 0) return steps.map((step) => `  - ${stepTitle(step)}`).join("\n");
  return own
    .flatMap(({ frontEnd, sentences }) => [
      frontEnd === undefined ? "Beside the front-end:" : `Front-end ${frontEnd}:`,
      ...sentences.map(({ grave, text }) => `  ${grave ? "!" : "-"} ${inOneLine(text)}`),
    ])
    .join("\n");
}
