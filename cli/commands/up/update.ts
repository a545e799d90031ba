import { type Absence, watchFrontEnds } from "../cluster/watch";
import { inTime } from "../common/inTime";
import { readProject } from "../common/project";
import type { Answer, Tools } from "../pulumi/answer";
import { addToRecord, noteRestarts, takeForecasts } from "../pulumi/record";
import { durationText } from "./duration";
import { Told } from "./events";
import { absenceLines, frontEndLines, plainRestarts } from "./frontEnd";
import { observed } from "./observed";
import { openText } from "./open";
import { optionsForUpdate } from "./passedOn";
import type { Plan } from "./plan";
import { remembered } from "./remembered";
import { scoreLines, scoreOf } from "./score";
import type { Subject } from "./subject";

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
