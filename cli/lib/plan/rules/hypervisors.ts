import * as v from "valibot";
import { compareVersions } from "../../../../components/util";
import { hasPlaceholder } from "../../evaluate/resources/outputs";
import type { ConfigMap } from "../../kubernetes/kinds";
import type { InputPath, RecordedInputs } from "../../pulumi/componentValues";
import { formatList, formatShortList } from "../../util/format";
import { tryParseJson } from "../../util/json";
import { getKnownObject, getPlainString, listKnownItems } from "../../util/serialized";
import { listOf, matchShape, maybe, maybeString, numeric } from "../../util/shape";
import type { PlanStep } from "../compare/step";
import { findStep, type FrontEndChange, getFieldChanges, getInputStrings } from "../frontEnd";
import { createItem, formatSentences, type PlanItem, type PlanRule } from "../item";
import {
  explainChange,
  findChangedInputs,
  formatReason,
  getComponentInputs,
  getNoRestartNote,
  hasChangedInputs,
  restartsFrontEnd,
} from "./inputs";
import { findAddressSteps } from "./resources";

const configPath = "data[hypervisors.json]";
const settingsDigest = "spec.template.spec.containers[hypervisors].env[OPENNEBULA_SETTINGS_DIGEST]";

const enrollmentTexts = {
  create: "a Job enrolls the hypervisors once the front-end is ready",
  delete: "the enrollment Job is removed, and existing hosts remain in OpenNebula",
};

// Plan texts for a stack without the `hypervisors` input, where the Job only updates manually added hosts.
const syncTexts = {
  create: "once the front-end is ready, a Job sends its address and settings to existing hosts",
  delete: "hypervisors keep their current settings, and `up` no longer updates them",
};

/** Reports changes to the hosts, and to what the enrollment Job installs on them. */
export const hypervisorsRule: PlanRule = (change) => {
  const job = findStep(change, "Job", "-hypervisors");
  const config = findStep(change, "ConfigMap", "-hypervisors");
  const key = findStep(change, "Secret", "-monitor-key");
  if (job === undefined || !change.exists) return [];
  const steps = [job, config, key, ...findAddressSteps(change)].filter(
    (step) => step !== undefined,
  );
  if (job.operation === "create" || job.operation === "delete") {
    return [describeJob(change, job.operation, steps)];
  }
  const updates = listHostUpdates(change, job, config, key);
  const received = formatList(updates.map(({ label }) => label));
  // As the reason, name the inputs that can cause these host updates, or else all changed inputs.
  const related = updates.flatMap(({ inputs }) => inputs);
  const reasons = hasChangedInputs(change, ...related) ? related : [];
  const updateText = explainChange(change, `hypervisors receive ${received}`, [], ...reasons);
  const items = [
    describeHosts(change, config, steps),
    updates.length > 0 && {
      ...createItem("HypervisorsUpdated", updateText, steps),
      restartNote: `hypervisors then receive ${received}`,
    },
    describeHostUpgrade(config, steps),
  ];
  // Don't report a rerun of the host enrollment Job that only follows from a restart of the front-end.
  if (restartsFrontEnd(change) || items.some(Boolean)) return items;
  // Say "may run" if only unknown values, such as an address, differ, because a preview counts them as changed.
  const isUnknown =
    job.changes.length > 0 && job.changes.every(({ after }) => hasPlaceholder(after));
  const verb = isUnknown ? "may run" : "runs";
  const text = explainChange(change, `the hypervisor enrollment Job ${verb} again`);
  return [createItem(isUnknown ? "UnknownValue" : "EnrollmentChanged", text, steps)];
};

/** Describes the creation or deletion of the enrollment Job and its supporting objects. */
function describeJob(change: FrontEndChange, operation: "create" | "delete", steps: PlanStep[]) {
  const supporting = change.steps.filter(
    (step) => step.operation === operation && step.name.startsWith(`${change.name}-hypervisors`),
  );
  // Check whether the component lists hypervisors. An empty object means that its inputs are unknown.
  const listsHosts = (getComponentInputs(change) ?? [change.declared]).some(
    (args = {}) => Object.keys(args).length === 0 || args.hypervisors !== undefined,
  );
  const restartNote = (listsHosts ? enrollmentTexts : syncTexts)[operation];
  const text = formatSentences(restartNote);
  return { ...createItem("EnrollmentChanged", text, [...steps, ...supporting]), restartNote };
}

