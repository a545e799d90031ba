import { networkInterfaces } from "node:os";
import { type JsonObject, getObjects, getString } from "../util/json";

/** Returns a node's InternalIP address, if it has one. */
export function getNodeAddress(node: JsonObject): string | undefined {
  const found = getObjects(node, "status", "addresses").find(({ type }) => type === "InternalIP");
  return getString(found, "address");
}

/** Returns the node whose InternalIP address is assigned to this host, if any. */
export function findNodeByLocalAddress(nodes: readonly JsonObject[]): JsonObject | undefined {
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
