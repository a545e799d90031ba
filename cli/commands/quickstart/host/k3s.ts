import { isLabelled } from "../../../lib/kubernetes/objectMeta";
import { errorText } from "../../../lib/util/errors";
import type { JsonObject } from "../../../lib/util/json";
import type { Host } from "./host";

/** How to log in to the cluster of k3s. */
export const k3sLogin = "/etc/rancher/k3s/k3s.yaml";

/** The URL of the k3s installation script. */
export const k3sInstaller = "https://get.k3s.io";

/** The default address ranges of k3s, for pods and for Services. */
export const k3sRanges = ["10.42.0.0/16", "10.43.0.0/16"] as const;

// It is in the file of the very service that it speaks of, so it can't outlive it. The node has it as a label.
const [label, maker] = ["opennebula-kubernetes/made-by", "quickstart"];
const mark = `${label}=${maker}`;
const service = "/etc/systemd/system/k3s.service";
const uninstall = "/usr/local/bin/k3s-uninstall.sh";

/** Installs k3s and starts it. It may run again. */
export async function installK3s(host: Host): Promise<void> {
  const options = [
    // Its load balancer would take port 22 of this machine, and then nobody can log in.
    ...["--disable=servicelb", "--disable=traefik", `--node-label=${mark}`],
    ...["--write-kubeconfig-mode=640", `--write-kubeconfig-group=${process.getgid?.() ?? 0}`],
  ];
  const script = 'curl --fail --silent --show-error --location "$1" | sh -s - "${@:2}"';
  const words = ["-o", "pipefail", "-c", script, "bash", k3sInstaller, ...options];
  await host.asRoot("bash", ...words).catch((error: unknown) => {
    const reason = errorText(error).replace(/^\S+ \S+ fails: /, "");
    throw new Error(`k3s can't be installed: ${reason}`, { cause: error });
  });
}

/** True if this command has installed the k3s of this machine, and this node is in it. Without a node, k3s has never answered. */
export async function isOwnK3s(
  host: Pick<Host, "asRoot" | "exists">,
  cluster?: { readonly node: JsonObject },
): Promise<boolean> {
  const isIt = cluster === undefined || isLabelled(cluster.node, { [label]: maker });
  return isIt && host.exists(service) && (await host.asRoot("cat", service)).includes(mark);
}

/** True if this machine is a node of somebody's cluster, which a k3s beside it would break: both write the node's packet filter. */
export async function isForeignNode(
  host: Pick<Host, "asRoot" | "exists" | "listens">,
  portOfKubelet = 10_250,
): Promise<boolean> {
  return (await host.listens(portOfKubelet)) && !(await isOwnK3s(host));
}

export async function removeK3s(host: Host): Promise<void> {
  await host.asRoot(uninstall);
}
