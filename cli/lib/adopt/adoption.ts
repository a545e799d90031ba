import type { ProviderSettings } from "../../../components/kubeClient";
import { componentType, shell } from "../../../components/util";
import { commandName } from "../args/parser";
import { getResourceClass, type Registration } from "../evaluate/resources/registration";
import { type KubeApi, toObjectRef } from "../kubernetes/client";
import {
  findCommandPod,
  getDeployedRelease,
  getInstanceName,
  isFrontEnd,
} from "../kubernetes/frontEnd";
import type { StatefulSet } from "../kubernetes/kinds";
import { getName, getNamespace } from "../kubernetes/objects";
import type { CommandContext } from "../pulumi/commandContext";
import { getRecordedOutputs } from "../pulumi/componentValues";
import { type DesiredState, listFrontEndStatefulSets } from "../pulumi/desiredState";
import type { Backend } from "../pulumi/state/backend";
import { getDeclaredObject, type StateResource } from "../pulumi/state/deployment";
import { listStateFrontEnds } from "../pulumi/state/state";
import { requireConfirmation } from "../terminal/prompt";
import { UsageError } from "../util/errors";
import { formatCount, formatList, formatShortList, formatTimeAgo } from "../util/format";
import { getPlainString } from "../util/serialized";
import { withTimeoutFallback } from "../util/timeouts";
import { checkDatabaseExists } from "./databaseGuard";
import { checkNamespaceOwnership, findOwnershipConflict, findPulumiEntry } from "./ownership";
import { importPendingCreates } from "./pendingCreates";
import { getProviderObjectId, importResources, mergeResources } from "./providerState";
import { type ReconstructedState, reconstructState } from "./state";

/** Command-line options that affect adoption. */
export interface AdoptionOptions {
  /** True if nothing may be changed. */
  readonly isPreview: boolean;
  /** True if prompts are skipped (`--yes`). */
  readonly isApproved: boolean;
  /** True if the user accepts an empty cloud in place of one whose database is lost (`--new-cloud`). */
  readonly isNewCloud: boolean;
}

/** Context of a command on a stack whose state may not match the cluster. */
export interface AdoptionContext extends AdoptionOptions {
  readonly backend: Backend;
  readonly api: KubeApi;
  /** Returns the desired state, or undefined if the program fails. Pulumi reports that failure later. */
  readonly getDesiredState: () => Promise<DesiredState | undefined>;
  /** Returns the program's error message, or undefined if the program succeeds. */
  readonly getProgramError: () => Promise<string | undefined>;
  readonly configured: ProviderSettings;
  readonly stateResources: readonly StateResource[];
  /** The state has pending operations whose result is unknown. */
  readonly isUncertain?: boolean;
}

/**
 * Reconciles the state with the cluster before an update, and returns true if the state changed. Adopts front-ends that
 * are missing from the state, and rejects an update that would silently replace a lost database with an empty one.
 */
export async function reconcileStateWithCluster(
  context: AdoptionContext,
  log: CommandContext["log"],
): Promise<boolean> {
  if (await adoptFrontEnds(context, log)) return true;
  const { backend, api, isPreview, isUncertain = false } = context;
  return isUncertain && !isPreview && importPendingCreates(backend, api, log);
}

async function adoptFrontEnds(
  context: AdoptionContext,
  log: CommandContext["log"],
): Promise<boolean> {
  const { api, stateResources, isNewCloud } = context;
  const isStale = await isStateStale(api, stateResources);
  const program = {
    restores: async (name: string): Promise<boolean> =>
      (await context.getDesiredState())?.frontEnds?.[name]?.restore !== undefined,
    getError: context.getProgramError,
  };
  if (tracksAllFrontEnds(stateResources) && !isStale) {
    if (!isNewCloud) await checkDatabaseExists(api, stateResources, program);
    return false;
  }
  const desired = await context.getDesiredState();
  if (desired === undefined) return false;
  const untracked = await findUntrackedFrontEnds(api, desired, isStale ? [] : stateResources);
  if (untracked.length === 0) {
    const known = [...stateResources, ...findObjectsMissingFromState(desired, stateResources)];
    if (!isNewCloud) await checkDatabaseExists(api, known, program);
    await checkNamespaceOwnership(api, desired, stateResources);
    return false;
  }
  const found = await reconstructState(api, desired);
  if (!isStale && untracked.every((live) => isFromInterruptedUpdate(live, stateResources))) {
    log(
      "The last `up` was interrupted. The objects that it created have been imported into the state.",
    );
  } else {
    const known = new Set(stateResources.map(({ urn }) => urn));
    const missing = found.missing.filter(({ urn }) => !known.has(urn));
    await confirmAdoption(context, untracked, { ...found, missing, isStale }, log);
  }
  const state = await context.backend.exportState();
  const current = state.deployment.resources;
  const resources = mergeResources(current, found.resources, context.configured);
  await importResources(context.backend, state, resources, log);
  return true;
}

