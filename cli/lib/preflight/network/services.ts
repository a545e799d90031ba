import { getLoadBalancerAddresses } from "../../kubernetes/frontEnd";
import type { Service } from "../../kubernetes/kinds";
import { getName, listKnownStrings } from "../../kubernetes/objects";
import { listDesiredObjects } from "../../pulumi/desiredState";
import { listKnownItems } from "../../util/serialized";
import {
  pass,
  type PreflightContext,
  type PreflightFinding,
  usesHostNetwork,
  warn,
} from "../check";

/** Checks that the cluster has a load balancer, if the stack needs one. */
export async function checkLoadBalancer(context: PreflightContext): Promise<PreflightFinding[]> {
  const { api, stack } = context;
  const desired = listDesiredObjects(stack, "Service").filter(isLoadBalancer);
  if (desired.length === 0) return [pass("Not needed: no Service has type LoadBalancer.")];
  const mixed = desired.filter(hasBothProtocols).map(getName).join(", ");
  const services = api.list("v1", "Service").then(
    (all) => checkAddresses(all.filter(isLoadBalancer)),
    () => warn("You may not list all Services, so only `up` can test the load balancer."),
  );
  const hint = `Must support UDP and TCP in one Service (${mixed}). If it doesn't, set expose.layout: split.`;
  return [...(mixed === "" ? [] : [pass(hint)]), await services];
}

function checkAddresses(services: readonly Service[]): PreflightFinding {
  const count = services.filter((service) => getLoadBalancerAddresses(service).length > 0).length;
  if (count > 0) {
    return pass(`${count} of ${services.length} LoadBalancer Services have an address.`);
  }
  return warn(
    services.length === 0
      ? "No Service uses a load balancer yet, so only `up` can show whether one exists. See docs/configuration/networking.md for the options."
      : `LoadBalancer Services without an address: ${services.length}. Run kubectl describe svc for the reason, and see docs/configuration/networking.md for the settings.`,
  );
}

export function isLoadBalancer(service: Service): boolean {
  return service.spec?.type === "LoadBalancer";
}

function hasBothProtocols(service: Service): boolean {
  const protocols = listKnownItems(service.spec?.ports).map((port) => port.protocol ?? "TCP");
  return new Set(protocols).size > 1;
}

/** Warns about the sysctl that a pod with host networking can't set itself. */
export function checkSysctl({ stack }: Pick<PreflightContext, "stack">): PreflightFinding[] {
  const text =
    "With expose.hostNetwork, the pod can bind port 22 only if net.ipv4.ip_unprivileged_port_start is 22 or lower on the node. Set it on the nodes.";
  return listDesiredObjects(stack, "StatefulSet").some(usesHostNetwork) ? [warn(text)] : [];
}

/** Warns if a Service's port 22 shadows the SSH server of a node with the same IP address. */
export async function checkSshPort({ api, stack }: PreflightContext): Promise<PreflightFinding[]> {
  const services = listDesiredObjects(stack, "Service").filter((service) =>
    listKnownItems(service.spec?.ports).some((port) => port.port === 22),
  );
  const hasLoadBalancer = services.some(isLoadBalancer);
  const external = services.flatMap((service) => listKnownStrings(service.spec?.externalIPs));
  if (!hasLoadBalancer && external.length === 0) return [];
  const nodeAddresses = (await api.list("v1", "Node")).flatMap((node) =>
    (node.status?.addresses ?? []).map((address) => address.address),
  );
  // Use the load balancer addresses of existing Services to predict the address that this Service will get.
  const assigned = hasLoadBalancer
    ? (await api.list("v1", "Service")).flatMap(getLoadBalancerAddresses)
    : [];
  const shared = [...external, ...assigned].filter((address) => nodeAddresses.includes(address));
  const text = `Port 22 of Service ${services.map(getName).join(", ")} shadows the SSH servers of nodes with the same address (${[...new Set(shared)].join(", ")}). Move those servers to another port first, or use a load balancer with dedicated addresses.`;
  return shared.length === 0 ? [] : [warn(text)];
}
