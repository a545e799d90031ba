import { componentType, getLibraryPath } from "../../../components/util";
import { listUnrelatedWorkloads } from "../../lib/frontend/workloads";
import type { KubeApi } from "../../lib/kubernetes/client";
import { findCommandPod } from "../../lib/kubernetes/frontEnd";
import type { StatefulSet } from "../../lib/kubernetes/kinds";
import { getName, getNamespace } from "../../lib/kubernetes/objects";
import { getRecordedOutputs } from "../../lib/pulumi/componentValues";
import type { DesiredState } from "../../lib/pulumi/desiredState";
import { getDeclaredObject, type StateResource } from "../../lib/pulumi/state/deployment";
import { listStateFrontEnds } from "../../lib/pulumi/state/state";
import { getErrorMessage } from "../../lib/util/errors";
import { formatList, formatShortList } from "../../lib/util/format";
import { getPlainString, listKnownItems } from "../../lib/util/serialized";
import type { UpOptions } from "./options";

const bypass = "run `pulumi destroy`, which doesn't check this.";

/**
 * Returns why `destroy` must be rejected, if it would lose data unintentionally. `destroy` follows the state of the
 * last `up`, but since then the program may have enabled retention, or other workloads may have moved into the
 * namespace. If the program or the cluster can't tell, that is a reason too.
 */
export async function findUnintendedLoss(
  api: Pick<KubeApi, "list"> | undefined,
  stateResources: readonly StateResource[],
  evaluate: () => Promise<DesiredState>,
  deleted = stateResources,
): Promise<string | undefined> {
  const { deleted: pvcs, namespaces } = getVolumeOutcome(deleted);
  if (pvcs.length === 0 && namespaces.length === 0) return undefined;
  // Deleting a Namespace that the program declares also deletes retained PVCs, but not their retained volumes.
  const retained = await listRetainedClaims(api);
  const lost = pvcs.filter(({ name, namespace }) => !retained.includes(`${namespace}/${name}`));
  const frontEnds = stateResources
    .filter(({ type }) => type === componentType)
    .map(({ urn }) => ({ urn, name: urn.split("::").at(-1) ?? "" }));
  for (const { urn, name } of frontEnds) {
    const volumes = lost.filter(({ parent }) => parent === urn).map((pvc) => pvc.name);
    if (volumes.length === 0) continue;
    const desired = await evaluate().catch(getErrorMessage);
    if (typeof desired === "string") {
      return `\`destroy\` would delete ${formatShortList(volumes)}, and can't tell whether the program retains that data, because the program failed:\n${desired}\nFix the program, or ${bypass}`;
    }
    const args = desired.frontEnds?.[name];
    if (args === undefined || args.storage?.retain === false) continue;
    return (
      `The program retains the data of ${name}, but that setting isn't deployed yet, so \`destroy\` would delete ${formatShortList(volumes)}. ` +
      "Run `up` first, and give a Namespace that the program declares `retainOnDelete: true`. To delete the data, set `storage: { retain: false }`."
    );
  }
  // Exclude the front-ends that aren't being destroyed, so that their pods count as other workloads.
  const kept = stateResources.filter((resource) => !deleted.includes(resource));
  const remaining = listStateFrontEnds(kept).map(getName);
  const names = frontEnds.map(({ name }) => name).filter((name) => !remaining.includes(name));
  return findSharedNamespace(api, namespaces, names);
}

/** Lists the PVCs, as "namespace/name", whose volumes have the reclaim policy `Retain`. */
async function listRetainedClaims(api: Pick<KubeApi, "list"> | undefined): Promise<string[]> {
  const volumes = (await api?.list("v1", "PersistentVolume").catch(() => [])) ?? [];
  return volumes
    .filter((volume) => volume.status?.phase === "Bound")
    .filter((volume) => volume.spec?.persistentVolumeReclaimPolicy === "Retain")
    .map(({ spec }) => [spec?.claimRef?.namespace, spec?.claimRef?.name].join("/"));
}

/** Returns an error message if one of the namespaces has workloads that belong to none of the front-ends. */
async function findSharedNamespace(
  api: Pick<KubeApi, "list"> | undefined,
  namespaces: readonly string[],
  frontEnds: readonly string[],
): Promise<string | undefined> {
  for (const namespace of namespaces) {
    const foreign = api
      ? await listUnrelatedWorkloads(api, namespace, frontEnds).catch(getErrorMessage)
      : "The cluster is unreachable.";
    if (typeof foreign === "string") {
      return `\`destroy\` would delete the namespace ${namespace}, and can't tell whether it contains other workloads:\n${foreign}\nRestore your access to the cluster, or ${bypass}`;
    }
    if (foreign.length === 0) continue;
    return (
      `Namespace ${namespace} also contains other workloads (${formatShortList(foreign)}), which \`destroy\` would delete with it. ` +
      "Move them first, or keep the namespace: set `storage: { retain: true }` and run `up`."
    );
  }
  return undefined;
}

