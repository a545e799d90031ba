import { formatKubeContext } from "../../../components/kubeClient";
import { shell } from "../../../components/util";
import { commandName } from "../../lib/args/parser";
import { listWorkloadNamespaces } from "../../lib/frontend/workloads";
import type { KubeApi } from "../../lib/kubernetes/client";
import { getNodeAddress } from "../../lib/kubernetes/nodes";
import { getName } from "../../lib/kubernetes/objects";
import type { CommandContext } from "../../lib/pulumi/commandContext";
import { getErrorMessage, UsageError } from "../../lib/util/errors";
import { formatList, formatShortList } from "../../lib/util/format";
import { findCluster, type LocalCluster } from "./cluster";
import { planHypervisorUpdate, refreshNodeAddress } from "./host/address";
import type { Host } from "./host/host";
import { isManagedK3s, removeK3s } from "./host/k3s";
import { removeForwarding, stopNetwork } from "./host/network";
import { removeAptProxy } from "./host/packages";
import { removeAuthorizedKey } from "./host/ssh";
import {
  removeVmAndHostFiles,
  isEnrolled,
  isNamespaceShared,
  listRetainedVolumes,
  listForeignObjects,
  findManagedNamespace,
  releaseVolumes,
  removeVolumes,
  waitForNamespaceDeletion,
} from "./resources";
import { StackSettings } from "./stack";
import { runSubcommand, waitForLock } from "./subcommand";

/** Deletes what `quickstart` created, and nothing that was added since. Returns the summary to print. */
export async function tearDown(
  stack: string,
  host: Host,
  confirm: (plan: string) => Promise<void>,
  context: CommandContext,
): Promise<string> {
  const cluster = await findCluster(context.execOptions);
  const settings = cluster && (await StackSettings.find(stack, cluster, context));
  const hasK3s = await isManagedK3s(host, cluster);
  const workloads = await listOtherWorkloads(cluster, settings);
  const removesK3s = hasK3s && workloads.length === 0;
  if (settings === undefined && !removesK3s) {
    return `Nothing to delete: \`quickstart\` hasn't created a stack "${stack}" for this host's cluster.\n`;
  }
  if (cluster && settings) await rejectForeignObjects(cluster, settings);
  const parts = [
    ...(settings ? [`OpenNebula in namespace ${settings.namespace}, with its VM and images`] : []),
    ...(removesK3s ? ["k3s"] : []),
  ];
  const from = cluster ? ` (${formatKubeContext(cluster.login)})` : "";
  const kept =
    hasK3s && !removesK3s
      ? ` k3s is kept, because other workloads use it: ${formatList(workloads)}.`
      : "";
  await host.checkRootAccess();
  await confirm(`This deletes ${formatList(parts)}${from}.${kept} libvirt is kept.`);
  const note = cluster && settings ? await removeCloud(cluster, settings, host, context) : "";
  // List the workloads again before removing k3s, because one may have been deployed during the teardown.
  const newWorkloads = removesK3s ? await listOtherWorkloads(cluster) : [];
  if (newWorkloads.length > 0) {
    return `Deleted the cloud.${note} k3s is kept, because other workloads now use it: ${formatList(newWorkloads)}.\n`;
  }
  if (removesK3s) await removeK3s(host);
  return `Deleted the cloud.${note}\n`;
}

/** Lists the cluster's other workloads. In a namespace that predates the cloud, every workload counts as foreign. */
async function listOtherWorkloads(
  cluster?: LocalCluster,
  settings?: StackSettings,
): Promise<string[]> {
  if (cluster === undefined) return [];
  const { api } = cluster;
  const ownsNamespace = settings !== undefined && !(await isNamespaceShared(api, settings));
  // The cloud's own volumes are deleted with it, so they must not prevent the removal of k3s.
  const cloudVolumes = (settings ? await listRetainedVolumes(api, settings) : []).map(getName);
  const list: KubeApi["list"] = async (version: string, kind: string) =>
    (await api.list(version, kind)).filter(
      (object) => kind !== "PersistentVolume" || !cloudVolumes.includes(getName(object)),
    );
  return listWorkloadNamespaces({ list }, ownsNamespace ? settings.namespace : "");
}

/** Rejects the teardown if users have added objects to the cloud. Only `destroy` may delete such a cloud. */
async function rejectForeignObjects({ api }: LocalCluster, settings: StackSettings): Promise<void> {
  const others = await listForeignObjects(api, settings);
  if (others.length === 0) return;
  throw new UsageError(
    "CloudHasForeignObjects",
    `The cloud also has ${formatShortList(others)}, which \`quickstart\` didn't create. Delete that first, or delete the whole cloud ` +
      `with ${commandName} ${shell`destroy --stack ${settings.stack}`}.`,
  );
}

/** Deletes the cloud in idempotent steps, so that an interrupted run can resume. Returns a note about what was kept. */
async function removeCloud(
  cluster: LocalCluster,
  settings: StackSettings,
  host: Host,
  context: CommandContext,
): Promise<string> {
  const { api } = cluster;
  // Check again for objects that users have added, because the confirmation prompt may have been open for hours.
  await rejectForeignObjects(cluster, settings);
  await reconnectHypervisor(cluster, settings, host, context);
  await removeVmAndHostFiles(api, settings);
  await releaseVolumes(api, settings);
  const namespace = await findManagedNamespace(api, settings);
  if (namespace !== undefined) await api.remove(namespace);
  await waitForLock(settings.stack, context, () => settings.unlock());
  await runSubcommand(host, "destroy", "--stack", settings.stack, "--yes");
  await removeVolumes(api, settings);
  await waitForNamespaceDeletion(api, settings);
  await removeMonitoringProbes(host);
  await removeForwarding(host);
  await removeAptProxy(host);
  if (settings.network !== undefined) await stopNetwork(host, settings.network);
  const line = await settings.readAuthorizedKey();
  if (line !== undefined) await removeAuthorizedKey(line, host);
  return settings.remove();
}

/** Updates the hypervisor's address if DHCP has changed it. Otherwise the front-end couldn't terminate the VM. */
async function reconnectHypervisor(
  cluster: LocalCluster,
  settings: StackSettings,
  host: Host,
  context: CommandContext,
): Promise<void> {
  if (!(await isEnrolled(cluster.api, settings))) return;
  const { node } = await refreshNodeAddress(cluster, host, context.execOptions);
  const changes = planHypervisorUpdate(settings, getNodeAddress(node) ?? "", []);
  if (Object.keys(changes).length > 0) await settings.writePending(changes);
  if (!settings.isPending) return;
  await waitForLock(settings.stack, context, () => settings.unlock());
  // Only warn if `up` fails, so that the stack stays deletable. The next step fails if the host is unreachable.
  await runSubcommand(host, "up", "--stack", settings.stack, "--local-state", "--yes").then(
    () => settings.clearPending(),
    (error: unknown) => {
      context.log(`Warning: the front-end may not reach this host. ${getErrorMessage(error)}`);
    },
  );
}

/**
 * Deletes the monitoring probes that the front-end copied to this host, unless another front-end's agent still runs.
 */
export async function removeMonitoringProbes(host: Host, directory = "/var/tmp"): Promise<void> {
  const script = `pgrep -f '[m]onitord-client.rb' >/dev/null; (( $? != 1 )) || rm -rf "$1/one" "$1/one_db"`;
  await host.runAsRoot("bash", "-c", script, "bash", directory);
}