/** Describes the running front-ends and the consequences of adopting them. Throws unless the user confirms. */
async function confirmAdoption(
  { api, backend, isPreview, isApproved }: AdoptionContext,
  untracked: readonly StatefulSet[],
  found: ReconstructedState & { readonly isStale: boolean },
  log: CommandContext["log"],
): Promise<void> {
  for (const statefulSet of untracked) {
    const conflict = await findOwnershipConflict(backend, statefulSet);
    if (conflict !== undefined) throw new UsageError("OwnershipConflict", conflict);
  }
  const names = formatList(
    await Promise.all(untracked.map((statefulSet) => describeLiveFrontEnd(api, statefulSet))),
  );
  const lines = [
    `The state of stack "${backend.stack}" is ${found.isStale ? "older than its front-end" : "new or lost"}, but this front-end is running: ${names}.`,
    "`up` can adopt it. Users, passwords, keys, hypervisors and backups are preserved.",
    ...describeAdoptionEffects(found),
    "If another workstation or backend still has its state, use that state instead. Two states undo each other's changes.",
  ];
  log(lines.join("\n"));
  const up = commandName + shell` up --stack ${backend.stack}`;
  if (isPreview) {
    throw new UsageError(
      "AdoptionRequired",
      `A preview can't adopt a running front-end. Run ${up}, which asks first.`,
    );
  }
  const hint = `Run ${up} --yes to adopt the front-end without a prompt.`;
  await requireConfirmation("Adopt it?", hint, { yes: isApproved });
}

/**
 * Returns true if a StatefulSet uses a Secret from the state, which means that an interrupted update of this stack
 * created both.
 */
function isFromInterruptedUpdate(
  statefulSet: StatefulSet,
  stateResources: readonly StateResource[],
): boolean {
  const used = JSON.stringify(statefulSet.spec?.template ?? {});
  return stateResources.some(
    ({ type, inputs = {} }) =>
      type === "kubernetes:core/v1:Secret" && used.includes(JSON.stringify(getName(inputs))),
  );
}

/** Returns true if the state has at least one front-end, and a StatefulSet for each. */
function tracksAllFrontEnds(stateResources: readonly StateResource[]): boolean {
  const statefulSets = listStateFrontEnds(stateResources);
  const components = stateResources.filter(({ type }) => type === componentType);
  return statefulSets.length > 0 && statefulSets.length >= components.length;
}

/** Returns the live StatefulSets of declared front-ends that are missing from the state. */
async function findUntrackedFrontEnds(
  api: KubeApi,
  stack: DesiredState,
  stateResources: readonly StateResource[],
): Promise<StatefulSet[]> {
  const recorded = stateResources.filter((resource) => isFrontEnd(getDeclaredObject(resource)));
  const untracked = listFrontEndStatefulSets(stack).filter(
    (object) => !recorded.some(({ id }) => id === getProviderObjectId(object)),
  );
  const live = await Promise.all(
    untracked.map((object) => api.find({ ...toObjectRef(object), kind: "StatefulSet" })),
  );
  return live.filter((object) => object !== undefined);
}

/**
 * Returns true if the state is older than its front-end, as after restoring the state from a backup: the pods use
 * credentials that the state lacks. `up` would roll back the passwords and keys, and hypervisors would reject the
 * front-end.
 */
