import { isIPv4 } from "node:net";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { getListeningPorts, type Port, type Protocol } from "../../daemons";
import {
  annotate,
  getClientSelector,
  getHeadlessName,
  getObjectAnnotations,
  buildObjectMetadata,
  type Scope,
  getSelectorLabels,
  skipAwait,
  waitFor,
} from "../../kubernetes";
import { isEngineAttached, isOfflineEvaluation } from "../../pulumiInternals";
import { getValue } from "../../util";
import { beforeChange, beforeUpdate, mergeHooks } from "../../validation";
import type { NetworkSettings } from "../settings";
import { hasIngressOrGateway, findPasswordlessAuth } from "../trustedProxy";
import { listAnnotationWarnings } from "./annotations";
import { addressKey, recordLastAssignment, removeAssignment } from "./assignment";
import { hasExternalIps, type ExposeSettings, ServiceLayout, ServiceType } from "./expose";
import { listExternalPorts } from "./externalPorts";
import { findAwsUdpWarning, listNodeSshWarnings, claimsNewAddresses } from "./loadBalancer";

type ServiceSpec = k8s.types.input.core.v1.ServiceSpec;
type ServicePort = k8s.types.input.core.v1.ServicePort;

/** Builds the spec of the external Service, with all ports or only those of one protocol. */
export function buildExternalServiceSpec(
  settings: NetworkSettings,
  protocol?: Protocol,
): ServiceSpec {
  const { expose } = settings;
  const { loadBalancerClass, loadBalancerSourceRanges, externalTrafficPolicy } = expose;
  const isProxyOnly = findPasswordlessAuth(settings) !== undefined && hasIngressOrGateway(settings);
  const ports = listExternalPorts(settings)
    .filter((port) => protocol === undefined || port.protocol === protocol)
    .filter(({ daemon }) => daemon !== "fireedge" || !isProxyOnly);
  return {
    type: expose.type,
    // Route to unready pods too, so that one unready daemon doesn't take down the ports of all the others.
    publishNotReadyAddresses: true,
    selector: getClientSelector(settings),
    ports: ports.map((port) => ({
      ...toServicePort(port, port.target),
      nodePort: getNodePort(port, expose),
    })),
    ipFamilies: selectIpFamilies(expose),
    externalIPs: hasExternalIps(expose) ? expose.externalIPs : undefined,
    loadBalancerClass,
    loadBalancerSourceRanges,
    externalTrafficPolicy,
  };
}

/** Selects IPv4 for a Service that requests an IPv4 address. In an IPv6-first cluster, it would be IPv6 only. */
function selectIpFamilies({ annotations, externalIPs }: ExposeSettings): ServiceSpec["ipFamilies"] {
  const requests = Object.entries(annotations).filter(([key]) => addressKey.test(key));
  const addresses = [externalIPs, ...requests.map(([, value]) => value)];
  const select = (values: readonly (string | string[])[]) =>
    values.flat().some(isIPv4) ? ["IPv4"] : undefined;
  return pulumi.unsecret(pulumi.output(addresses).apply(select));
}

/** Creates the Service that provides the pods' DNS names. Hosts and replicas must resolve unready pods too. */
export function createHeadlessService(
  scope: Scope,
  settings: NetworkSettings,
): k8s.core.v1.Service {
  const name = getHeadlessName(scope.name);
  const spec = {
    clusterIP: "None",
    publishNotReadyAddresses: true,
    selector: getSelectorLabels(settings),
    ports: getListeningPorts(settings).map((port) => toServicePort(port, port.number)),
  };
  return new k8s.core.v1.Service(
    name,
    { metadata: annotate(buildObjectMetadata(name, scope), skipAwait), spec },
    scope.opts,
  );
}

/** Creates the external Services. Their status holds the load balancer's address. */
export function createServices(scope: Scope, settings: NetworkSettings): k8s.core.v1.Service[] {
  const { name, opts } = scope;
  const { expose } = settings;
  const isLoadBalancer = expose.type === ServiceType.LoadBalancer;
  const sharedHooks = mergeHooks(opts.hooks, createRecordHook(scope, isLoadBalancer));
  const declared = { ...getObjectAnnotations(scope), ...expose.annotations };
  const annotations = isLoadBalancer ? addAwaitAnnotations(scope, declared) : declared;
  const protocols =
    expose.layout === ServiceLayout.Single ? [undefined] : (["TCP", "UDP"] as const);
  const services = protocols.map((protocol) => {
    const isUdp = protocol === "UDP";
    const service = isUdp ? `${name}-udp` : name;
    const metadata = { ...buildObjectMetadata(service, scope), annotations };
    const spec = buildExternalServiceSpec(settings, protocol);
    const hooks = isUdp ? sharedHooks : mergeHooks(sharedHooks, createNodeSshHook(settings));
    return new k8s.core.v1.Service(service, { metadata, spec }, { ...opts, hooks });
  });
  for (const { spec } of services) {
    pulumi.all([spec, declared]).apply(([{ ports }, resolved]) => {
      const warning = findAwsUdpWarning(expose, resolved, ports);
      if (warning !== undefined) void pulumi.log.warn(warning);
    });
  }
  if (isLoadBalancer) {
    pulumi.output(expose.annotations).apply((resolved) => {
      for (const warning of listAnnotationWarnings(resolved, settings.tls !== undefined)) {
        void pulumi.log.warn(warning);
      }
    });
  }
  return services;
}

/**
 * Adds the annotations that leave the wait to `AddressWatch`. If that can't read the cluster, the provider waits for any
 * address. It must not wait for endpoints, because the pod's configuration needs the address.
 */
function addAwaitAnnotations({ cluster }: Scope, declared: Scope["annotations"]) {
  const lacksAccess = async () =>
    (await cluster()) === undefined && isEngineAttached() && !(await isOfflineEvaluation());
  return {
    "pulumi.com/skipAwait": lacksAccess().then((lacks) => String(!lacks)),
    ...declared,
    ...waitFor("the load balancer's address", ".status.loadBalancer.ingress[0]"),
  };
}

function createRecordHook(
  { name, cluster }: Scope,
  isLoadBalancer: boolean,
): pulumi.ResourceHookBinding {
  return beforeUpdate(`${name}-records-its-address`, async ({ oldInputs, oldOutputs }) => {
    const wasLoadBalancer = getValue(oldInputs, "spec", "type") === ServiceType.LoadBalancer;
    const client = await cluster();
    if (client === undefined || !wasLoadBalancer || pulumi.runtime.isDryRun()) return;
    await (isLoadBalancer ? recordLastAssignment : removeAssignment)(client, oldOutputs);
  });
}

// Returns a hook that warns if a new or changed Service may shadow port 22 and cut off SSH access to the nodes.
function createNodeSshHook({ name, expose }: NetworkSettings): pulumi.ResourceHookBinding {
  const warnings = listNodeSshWarnings(expose);
  if (warnings.length === 0) return {};
  return beforeChange(`${name}-warns-of-ssh`, (inputs) => {
    if (claimsNewAddresses(inputs)) for (const warning of warnings) void pulumi.log.warn(warning);
  });
}

function toServicePort({ name, number, protocol }: Port, targetPort: number): ServicePort {
  return { name, port: number, targetPort, protocol };
}

function getNodePort(port: Port, { type, nodePorts }: ExposeSettings): number | undefined {
  const isMonitoring = port.monitoring === true && type === ServiceType.NodePort;
  return isMonitoring ? port.number : nodePorts[port.name];
}
