import { isIPv4, isIPv6 } from "node:net";
import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { portNumber, daemonSettings } from "../daemons";
import { podDnsName, type Scope, serviceDnsName } from "../kubernetes";
import {
  auto,
  checkDeferredInput,
  getIfKnown,
  hostnameForm,
  proxyAddressRule,
} from "../validation";
import { isExternal, ServiceType } from "./service/expose";
import { balancerAddress } from "./service/loadBalancer";
import type { NetworkSettings } from "./settings";
import { onegateServicePort, proxiedOnegate, proxiedPorts } from "./tproxy";

/** Addresses of the front-end, and of its OneGate. */
export interface Addresses {
  /** HOSTNAME of oned.conf, or "auto". */
  readonly hostname: pulumi.Output<string>;
  /** MONITOR_ADDRESS of monitord.conf, or "auto". */
  readonly monitorAddress: pulumi.Output<string>;
  /** Address at which hypervisors find OneGate. */
  readonly onegateRemoteAddr: pulumi.Output<string>;
  /** Address at which virtual machines find OneGate; "" if there is none. */
  readonly onegateEndpoint: pulumi.Output<string>;
  /** DNS name in the cluster of the pod that leads. */
  readonly pod: pulumi.Output<string>;
  /** Address at which clients find the ports of the external Service. */
  readonly clientAddress: pulumi.Output<string>;
}

/** An address as a URL takes it: IPv6 in brackets. */
export function inUrl(address: string): string {
  return isIPv6(address) ? `[${address}]` : address;
}

/** Works out every address, the balancer's where the user left one out. */
export function resolveAddresses(
  scope: Pick<Scope, "name" | "opts">,
  settings: NetworkSettings,
  services: readonly k8s.core.v1.Service[],
): Addresses {
  const { expose, tproxy } = settings;
  const [externalIP] = expose.externalIPs;
  const balanced = expose.type === ServiceType.LoadBalancer;
  const given = externalIP === undefined ? undefined : pulumi.output(externalIP);
  const balancer = balanced ? balancerAddress(services, scope) : given;
  const inCluster = balancer ?? clusterAddress(settings, services);
  const service = serviceDnsName(settings);
  const isSingle = settings.replicas === 1;
  // A single pod has a name of its own, by which it is found before any Service leads there.
  const pod = isSingle ? podDnsName(settings) : service;
  // The sender of an SSH connection is one pod, or its node.
  const monitored = givenOr(settings.monitorAddress, () =>
    withDefault(inCluster, isSingle ? auto : service),
  );
  return {
    // A balancer with only IPv6 is fine for monitoring, but not for scp's `host:path`. Load balancers of local clusters
    // may report "localhost".
    hostname: givenOr(settings.hostname, () =>
      balancer === undefined
        ? withDefault(inCluster, pod)
        : checkDeferredInput("hostname", balancer, hostnameForm),
    ),
    monitorAddress: monitored,
    onegateRemoteAddr: pulumi.output(
      tproxy.onegateRemoteAddr ?? proxyTarget(settings, monitored, balancer),
    ),
    onegateEndpoint: givenOr(settings.onegateEndpoint, () => defaultEndpoint(settings, balancer)),
    pod,
    clientAddress: balancer ?? service,
  };
}

/**
 * The Service's address in the cluster, which nodes reach without its DNS: the way of hypervisors that are nodes. Undefined where
 * there is another way.
 */
function clusterAddress(
  { hypervisors = [], expose, hostname, monitorAddress }: NetworkSettings,
  [service]: readonly k8s.core.v1.Service[],
): pulumi.Output<string | undefined> | undefined {
  const isGiven = hostname !== undefined || monitorAddress !== undefined;
  if (getIfKnown(hypervisors)?.length === 0 || isExternal(expose) || isGiven) return undefined;
  // scp takes no IPv6, and a rehearsal has no cluster that gives an address.
  return service?.spec.clusterIP.apply((ip: string | undefined) =>
    ip !== undefined && isIPv4(ip) ? ip : undefined,
  );
}

function withDefault(
  address: pulumi.Output<string | undefined> | undefined,
  other: pulumi.Input<string>,
): pulumi.Output<string> {
  return pulumi.all([address, other]).apply(([found, instead]) => found ?? instead);
}

// An Output may turn out to be empty, and then counts as not given, as everywhere.
function givenOr(
  input: pulumi.Input<string> | undefined,
  byDefault: () => pulumi.Output<string>,
): pulumi.Output<string> {
  if (input === undefined) return byDefault();
  return pulumi.output(input).apply((value) => (value === "" ? byDefault() : pulumi.output(value)));
}

function proxyTarget(
  { tproxy }: NetworkSettings,
  monitored: pulumi.Output<string>,
  balancer: pulumi.Output<string> | undefined,
): pulumi.Output<string> {
  const target = pulumi
    .all([monitored, balancer ?? ""])
    .apply(([address, fallback]) => (address === auto || isIPv6(address) ? fallback : address));
  return tproxy.own.length > 0
    ? checkDeferredInput("tproxy.onegateRemoteAddr", target, proxyAddressRule)
    : target;
}

function defaultEndpoint(
  settings: NetworkSettings,
  balancer: pulumi.Output<string> | undefined,
): pulumi.Output<string> {
  const { services, tls, tproxy } = settings;
  if (proxiedPorts(tproxy).includes(onegateServicePort)) return pulumi.output(proxiedOnegate);
  if (!daemonSettings(services, "onegate").enabled) return pulumi.output("");
  if (balancer === undefined) return pulumi.output("");
  const scheme = tls === undefined ? "http" : "https";
  return balancer.apply((address) => `${scheme}://${inUrl(address)}:${portNumber("onegate")}`);
}
