import { componentType } from "../../../components/util";
import { commandName } from "../../lib/args/parser";
import type { Downtime } from "../../lib/frontend/downtime";
import { getResourceKey } from "../../lib/plan/compare/resourceKey";
import type { StepOperation, PlanStep } from "../../lib/plan/compare/step";
import { convertEngineSteps } from "../../lib/plan/engineSteps";
import { formatObject } from "../../lib/plan/frontEnd";
import { getExpectedSteps, type PlanItem } from "../../lib/plan/item";
import type { PlanSection } from "../../lib/plan/plan";
import { getRecordedOutputs, type RecordedOutputs } from "../../lib/pulumi/componentValues";
import type { DowntimeSeconds } from "../../lib/pulumi/state/history";
import { toSingleLine } from "../../lib/terminal/output";
import { formatDuration, formatList, formatShortList } from "../../lib/util/format";
import { getPlainString, listKnownItems } from "../../lib/util/serialized";
import type { UpdatePlan } from "./plan";
import type { EngineEventCollector } from "./progress/events";

/**
 * Returns the lines that are printed for each front-end after an update: its Sunstone URL and its pending hypervisors.
 */
export function formatFrontEndSummary({ completed }: EngineEventCollector): string[] {
  const components = [...completed.values()].filter(
    ({ type, op }) => type === componentType && op !== "delete",
  );
  return components.flatMap(({ urn, new: state }) => {
    const outputs = getRecordedOutputs(state);
    const name = urn.split("::").at(-1) ?? "";
    const url = getPlainString(outputs.endpoints?.fireedge);
    return [
      url === undefined
        ? undefined
        : `Sunstone of ${name}: ${url} (${commandName} login shows the password)`,
      formatPendingHosts(name, outputs),
    ].filter((line) => line !== undefined);
  });
}

function formatPendingHosts(frontEnd: string, outputs: RecordedOutputs): string | undefined {
  const hosts = listKnownItems(outputs.hypervisorStates);
  const pending = hosts.filter((host) => !/^(on|dsbl|off)$/.test(getPlainString(host.state) ?? ""));
  if (pending.length === 0) return undefined;
  const descriptions = pending.map((host) => {
    const [name = "", state = "not enrolled", error] = [host.name, host.state, host.error].map(
      getPlainString,
    );
    return `${name} (${error === undefined ? state : toSingleLine(error)})`;
  });
  return `Pending hypervisors of ${frontEnd}: ${formatShortList(descriptions)}. For details, run ${commandName} status.`;
}

/** Returns the downtime of plain restarts, which excludes upgrades and changes to the number of replicas. */
export function getPlainRestartTimes(
  downtimes: readonly Downtime[],
  { sections }: Pick<UpdatePlan, "sections">,
): DowntimeSeconds {
  const isPlain = ({ name, restarted }: Downtime): boolean =>
    restarted &&
    (sections.find(({ frontEnd }) => frontEnd === name)?.items ?? []).some(
      ({ code, restart }) => code === "FrontEndRestart" && restart?.work.length === 0,
    );
  return Object.fromEntries(downtimes.filter(isPlain).map(({ name, seconds }) => [name, seconds]));
}

/** Reports each front-end's measured API downtime next to the predicted downtime. */
export function formatDowntimeReport(
  downtimes: readonly Downtime[],
  { sections }: Pick<UpdatePlan, "sections">,
  forecasts: DowntimeSeconds,
): string[] {
  return downtimes
    .filter(({ restarted }) => restarted)
    .map(({ name, seconds }) => {
      const items = sections.find(({ frontEnd }) => frontEnd === name)?.items ?? [];
      const time = items.find(({ restart }) => restart !== undefined)?.restart?.time;
      const planned = time === undefined ? "" : `; the plan estimated about ${time}`;
      return `The API of ${name} was unavailable for ${Math.round(seconds)} s${planned}${formatForecastError(seconds, forecasts[name])}.`;
    });
}

/** Compares the measured downtime with the prediction of the `twin` upgrade test. Returns "" if there was none. */
function formatForecastError(seconds: number, forecast: number | undefined): string {
  if (forecast === undefined) return "";
  const percent = Math.round((100 * Math.abs(forecast - seconds)) / Math.max(seconds, 1));
  const error = percent === 0 ? "" : `, ${percent} % ${forecast > seconds ? "more" : "less"}`;
  return `; \`twin\` predicted ${forecast} s${error}`;
}

