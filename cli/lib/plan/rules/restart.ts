import { restoreContainerName } from "../../../../components/backup";
import { parseDrainSeconds } from "../../../../components/pod";
import { compareVersions } from "../../../../components/util";
import type { StatefulSet } from "../../kubernetes/kinds";
import { getLabel, getReplicas } from "../../kubernetes/objects";
import { formatList } from "../../util/format";
import { listKnownItems } from "../../util/serialized";
import type { PlanStep } from "../compare/step";
import { getFieldChanges, type FrontEndChange, findStep, getInputStrings } from "../frontEnd";
import { createRestartItem, type RestartForecast, type PlanRule, createItem } from "../item";
import { passwordField } from "./credentials";
import {
  findChangedInputs,
  formatReason,
  getComponentInputs,
  getRestartReason,
  podTemplatePath,
  type RestartReason,
  restartsFrontEnd,
} from "./inputs";
import { findAddressSteps, findPlaceholderSteps, findPreflightSteps } from "./resources";

// Typical time from deleting a pod until its replacement is ready. The preflight pod has already pulled the image.
const defaultRestartSeconds = 20;

type ReplicaForecast = Omit<RestartForecast, "code" | "services" | "drain">;

/** Reports a restart of the front-end pods, and its reason. */
export const restartRule: PlanRule = (change) => {
  const statefulSet = findStep(change, "StatefulSet");
  if (statefulSet === undefined) return [];
  const steps = [statefulSet, ...findDependentSteps(change)];
  if (statefulSet.operation !== "update") return [describeReplacement(statefulSet, steps)];
  const changes = getFieldChanges(statefulSet, podTemplatePath);
  const reason = changes.length === 0 ? undefined : getRestartReason(change, changes);
  const version = formatVersionChange(change);
  const isUpgrade = reason !== undefined && version !== "";
  const services = listAffectedServices(change);
  const replicas = forecastReplicaRestart(change, statefulSet, reason);
  const drain = describeDrain(statefulSet.before?.inputs);
  if (replicas !== undefined) {
    return [
      createRestartItem({ ...replicas, code: "ReplicaRestart", services, drain }, steps, isUpgrade),
    ];
  }
  if (reason === undefined) {
    const text = "The StatefulSet is updated without a pod restart.";
    return [createItem("ResourceChanged", text, steps)];
  }
  const { restartSeconds = defaultRestartSeconds } = change;
  const seconds = Math.max(Math.ceil(restartSeconds / 10), 1) * 10;
  const restart: RestartForecast = {
    code: isUpgrade ? "FrontEndUpgrade" : "FrontEndRestart",
    summary: `the front-end restarts${version} because ${reason.text}`,
    inputs: reason.inputs,
    services,
    drain,
    seconds,
    time: `${seconds} s`,
    ...describeDatabaseUpgrade(change),
  };
  return [createRestartItem(restart, steps, isUpgrade)];
};

/** Describes what happens to running operations. The deployed pods decide that, because they are the ones that stop. */
function describeDrain(deployed: StatefulSet | undefined): string {
  const containers = listKnownItems(deployed?.spec?.template?.spec?.containers);
  const hooks = containers.flatMap(
    (container) => container.lifecycle?.preStop?.exec?.command ?? [],
  );
  const seconds = parseDrainSeconds(hooks.join(" "));
  return seconds === 0
    ? "running operations are interrupted, and settled afterward"
    : `running operations first get up to ${seconds} s to finish`;
}

/** Lists the client-facing services that are enabled both before and after the update. */
function listAffectedServices(change: FrontEndChange): string[] {
  // If the component resource itself is unchanged, as after an interrupted update, use the program's inputs.
  const inputs = getComponentInputs(change) ?? [change.declared];
  const ifEnabled = (key: "fireedge" | "onegate", label: string): string[] =>
    inputs.some((args) => args?.services?.[key]?.enabled === false) ? [] : [label];
  return ["API", ...ifEnabled("fireedge", "Sunstone"), ...ifEnabled("onegate", "OneGate"), "SSH"];
}

/**
 * Returns the routine steps that accompany every pod change, which the plan doesn't list: the preflight and placeholder
 * pods, the startup Job, the addresses, the headless Service, and the showback CronJob unless its schedule changes.
 */
function findDependentSteps(change: FrontEndChange): PlanStep[] {
  const headless = findStep(change, "Service", "-headless");
  const showback = findStep(change, "CronJob", "-showback");
  const isDependent =
    showback?.before && showback.after && getFieldChanges(showback, "spec.schedule").length === 0;
  const steps = [
    ...findPreflightSteps(change),
    findStep(change, "Job", "-start"),
    headless?.operation === "update" ? headless : undefined,
    isDependent ? showback : undefined,
    ...findPlaceholderSteps(change),
    ...findAddressSteps(change),
  ];
  return steps.filter((step) => step !== undefined);
}

