import { isIP } from "node:net";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { objectMetadata, type Scope, selectorLabels } from "../../kubernetes";
import { getIfKnown } from "../../validation";
import { type ExternalPort, externalPorts } from "../service/externalPorts";
import type { NetworkSettings } from "../settings";
import { hasOwnProxy, trustedLogin } from "../trustedProxy";
import type { Access, AccessSettings } from "./access";
import type { Server } from "./destinations";
import { type AccessPeer, machinesIn, podsOf, policyPeers } from "./peers";

type EgressRule = k8s.types.input.networking.v1.NetworkPolicyEgressRule;
type IngressRule = k8s.types.input.networking.v1.NetworkPolicyIngressRule;
type Peer = k8s.types.input.networking.v1.NetworkPolicyPeer;
type PolicyPort = k8s.types.input.networking.v1.NetworkPolicyPort;
type PolicySpec = k8s.types.input.networking.v1.NetworkPolicySpec;

/**
 * Spec of the NetworkPolicy. The front-end's pods can be reached from the given ranges, from each other and from their
 * Jobs. Outgoing connections are open unless destinations are declared; the servers in other settings are then added.
 */
export function policySpec(
  settings: NetworkSettings,
  servers: pulumi.Input<readonly pulumi.Input<Server>[]> = [],
): PolicySpec {
  // Jobs have another component, and come in by SSH.
  const { "app.kubernetes.io/component": _component, ...matchLabels } = selectorLabels(settings);
  const own: Peer[] = [{ podSelector: { matchLabels } }];
  const spec = podPolicy(settings, [...ingressRules(settings), { from: own }]);
  if (settings.access?.destinations === undefined) return spec;
  const egress = egressRules(settings, servers);
  return {
    ...spec,
    policyTypes: ["Ingress", "Egress"],
    egress: egress.apply((rules) => [{ to: own }, ...rules]),
  };
}

/** Opens further ports of the pods to these peers, or to the cluster, where a policy would close them. */
export function allowPeers(
  scope: Scope,
  access: AccessSettings | undefined,
  resource: string,
  peers: pulumi.Input<readonly AccessPeer[]> | undefined,
  ports: readonly string[],
): void {
  const rule = {
    from: policyPeers(peers),
    ports: ports.map((port) => ({ port, protocol: "TCP" })),
  };
  createPolicy(scope, access, resource, podPolicy(scope, [rule]));
}

/** Creates a policy, if they are asked for. */
export function createPolicy(
  scope: Scope,
  access: AccessSettings | undefined,
  resource: string,
  spec: PolicySpec,
): void {
  if (access?.networkPolicy !== true) return;
  const metadata = objectMetadata(resource, scope);
  new k8s.networking.v1.NetworkPolicy(resource, { metadata, spec }, scope.opts);
}

function podPolicy({ name }: Pick<Scope, "name">, ingress: IngressRule[]): PolicySpec {
  return {
    podSelector: { matchLabels: selectorLabels({ name }) },
    policyTypes: ["Ingress"],
    ingress,
  };
}

function ingressRules(settings: NetworkSettings): IngressRule[] {
  const { hypervisorRanges, clientRanges, proxies = [] }: Access = settings.access ?? {};
  const portsThat = (fit: (port: ExternalPort) => boolean): PolicyPort[] =>
    externalPorts(settings)
      .filter(fit)
      .map(({ target, protocol }) => ({ port: target, protocol }));
  // Hypervisors forward what virtual machines say to the ports that are proxied.
  const forHypervisors = portsThat(
    ({ audience, number }) => audience === "hypervisors" || settings.tproxy.own.includes(number),
  );
  // A FireEdge that believes its proxy is for that only.
  const isClosed = trustedLogin(settings) !== undefined;
  const forClients = portsThat(
    ({ audience, daemon }) => audience === "clients" && !(isClosed && daemon === "fireedge"),
  );
  const sunstone = portsThat(({ daemon }) => daemon === "fireedge");
  // With an Ingress or a Gateway, Sunstone has a Service and a policy of its own.
  const hasProxies = getIfKnown(proxies)?.length !== 0 && !hasOwnProxy(settings);
  return [
    { from: machinesIn(hypervisorRanges), ports: forHypervisors },
    { from: machinesIn(clientRanges), ports: forClients },
    ...(hasProxies ? [{ from: policyPeers(proxies), ports: sunstone }] : []),
  ];
}

/** Rules for the connections that a front-end always needs, and for the declared destinations. */
function egressRules(
  { access, replicas, clusterDomain }: NetworkSettings,
  servers: pulumi.Input<readonly pulumi.Input<Server>[]>,
): pulumi.Output<EgressRule[]> {
  const { destinations = [], hypervisorRanges }: Access = access ?? {};
  return pulumi.output({ servers, destinations }).apply((known) => [
    { ports: dnsPorts.flatMap((port) => [{ port, protocol: "UDP" }, tcp(port)]) },
    { to: machinesIn(hypervisorRanges), ports: hypervisorPorts },
    ...(replicas > 1 ? [{ ports: apiServerPorts }] : []),
    ...known.servers.flatMap((server) => toServer(server, clusterDomain)),
    ...known.destinations.map(({ range, ports }) => ({
      to: machinesIn([range]),
      ports: ports?.map(tcp),
    })),
  ]);
}

function tcp(port: number): PolicyPort {
  return { port, protocol: "TCP" };
}

// A policy judges by the port of the pod behind a Service. The DNS pods of OpenShift listen on 5353.
const dnsPorts = [53, 5353];

// Drivers go by SSH, and guacd to the consoles: from 5900 on, each virtual machine has the port of its number.
const hypervisorPorts = [tcp(22), { ...tcp(5900), endPort: 65_535 }];

// Pods ask the API server who leads. A policy judges by the port behind the Service "kubernetes": minikube and vcluster have
// 8443, MicroK8s has 16443.
const apiServerPorts = [443, 6443, 8443, 16_443].map(tcp);

// A policy knows only addresses, so a server with a name may be anywhere, at its port. Behind a Service of the cluster the
// pods may listen on another one.
function toServer({ host, port, protocol = "TCP" }: Server, clusterDomain: string): EgressRule[] {
  const bits = { 0: undefined, 4: 32, 6: 128 }[isIP(host)];
  const range = bits === undefined ? undefined : [`${host}/${bits}`];
  const namespace = serviceNamespace(host, clusterDomain);
  return [
    { to: machinesIn(range), ports: [{ port, protocol }] },
    ...(namespace === undefined ? [] : [{ to: [podsOf(namespace)] }]),
  ];
}

function serviceNamespace(host: string, clusterDomain: string): string | undefined {
  const [, namespace, svc, ...domain] = host.split(".");
  const isService = svc === "svc" && ["", clusterDomain].includes(domain.join("."));
  return isService ? namespace : undefined;
}
