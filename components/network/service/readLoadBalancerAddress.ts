import { isIPv4 } from "node:net";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { getLookupOptions, type Scope } from "../../kubernetes";
import { CodedError } from "../../util";
import { createUnknownString } from "../../validation";

/** Status of a Service. All fields are absent until the cluster sets them. */
interface Status {
  readonly loadBalancer?: {
    readonly ingress?: readonly { readonly ip?: string; readonly hostname?: string }[];
  };
}

/** Returns the load balancer's first IPv4 address or, failing that, its first other address or hostname. */
export function selectIngressAddress({ loadBalancer }: Status = {}): string | undefined {
  const addresses = (loadBalancer?.ingress ?? []).flatMap(
    ({ ip, hostname }) => ip ?? hostname ?? [],
  );
  return addresses.find(isIPv4) ?? addresses[0];
}

/** Returns the load balancer address of the Services. They must share it, because hypervisors get only one. */
export function getLoadBalancerAddress(
  services: readonly k8s.core.v1.Service[],
  scope: Pick<Scope, "name" | "opts">,
): pulumi.Output<string> {
  const addresses = services.map((service, index) => {
    // Read the Service with `.get`, which Pulumi repeats on every run, because its address may change between updates.
    const readName = `${scope.name}${index === 0 ? "" : "-udp"}-address`;
    const lookup = k8s.core.v1.Service.get(readName, service.id, getLookupOptions(scope));
    const liveStatus: pulumi.Output<Status | undefined> = lookup.status;
    // Some load balancers withdraw the address while no pod is ready, so fall back to the address in the state.
    return pulumi
      .all([liveStatus, service.status, service.metadata.name])
      .apply(([live, recorded, name]) => ({
        name,
        address: selectIngressAddress(live) ?? selectIngressAddress(recorded),
      }));
  });
  return pulumi.all(addresses).apply(requireSharedAddress);
}

function requireSharedAddress(
  addresses: { name: string; address: string | undefined }[],
): pulumi.Output<string> {
  const [first, ...others] = addresses;
  const missing = addresses.find(({ address }) => address === undefined);
  // A Service that is changing to type LoadBalancer has no address yet, and a preview shows its current status.
  if (missing !== undefined && pulumi.runtime.isDryRun()) return createUnknownString();
  if (first?.address === undefined || missing !== undefined) {
    throw new CodedError(
      "LoadBalancerAddressMissing",
      `expose.type: "LoadBalancer" requires a load balancer, but none assigned an address to Service ${missing?.name ?? ""}. Install one (MetalLB, kube-vip or your cloud provider's), or use "NodePort" and set \`hostname\` and \`monitorAddress\`.`,
    );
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
