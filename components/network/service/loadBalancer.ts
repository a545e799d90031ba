import { isIPv4 } from "node:net";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { lookupOptions, type Scope } from "../../kubernetes";
import { unknownText } from "../../validation";

/** Status of a Service. All fields are missing until the cluster has filled it. */
interface Status {
  readonly loadBalancer?: {
    readonly ingress?: readonly { readonly ip?: string; readonly hostname?: string }[];
  };
}

/** The first IPv4 address that a balancer has, else its first other address or name. */
export function chosenAddress({ loadBalancer }: Status = {}): string | undefined {
  const all = (loadBalancer?.ingress ?? []).flatMap(({ ip, hostname }) => ip ?? hostname ?? []);
  return all.find(isIPv4) ?? all[0];
}

/** The address that a load balancer gave to the Services, which must be one: hypervisors are told a single one. */
export function balancerAddress(
  services: readonly k8s.core.v1.Service[],
  scope: Pick<Scope, "name" | "opts">,
): pulumi.Output<string> {
  const addresses = services.map((service, index) => {
    // The balancer may change the address. Pulumi reads a resource anew that the program looks up.
    const readName = `${scope.name}${index === 0 ? "" : "-udp"}-address`;
    const found: pulumi.Output<Status | undefined> = k8s.core.v1.Service.get(
      readName,
      service.id,
      lookupOptions(scope),
    ).status;
    return (
      pulumi
        .all([found, service.status, service.metadata.name])
        // Some balancers take the address back while no pod is ready, and then this `up` is to make one ready.
        .apply(([current, made, name]) => ({
          name,
          address: chosenAddress(current) ?? chosenAddress(made),
        }))
    );
  });
  return pulumi.all(addresses).apply(oneAddress);
}

function oneAddress(
  addresses: { name: string; address: string | undefined }[],
): pulumi.Output<string> {
  const [first, ...others] = addresses;
  const missing = addresses.find(({ address }) => address === undefined);
  // A Service that is about to become a LoadBalancer has no address yet, and the preview shows its status as it is.
  if (missing !== undefined && pulumi.runtime.isDryRun()) return unknownText();
  if (first?.address === undefined || missing !== undefined) {
    throw new Error(
      `expose.type: "LoadBalancer" needs a load balancer, and the Service ${missing?.name ?? ""} got no address from one; install one (MetalLB, kube-vip, a cloud's), or set hostname and monitorAddress and use "NodePort".`,
    );
  }
  const other = others.find(({ address }) => address !== first.address);
  if (other !== undefined) {
    throw new Error(
      `expose.layout: "split" needs one address for both Services, and ${first.name} has ${first.address}, ${other.name} ${other.address ?? "none"}; ask your load balancer for a shared one in expose.annotations.`,
    );
  }
  return pulumi.output(first.address);
}