function describeHosts(change: FrontEndChange, config: PlanStep | undefined, steps: PlanStep[]) {
  const { added, removed, changed } = listHostChanges(config);
  if (getComponentInputs(change)?.[1].hypervisors === undefined && removed.length > 0) {
    const summary = "`up` no longer manages the hosts";
    const text = explainChange(change, summary, ["the hosts remain in OpenNebula"], "hypervisors");
    return createItem("HostsChanged", text, steps);
  }
  const changes = [...changed].map(([host, fields]) => `${host} (${formatList(fields)})`);
  const parts = Object.entries({ adds: added, removes: removed, updates: changes })
    .filter(([, hosts]) => hosts.length > 0)
    .map(([verb, hosts]) => `${verb} host${hosts.length > 1 ? "s" : ""} ${formatShortList(hosts)}`);
  if (parts.length === 0) return undefined;
  const isLoss = removed.length > 0;
  const subject = removed.length === 1 ? removed.join() : "a removed host";
  const details = describeFailoverChanges(change);
  if (isLoss) details.unshift(`\`up\` fails while ${subject} has VMs`);
  const text = explainChange(change, `OpenNebula ${formatList(parts)}`, details, "hypervisors");
  const code = isLoss ? "HostsRemoved" : "HostsChanged";
  return createItem(code, text, [...steps, ...findRecoverySteps(change)], isLoss);
}

function listHostChanges(config: PlanStep | undefined) {
  const added: string[] = [];
  const removed: string[] = [];
  const changed = new Map<string, string[]>();
  for (const { path, before, after } of getFieldChanges(config, `${configPath}.hosts`)) {
    const [, host = "", field = ""] =
      /^\[([^\]]+)\](.*)$/.exec(path.slice(`${configPath}.hosts`.length)) ?? [];
    if (host === "") continue;
    if (field !== "") {
      const name = field.slice(field.lastIndexOf(".") + 1);
      changed.set(host, [...(changed.get(host) ?? []), name]);
    } else if (before === undefined) added.push(host);
    else if (after === undefined) removed.push(host);
  }
  return { added, removed, changed };
}

/** Something that the Job sends to every hypervisor, and the inputs that can change it. */
interface HostUpdate {
  readonly label: string;
  readonly inputs: readonly InputPath[];
}

function listHostUpdates(
  change: FrontEndChange,
  job: PlanStep,
  config: PlanStep | undefined,
  key: PlanStep | undefined,
) {
  const hasNewKey = key?.operation === "create" || key?.operation === "replace";
  // A new key also changes the digest, which then can't show whether the drivers change too.
  const isOnlyKey = hasNewKey && !hasChangedInputs(change, "remotes", "tproxy");
  const updates: (HostUpdate | false)[] = [
    !isOnlyKey &&
      getFieldChanges(job, settingsDigest).length > 0 && {
        label: "new drivers and settings",
        inputs: ["remotes", "tproxy", "settings", "encryptMonitoring", "keyRotation"],
      },
    getFieldChanges(config, `${configPath}.furtherKeys`).length > 0 && {
      label: "the list of authorized keys",
      inputs: ["keyRotation", "credentials"],
    },
    getFieldChanges(config, `${configPath}.monitor`).length > 0 && {
      label: "the new monitoring address",
      inputs: ["expose", "hostname", "monitorAddress", "monitorPort", "namespace", "replicas"],
    },
    hasNewKey && {
      label: "a monitoring encryption key",
      inputs: ["encryptMonitoring", "keyRotation"],
    },
  ];
  return updates.filter((update) => update !== false);
}

/** The fields of hypervisors.json that determine a package upgrade. */
const upgradeShape = v.object({
  hosts: listOf(v.object({ name: maybeString })),
  login: v.object({ version: maybeString, updatesAtOnce: maybe(numeric) }),
});

/** Describes the package upgrade of existing hosts, which the Job performs if it has root access. */
function describeHostUpgrade(
  config: PlanStep | undefined,
  steps: PlanStep[],
): PlanItem | undefined {
  const documents = getInputStrings(config, ({ data }: ConfigMap) => data?.["hypervisors.json"]);
  const [before, after] = documents.map((text = "") =>
    matchShape(upgradeShape, tryParseJson(text)),
  );
  const oldVersion = before?.login.version;
  const newVersion = after?.login.version;
  if (!oldVersion || !newVersion || compareVersions(oldVersion, newVersion) >= 0) return undefined;
  const known = before.hosts.map((host) => host.name);
  const names = after.hosts.flatMap((host) => host.name ?? []);
  const [first, ...others] = names.filter((name) => known.includes(name));
  if (first === undefined) return undefined;
  const atOnce = after.login.updatesAtOnce ?? 1;
  const rest = others.length === 1 ? others.join() : `${others.length} others`;
  const [subject, pace] =
    others.length === 0
      ? [`Host ${first} is`, ""]
      : [`Hosts ${first} and ${rest} are`, `, ${atOnce === 1 ? "one" : atOnce} at a time`];
  const text = `${subject} upgraded to OpenNebula ${newVersion}${pace}. VMs keep running.`;
  const restartNote = `${subject} then upgraded to the same version${pace}`;
  return { ...createItem("HypervisorsUpdated", text, steps), restartNote };
}