/** How accurately the plan shown before an update predicted what the update did. */
export interface PlanAccuracy {
  readonly planned: number;
  /** One message for each wrong plan item and each unplanned change. */
  readonly mismatches: readonly string[];
}

/** Compares each predicted change with what the update did. An unpredicted change counts as a mismatch. */
export function measurePlanAccuracy(
  project: string,
  stack: string,
  { sections, steps }: Pick<UpdatePlan, "sections" | "steps">,
  events: EngineEventCollector,
  downtimes: readonly Downtime[],
): PlanAccuracy {
  const actualSteps = convertEngineSteps(project, stack, events.steps).steps;
  const performed = new Map(actualSteps.map((step) => [step.key, step]));
  const mismatches = sections.flatMap(({ frontEnd, items }) => {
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
      .map((step) => `Unplanned change: ${formatObject(step)} was ${pastTense[step.operation]}.`),
  ];
  return {
    planned: sections.reduce((sum, { items }) => sum + items.length, unplanned.length),
    mismatches: [...mismatches, ...unplanned],
  };
}

const pastTense: Readonly<Record<StepOperation, string>> = {
  create: "created",
  update: "changed",
  replace: "replaced",
  delete: "deleted",
  rename: "renamed",
};

function findMismatch(
  item: PlanItem,
  performed: ReadonlyMap<string, PlanStep>,
  downtime: Downtime | undefined,
): string | undefined {
  const { text, restart } = item;
  const prefix = `Mismatch: "${text.split(/(?<=\.) /)[0] ?? text}"`;
  const expected = getExpectedSteps(item);
  const differing = item.steps.filter((step) => {
    const operation = performed.get(step.key)?.operation;
    return operation === undefined ? expected.includes(step) : operation !== step.operation;
  });
  if (differing.length > 0) {
    return `${prefix} The outcome differed for ${formatList([...new Set(differing.map(formatObject))])}.`;
  }
  if (downtime === undefined || restart === undefined) return undefined;
  if (!downtime.restarted) return `${prefix} The pod kept running.`;
  // Don't report a slow restart if it included extra work of unpredictable duration, such as a database upgrade.
  if (restart.work.length > 0 || downtime.seconds <= 2 * restart.seconds + 10) return undefined;
  return `${prefix} The restart took ${Math.round(downtime.seconds)} s instead of about ${restart.time}.`;
}

function isRestartPlanned({ name }: Downtime, sections: readonly PlanSection[]): boolean {
  const section = sections.find(({ frontEnd }) => frontEnd === name);
  return (section?.items ?? []).some(
    ({ restart, steps }) => restart !== undefined || steps.some((step) => isRecreated(step, name)),
  );
}

/** Returns true if the step creates, replaces or deletes the front-end's StatefulSet, and with it the pod. */
function isRecreated(step: PlanStep, frontEnd: string): boolean {
  return step.kind === "StatefulSet" && step.name === frontEnd && step.operation !== "update";
}

/** Formats the totals and the mismatches, one per line. */
export function formatPlanAccuracy({ planned, mismatches }: PlanAccuracy): string[] {
  if (planned === 0) return [];
  return [
    `${planned - mismatches.length} of ${planned} planned changes matched the update.`,
    ...mismatches,
  ];
}

/** Describes a failed or canceled update, and lists the planned steps that didn't complete. */
export function describeRemainingWork(
  plan: Pick<UpdatePlan, "steps"> | undefined,
  { steps: started, completed }: EngineEventCollector,
  elapsedMs: number,
): string {
  const prefix = `Stopped after ${formatDuration(elapsedMs)}`;
  const isUnchanged = started.every(({ op }) => /^(same|read|refresh)$/.test(op));
  if (isUnchanged) return `${prefix}. Nothing was changed.`;
  const done = new Set([...completed.keys()].map(getResourceKey));
  const remaining = (plan?.steps ?? [])
    .filter(({ key, type }) => type !== componentType && !done.has(key))
    .map(formatObject);
  const list = remaining.length === 0 ? "" : ` Remaining: ${formatShortList(remaining)}.`;
  return `${prefix}.${list} Run \`up\` again to resume.`;
}
