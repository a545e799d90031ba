// Warnings about addresses and ports that hosts or VMs are told, but that the Services and policies don't admit. None is an
// error, because the user's own forwarder can make each of them work.
import { isIP } from "node:net";
import type * as pulumi from "@pulumi/pulumi";
import { getListeningPorts, portTable } from "../daemons";
import { auto, createCidrMatcher, formatViolation, getIfKnown, isCidr } from "../validation";
import { parseServerUrl } from "./egressServer";
import { isInternalName } from "./hostname";
import { hasExternalAddress, isExternal, ServiceType } from "./service/expose";
import { listExternalPorts, listLoopbackDaemons } from "./service/externalPorts";
import type { NetworkSettings } from "./settings";
import { listProxiedPorts, onegateServicePort, proxiedOnegateUrl, proxyAddress } from "./tproxy";

/** A connection to a port of the front-end. */
interface Route {
  /** The input that asks for the connection. */
  readonly input: string;
  readonly port: number;
  /** Whether the client uses TLS, if that is known. */
  readonly isSecure?: boolean | undefined;
  /** True if the hosts' proxy connects, as opposed to the VMs themselves. */
  readonly isProxied: boolean;
}

/** Lists where `hostname`, `monitorAddress` and `tproxy` contradict `expose`, `access`, `tls` or `services`. */
export function listAddressContradictions(settings: NetworkSettings): string[] {
  return [
    ...listInternalNames(settings),
    checkAutomaticHostname(settings),
    checkAutomaticMonitorAddress(settings),
    checkSourceRanges(settings),
    checkGuestRoute(settings),
    ...listRoutes(settings).map((route) => checkRoute(route, settings)),
  ].filter((warning) => warning !== undefined);
}

function listInternalNames({ expose, clusterDomain, monitorAddress, tproxy }: NetworkSettings) {
  if (!isExternal(expose)) return [];
  const addresses = [
    ["monitorAddress", monitorAddress] as const,
    [
      "tproxy.onegateRemoteAddr",
      tproxy.frontEndPorts.length > 0 && tproxy.onegateRemoteAddr,
    ] as const,
    ...tproxy.entries.map(
      ({ remoteAddr }, index) => [`tproxy.entries[${index}].remoteAddr`, remoteAddr] as const,
    ),
  ];
  const violation =
    "is an in-cluster DNS name, which external hosts can't resolve. Use an address that they can reach.";
  return addresses
    .filter(([, address]) => isInternalName(address, clusterDomain))
    .map(([input, address]) => formatViolation(input, address, violation));
}

function checkAutomaticHostname({ hostname, expose }: NetworkSettings): string | undefined {
  if (hostname !== auto || !isExternal(expose) || expose.hostNetwork) return undefined;
  const violation =
    "stands for the pod's in-cluster DNS name, which external hosts can't resolve to copy images. Use a name that they can resolve, or omit it if there is a load balancer.";
  return formatViolation("hostname", hostname, violation);
}

function checkAutomaticMonitorAddress(settings: NetworkSettings): string | undefined {
  const { monitorAddress, monitorPort, expose, replicas } = settings;
  const isOnNodes = expose.hostNetwork || expose.type === ServiceType.NodePort;
  if (monitorAddress === auto && hasExternalAddress(expose) && !isOnNodes) {
    const violation = `makes hosts report to the source address of the front-end's SSH connections. That is usually a node, which doesn't listen on port ${monitorPort}. Omit it to use the Service's address.`;
    return formatViolation("monitorAddress", monitorAddress, violation);
  }
  if (monitorAddress === undefined && !hasExternalAddress(expose) && isOnNodes && replicas > 1) {
    return "monitorAddress is unset, and with several replicas defaults to an in-cluster DNS name, which external hosts can't resolve. Set it to an address that leads to the leader.";
  }
  return undefined;
}

// OpenNebula's contextualization adds a route only to the host of a link-local OneGate URL.
function checkGuestRoute({ tproxy, onegateEndpoint }: NetworkSettings): string | undefined {
  const ports = listProxiedPorts(tproxy);
  if (ports.length === 0) return undefined;
  if (onegateEndpoint === undefined) {
    if (ports.includes(onegateServicePort)) return undefined;
  } else {
    const url = getIfKnown(onegateEndpoint);
    if (url === undefined || !URL.canParse(url)) return undefined;
    if (parseServerUrl(url).host === proxyAddress) return undefined;
  }
  return `tproxy forwards port ${ports.join(", ")}, but guests get no route to ${proxyAddress}, because their OneGate URL isn't the proxy's. Forward OneGate too and omit \`onegateEndpoint\`, or add the route in each guest.`;
}

function checkSourceRanges(settings: NetworkSettings): string | undefined {
  const blocked = formatExcludedHosts(settings, settings.expose.loadBalancerSourceRanges);
  if (blocked === undefined) return undefined;
  return `expose.loadBalancerSourceRanges excludes the hosts (${blocked}), so they can't copy images or send monitoring data. Add their range, unless NAT gives them one of the listed addresses.`;
}