/** What happens to a hypervisor's VMs if the hypervisor fails, as far as the inputs show. */
type FailoverMode = "automatic" | "unfenced" | "singleHost" | "disabled";

const modeTexts: Readonly<Record<FailoverMode, (hosts: string, isOne: boolean) => string>> = {
  automatic: (hosts) => `VMs on shared storage fail over if ${hosts} fails`,
  unfenced: (hosts, isOne) =>
    `${isOne ? "host" : "hosts"} ${hosts} ${isOne ? "has" : "have"} no \`powerControl\`, so VMs fail over only after you confirm that their host is powered off`,
  singleHost: (hosts) => `there is no hypervisor to fail over to if ${hosts} fails`,
  disabled: () => "VMs of a failed hypervisor stay down until the hypervisor is back",
};

export const recoveryRule: PlanRule = (change) => {
  const steps = findRecoverySteps(change);
  const [before, after] = getComponentInputs(change) ?? [];
  if (steps.length === 0 || before === undefined || after === undefined) return [];
  const [wasEnabled, isEnabled] = [before, after].map((args) => args.recovery !== undefined);
  const listHosts = (args: RecordedInputs) => [...getFailoverModes(args).keys()].sort().join();
  // If only the host list changed, don't report VM failover separately: the plan already lists those hosts.
  if (wasEnabled === isEnabled && listHosts(before) !== listHosts(after)) return [];
  const isLoss = wasEnabled === true && isEnabled === false;
  const code = isLoss ? "FeatureDisabled" : "FailoverChanged";
  const [first, ...rest] = describeFailoverChanges(change);
  const reason = formatReason(findChangedInputs(change, "hypervisors", "recovery"));
  const fallback = `Only the pod that monitors the hypervisors restarts${reason}.`;
  if (first === undefined) return [createItem(code, fallback, steps, isLoss)];
  const toggled = `${isEnabled ? "with" : "without"} \`recovery\``;
  const summary = `${wasEnabled === isEnabled ? reason.trim() : toggled}, ${first}`;
  const text = formatSentences(summary, ...rest, ...getNoRestartNote(change));
  const restartNote = formatSentences(summary, ...rest).slice(0, -1);
  return [{ ...createItem(code, text, steps, isLoss), restartNote }];
};

function describeFailoverChanges(change: FrontEndChange): string[] {
  const [before, after] = (getComponentInputs(change) ?? []).map(getFailoverModes);
  if (before === undefined || after === undefined) return [];
  const changed = [...after].filter(([host, mode]) => before.get(host) !== mode);
  // Report nothing if failover is disabled for all hosts before and after, even if hosts were added.
  if ([...before.values(), ...after.values()].every((mode) => mode === "disabled")) return [];
  return Object.entries(modeTexts).flatMap(([mode, format]) => {
    const names = changed.flatMap(([host, hostMode]) => (hostMode === mode ? [host] : []));
    if (names.length === 0) return [];
    const isAll = mode === "automatic" && names.length === after.size;
    const list = formatShortList(names);
    const hosts = mode === "unfenced" ? list : list.replace(/ and (?=[^ ]*$)/, " or ");
    return [format(isAll ? "a hypervisor" : hosts, names.length === 1)];
  });
}

function getFailoverModes(args: RecordedInputs): ReadonlyMap<string, FailoverMode> {
  const recovery = getKnownObject(args.recovery);
  const hosts = listKnownItems(args.hypervisors);
  const getMode = (hasPowerControl: boolean): FailoverMode => {
    if (recovery === undefined) return "disabled";
    if (hosts.length === 1) return "singleHost";
    const canFence = recovery.lease === true || hasPowerControl;
    return canFence ? "automatic" : "unfenced";
  };
  return new Map(
    hosts.map(({ name, powerControl }) => [
      getPlainString(name) ?? "",
      getMode(powerControl !== undefined),
    ]),
  );
}

/** Returns the steps for the pod that monitors the hypervisors. */
function findRecoverySteps({ name, steps }: FrontEndChange): PlanStep[] {
  return steps.filter((step) => step.name === `${name}-recovery`);
}
