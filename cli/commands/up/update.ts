import { type Absence, watchFrontEnds } from "../../lib/frontend/downtimeMonitor";
import type { Answer, Tools } from "../../lib/pulumi/commandContext";
import { addToRecord, noteRestarts, takeForecasts } from "../../lib/pulumi/state/stackTags";
import { inTime } from "../../lib/util/async";
import { durationText } from "../../lib/util/duration";
import { readProject } from "../../lib/yaml/projectFile";
import type { Subject } from "./context";
import type { Plan } from "./plan/plan";
import { Told } from "./progress/engineEvents";
import { observed } from "./progress/runWithProgress";
import { optionsForUpdate } from "./pulumiFlags";
import { scoreLines, scoreOf } from "./report/planAccuracy";
import { openText } from "./report/remainingWork";
import { absenceLines, frontEndLines, plainRestarts } from "./report/summary";
import { remembered } from "./stack/pendingChanges";

/** Seconds for which nobody waits for a cluster that doesn't answer. */
const patience = 5;

/** Carries an update out, and says what people need afterwards. `plan` is what was said before. */
export async function update(
  subject: Subject,
  plan: Plan | undefined,
  tools: Tools,
): Promise<Answer> {
  const { request, backend, recorded, said, cluster } = subject;
  const began = performance.now();
  const end = cluster && (await inTime(watchFrontEnds(cluster.api, recorded), patience, undefined));
  const told = new Told();
  const run = {
    args: ["up", "--stack", backend.stack, ...optionsForUpdate(request.options)],
    place: backend.place,
    display: request.display === "rows" ? "rows" : "words",
    lead: "Works",
    isUpdate: true,
    said,
    api: cluster?.api,
  } as const;
  const { code } = await remembered(subject, plan, told, () => observed(run, told, tools));
  const absences = (end && (await inTime(end(), patience, undefined))) ?? [];
  const time = performance.now() - began;
  if (code !== 0) return { text: `${openText(plan, told, time)}\n`, code };
  const lines = [
    `Done after ${durationText(time)}.`,
    ...(plan === undefined ? [] : await judged(subject, plan, told, absences, tools.say)),
    ...frontEndLines(told),
  ];
  return { text: `${lines.join("\n")}\n`, code };
}

/** Counts which sentences came true. Whether that can be done doesn't matter to the update. */
async function judged(
  { backend }: Subject,
  plan: Plan,
  told: Told,
  absences: readonly Absence[],
  say: Tools["say"],
): Promise<string[]> {
  try {
    const { name } = readProject(backend.place.folder);
    const score = scoreOf(name, backend.stack, plan, told, absences);
    const forecasts = await takeForecasts(backend);
    const right = score.announced - score.wrong.length;
    if (score.announced > 0) await addToRecord(backend, { announced: score.announced, right });
    await noteRestarts(backend, plainRestarts(absences, plan));
    return [...absenceLines(absences, plan, forecasts), ...scoreLines(score)];
  } catch {
    say("What happened couldn't be compared with the plan.");
    return [];
  }
}
