import { guardTypePrefix } from "../../../../components/updateGuards";
import { shell } from "../../../../components/util";
import { commandName } from "../../../lib/args/parser";
import { toObjectRef, type KubeApi } from "../../../lib/kubernetes/client";
import { getClusterId } from "../../../lib/kubernetes/cluster";
import { isFrontEnd } from "../../../lib/kubernetes/frontEnd";
import type { KubeObject } from "../../../lib/kubernetes/kinds";
import { getKind, getName, getNamespace } from "../../../lib/kubernetes/objects";
import type { CommandContext } from "../../../lib/pulumi/commandContext";
import type { ClusterConnection } from "../../../lib/pulumi/connection";
import type { Backend } from "../../../lib/pulumi/state/backend";
import {
  getDeclaredObject,
  getRecordedUid,
  type StateResource,
} from "../../../lib/pulumi/state/deployment";
import { readCluster } from "../../../lib/pulumi/state/history";
import { UsageError } from "../../../lib/util/errors";
import { getPlainString } from "../../../lib/util/serialized";
import type { UpOptions } from "../options";

/**
 * Rejects an operation on a cluster that has none of the stack's objects, if the stack was deployed to another cluster.
 * `up` would create a second cloud, and `destroy` would orphan the first.
 */
export async function checkClusterIdentity(
  {
    backend,
    resources,
  }: { readonly backend: Backend; readonly resources: readonly StateResource[] },
  { api, name }: ClusterConnection,
  { command, isNewCloud }: Pick<UpOptions, "command" | "isNewCloud">,
  log: CommandContext["log"],
): Promise<void> {
  if (isNewCloud) return;
  const { stack } = backend;
  const lastCluster = (await readCluster(backend)) ?? findRecordedCluster(resources);
  const clusterId = await getClusterId(api).catch(() => undefined);
  if (lastCluster === undefined || clusterId === undefined) {
    // Warn only for `destroy` and `refresh`. For `up` and `preview`, later checks report the missing front-end.
    if (command !== "destroy" && command !== "refresh") return;
    log(
      `Warning: ${name} has no objects of stack "${stack}". If its front-end runs in another cluster, cancel and select that cluster. Otherwise Pulumi only removes the front-end from the state.`,
    );
    return;
  }
  if (lastCluster.id === clusterId) return;
  const problem = `Stack "${stack}" is deployed to another cluster, ${lastCluster.server}, and has no objects in this cluster.`;
  if (command === "refresh") {
    log(
      `Warning: ${problem} Continue only if that cluster is permanently lost: its resources will be removed from the state.`,
    );
    return;
  }
  // If the old cluster is lost, suggest `refresh`, which removes that cluster's objects from the state.
  const refresh = `run ${commandName} ${shell`refresh --stack ${stack}`} first`;
  const suffix =
    command === "destroy"
      ? "."
      : ". `up` then restores a backup if `restore` is configured, or starts with an empty database if you add --new-cloud.";
  throw new UsageError(
    "WrongCluster",
    `${problem} Select that cluster with KUBECONFIG or \`kubectl config use-context\`. Only if it is permanently lost, ${refresh}${suffix}`,
  );
}

/** Returns the cluster that the component recorded. A stack that only plain Pulumi has deployed has no cluster tag. */
function findRecordedCluster(resources: readonly StateResource[]) {
  const record = resources.find(({ type }) => type === `${guardTypePrefix}VolumeRecord`);
  const id = getPlainString(record?.inputs?.["clusterId"]);
  return id === undefined ? undefined : { id, server: `whose kube-system namespace has UID ${id}` };
}

/** A Kubernetes object in the state. */
interface StateObject {
  readonly object: KubeObject;
  readonly uid: string | undefined;
}

/** How a front-end in the state relates to the front-end of the same name in the cluster. */
export interface FrontEndIdentity {
  readonly name: string;
  /** True if the UIDs match, false if the cluster has a different front-end, and undefined if unknown. */
  readonly isSame: boolean | undefined;
  /** True if the cluster has none of the front-end's objects. */
  readonly isAbsent: boolean;
}

/** Kinds whose objects keep their UID across most updates. */
const stableKinds = ["Namespace", "PersistentVolumeClaim", "Service", "StatefulSet"];

/** Compares the front-ends in the state with those in the cluster by UID, because many clusters use the same names. */
export function identifyFrontEnds(
  api: Pick<KubeApi, "find">,
  stateResources: readonly StateResource[],
): Promise<FrontEndIdentity[]> {
  const objects = stateResources
    .map((resource) => ({
      object: getDeclaredObject(resource),
      uid: getRecordedUid(resource),
    }))
    .filter(({ object }) => stableKinds.includes(getKind(object)));
  const statefulSets = objects.filter(({ object }) => isFrontEnd(object));
  return Promise.all(
    statefulSets.map(async (statefulSet) => {
      const name = getName(statefulSet.object) ?? "";
      const match = await compareUid(api, statefulSet);
      if (match === "unknown") return { name, isSame: undefined, isAbsent: false };
      if (match === "same") return { name, isSame: true, isAbsent: false };
      // Also compare the UIDs of other objects in the namespace, in case only the StatefulSet was recreated.
      const siblings = objects.filter(
        ({ object }) => getOwningNamespace(object) === getOwningNamespace(statefulSet.object),
      );
      const matches = await Promise.all(siblings.map((sibling) => compareUid(api, sibling)));
      const hasMatch = matches.includes("same");
      const isAbsent = match === "missing" && !hasMatch && !matches.includes("unknown");
      return { name, isSame: match === "missing" ? undefined : hasMatch, isAbsent };
    }),
  );
}

/**
 * Returns the message for a cluster whose front-end isn't the stack's. Pulumi would change or delete that front-end.
 */
export function describeIdentityMismatch(
  { name }: FrontEndIdentity,
  { command, stack }: Pick<UpOptions, "command"> & { readonly stack: string },
): string {
  const problem = `Front-end ${name} in this cluster is not the one that stack "${stack}" created.`;
  const restored = "this whole cluster was restored from a backup";
  return command === "refresh"
    ? `${problem} Continue only if ${restored}.`
    : `${problem} Select the stack's cluster with KUBECONFIG or \`kubectl config use-context\`. Only if ${restored}, run ${commandName} ${shell`refresh --stack ${stack}`} first.`;
}

/** Returns an object's namespace, or the name of a Namespace. */
function getOwningNamespace(object: KubeObject): string | undefined {
  return getKind(object) === "Namespace" ? getName(object) : getNamespace(object);
}

/**
 * Compares the UID in the state with the live object's. Returns "unknown" if the state has no UID or the request fails.
 */
async function compareUid(
  api: Pick<KubeApi, "find">,
  { object, uid }: StateObject,
): Promise<"missing" | "other" | "same" | "unknown"> {
  if (uid === undefined) return "unknown";
  try {
    const live = await api.find(toObjectRef(object));
    if (live === undefined) return "missing";
    return live.metadata?.uid === uid ? "same" : "other";
  } catch {
    return "unknown";
  }
}
