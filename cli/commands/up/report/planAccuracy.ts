import type { Absence } from "../../../lib/frontend/downtimeMonitor";
import type { Operation, Step } from "../../../lib/plan/compare/step";
import { engineSteps } from "../../../lib/plan/engine/steps";
import { objectName } from "../../../lib/plan/frontEndChange";
import type { Chapter } from "../../../lib/plan/plan";
import type { Sentence } from "../../../lib/plan/planItem";
import { enumerated } from "../../../lib/util/text";
import type { Plan } from "../plan/plan";
import type { Told } from "../progress/engineEvents";

/** How many sentences of a plan came true. */
export interface Score {
  readonly announced: number;
  /** What was wrong, as sentences. */
  readonly wrong: readonly string[];
}

/** Compares each sentence about an update with what happened, and looks for what no sentence was about. */
export function scoreOf(
  project: string,
  stack: string,
  { chapters, steps }: Pick<Plan, "chapters" | "steps">,
  told: Told,
  absences: readonly Absence[],
): Score {
  const done = engineSteps(project, stack, told.steps).steps;
  const happened = new Map(done.map((step) => [step.key, step]));
  const wrong = chapters.flatMap(({ frontEnd, sentences }) => {
    const absence = absences.find(({ name }) => name === frontEnd);
    return sentences.flatMap((one) => errorIn(one, happened, absence) ?? []);
  });
  const planned = new Set(steps.map(({ key }) => key));
  const unsaid = [
    ...absences
      .filter((one) => one.restarted && !isRestartSaid(one, chapters))
      .map(({ name }) => `The pod ${name}-0 was started again, and no sentence said so.`),
    ...done
      .filter(({ key }) => !planned.has(key))
      .map((step) => `${titleOf(step)} was ${pasts[step.operation]}, and no sentence said so.`),
  ];
  return {
    announced: chapters.reduce((sum, { sentences }) => sum + sentences.length, unsaid.length),
    wrong: [...wrong, ...unsaid],
  };
}

const pasts: Readonly<Record<Operation, string>> = {
  create: "created",
  update: "changed",
  replace: "replaced",
  delete: "deleted",
  rename: "renamed",
};

function titleOf(step: Step): string {
  return `${step.kind} ${objectName(step)}`;
}

function errorIn(
  { text, about, restart, weight }: Sentence,
  happened: ReadonlyMap<string, Step>,
  absence: Absence | undefined,
): string | undefined {
  const [first = text] = text.split(/(?<=\.) /);
  const others = about.filter((step, at) => {
    const done = happened.get(step.key)?.operation;
    // Before an update, a value that isn't known counts as another one. Only what a sentence names has to change.
    const mayStay = weight === "unknown" || (at > 0 && !text.includes(objectName(step)));
    return done !== step.operation && !(done === undefined && mayStay);
  });
  if (others.length > 0) {
    return `"${first}" But something else happened to ${enumerated([...new Set(others.map(titleOf))])}.`;
  }
  if (absence === undefined || restart === undefined) return undefined;
  if (!absence.restarted) return `"${first}" But the pod kept running.`;
  // Nobody can say how long such work takes.
  if (restart.work.length > 0 || absence.seconds <= 2 * restart.seconds + 10) return undefined;
  return `"${first}" But it took ${Math.round(absence.seconds)} s.`;
}

function isRestartSaid({ name }: Absence, chapters: readonly Chapter[]): boolean {
  const own = chapters.find(({ frontEnd }) => frontEnd === name);
  return (own?.sentences ?? []).some(
    ({ restart, about }) => restart !== undefined || about.some((step) => isMadeAnew(step, name)),
  );
}

/** True if the front-end's pod goes with its StatefulSet, to another namespace for example. */
function isMadeAnew(step: Step, frontEnd: string): boolean {
  return step.kind === "StatefulSet" && step.name === frontEnd && step.operation !== "update";
}

/** The score in words, a line each. */
export function scoreLines({ announced, wrong }: Score): string[] {
  if (announced === 0) return [];
  return [
    `${announced - wrong.length} of ${announced} sentences of the plan came true.`,
    ...wrong.map((text) => `Wrong: ${text}`),
  ];
}
