import { addressesOf } from "../../kubernetes/frontEndLabels";
import { nameOf } from "../../kubernetes/objectMeta";
import { objectsOf } from "../../pulumi/desiredState";
import { objectsAt, textAt, textsAt } from "../../util/json";
import { type Subject, usesHostNetwork } from "../context";
import { warning, type Finding } from "../result";

/** Warns of the sysctl that a pod in its node's network can't set for itself. */
export function sysctlFindings({ stack }: Pick<Subject, "stack">): Finding[] {
  const text =
    "with expose.hostNetwork the pod opens port 22 only if net.ipv4.ip_unprivileged_port_start is 22 or lower on the node; set it there.";
  return objectsOf(stack, "StatefulSet").some(usesHostNetwork) ? [warning(text)] : [];
}

/** Warns if port 22 of a Service hides the SSH server of a node that has the same address. */
export async function sshFindings({ api, stack }: Subject): Promise<Finding[]> {
  const services = objectsOf(stack, "Service").filter((service) =>
    objectsAt(service, "spec", "ports").some((port) => port["port"] === 22),
  );
  const isBalanced = services.some((one) => textAt(one, "spec", "type") === "LoadBalancer");
  const external = services.flatMap((one) => textsAt(one, "spec", "externalIPs"));
  if (!isBalanced && external.length === 0) return [];
  const nodes = (await api.list("v1", "Node")).flatMap((node) =>
    objectsAt(node, "status", "addresses").map((address) => textAt(address, "address")),
  );
  // The load balancer's present addresses show which ones it will give.
  const given = isBalanced ? (await api.list("v1", "Service")).flatMap(addressesOf) : [];
  const shared = [...external, ...given].filter((address) => nodes.includes(address));
  if (shared.length === 0) return [];
  return [
    warning(
      `port 22 of ${services.map(nameOf).join(", ")} hides the SSH servers of nodes that have the same address (${[...new Set(shared)].join(", ")}); move those to another port first, or use a load balancer with its own addresses.`,
    ),
  ];
}
