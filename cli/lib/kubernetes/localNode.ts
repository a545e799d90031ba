import { networkInterfaces } from "node:os";
import { type JsonObject, objectsAt, textAt } from "../util/json";

/** The address of a node in its cluster; undefined if it has none. */
export function nodeAddress(node: JsonObject): string | undefined {
  const found = objectsAt(node, "status", "addresses").find((one) => one["type"] === "InternalIP");
  return textAt(found, "address");
}

/** The node that this machine is; undefined if it is none. */
export function ownNode(nodes: readonly JsonObject[]): JsonObject | undefined {
  const own = Object.values(networkInterfaces()).flatMap((all = []) =>
    all.flatMap(({ address, internal }) => (internal ? [] : [address])),
  );
  return nodes.find((node) => own.includes(nodeAddress(node) ?? ""));
}

/** The address by which others reach this machine; undefined if it is in no network. */
export function ownAddress(): string | undefined {
  const links = Object.entries(networkInterfaces()).filter(
    // Bridges and links of containers and virtual machines.
    ([name]) => !/^(br-|cni|cali|docker|flannel|tap|veth|virbr|vnet)/.test(name),
  );
  const all = links.flatMap(([, addresses = []]) => addresses);
  return all.find(({ family, internal }) => family === "IPv4" && !internal)?.address;
}