/** A PersistentVolumeClaim in a stack's state. */
interface Pvc {
  readonly name: string;
  readonly namespace: string;
  /** URN of the parent component. */
  readonly parent: string | undefined;
  /** True if Pulumi leaves the PVC, so that only the deletion of its namespace removes it. */
  readonly isKept: boolean;
}

/** What `destroy` does to a stack's volumes. */
export interface VolumeOutcome {
  /** PVCs that are deleted with all their data. */
  readonly deleted: readonly Pvc[];
  readonly retained: readonly Pvc[];
  /** Namespaces that are deleted with everything in them. */
  readonly namespaces: readonly string[];
}

/** Determines which volumes `destroy` deletes. It uses the state, because `destroy` doesn't run the program. */
export function getVolumeOutcome(resources: readonly StateResource[]): VolumeOutcome {
  // Pulumi never deletes external resources, which the program only reads.
  const managed = resources.filter((resource) => resource.external !== true);
  const objects = managed.map((resource) => ({
    type: resource.type.replace(/Patch$/, ""),
    name: getName(getDeclaredObject(resource)) ?? "",
    namespace: getNamespace(getDeclaredObject(resource)) ?? "default",
    parent: resource.parent,
    // Deleting a Patch resource leaves the Kubernetes object in place.
    isKept: resource.retainOnDelete === true || resource.type.endsWith("Patch"),
  }));
  const namespaces = objects
    .filter(({ type, isKept }) => type === "kubernetes:core/v1:Namespace" && !isKept)
    .map(({ name }) => name);
  const pvcs = objects.filter(({ type }) => type === "kubernetes:core/v1:PersistentVolumeClaim");
  const isRetained = ({ isKept, namespace }: Pvc): boolean =>
    isKept && !namespaces.includes(namespace);
  return {
    deleted: pvcs.filter((pvc) => !isRetained(pvc)),
    retained: pvcs.filter(isRetained),
    namespaces,
  };
}

/** Lists the volumes that `destroy` deletes and retains. Returns "" if there are none. */
export function describeVolumeOutcome(resources: readonly StateResource[]): string {
  const { deleted, retained } = getVolumeOutcome(resources);
  const exception = deleted.some(({ isKept }) => isKept)
    ? ", unless their reclaim policy is Retain"
    : "";
  const formatNames = (list: readonly Pvc[]): string =>
    formatList(list.map(({ name }) => name).sort());
  return [
    deleted.length === 0
      ? ""
      : ` Volumes to be deleted with all their data: ${formatNames(deleted)}${exception}.`,
    retained.length === 0 ? "" : ` Volumes to be retained: ${formatNames(retained)}.`,
  ].join("");
}

/** Returns the resources that `destroy` deletes, taking --target, --exclude and --exclude-protected into account. */
export function listDestroyTargets(
  { options: pulumiArgs }: Pick<UpOptions, "options">,
  resources: readonly StateResource[],
): StateResource[] {
  const [targets = [], excluded = []] = [/^(--target|-t)$/, /^(--exclude|-x)$/].map((name) =>
    getFlagValues(pulumiArgs, name).map(toUrnPattern),
  );
  const matches = (patterns: readonly RegExp[], resource: StateResource): boolean =>
    patterns.some((pattern) => pattern.test(resource.urn));
  const dependencies = new Map(resources.map((resource) => [resource, listDependencies(resource)]));
  const dependsOn = (resource: StateResource, other: StateResource): boolean =>
    dependencies.get(resource)?.includes(other.urn) === true;
  // Pulumi either deletes the dependents of a target too (--target-dependents), or rejects the command.
  const selected = collectTransitively(
    resources.filter((resource) => targets.length === 0 || matches(targets, resource)),
    (target) => resources.filter((other) => dependsOn(other, target)),
  );
  const excludesProtected = pulumiArgs.includes("--exclude-protected");
  // Pulumi keeps the dependencies of an excluded resource, such as the namespace of a PVC.
  const retained = collectTransitively(
    resources.filter(
      (resource) => matches(excluded, resource) || (excludesProtected && resource.protect === true),
    ),
    (kept) => resources.filter((other) => dependsOn(kept, other)),
  );
  return resources.filter((resource) => selected.has(resource) && !retained.has(resource));
}

