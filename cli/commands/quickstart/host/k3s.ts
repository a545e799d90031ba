import type { Node } from "../../../lib/kubernetes/kinds";
import { hasLabels } from "../../../lib/kubernetes/objects";
import { getFailureReason } from "../../../lib/pulumi/cli/subprocess";
import type { Host } from "./host";

/** Path of the kubeconfig that k3s writes. */
export const k3sKubeconfig = "/etc/rancher/k3s/k3s.yaml";

/** The URL of the k3s installation script. */
export const k3sInstaller = "https://get.k3s.io";

/** The release channel of k3s: the newest patch release of a Kubernetes version that the workflows test. */
export const k3sChannel = "v1.37";

/** The default address ranges of k3s, for pods and for Services. */
export const k3sRanges = ["10.42.0.0/16", "10.43.0.0/16"] as const;

// This node label marks a k3s that `quickstart` installed. It is stored in the k3s unit file, so it is removed with
// k3s.
const [labelKey, labelValue] = ["opennebula-kubernetes/made-by", "quickstart"];
const ownerLabel = `${labelKey}=${labelValue}`;
const serviceFile = "/etc/systemd/system/k3s.service";
const uninstallScript = "/usr/local/bin/k3s-uninstall.sh";

/** Installs and starts k3s. Idempotent. */
export async function installK3s(host: Host): Promise<void> {
  const options = [
    "--disable=servicelb",
    "--disable=traefik",
    `--node-label=${ownerLabel}`,
    "--write-kubeconfig-mode=640",
    `--write-kubeconfig-group=${process.getgid?.() ?? 0}`,
  ];
  const script =
    'curl --fail --silent --show-error --location "$1" | INSTALL_K3S_CHANNEL=$2 sh -s - "${@:3}"';
  const args = ["-o", "pipefail", "-c", script, "bash", k3sInstaller, k3sChannel, ...options];
  await host.runAsRoot("bash", ...args).catch((error: unknown) => {
    throw new Error(`Failed to install k3s: ${getFailureReason(error)}`, { cause: error });
  });
}

/**
 * Returns true if `quickstart` installed this host's k3s, and `cluster` is that k3s. Omit `cluster` if k3s hasn't
 * started yet.
 */
export async function isManagedK3s(
  host: Pick<Host, "runAsRoot" | "exists">,
  cluster?: { readonly node: Node },
): Promise<boolean> {
  const isManagedNode =
    cluster === undefined || hasLabels(cluster.node, { [labelKey]: labelValue });
  return (
    isManagedNode &&
    host.exists(serviceFile) &&
    (await host.runAsRoot("cat", serviceFile)).includes(ownerLabel)
  );
}

/** Returns true if this host is a node of another cluster. Installing k3s would break that cluster's iptables rules. */
export async function isForeignNode(
  host: Pick<Host, "runAsRoot" | "exists" | "isListening">,
  kubeletPort = 10_250,
): Promise<boolean> {
  return (await host.isListening(kubeletPort)) && !(await isManagedK3s(host));
}

export async function removeK3s(host: Host): Promise<void> {
  await host.runAsRoot(uninstallScript);
}
