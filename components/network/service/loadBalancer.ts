import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { getPortNumber } from "../../daemons";
import { getLookupOptions, type Scope } from "../../kubernetes";
import { createUnknownString } from "../../pulumiInternals";
import { CodedError, getArray, getValue } from "../../util";
import { type HookInputs, isSameAt } from "../../validation";
import { AddressWatch, createMissingAddressError } from "./addressWatch";
import { addressKey, selectIngressAddress } from "./assignment";
import { type ExposeSettings, hasExternalIps, ServiceType } from "./expose";

/** Returns the load balancer address of the Services. They must share it, because hypervisors get only one. */
export function getLoadBalancerAddress(
  services: readonly k8s.core.v1.Service[],
  scope: Pick<Scope, "cluster" | "name" | "opts">,
): pulumi.Output<string> {
  const addresses = services.map((service, index) => {
    // Pulumi repeats this read on every run. It provides the address if the component can't read the cluster.
    const readName = `${scope.name}${index === 0 ? "" : "-udp"}-address`;
    const lookup = k8s.core.v1.Service.get(readName, service.id, getLookupOptions(scope));
    return pulumi
      .all([lookup.status, service.status, service.metadata])
      .apply(async ([live, status, metadata]) => {
        const { name } = metadata;
        const cluster = await scope.cluster();
        if (cluster === undefined) {
          // Some load balancers withdraw the address while no pod is ready, so fall back to the address in the state.
          const address =
            selectIngressAddress({ status: live }) ?? selectIngressAddress({ status });
          return { name, address };
        }
        const watch = new AddressWatch(cluster, { metadata });
        return {
          name,
          address: await (pulumi.runtime.isDryRun() ? watch.predict() : watch.wait()),
        };
      });
  });
  return pulumi.all(addresses).apply(requireSharedAddress);
}

function requireSharedAddress(
  addresses: { name: string; address: string | undefined }[],
): pulumi.Output<string> {
  const [first, ...others] = addresses;
  const missing = addresses.find(({ address }) => address === undefined);
  // A preview can't know the address of a Service that moves, or changes to type LoadBalancer.
  if (missing !== undefined && pulumi.runtime.isDryRun()) return createUnknownString();
  if (first?.address === undefined || missing !== undefined) {
    throw createMissingAddressError(missing?.name ?? "");
  }
  const other = others.find(({ address }) => address !== first.address);
  if (other !== undefined) {
    throw new CodedError(
      "LoadBalancerAddressMismatch",
      `expose.layout: "split" requires one address for both Services, but ${first.name} has ${first.address} and ${other.name} has ${other.address ?? "none"}. Request a shared address from your load balancer with \`expose.annotations\`.`,
    );
  }
  return pulumi.output(first.address);
}

const lockoutHint =
  "which makes the node's SSH server unreachable. Move that server to another port first";

/** Lists warnings for settings with which the Service's port 22 may cut off SSH access to the nodes. */
export function listNodeSshWarnings(expose: ExposeSettings): string[] {
  const { loadBalancerClass, nodePorts, type } = expose;
  const ssh = getPortNumber("ssh");
  return [
    type === ServiceType.LoadBalancer &&
      // Annotations select no load balancer: k3s serves every Service without a class, also beside MetalLB.
      loadBalancerClass === undefined &&
      `expose.type: "LoadBalancer" uses port ${ssh}. A load balancer that uses node addresses, like the one in k3s, takes over that port, ${lockoutHint}, or replace that load balancer. MetalLB and cloud load balancers don't have this problem.`,
    hasExternalIps(expose) &&
      `expose.externalIPs uses port ${ssh} of these addresses. If an address belongs to a node, the Service takes over that port, ${lockoutHint}, or use an address that no node has.`,
    nodePorts["ssh"] === ssh &&
      `expose.nodePorts.ssh: ${ssh} takes over that port on every node, ${lockoutHint}.`,
  ].filter((warning) => warning !== false);
}