async function isStateStale(
  api: Pick<KubeApi, "find">,
  recorded: readonly StateResource[],
): Promise<boolean> {
  const names = recorded.map((resource) => resource.id?.split("/").at(-1));
  const found = listStateFrontEnds(recorded).map(async (statefulSet) => {
    const live = await api.find({ ...toObjectRef(statefulSet), kind: "StatefulSet" });
    const podTemplate = JSON.stringify(live?.spec?.template ?? {});
    const [used] =
      new RegExp(`"${getName(statefulSet) ?? ""}-credentials-[0-9a-f]{8}"`).exec(podTemplate) ?? [];
    return used !== undefined && !names.includes(used.slice(1, -1));
  });
  return (await Promise.all(found)).includes(true);
}

/**
 * Returns the declared objects, in state format, of previously deployed front-ends whose StatefulSet is no longer in
 * the state. `refresh` removes objects that were deleted from the cluster.
 */
function findObjectsMissingFromState(
  { resources }: DesiredState,
  recorded: readonly StateResource[],
): StateResource[] {
  const statefulSets = listStateFrontEnds(recorded);
  const names = recorded
    // Keep only front-ends with outputs: Pulumi records outputs last, so they show that the first `up` completed.
    .filter(
      (resource) =>
        resource.type === componentType &&
        getPlainString(getRecordedOutputs(resource).imageReference),
    )
    .map((resource) => resource.urn.split("::").at(-1))
    .filter((name) => !statefulSets.some((statefulSet) => getName(statefulSet) === name));
  return resources.flatMap(({ urn = "", type, object }) =>
    object !== undefined && names.includes(getInstanceName(object))
      ? [{ urn, type, inputs: object }]
      : [],
  );
}

/** Describes a live front-end: its name, version, age, and numbers of hypervisors and VMs. */
async function describeLiveFrontEnd(
  api: KubeApi,
  live: StatefulSet,
  now = Date.now(),
): Promise<string> {
  const { version = "unknown" } = getDeployedRelease(live);
  const since = live.metadata?.creationTimestamp ?? "";
  const changed = findPulumiEntry(live);
  const facts = [
    `OpenNebula ${version}`,
    `created on ${since.slice(0, 10)}`,
    `last deployed ${formatTimeAgo(changed?.time ?? since, now)}`,
    // The host and VM counts are optional, so use a short timeout in case OpenNebula is down.
    ...(await withTimeoutFallback(countHostsAndVms(api, live), 8, [])),
  ];
  return `${getName(live) ?? ""} in namespace ${getNamespace(live) ?? ""} (${facts.join(", ")})`;
}

async function countHostsAndVms(api: KubeApi, live: StatefulSet): Promise<string[]> {
  const pod = await findCommandPod(api, live);
  const lines = await api.exec(pod, "oned", ["bash", "-c", script]);
  const [hosts, vms] = lines.trim().split(/\s+/);
  if (hosts === undefined || vms === undefined) return [];
  return [formatCount(Number(hosts), "hypervisor"), formatCount(Number(vms), "VM")];
}

// grep exits with 1 if nothing matches.
const script = "onehost list --xml | grep -c '<HOST>'; onevm list all --xml | grep -c '<VM>'; true";

/** Describes what `up` will delete, regenerate or duplicate after adoption. */
function describeAdoptionEffects({ missing, orphanCount }: ReconstructedState): string[] {
  const isRegenerated = ({ type }: Registration): boolean => /^(random|tls):/.test(type);
  const isForeign = ({ type }: Registration): boolean =>
    !/^(random|tls|kubernetes|docker|docker-build):/.test(type);
  const listTitles = (resources: readonly Registration[]): string[] =>
    resources.map(({ type, name }) => `${getResourceClass(type)} ${name}`);
  const regenerated = listTitles(missing.filter(isRegenerated));
  const hasCa = missing.some(({ type }) => getResourceClass(type) === "SelfSignedCert");
  const foreign = listTitles(missing.filter(isForeign));
  return [
    orphanCount > 0 && `\`up\` deletes ${orphanCount} objects that the program no longer declares.`,
    regenerated.length > 0 &&
      `Only the lost state had ${formatList(regenerated)}, so \`up\` regenerates them.${hasCa ? " Clients must trust the new CA (output caCertificate)." : ""}`,
    foreign.length > 0 &&
      `These resources aren't in this cluster and will be created again unless you import them first: ${formatShortList(foreign)}.`,
  ].filter((effect) => effect !== false);
}
