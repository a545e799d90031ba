import { addressesOf } from "../../kubernetes/frontEndLabels";
import { nameOf } from "../../kubernetes/objectMeta";
import { objectsOf } from "../../pulumi/desiredState";
import { objectsAt, textAt, textsAt } from "../../util/json";
import { type Subject, usesHostNetwork } from "../context";
import { warning, type Finding } from "../result";
import { isLoadBalancer } from "./loadBalancer";

/** Warns about the sysctl that a pod with host networking can't set itself. */
export function sysctlFindings({ stack }: Pick<Subject, "stack">): Finding[] {
  const text =
    "With expose.hostNetwork, the pod can bind port 22 only if net.ipv4.ip_unprivileged_port_start is 22 or lower on the node. Set it on the nodes.";
  return objectsOf(stack, "StatefulSet").some(usesHostNetwork) ? [warning(text)] : [];
}

/** Warns if a Service's port 22 shadows the SSH server of a node with the same IP address. */
export async function sshFindings({ api, stack }: Subject): Promise<Finding[]> {
  const services = objectsOf(stack, "Service").filter((service) =>
    objectsAt(service, "spec", "ports").some((port) => port["port"] === 22),
  );
  const hasLoadBalancer = services.some(isLoadBalancer);
  const external = services.flatMap((service) => textsAt(service, "spec", "externalIPs"));
  if (!hasLoadBalancer && external.length === 0) return [];
  const nodeAddresses = (await api.list("v1", "Node")).flatMap((node) =>
    objectsAt(node, "status", "addresses").map((address) => textAt(address, "address")),
  );
  // The addresses that the load balancer has assigned indicate which ones it will assign.
  const assigned = hasLoadBalancer ? (await api.list("v1", "Service")).flatMap(addressesOf) : [];
  const shared = [...external, ...assigned].filter((address) => nodeAddresses.includes(address));
  const text = `Port 22 of Service ${services.map(nameOf).join(", ")} shadows the SSH servers of nodes with the same address (${[...new Set(shared)].join(", ")}). Move those servers to another port first, or use a load balancer with dedicated addresses.`;
  return shared.length === 0 ? [] : [warning(text)];
}