/** Returns true if a Service is being created, or if its type or external IPs change. */
export function claimsNewAddresses({ oldInputs, newInputs }: HookInputs): boolean {
  if (getValue(oldInputs, "spec") === undefined) return true;
  return ["type", "externalIPs"].some(
    (field) => isSameAt(["spec", field], oldInputs, newInputs) === false,
  );
}

/** Returns true if an update may take a load balancer address or an external IP from a Service. */
export function mayReleaseAddress({ oldInputs, newInputs }: HookInputs): boolean {
  const isChanged = (...path: string[]) => isSameAt(path, oldInputs, newInputs) !== true;
  const kept = getArray(newInputs, "spec", "externalIPs");
  if (getArray(oldInputs, "spec", "externalIPs").some((ip) => !kept.includes(ip))) return true;
  if (getValue(oldInputs, "spec", "type") !== ServiceType.LoadBalancer) return false;
  const keys = [oldInputs, newInputs].flatMap((inputs) =>
    Object.keys(getValue(inputs, "metadata", "annotations") ?? {}),
  );
  return (
    isChanged("spec", "type") ||
    keys.some((key) => addressKey.test(key) && isChanged("metadata", "annotations", key))
  );
}

const awsPrefix = "service.beta.kubernetes.io/aws-load-balancer";

type LivePort = pulumi.Unwrap<k8s.types.input.core.v1.ServicePort>;

/**
 * Returns a warning if an AWS load balancer would drop UDP monitoring traffic. Its controller sends TCP and UDP of a
 * port to one node port, but the API server assigns the same node port to both only when it creates the Service.
 */
export function findAwsUdpWarning(
  { loadBalancerClass }: Pick<ExposeSettings, "loadBalancerClass">,
  annotations: Readonly<Record<string, string>>,
  ports: readonly LivePort[],
): string | undefined {
  const isAws =
    loadBalancerClass === "service.k8s.aws/nlb" ||
    ["external", "nlb-ip"].includes(annotations[`${awsPrefix}-type`] ?? "");
  const hasIpTargets =
    annotations[`${awsPrefix}-nlb-target-type`] === "ip" ||
    annotations[`${awsPrefix}-type`] === "nlb-ip";
  if (!isAws || hasIpTargets) return undefined;
  const udp = ports.find(({ protocol }) => protocol === "UDP");
  const tcp = ports.find(({ port, protocol }) => port === udp?.port && protocol !== "UDP");
  const nodePorts = [tcp?.nodePort, udp?.nodePort];
  if (nodePorts.includes(undefined) || nodePorts[0] === nodePorts[1]) return undefined;
  return (
    `expose.annotations: UDP monitoring traffic is lost, because AWS sends UDP and TCP of port ${String(udp?.port)} to one ` +
    `node port, but the Service has two (${nodePorts.join(" and ")}). Add "${awsPrefix}-nlb-target-type": "ip".`
  );
}

const gkeAddresses = "networking.gke.io/load-balancer-ip-addresses";
const gkeBackendService = "cloud.google.com/l4-rbs";
const gkeTypeKeys = ["networking.gke.io/load-balancer-type", "cloud.google.com/load-balancer-type"];

/** Warns if GKE would ignore the static IP address that is reserved for the Service. */
export function listGkeAddressWarnings({
  annotations,
  loadBalancerClass,
}: Pick<ExposeSettings, "annotations" | "loadBalancerClass">): string[] {
  const isHonored = loadBalancerClass !== undefined || annotations[gkeBackendService] !== undefined;
  const isInternal = gkeTypeKeys.some((key) => annotations[key] !== undefined);
  if (annotations[gkeAddresses] === undefined || isHonored || isInternal) return [];
  return [
    `expose.annotations: GKE before 1.37 ignores "${gkeAddresses}" unless the Service is created with "${gkeBackendService}": "enabled". Add that annotation before the first \`up\`, or replace the Service.`,
  ];
}
