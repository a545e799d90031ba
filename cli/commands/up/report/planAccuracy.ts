import type { Absence } from "../../../lib/frontend/downtimeMonitor";
import type { Operation, Step } from "../../../lib/plan/compare/step";
import { engineSteps } from "../../../lib/plan/engine/steps";
import { objectName } from "../../../lib/plan/frontEndChange";
import type { Chapter } from "../../../lib/plan/plan";
import { getExpectedSteps, type Sentence } from "../../../lib/plan/planItem";
import { enumerated } from "../../../lib/util/text";
import type { Plan } from "../plan/plan";
import type { Told } from "../progress/engineEvents";

/** How well a plan matched the update. */
export interface Score {
  readonly announced: number;
  /** One message for each wrong plan item and each unplanned change. */
  readonly wrong: readonly string[];
}

/** Compares each plan item with what the update did. An unplanned change counts as a wrong item. */
export function scoreOf(
  project: string,
  stack: string,
  { chapters: sections, steps }: Pick<Plan, "chapters" | "steps">,
  events: Told,
  downtimes: readonly Absence[],
): Score {
  const actualSteps = engineSteps(project, stack, events.steps).steps;
  const performed = new Map(actualSteps.map((step) => [step.key, step]));
  const mismatches = sections.flatMap(({ frontEnd, sentences: items }) => {
    const downtime = downtimes.find(({ name }) => name === frontEnd);
    return items.flatMap((item) => findMismatch(item, performed, downtime) ?? []);
  });
  const plannedKeys = new Set(steps.map(({ key }) => key));
  const unplanned = [
    ...downtimes
      .filter((downtime) => downtime.restarted && !isRestartPlanned(downtime, sections))
      .map(({ name }) => `Unplanned change: pod ${name}-0 was restarted.`),
    ...actualSteps
      .filter(({ key }) => !plannedKeys.has(key))
      .map((step) => `Unplanned change: ${formatStep(step)} was ${pastTense[step.operation]}.`),
  ];
  return {
    announced: sections.reduce((sum, { sentences: items }) => sum + items.length, unplanned.length),
    wrong: [...mismatches, ...unplanned],
  };
}

const pastTense: Readonly<Record<Operation, string>> = {
  create: "created",
  update: "changed",
  replace: "replaced",
  delete: "deleted",
  rename: "renamed",
};

function formatStep(step: Step): string {
  return `${step.kind} ${objectName(step)}`;
}

function findMismatch(
  item: Sentence,
  performed: ReadonlyMap<string, Step>,
  downtime: Absence | undefined,
): string | undefined {
  const { text, restart } = item;
  const prefix = `Mismatch: "${text.split(/(?<=\.) /)[0] ?? text}"`;
  const expected = getExpectedSteps(item);
  const differing = item.about.filter((step) => {
    const operation = performed.get(step.key)?.operation;
    return operation === undefined ? expected.includes(step) : operation !== step.operation;
  });
  if (differing.length > 0) {
    return `${prefix} The outcome differed for ${enumerated([...new Set(differing.map(formatStep))])}.`;
  }
  if (downtime === undefined || restart === undefined) return undefined;
  if (!downtime.restarted) return `${prefix} The pod kept running.`;
  // The duration of extra work, such as a database upgrade, can't be predicted.
  if (restart.work.length > 0 || downtime.seconds <= 2 * restart.seconds + 10) return undefined;
  return `${prefix} The restart took ${Math.round(downtime.seconds)} s instead of about ${restart.time}.`;
}

function isRestartPlanned({ name }: Absence, sections: readonly Chapter[]): boolean {
  const section = sections.find(({ frontEnd }) => frontEnd === name);
  return (section?.sentences ?? []).some(
    ({ restart, about: steps }) =>
      restart !== undefined || steps.some((step) => isRecreated(step, name)),
  );
}

/** Returns true if the step creates, replaces or deletes the front-end's StatefulSet, and with it the pod. */
function isRecreated(step: Step, frontEnd: string): boolean {
  return step.kind === "StatefulSet" && step.name === frontEnd && step.operation !== "update";
}

/** Formats the totals and the mismatches, one per line. */
export function scoreLines({ announced: planned, wrong: mismatches }: Score): string[] {
  if (planned === 0) return [];
  return [
    `${planned - mismatches.length} of ${planned} planned changes matched the update.`,
    ...mismatches,
  ];
}
