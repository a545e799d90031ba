import { accessSync, constants, statSync } from "node:fs";
import { isIPv6 } from "node:net";
import { Address4 } from "ip-address";
import * as v from "valibot";
import { imageReferenceRule } from "../../../../components/image";
import { formatKubeContext } from "../../../../components/kubeClient";
import { componentNameRule } from "../../../../components/validation";
import type { Node } from "../../../lib/kubernetes/kinds";
import { getNodeAddress, isLocalAddress } from "../../../lib/kubernetes/nodes";
import { findClass } from "../../../lib/preflight/check";
import { getFailureReason } from "../../../lib/pulumi/cli/subprocess";
import { getErrorMessage } from "../../../lib/util/errors";
import { tryParseJson } from "../../../lib/util/json";
import {
  checkShape,
  flag,
  listOf,
  maybeString,
  type Shape,
  stringOrEmpty,
} from "../../../lib/util/shape";
import type { LocalCluster } from "../cluster";
import type { Host } from "./host";
import { k3sInstaller, k3sRanges } from "./k3s";

// Each check returns a list of messages, which is empty if the check passes. None of them changes the host.

// The output of `ip -json`, which prints an empty object for an entry that its filter excludes.
const routeShape = v.object({ dst: stringOrEmpty, dev: maybeString });
const linkShape = v.object({
  ifname: maybeString,
  addr_info: listOf(v.object({ local: maybeString, dynamic: flag })),
});
type Route = v.InferOutput<typeof routeShape>;

/** The IPv4 configuration of this host. */
export interface HostNetwork {
  /** The address of the interface with the default route, which k3s uses for its node. */
  readonly address: string | undefined;
  /** Addresses that DHCP has assigned. */
  readonly dynamicAddresses: readonly string[];
  readonly routes: readonly Route[];
}

export async function readHostNetwork({ shell }: Pick<Host, "shell">): Promise<HostNetwork> {
  const read = async <T>(object: string, shape: Shape<T>): Promise<T[]> => {
    const output = await shell.output("ip", "-json", "-4", object, "show");
    return checkShape(listOf(shape), tryParseJson(output), `this host's ${object} list`);
  };
  const [links, routes] = [await read("address", linkShape), await read("route", routeShape)];
  const device = routes.find(({ dst }) => dst === "default")?.dev;
  const primary = links.find(({ ifname }) => ifname === device)?.addr_info[0];
  const dynamicAddresses = links
    .flatMap((link) => link.addr_info)
    .filter(({ dynamic }) => dynamic)
    .flatMap(({ local }) => local ?? []);
  return { address: primary?.local, dynamicAddresses, routes };
}

/** Checks the command's options. `name` is the name of the front-end. */
export function checkOptions({ image, disk }: QuickstartOptions, name: string): string[] {
  const problems = [
    [`The name "${name}" (--stack)`, componentNameRule(name)],
    [`--image ${image ?? ""}`, image === undefined ? undefined : imageReferenceRule(image)],
    [`--disk ${disk ?? ""}`, disk === undefined ? undefined : findDiskProblem(disk)],
  ] as const;
  return problems.flatMap(([subject, problem]) => (problem ? [`${subject} ${problem}`] : []));
}

function findDiskProblem(path: string): string | undefined {
  try {
    accessSync(path, constants.R_OK);
    const stats = statSync(path);
    if (stats.isFile() && stats.size > 0) return undefined;
    return "is empty or not a regular file. Pass a raw or qcow2 disk image.";
  } catch (error) {
    return `can't be read (${getErrorMessage(error)}). Pass a raw or qcow2 disk image.`;
  }
}

/** Returns why systemd isn't running and how to enable it, or undefined if it runs. */
export function findSystemdProblem(host: Pick<Host, "exists" | "read">): string | undefined {
  // The systemctl command also exists where systemd isn't the init system.
  if (host.exists("/run/systemd/system")) return undefined;
  return isWsl(host)
    ? "WSL runs without systemd, which starts k3s and libvirt. Add `systemd=true` below `[boot]` in /etc/wsl.conf, then run `wsl --shutdown` in Windows."
    : "systemd isn't running, so k3s and libvirt can't start as services. Use a VM or a server instead of a container.";
}

