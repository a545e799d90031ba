import { CodedError, findNearestName } from "../../../components/util";
import { commandName } from "../../lib/args/parser";
import {
  belongsToFrontEnd,
  type FrontEndKey,
  getReplicaOrdinal,
} from "../../lib/frontend/location";
import type { KubeApi } from "../../lib/kubernetes/client";
import type { Pod } from "../../lib/kubernetes/kinds";
import { getLabel, getName, isTerminating, sortNewestFirst } from "../../lib/kubernetes/objects";
import { listAllContainers } from "../../lib/kubernetes/pods";
import { withRequestTimeout } from "../../lib/kubernetes/responses";
import { UsageError } from "../../lib/util/errors";

/** The logs that the user asked for. */
export interface Selection {
  readonly source: string;
  readonly container: string | undefined;
  /** Ordinal of a replica. Undefined selects the leader. */
  readonly replica: number | "all" | undefined;
}

/** One container of a pod. */
export interface Target {
  readonly pod: Pod;
  readonly container: string;
}

/** Lists the pods of a front-end and of its Jobs, newest first. Throws if there are none. */
export async function listPods(api: KubeApi, { name, namespace }: FrontEndKey) {
  const all = await withRequestTimeout(api.list("v1", "Pod", namespace));
  const pods = sortNewestFirst(all.filter((pod) => belongsToFrontEnd(pod, name)));
  if (pods.length > 0) return pods;
  const message = `Front-end ${name} has no pods in namespace ${namespace}. Run ${commandName} status to see why.`;
  throw new CodedError("NotDeployed", message);
}

/**
 * Returns the containers that a selection matches. For a service of the front-end pods without --replica, these are the
 * containers of all replicas, from which the caller picks the leader's.
 */
export function selectContainers(
  pods: readonly Pod[],
  name: string,
  { source, container, replica }: Selection,
): Target[] {
  const services = listReplicas(pods, name).filter((pod) => listContainers(pod).includes(source));
  if (services.length > 0) {
    const selected = services.filter(
      (pod) => typeof replica !== "number" || getReplicaOrdinal(pod, name) === replica,
    );
    if (selected.length > 0) return selected.map((pod) => toTarget(pod, container ?? source));
    const ordinals = services.map((pod) => getReplicaOrdinal(pod, name)).join(", ");
    const message = `Front-end ${name} has no pod for replica ${replica}. Its replicas: ${ordinals}.`;
    throw new UsageError("ReplicaNotFound", message);
  }
  // Prefer a pod that isn't terminating, because a pod on a failed node stays in that state.
  const ranked = [...pods].sort((a, b) => Number(isTerminating(a)) - Number(isTerminating(b)));
  const pod =
    ranked.find((other) => getSourceName(other, name) === source) ??
    ranked.find((other) => listAliases(other).includes(source));
  if (pod === undefined) throw createUnknownSourceError(pods, name, source);
  if (replica !== undefined) {
    const message = `--replica doesn't apply to ${source}, which isn't a service of the front-end pods.`;
    throw new UsageError("ConflictingOptions", message);
  }
  const isReplica = getReplicaOrdinal(pod, name) !== undefined;
  const main = isReplica ? "oned" : pod.spec?.containers?.[0]?.name;
  return [toTarget(pod, container ?? main ?? "")];
}

/** Formats the output of --list. */
export function formatSources(pods: readonly Pod[], name: string): string {
  const sources = [...listSources(pods, name)];
  const width = Math.max(...sources.map(([source]) => source.length), "SOURCE".length);
  const rows = [["SOURCE", ["PODS"]] as const, ...sources];
  return rows.map(([source, names]) => `${source.padEnd(width)}  ${names.join(", ")}\n`).join("");
}

/** Returns the pod names by source name. */
function listSources(pods: readonly Pod[], name: string): Map<string, string[]> {
  const sources = new Map<string, string[]>();
  const replicas = listReplicas(pods, name);
  for (const pod of new Set([...replicas, ...pods])) {
    const names = replicas.includes(pod) ? listContainers(pod) : [getSourceName(pod, name) ?? ""];
    for (const source of names) {
      sources.set(source, [...(sources.get(source) ?? []), getName(pod) ?? ""]);
    }
  }
  return sources;
}

/** Returns the source name of a pod that isn't a replica: the container name of a Job, and the component otherwise. */
function getSourceName(pod: Pod, name: string): string | undefined {
  if (getReplicaOrdinal(pod, name) !== undefined) return undefined;
  const [first, ...others] = pod.spec?.containers ?? [];
  const component = getLabel(pod, "app.kubernetes.io/component");
  // Use a Job's container name, because Jobs such as backup and backup-verify share a component label.
  const isJob = getLabel(pod, "job-name") !== undefined && others.length === 0;
  const source = isJob && first?.name !== "front-end" ? first?.name : component;
  return source ?? getName(pod);
}

function listAliases(pod: Pod): (string | undefined)[] {
  return [getName(pod), getLabel(pod, "job-name"), getLabel(pod, "app.kubernetes.io/component")];
}

function listReplicas(pods: readonly Pod[], name: string): Pod[] {
  return pods
    .filter((pod) => getReplicaOrdinal(pod, name) !== undefined)
    .sort((a, b) => (getReplicaOrdinal(a, name) ?? 0) - (getReplicaOrdinal(b, name) ?? 0));
}

function listContainers(pod: Pod): string[] {
  return listAllContainers(pod).map(({ name }) => name);
}

function toTarget(pod: Pod, container: string): Target {
  const containers = listContainers(pod);
  if (containers.includes(container)) return { pod, container };
  const message = `Pod ${getName(pod)} has no container ${container}. Its containers: ${containers.join(", ")}.`;
  throw new UsageError("ContainerNotFound", message);
}

function createUnknownSourceError(pods: readonly Pod[], name: string, source: string) {
  const sources = [...listSources(pods, name).keys()];
  const nearest = source === "sunstone" ? "fireedge" : findNearestName(source, sources);
  const hint = nearest === undefined ? "" : ` Did you mean ${nearest}?`;
  return new UsageError(
    "SourceNotFound",
    `No pod of front-end ${name} runs ${source}.${hint} A Job has a log only while its pod exists.\nSources: ${sources.join(", ")}.`,
  );
}
