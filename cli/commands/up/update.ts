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

const clusterTimeoutSeconds = 5;

/** Runs the update and returns its summary. `plan` is the plan that was shown beforehand, if any. */
export async function update(
  upContext: Subject,
  plan: Plan | undefined,
  context: Tools,
): Promise<Answer> {
  const {
    request: upOptions,
    backend,
    recorded: stateResources,
    said: printed,
    cluster,
  } = upContext;
  const startTime = performance.now();
  const stopWatching =
    cluster &&
    (await inTime(watchFrontEnds(cluster.api, stateResources), clusterTimeoutSeconds, undefined));
  const events = new Told();
  const run = {
    args: ["up", "--stack", backend.stack, ...optionsForUpdate(upOptions.options)],
    place: backend.place,
    display: upOptions.display === "details" ? "details" : "summary",
    lead: "Updating",
    isUpdate: true,
    said: printed,
    api: cluster?.api,
  } as const;
  const { code } = await remembered(upContext, plan, events, () => observed(run, events, context));
  const downtimes =
    (stopWatching && (await inTime(stopWatching(), clusterTimeoutSeconds, undefined))) ?? [];
  const elapsedMs = performance.now() - startTime;
  if (code !== 0) return { text: `${openText(plan, events, elapsedMs)}\n`, code };
  const lines = [
    `Done in ${durationText(elapsedMs)}.`,
    ...(plan === undefined
      ? []
      : await reportAccuracy(upContext, plan, events, downtimes, context.say)),
    ...frontEndLines(events),
  ];
  return { text: `${lines.join("\n")}\n`, code };
}

/** Compares the update with its plan, and records the result in stack tags. A failure here doesn't fail the update. */
async function reportAccuracy(
  { backend }: Subject,
  plan: Plan,
  events: Told,
  downtimes: readonly Absence[],
  log: Tools["say"],
): Promise<string[]> {
  try {
    const { name } = readProject(backend.place.folder);
    const accuracy = scoreOf(name, backend.stack, plan, events, downtimes);
    const forecasts = await takeForecasts(backend);
    const matched = accuracy.announced - accuracy.wrong.length;
    if (accuracy.announced > 0) {
      await addToRecord(backend, { announced: accuracy.announced, right: matched });
    }
    await noteRestarts(backend, plainRestarts(downtimes, plan));
    return [...absenceLines(downtimes, plan, forecasts), ...scoreLines(accuracy)];
  } catch {
    log("Failed to compare the update with the plan.");
    return [];
  }
}