function describeReplacement({ name, replacedBy, isMoved }: PlanStep, steps: readonly PlanStep[]) {
  const reason = replacedBy.length === 0 ? "" : ` (${replacedBy.join(", ")})`;
  const text = isMoved
    ? `StatefulSet ${name} is created in the provider's new cluster and then deleted from the old one${reason}. Clients must use the new address.`
    : `StatefulSet ${name} is deleted and recreated${reason}. The API is down until the new pod is ready.`;
  return createItem("StatefulSetReplaced", text, steps, true);
}

/**
 * Forecasts the restart of a replicated front-end. Returns undefined if there is one replica before and after, or if no
 * pod restarts. The times are typical for two CPU cores, measured between successful API calls.
 */
function forecastReplicaRestart(
  change: FrontEndChange,
  statefulSet: PlanStep,
  reason: RestartReason | undefined,
): ReplicaForecast | undefined {
  const [before = 1, after = 1] = [statefulSet.before, statefulSet.after].map((resource) =>
    Math.max(getReplicas(resource?.inputs), 1),
  );
  if (before === 1 && after === 1) return undefined;
  if (before === 1 || after === 1) return forecastScaling(change, before, after);
  if (reason === undefined) return undefined;
  const { text, inputs } = reason;
  const blockers = listRollingUpdateBlockers(change, statefulSet);
  if (blockers.length === 0 && before === after) {
    return {
      summary: `the ${after} pods restart one at a time because ${text}`,
      time: "5 s per leader election, at most twice",
      inputs,
      seconds: 5,
      work: [],
      notes: [],
    };
  }
  return {
    summary:
      before === after
        ? `the ${after} pods restart together because ${text}`
        : `the front-end scales from ${before} to ${after} replicas, which restart together, because ${text}`,
    inputs,
    time: "a minute",
    seconds: 60,
    work: ["upgrading or copying the database"],
    notes: blockers.length === 0 ? [] : [`a rolling update can't apply ${formatList(blockers)}`],
  };
}

/** Forecasts scaling from or to a single replica. */
function forecastScaling(change: FrontEndChange, before: number, after: number): ReplicaForecast {
  const inputs = findChangedInputs(change, "replicas");
  const isUp = before === 1;
  const direction = isUp
    ? `up from 1 to ${after} replicas`
    : `down from ${before} replicas to the first pod`;
  const [seconds, note] = isUp
    ? [45, "the new pods copy the first pod's database"]
    : [30, "the other pods' volumes remain if they are retained"];
  const summary = `the front-end scales ${direction}${formatReason(inputs)}`;
  return { summary, inputs, time: `${seconds} s`, seconds, work: [], notes: [note] };
}

/** Lists the changes that rule out a rolling update, because all replicas' databases must change together. */
function listRollingUpdateBlockers(change: FrontEndChange, statefulSet: PlanStep): string[] {
  const touches = (part: string): boolean =>
    getFieldChanges(statefulSet, podTemplatePath).some(({ path }) => path.includes(part));
  const credentials = findStep(change, "Secret", "-credentials");
  return [
    formatVersionChange(change, 2) !== "" && "a new database schema",
    getFieldChanges(credentials, passwordField).length > 0 && "a new oneadmin password",
    touches("[OPENNEBULA_SERVERADMIN_GENERATION]") && "a new serveradmin password",
    touches(`ontainers[${restoreContainerName}]`) && "a restored backup",
  ].filter((blocker) => blocker !== false);
}

function getVersions(change: FrontEndChange): (string | undefined)[] {
  const getVersion = (statefulSet: StatefulSet) =>
    getLabel(statefulSet, "app.kubernetes.io/version");
  return getInputStrings(findStep(change, "StatefulSet"), getVersion);
}

/** Returns " with OpenNebula 7.5.0 instead of 7.4.0" if the first `parts` version components differ, otherwise "". */
function formatVersionChange(change: FrontEndChange, parts = 3): string {
  const [before, after] = getVersions(change);
  const truncate = (version = ""): string => version.split(".", parts).join(".");
  if (!before || !after || truncate(before) === truncate(after)) return "";
  return ` with OpenNebula ${after} instead of ${before}`;
}

function describeDatabaseUpgrade(change: FrontEndChange): Pick<RestartForecast, "work" | "notes"> {
  const [before = "", after = ""] = getVersions(change);
  if (formatVersionChange(change) === "") return { work: [], notes: [] };
  if (compareVersions(before, after) > 0) {
    return { work: [], notes: ["the pod exits with an error if the database schema is newer"] };
  }
  const note = "a rollback requires the database dump that the upgrade saves on the volume";
  return { work: ["the database upgrade"], notes: [note] };
}

export const versionChangeRule: PlanRule = (change) => {
  const statefulSet = findStep(change, "StatefulSet");
  const version = formatVersionChange(change);
  if (!statefulSet || version === "" || restartsFrontEnd(change)) return [];
  return [createItem("DeferredUpgrade", `The next pod starts${version}.`, [statefulSet], true)];
};
