import { shell } from "../../../../components/util";
import { commandName } from "../../../lib/args/parse";
import { otherTenants } from "../../../lib/frontend/foreignWorkloads";
import { loginName } from "../../../lib/kubernetes/auth/kubeconfig";
import type { Api } from "../../../lib/kubernetes/client";
import { nodeAddress } from "../../../lib/kubernetes/localNode";
import { nameOf } from "../../../lib/kubernetes/objectMeta";
import type { Tools } from "../../../lib/pulumi/commandContext";
import { errorText, Failure } from "../../../lib/util/errors";
import { enumerated, enumeratedBriefly } from "../../../lib/util/text";
import { findCluster, type OwnCluster } from "../cluster";
import { dismiss } from "../host/authorizedKeys";
import type { Host } from "../host/host";
import { removeForwarding } from "../host/ipForwarding";
import { isOwnK3s, removeK3s } from "../host/k3s";
import { endNetwork } from "../host/libvirtNetwork";
import { planHypervisorUpdate, refreshNodeAddress } from "../host/nodeAddress";
import { removeAptProxy } from "../host/packages";
import { runVerb } from "../runSubcommand";
import { StackSettings } from "../settings";
import { waitForLock } from "../waitForStackLock";
import {
  emptyCloud,
  isEnrolled,
  isShared,
  listRetainedVolumes,
  othersIn,
  ownNamespace,
  releaseVolumes,
  removeVolumes,
  untilGone,
} from "./inventory";

/** Deletes what this command has made, and nothing that somebody has added since. */
export async function removeAll(
  stack: string,
  host: Host,
  agreed: (plan: string) => Promise<void>,
  tools: Tools,
): Promise<string> {
  const cluster = await findCluster(tools.place);
  const settings = cluster && (await StackSettings.made(stack, cluster, tools));
  const hasK3s = await isOwnK3s(host, cluster);
  const tenants = await tenantsOf(cluster, settings);
  if (settings === undefined && (!hasK3s || tenants.length > 0)) {
    return `There is nothing to delete: \`quickstart\` hasn't made a stack "${stack}" for this machine's cluster.\n`;
  }
  if (cluster && settings) await refuseIfGrown(cluster, settings);
  const isLast = hasK3s && tenants.length === 0;
  const parts = [
    ...(settings
      ? [`OpenNebula in namespace ${settings.namespace}, with its machine and images`]
      : []),
    ...(isLast ? ["k3s"] : []),
  ];
  const from = cluster ? ` (${loginName(cluster.login)})` : "";
  const kept = hasK3s && !isLast ? ` k3s stays, since others use it: ${enumerated(tenants)}.` : "";
  await host.checkRootAccess();
  await agreed(`This deletes ${enumerated(parts)}${from}.${kept} libvirt stays.`);
  const left = cluster && settings ? await removeCloud(cluster, settings, host, tools) : "";
  // Somebody may have come while the cloud was deleted.
  const newcomers = isLast ? await tenantsOf(cluster) : [];
  if (newcomers.length > 0) {
    return `The cloud is gone.${left} k3s stays, since others use it by now: ${enumerated(newcomers)}.\n`;
  }
  if (isLast) await removeK3s(host);
  return `It is gone.${left}\n`;
}

/** What others have in the cluster. In a namespace that was there before the cloud, everything counts as theirs. */
async function tenantsOf(cluster?: OwnCluster, settings?: StackSettings): Promise<string[]> {
  if (cluster === undefined) return [];
  const { api } = cluster;
  const isOwn = settings !== undefined && !(await isShared(api, settings));
  // These volumes are deleted with the cloud, so they are no reason to keep k3s.
  const ownVolumes = (settings ? await listRetainedVolumes(api, settings) : []).map(nameOf);
  const list: Api["list"] = async (version, kind) =>
    (await api.list(version, kind)).filter(
      (object) => kind !== "PersistentVolume" || !ownVolumes.includes(nameOf(object)),
    );
  return otherTenants({ list }, isOwn ? settings.namespace : "");
}

/** Somebody may use the cloud by now: then only `destroy` deletes it. */
async function refuseIfGrown({ api }: OwnCluster, settings: StackSettings): Promise<void> {
  const others = await othersIn(api, settings);
  if (others.length === 0) return;
  throw new Failure(
    `The cloud also has ${enumeratedBriefly(others)}, which \`quickstart\` didn't make; delete that first, or delete the whole cloud ` +
      `with ${commandName} ${shell`destroy --stack ${settings.stack}`}.`,
  );
}

/** Each step may have been done by an earlier call that was interrupted. Returns a sentence about what stays. */
async function removeCloud(
  cluster: OwnCluster,
  settings: StackSettings,
  host: Host,
  tools: Tools,
): Promise<string> {
  const { api } = cluster;
  // The question may have waited for hours.
  await refuseIfGrown(cluster, settings);
  await reconnectHypervisor(cluster, settings, host, tools);
  await emptyCloud(api, settings);
  await releaseVolumes(api, settings);
  const namespace = await ownNamespace(api, settings);
  if (namespace !== undefined) await api.remove(namespace);
  await waitForLock(settings.stack, tools, () => settings.unlock());
  await runVerb(host, "destroy", "--stack", settings.stack, "--yes");
  await removeVolumes(api, settings);
  await untilGone(api, settings);
  await forgetProbes(host);
  await removeForwarding(host);
  await removeAptProxy(host);
  if (settings.network !== undefined) await endNetwork(host, settings.network);
  const line = await settings.loginLine();
  if (line !== undefined) await dismiss(line, host);
  return settings.remove();
}

/** Gives the front-end the host's new address, if DHCP has changed it. Otherwise the VM would keep running. */
async function reconnectHypervisor(
  cluster: OwnCluster,
  settings: StackSettings,
  host: Host,
  tools: Tools,
): Promise<void> {
  if (!(await isEnrolled(cluster.api, settings))) return;
  const { node } = await refreshNodeAddress(cluster, host, tools.place);
  const changes = planHypervisorUpdate(settings, nodeAddress(node) ?? "", []);
  if (Object.keys(changes).length > 0) await settings.writePending(changes);
  if (!settings.isPending) return;
  await waitForLock(settings.stack, tools, () => settings.unlock());
  // A stack that can't be updated must still be deletable. The next step fails if it can't reach the host.
  await runVerb(host, "up", "--stack", settings.stack, "--local-state", "--yes").then(
    () => settings.clearPending(),
    (error: unknown) => {
      tools.say(`Warning: the front-end may not reach this host. ${errorText(error)}`);
    },
  );
}

/** Deletes what the front-end has copied here for its monitoring, unless another one that monitors this machine uses it. */
export async function forgetProbes(host: Host, folder = "/var/tmp"): Promise<void> {
  const script = `pgrep -f '[m]onitord-client.rb' >/dev/null; (( $? != 1 )) || rm -rf "$1/one" "$1/one_db"`;
  await host.asRoot("bash", "-c", script, "bash", folder);
}
