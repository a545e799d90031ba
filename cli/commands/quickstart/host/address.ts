import { isIP } from "node:net";
import { getNodeAddress, isLocalAddress } from "../../../lib/kubernetes/nodes";
import type { ExecOptions } from "../../../lib/pulumi/cli/runner";
import { getPlainString } from "../../../lib/util/serialized";
import { type LocalCluster, waitForCluster } from "../cluster";
import { getHypervisorKey } from "../inputs";
import type { StackSettings } from "../stack";
import type { Host } from "./host";
import { isManagedK3s } from "./k3s";
import { describeStaleAddress } from "./requirements";

/** Restarts k3s if its node has an address that this host no longer has. Returns the cluster with the current address. */
export async function refreshNodeAddress(
  cluster: LocalCluster,
  host: Host,
  execOptions: ExecOptions,
): Promise<LocalCluster> {
  if (isLocalAddress(getNodeAddress(cluster.node))) return cluster;
  if (!(await isManagedK3s(host, cluster))) throw new Error(describeStaleAddress(cluster.node));
  await host.runAsRoot("systemctl", "restart", "k3s");
  return waitForCluster(execOptions);
}

/**
 * Returns the settings that point the stack's hypervisor at this host's current address and SSH port. A DNS name that the user
 * has set, and the entries of other hosts, stay as they are.
 */
export function planHypervisorUpdate(
  settings: Pick<StackSettings, "localHypervisor">,
  address: string,
  sshPorts: readonly number[],
): Record<string, string> {
  if (settings.localHypervisor === undefined) return {};
  const { index, entry } = settings.localHypervisor;
  const current = getPlainString(entry.address) ?? "";
  const [port] = sshPorts;
  const hasMoved = isIP(current) !== 0 && !isLocalAddress(current);
  const hasNewPort = port !== undefined && !sshPorts.includes(Number(entry.sshPort ?? 22));
  return {
    ...(hasMoved && { [getHypervisorKey(index, "address")]: address }),
    ...(hasNewPort && { [getHypervisorKey(index, "sshPort")]: String(port) }),
  };
}
