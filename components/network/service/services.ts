import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { listeningPorts, type Port, type Protocol } from "../../daemons";
import {
  clientSelector,
  headlessName,
  objectAnnotations,
  objectMetadata,
  nonEmpty,
  type Scope,
  selectorLabels,
} from "../../kubernetes";
import { beforeChange } from "../../validation";
import type { NetworkSettings } from "../settings";
import { hasOwnProxy, trustedLogin } from "../trustedProxy";
import { type ExposeSettings, ServiceLayout, ServiceType } from "./expose";
import { externalPorts } from "./externalPorts";
import { lostUdp, nodeSshWarnings, takesPortsAnew } from "./warnings";

type ServiceSpec = k8s.types.input.core.v1.ServiceSpec;
type ServicePort = k8s.types.input.core.v1.ServicePort;

/** Spec of the external Service, with all ports or those of one protocol. */
export function externalServiceSpec(settings: NetworkSettings, protocol?: Protocol): ServiceSpec {
  const { expose } = settings;
  const { loadBalancerClass, loadBalancerSourceRanges, externalTrafficPolicy } = expose;
  const isClosed = trustedLogin(settings) !== undefined && hasOwnProxy(settings);
  const ports = externalPorts(settings)
    .filter((port) => protocol === undefined || port.protocol === protocol)
    .filter(({ daemon }) => daemon !== "fireedge" || !isClosed);
  return {
    type: expose.type,
    // Otherwise one daemon that isn't ready would close the ports of all: each port depends only on its own.
    publishNotReadyAddresses: true,
    selector: clientSelector(settings),
    ports: ports.map((port) => ({
      ...servicePort(port, port.target),
      nodePort: nodePort(port, expose),
    })),
    externalIPs: nonEmpty(expose.externalIPs),
    loadBalancerClass,
    loadBalancerSourceRanges,
    externalTrafficPolicy,
  };
}

/** Creates the Service that gives the pod its DNS name, ready or not: hosts and replicas must find it while it starts. */
export function createHeadlessService(
  scope: Scope,
  settings: NetworkSettings,
): k8s.core.v1.Service {
  const name = headlessName(scope.name);
  const spec = {
    clusterIP: "None",
    publishNotReadyAddresses: true,
    selector: selectorLabels(settings),
    ports: listeningPorts(settings).map((port) => servicePort(port, port.number)),
  };
  return new k8s.core.v1.Service(name, { metadata: objectMetadata(name, scope), spec }, scope.opts);
}

/** Creates the external Services; their status holds the balancer's address. */
export function createServices(scope: Scope, settings: NetworkSettings): k8s.core.v1.Service[] {
  const { name, opts } = scope;
  const { expose } = settings;
  const annotations = {
    ...objectAnnotations(scope),
    ...expose.annotations,
    // The pod's configuration needs the balancer's address, so the Service can't wait for the pod's endpoints.
    ...(expose.type === ServiceType.LoadBalancer && {
      "pulumi.com/waitFor": "jsonpath={.status.loadBalancer.ingress[0]}",
    }),
  };
  const protocols =
    expose.layout === ServiceLayout.Single ? [undefined] : (["TCP", "UDP"] as const);
  const services = protocols.map((protocol) => {
    const isSecond = protocol === "UDP";
    const service = isSecond ? `${name}-udp` : name;
    const metadata = { ...objectMetadata(service, scope), annotations };
    const spec = externalServiceSpec(settings, protocol);
    const hooks = isSecond ? opts.hooks : { ...opts.hooks, ...nodeSshHook(settings) };
    return new k8s.core.v1.Service(service, { metadata, spec }, { ...opts, hooks });
  });
  for (const { spec } of services) {
    pulumi.all([spec, annotations]).apply(([{ ports }, known]) => {
      const warning = lostUdp(expose, known, ports);
      if (warning !== undefined) void pulumi.log.warn(warning);
    });
  }
  return services;
}

// This warning comes only once, since most load balancers have addresses of their own.
function nodeSshHook({ name, expose }: NetworkSettings): pulumi.ResourceHookBinding {
  const warnings = nodeSshWarnings(expose);
  if (warnings.length === 0) return {};
  return beforeChange(`${name}-warns-of-ssh`, (inputs) => {
    if (takesPortsAnew(inputs)) for (const warning of warnings) void pulumi.log.warn(warning);
  });
}

function servicePort({ name, number, protocol }: Port, targetPort: number): ServicePort {
  return { name, port: number, targetPort, protocol };
}

function nodePort(port: Port, { type, nodePorts }: ExposeSettings): number | undefined {
  const isMonitoring = port.monitoring === true && type === ServiceType.NodePort;
  return isMonitoring ? port.number : nodePorts[port.name];
}