function getFlagValues(pulumiArgs: readonly string[], name: RegExp): string[] {
  return pulumiArgs.flatMap((option, index) => {
    const [, key = "", value] = /^([^=]+)=(.*)$/s.exec(option) ?? [option, option];
    const flagValue = value ?? pulumiArgs[index + 1];
    return name.test(key) && flagValue !== undefined ? [flagValue] : [];
  });
}

/** Compiles a URN glob as Pulumi does: `*` matches within one segment, and `**` across segments. */
function toUrnPattern(urn: string): RegExp {
  const parts = urn.split(/(\*\*?)/).map((part) => {
    if (part === "**") return ".*";
    return part === "*" ? "[^:]*" : RegExp.escape(part);
  });
  return new RegExp(`^${parts.join("")}$`, "s");
}

/** Returns the start items and all items that `listNext` reaches from them. */
function collectTransitively<T>(start: readonly T[], listNext: (item: T) => T[]): Set<T> {
  const found = new Set(start);
  // Iterating over a Set also visits the items that are added during the loop.
  for (const item of found) for (const next of listNext(item)) found.add(next);
  return found;
}

/** Returns the URNs that a resource depends on, including its parent and provider. */
function listDependencies(resource: StateResource): string[] {
  const { parent, deletedWith, dependencies, propertyDependencies = {} } = resource;
  const provider = resource.provider?.split("::").slice(0, -1).join("::");
  const ofInputs = Object.values(propertyDependencies);
  return [parent, deletedWith, provider, dependencies, ...ofInputs].flatMap((urns) => urns || []);
}

const agentScript = getLibraryPath("caretaker.rb");
const scheduleCommand = ["ruby", agentScript, "leave", "--later"] as const;
const cancelCommand = ["rm", "-f", "/run/one/leaving"] as const;

/**
 * Makes each front-end stop OpenNebula's monitoring probes on its hypervisors when its pod terminates. The probes would
 * otherwise keep running. Returns instructions for the hosts that need manual cleanup, or "" if there are none.
 */
export async function scheduleMonitoringStop(
  api: Pick<KubeApi, "exec" | "list"> | undefined,
  stateResources: readonly StateResource[],
): Promise<string> {
  const unreachable = await Promise.all(
    listStateFrontEnds(stateResources).map((statefulSet) => requestStop(api, statefulSet)),
  );
  const names = unreachable.flatMap((hosts) => hosts ?? listEnrolledHosts(stateResources));
  if (names.length === 0) return "";
  return `OpenNebula monitoring may still be running on ${formatShortList(names)}. To stop it, run \`sudo pkill -f monitord-client\` on each host.\n`;
}

/**
 * Reverts `scheduleMonitoringStop` after a failed `destroy`. Otherwise the next pod restart would stop monitoring of a
 * live cloud.
 */
export async function cancelMonitoringStop(
  api: Pick<KubeApi, "exec" | "list"> | undefined,
  stateResources: readonly StateResource[],
): Promise<void> {
  if (api === undefined) return;
  // Ignore errors: if the pod is gone, so is the marker file that requests the stop.
  await Promise.allSettled(
    listStateFrontEnds(stateResources).map(async (statefulSet) =>
      api.exec(await findCommandPod(api, statefulSet), "sshd", cancelCommand),
    ),
  );
}

/**
 * Makes one front-end stop its monitoring probes on shutdown. Returns the hypervisors that it can't reach, or undefined
 * if the front-end itself is unreachable.
 */
async function requestStop(
  api: Pick<KubeApi, "exec" | "list"> | undefined,
  statefulSet: StatefulSet,
): Promise<string[] | undefined> {
  try {
    const output =
      api && (await api.exec(await findCommandPod(api, statefulSet), "sshd", scheduleCommand));
    const names: unknown = JSON.parse(output?.trim().split("\n").at(-1) ?? "null");
    return Array.isArray(names) ? names.map(String) : undefined;
  } catch {
    return undefined;
  }
}

/** Returns the names of the hypervisors that the last `up` enrolled. */
function listEnrolledHosts(stateResources: readonly StateResource[]): string[] {
  return stateResources
    .filter((resource) => resource.type === componentType)
    .flatMap((resource) => listKnownItems(getRecordedOutputs(resource).hypervisorStates))
    .flatMap((host) => getPlainString(host.name) ?? []);
}
