import { existsSync, readFileSync } from "node:fs";
import { hostname, networkInterfaces } from "node:os";
import type { Node } from "./kinds";
import { getName } from "./objects";

/** What identifies a Linux host when its IP address changes. */
interface HostIdentity {
  readonly machineId: string;
  readonly hostname: string;
}

/**
 * Returns the node that runs on this host. The node object keeps the old IP address after DHCP has assigned a new one, so the
 * machine ID also counts. Cloned VMs can share a machine ID, so the node's name must then match the hostname.
 */
export function findLocalNode(
  nodes: readonly Node[],
  identity: HostIdentity = readIdentity(),
): Node | undefined {
  const isSameHost = (node: Node): boolean =>
    identity.machineId !== "" &&
    node.status?.nodeInfo?.machineID === identity.machineId &&
    getName(node) === identity.hostname.toLowerCase();
  return nodes.find(isSameHost) ?? findNodeByLocalAddress(nodes);
}

/** Returns true if a network interface of this host has the IP address. */
export function isLocalAddress(address: string | undefined): boolean {
  return Object.values(networkInterfaces()).some((entries = []) =>
    entries.some((entry) => entry.address === address),
  );
}

function readIdentity(): HostIdentity {
  const file = "/etc/machine-id";
  const machineId = existsSync(file) ? readFileSync(file, "utf8").trim() : "";
  return { machineId, hostname: hostname() };
}

/** Returns a node's InternalIP address, if it has one. */
export function getNodeAddress(node: Node): string | undefined {
  const found = node.status?.addresses?.find(({ type }) => type === "InternalIP");
  return found?.address;
}

/** Returns the node whose InternalIP address is assigned to this host, if any. */
function findNodeByLocalAddress(nodes: readonly Node[]): Node | undefined {
  const localAddresses = Object.values(networkInterfaces()).flatMap((all = []) =>
    all.flatMap(({ address, internal }) => (internal ? [] : [address])),
  );
  return nodes.find((node) => localAddresses.includes(getNodeAddress(node) ?? ""));
}

/** Returns this host's first external IPv4 address, or undefined if the host has no network. */
export function getLocalAddress(): string | undefined {
  const interfaces = Object.entries(networkInterfaces()).filter(
    // Skip the bridges and virtual interfaces of containers and VMs.
    ([name]) => !/^(br-|cni|cali|docker|flannel|tap|veth|virbr|vnet)/.test(name),
  );
  const all = interfaces.flatMap(([, addresses = []]) => addresses);
  return all.find(({ family, internal }) => family === "IPv4" && !internal)?.address;
}