/** Returns true in the Windows Subsystem for Linux. */
export function isWsl(host: Pick<Host, "read">): boolean {
  return /microsoft/i.test(host.read("/proc/sys/kernel/osrelease"));
}

/** Checks that k3s can be installed and started on this host. */
export async function checkK3sRequirements(host: Host, network: HostNetwork): Promise<string[]> {
  const controllers = host.read("/sys/fs/cgroup/cgroup.controllers");
  const overlap = network.routes.find(overlapsK3s);
  const download = host.hasCommand("curl") ? await tryDownload(host, k3sInstaller) : undefined;
  return [
    !host.hasCommand("curl") && "curl isn't installed. Run `sudo apt install curl`.",
    download !== undefined &&
      `The k3s installer can't be downloaded (${download}). Check the internet connection. Behind a proxy, set HTTPS_PROXY.`,
    network.address === undefined &&
      "This host has no default IPv4 route, which k3s needs. Connect it to a network.",
    overlap !== undefined &&
      `The route to ${overlap.dst} overlaps the ranges of k3s (${k3sRanges.join(" and ")}). Install k3s yourself with ` +
        "--cluster-cidr, --service-cidr and --disable=servicelb, then run this again.",
    controllers !== "" &&
      !controllers.includes("memory") &&
      "The memory cgroup is disabled, and k3s needs it. Add `cgroup_enable=memory cgroup_memory=1` to the kernel command line, then reboot.",
    (await host.isListening(6443)) &&
      "Port 6443 is in use, and k3s needs it. `sudo ss -ltnp sport = :6443` shows which program to stop.",
  ].filter((problem) => problem !== false);
}

// A wider route, such as 10.0.0.0/8 of a VPN, doesn't break k3s: its own routes are more specific.
function overlapsK3s({ dst: destination, dev: device = "" }: Route): boolean {
  if (!Address4.isValid(destination) || /^(cni0|flannel)/.test(device)) {
    return false;
  }
  return k3sRanges.some((range) => new Address4(destination).isInSubnet(new Address4(range)));
}

/** Checks that an existing cluster can run the front-end. */
export async function checkCluster(
  { api, login, node }: LocalCluster,
  { hasManagedK3s, needsDefaultStorage }: { hasManagedK3s: boolean; needsDefaultStorage: boolean },
): Promise<string[]> {
  const address = getNodeAddress(node) ?? "";
  const { chosen } = await findClass(api, "StorageClass");
  // A new k3s creates its StorageClass some seconds after it starts.
  const lacksStorage = needsDefaultStorage && !hasManagedK3s && chosen === undefined;
  return [
    isIPv6(address) &&
      `${formatKubeContext(login)} has IPv6 addresses, but OpenNebula copies images only to a name or an IPv4 address. To create a cluster on this host, run this with KUBECONFIG=none.`,
    !hasManagedK3s && !isLocalAddress(address) && describeStaleAddress(node),
    lacksStorage &&
      `${formatKubeContext(login)} has no default StorageClass. Mark one as the default, or set \`storage.storageClass\` in the stack configuration file.`,
  ].filter((problem) => problem !== false);
}

/** Explains that a node still has an address that this host no longer has. */
export function describeStaleAddress(node: Node): string {
  return `The node of this host has the address ${getNodeAddress(node) ?? ""}, which the host no longer has. Restore that address, or restart the kubelet (\`sudo systemctl restart k3s\` for k3s).`;
}

/** Returns why a URL can't be downloaded, or undefined if it can. It uses curl, which knows the proxy and the system's CAs. */
export function tryDownload(
  { shell }: Pick<Host, "shell">,
  url: string,
): Promise<string | undefined> {
  const options = ["--fail", "--silent", "--show-error", "--location", "--max-time", "20"];
  return shell
    .output("curl", ...options, "--output", "/dev/null", url)
    .then(() => undefined, getFailureReason);
}

export interface QuickstartOptions {
  readonly stack: string;
  /** Path of the VM's disk image, or undefined to download one from the marketplace. */
  readonly disk: string | undefined;
  readonly image: string | undefined;
  readonly registry: string | undefined;
}
