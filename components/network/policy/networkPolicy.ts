import { isIP } from "node:net";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { buildObjectMetadata, type Scope, getSelectorLabels } from "../../kubernetes";
import { getIfKnown } from "../../validation";
import type { EgressServer } from "../egressServer";
import { type ExternalPort, listExternalPorts } from "../service/externalPorts";
import type { NetworkSettings } from "../settings";
import { hasIngressOrGateway, findPasswordlessAuth } from "../trustedProxy";
import type { Access, AccessSettings } from "./access";
import { type AccessPeer, toIpBlockPeers, toNamespacePeer, toPolicyPeers } from "./peers";

type EgressRule = k8s.types.input.networking.v1.NetworkPolicyEgressRule;
type IngressRule = k8s.types.input.networking.v1.NetworkPolicyIngressRule;
type Peer = k8s.types.input.networking.v1.NetworkPolicyPeer;
type PolicyPort = k8s.types.input.networking.v1.NetworkPolicyPort;
type PolicySpec = k8s.types.input.networking.v1.NetworkPolicySpec;

/**
 * Builds the front-end's NetworkPolicy. Ingress is allowed from the configured ranges and from the front-end's pods and
 * Jobs. Egress is restricted only if `access.destinations` is set, in which case `servers` are allowed too.
 */
export function buildNetworkPolicySpec(
  settings: NetworkSettings,
  servers: pulumi.Input<readonly pulumi.Input<EgressServer>[]> = [],
): PolicySpec {
  // Select pods without the component label, so that the front-end's Jobs, which connect over SSH, match too.
  const { "app.kubernetes.io/component": _component, ...matchLabels } = getSelectorLabels(settings);
  const frontEndPods: Peer[] = [{ podSelector: { matchLabels } }];
  const spec = buildIngressPolicy(settings, [
    ...buildIngressRules(settings),
    { from: frontEndPods },
  ]);
  if (settings.access?.destinations === undefined) return spec;
  const egress = buildEgressRules(settings, servers);
  return {
    ...spec,
    policyTypes: ["Ingress", "Egress"],
    egress: egress.apply((rules) => [{ to: frontEndPods }, ...rules]),
  };
}

/** Allows `peers` (by default, all pods) to connect to additional ports. No-op without a NetworkPolicy. */
export function allowPeers(
  scope: Scope,
  access: AccessSettings | undefined,
  resource: string,
  peers: pulumi.Input<readonly AccessPeer[]> | undefined,
  ports: readonly string[],
): void {
  const rule = { from: toPolicyPeers(peers), ports: ports.map(toTcpPort) };
  createNetworkPolicy(scope, access, resource, buildIngressPolicy(scope, [rule]));
}

/** Creates a NetworkPolicy if `access.networkPolicy` is enabled. */
export function createNetworkPolicy(
  scope: Scope,
  access: AccessSettings | undefined,
  resource: string,
  spec: PolicySpec,
): void {
  if (access?.networkPolicy !== true) return;
  const metadata = buildObjectMetadata(resource, scope);
  new k8s.networking.v1.NetworkPolicy(resource, { metadata, spec }, scope.opts);
}

function buildIngressPolicy({ name }: Pick<Scope, "name">, ingress: IngressRule[]): PolicySpec {
  const podSelector = { matchLabels: getSelectorLabels({ name }) };
  return { podSelector, policyTypes: ["Ingress"], ingress };
}

function buildIngressRules(settings: NetworkSettings): IngressRule[] {
  const { hypervisorRanges, clientRanges, proxies = [] }: Access = settings.access ?? {};
  const filterPorts = (predicate: (port: ExternalPort) => boolean): PolicyPort[] =>
    listExternalPorts(settings)
      .filter(predicate)
      .map(({ target, protocol }) => ({ port: target, protocol }));
  // Allow hypervisors to reach the ports to which their transparent proxy forwards VM traffic.
  const forHypervisors = filterPorts(
    ({ audience, number }) =>
      audience === "hypervisors" || settings.tproxy.frontEndPorts.includes(number),
  );
  // A FireEdge that trusts its reverse proxy must be reachable only by that proxy.
  const isProxyOnly = findPasswordlessAuth(settings) !== undefined;
  const forClients = filterPorts(
    ({ audience, daemon }) => audience === "clients" && !(isProxyOnly && daemon === "fireedge"),
  );
  const sunstone = filterPorts(({ daemon }) => daemon === "fireedge");
  // With an Ingress or a Gateway, Sunstone has a dedicated Service and NetworkPolicy.
  const hasProxies = getIfKnown(proxies)?.length !== 0 && !hasIngressOrGateway(settings);
  return [
    { from: toIpBlockPeers(hypervisorRanges), ports: forHypervisors },
    { from: toIpBlockPeers(clientRanges), ports: forClients },
    ...(hasProxies ? [{ from: toPolicyPeers(proxies), ports: sunstone }] : []),
  ];
}

/** Builds the egress rules for the connections that a front-end always needs, and for `access.destinations`. */
function buildEgressRules(
  { access, replicas, clusterDomain }: NetworkSettings,
  servers: pulumi.Input<readonly pulumi.Input<EgressServer>[]>,
): pulumi.Output<EgressRule[]> {
  const { destinations = [], hypervisorRanges }: Access = access ?? {};
  return pulumi.output({ servers, destinations }).apply((resolved) => [
    { ports: dnsPorts.flatMap((port) => [{ port, protocol: "UDP" }, toTcpPort(port)]) },
    { to: toIpBlockPeers(hypervisorRanges), ports: hypervisorPorts },
    ...(replicas > 1 ? [{ ports: apiServerPorts }] : []),
    ...resolved.servers.flatMap((server) => buildServerRules(server, clusterDomain)),
    ...resolved.destinations.map(({ range, ports }) => ({
      to: toIpBlockPeers([range]),
      ports: ports?.map(toTcpPort),
    })),
  ]);
}

function toTcpPort(port: number | string): PolicyPort {
  return { port, protocol: "TCP" };
}

// A NetworkPolicy matches the pod port behind a Service. OpenShift's DNS pods listen on 5353.
const dnsPorts = [53, 5353];

// Drivers and consoles connect over SSH, and VM failover probes port 5900.
const hypervisorPorts = [22, 5900].map(toTcpPort);

// Replicas look up the leader in the API server. A NetworkPolicy matches the port behind the "kubernetes" Service,
// which is 8443 on minikube and vcluster, and 16443 on MicroK8s.
const apiServerPorts = [443, 6443, 8443, 16_443].map(toTcpPort);

// A NetworkPolicy can't match DNS names, so a named server's port is allowed at any address. For an in-cluster Service,
// the whole namespace is allowed, because the target port may differ.
function buildServerRules(
  { host, port, protocol = "TCP" }: EgressServer,
  clusterDomain: string,
): EgressRule[] {
  const bits = { 0: undefined, 4: 32, 6: 128 }[isIP(host)];
  const range = bits === undefined ? undefined : [`${host}/${bits}`];
  const namespace = findServiceNamespace(host, clusterDomain);
  return [
    { to: toIpBlockPeers(range), ports: [{ port, protocol }] },
    ...(namespace === undefined ? [] : [{ to: [toNamespacePeer(namespace)] }]),
  ];
}

function findServiceNamespace(host: string, clusterDomain: string): string | undefined {
  const [, namespace, svc, ...domain] = host.split(".");
  const isService = svc === "svc" && ["", clusterDomain].includes(domain.join("."));
  return isService ? namespace : undefined;
}