/** Returns the first host addresses or ranges that overlap none of the `allowed` ranges, if those are known. */
function formatExcludedHosts(
  { access, hypervisors }: NetworkSettings,
  allowed: pulumi.Input<pulumi.Input<string>[]> | undefined,
): string | undefined {
  const ranges = getIfKnown(allowed);
  if (!ranges?.length || !ranges.every(isKnownRange)) return undefined;
  const isAllowed = createCidrMatcher(ranges);
  const getStart = (range: string): string => range.split("/")[0] ?? "";
  const isExcluded = (source: string): boolean =>
    isCidr(source)
      ? !isAllowed(getStart(source)) && !ranges.map(getStart).some(createCidrMatcher([source]))
      : isIP(source) !== 0 && !isAllowed(source);
  const declared = getIfKnown(hypervisors)?.map(({ name, address = name }) => address);
  const sources = getIfKnown(access?.hypervisorRanges ?? declared) ?? [];
  const excluded = sources.filter((source) => typeof source === "string").filter(isExcluded);
  return excluded.length === 0 ? undefined : excluded.slice(0, 5).join(", ");
}

function isKnownRange(range: pulumi.Input<string>): range is string {
  return typeof range === "string" && isCidr(range);
}

function listRoutes(settings: NetworkSettings): Route[] {
  const { tproxy, onegateEndpoint = proxiedOnegateUrl } = settings;
  const url = getIfKnown(onegateEndpoint) ?? "";
  const endpoint = URL.canParse(url)
    ? { ...parseServerUrl(url), isSecure: /^https:/i.test(url) }
    : undefined;
  const toProxiedRoute = (input: string, servicePort: number, port: number): Route => {
    const isOnegate = endpoint?.host === proxyAddress && endpoint.port === servicePort;
    return { input, port, isProxied: true, isSecure: isOnegate ? endpoint.isSecure : undefined };
  };
  return [
    ...tproxy.frontEndPorts.map((port) => toProxiedRoute("tproxy", port, port)),
    ...tproxy.entries.flatMap(({ servicePort, remoteAddr, remotePort }, index) =>
      isFrontEndAddress(remoteAddr, settings)
        ? toProxiedRoute(`tproxy.entries[${index}]`, servicePort, remotePort)
        : [],
    ),
    ...(endpoint && isFrontEndAddress(endpoint.host, settings)
      ? [{ ...endpoint, input: "onegateEndpoint", isProxied: false }]
      : []),
  ];
}

function isFrontEndAddress(address: pulumi.Input<string>, settings: NetworkSettings): boolean {
  const { hostname, monitorAddress, tproxy, expose } = settings;
  // An annotation with this value requests the address from the load balancer.
  const exposed = [...(getIfKnown(expose.externalIPs) ?? []), ...Object.values(expose.annotations)];
  return [hostname, monitorAddress, tproxy.onegateRemoteAddr, ...exposed].includes(address);
}

/** Lists the TCP ports as a client outside the cluster sees them. */
function listReachablePorts(settings: NetworkSettings) {
  const { expose } = settings;
  const servicePorts = listExternalPorts(settings);
  const nodePorts = servicePorts.map((port) => ({
    ...port,
    number: port.monitoring === true ? port.number : expose.nodePorts[port.name],
  }));
  const hostPorts = getListeningPorts(settings)
    .filter(({ daemon }) => !listLoopbackDaemons(settings).includes(daemon))
    .map((port) => ({ ...port, isSecure: port.secures !== undefined }));
  return [
    ...(hasExternalAddress(expose) || !isExternal(expose) ? servicePorts : []),
    ...(expose.type === ServiceType.NodePort ? nodePorts : []),
    ...(expose.hostNetwork ? hostPorts : []),
  ];
}

function checkRoute(route: Route, settings: NetworkSettings): string | undefined {
  const { access, tproxy } = settings;
  const subject = `${route.input} leads VMs to port ${route.port} of the front-end`;
  const port = listReachablePorts(settings).find(({ number }) => number === route.port);
  if (port === undefined) {
    const reason = explainClosedPort(route, settings);
    return reason && `${subject}, ${reason}`;
  }
  if (route.isSecure === true && !port.isSecure) {
    return `${subject}, which doesn't use TLS, but \`onegateEndpoint\` is an https URL. Use an http URL, unless your own proxy terminates TLS.`;
  }
  const isForHosts = port.audience === "hypervisors" || tproxy.frontEndPorts.includes(route.port);
  if (!route.isProxied || isForHosts || access?.networkPolicy !== true) return undefined;
  const blocked = formatExcludedHosts(settings, access.clientRanges);
  if (blocked === undefined) return undefined;
  return `${subject}, but \`access.clientRanges\` excludes the hosts (${blocked}), from which the proxy connects. Add their range.`;
}

/** Returns why a port is closed. Undefined for a port that the front-end never has, which is another server's. */
function explainClosedPort({ input, port }: Route, settings: NetworkSettings): string | undefined {
  const known = portTable.find(({ number }) => number === port);
  if (known === undefined) return undefined;
  if (!listExternalPorts(settings).some(({ number }) => number === port)) {
    return `but with these \`services\` and \`tls\`, the port "${known.name}" isn't exposed. Enable it, or use another port.`;
  }
  if (settings.expose.hostNetwork) {
    return "but with TLS and `expose.hostNetwork`, only the TLS port is open. Add 10000 to the port.";
  }
  const nodePort = settings.expose.nodePorts[known.name];
  const entry = `add a \`tproxy.entries\` item for it${known.name === "onegate" ? ", with `tproxy.onegate: false`" : ""}`;
  return `but expose.type "NodePort" has it on ${nodePort === undefined ? "a random node port" : `node port ${nodePort}`}. Forward port ${port} to the node port, or ${input === "tproxy" ? entry : "use the node port"}.`;
}
