import { portNumber } from "../../daemons";
import { type Inputs, isSameAt, valueAt } from "../../validation";
import { type ExposeSettings, ServiceType } from "./expose";

const nodeSshEnds =
  "so the node's own SSH server can't be reached any more; have that listen on another port before";

/** Warnings that port 22 of the Service may cut off SSH to the nodes themselves. */
export function nodeSshWarnings({
  annotations,
  externalIPs,
  loadBalancerClass,
  nodePorts,
  type,
}: ExposeSettings): string[] {
  const isNamed = loadBalancerClass !== undefined || Object.keys(annotations).length > 0;
  const ssh = portNumber("ssh");
  return [
    type === ServiceType.LoadBalancer &&
      !isNamed &&
      `expose.type: "LoadBalancer" takes port ${ssh}. A load balancer that uses the addresses of the nodes, as that of k3s does, takes it from them, ${nodeSshEnds}, or install another load balancer, such as MetalLB.`,
    externalIPs.length > 0 &&
      `expose.externalIPs takes port ${ssh} of these addresses. If one of them is a node's, it takes it from that node, ${nodeSshEnds}, or give an address that no node has.`,
    nodePorts["ssh"] === ssh &&
      `expose.nodePorts.ssh: ${ssh} takes that port from every node, ${nodeSshEnds}.`,
  ].filter((warning) => warning !== false);
}

/** True if a Service is created, or is about to take ports of other addresses than before. */
export function takesPortsAnew({ oldInputs, newInputs }: Inputs): boolean {
  if (valueAt(oldInputs, ["spec"]) === undefined) return true;
  return ["type", "externalIPs"].some(
    (field) => isSameAt(["spec", field], oldInputs, newInputs) === false,
  );
}

const awsBalancer = "service.beta.kubernetes.io/aws-load-balancer";

/** A port of a Service as the API server has it. */
interface GivenPort {
  readonly port: number;
  readonly protocol?: string;
  readonly nodePort?: number;
}

/**
 * Reason why monitoring by UDP doesn't arrive through a load balancer of AWS. Its controller sends UDP and TCP of one
 * port to one node port. The API server gives both the same node port only if the Service is created with them.
 */
export function lostUdp(
  { loadBalancerClass }: Pick<ExposeSettings, "loadBalancerClass">,
  annotations: Readonly<Record<string, string>>,
  ports: readonly GivenPort[],
): string | undefined {
  const isAws =
    loadBalancerClass === "service.k8s.aws/nlb" ||
    ["external", "nlb-ip"].includes(annotations[`${awsBalancer}-type`] ?? "");
  const isByAddress =
    annotations[`${awsBalancer}-nlb-target-type`] === "ip" ||
    annotations[`${awsBalancer}-type`] === "nlb-ip";
  if (!isAws || isByAddress) return undefined;
  const udp = ports.find(({ protocol }) => protocol === "UDP");
  const tcp = ports.find(({ port, protocol }) => port === udp?.port && protocol !== "UDP");
  const nodePorts = [tcp?.nodePort, udp?.nodePort];
  if (nodePorts.includes(undefined) || nodePorts[0] === nodePorts[1]) return undefined;
  return (
    `expose.annotations: monitoring by UDP doesn't arrive, because AWS sends UDP and TCP of port ${String(udp?.port)} to one ` +
    `node port, and the Service has two (${nodePorts.join(" and ")}); add "${awsBalancer}-nlb-target-type": "ip".`
  );
}

const gkeAddresses = "networking.gke.io/load-balancer-ip-addresses";
const gkeBackendService = "cloud.google.com/l4-rbs";
const gkeKinds = ["networking.gke.io/load-balancer-type", "cloud.google.com/load-balancer-type"];

/** Warning if GKE ignores the address that is reserved for the Service. */
export function unreadAddress({
  annotations,
  loadBalancerClass,
}: Pick<ExposeSettings, "annotations" | "loadBalancerClass">): string[] {
  const isRead = loadBalancerClass !== undefined || annotations[gkeBackendService] !== undefined;
  const isInternal = gkeKinds.some((kind) => annotations[kind] !== undefined);
  if (annotations[gkeAddresses] === undefined || isRead || isInternal) return [];
  return [
    `expose.annotations: GKE before 1.37 reads "${gkeAddresses}" only with "${gkeBackendService}": "enabled" beside it, and when the Service is made; add that before the first \`up\`, or replace the Service.`,
  ];
}
