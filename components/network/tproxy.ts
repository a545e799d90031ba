import { isIPv6 } from "node:net";
import type * as pulumi from "@pulumi/pulumi";
import {
  type DaemonSettings,
  getDaemonSettings,
  getPortNumber,
  listEnabledDaemons,
  type Services,
} from "../daemons";
import {
  auto,
  checkFields,
  onegateHostRule,
  portRule,
  type Problems,
  proxiedAddressRule,
  proxyAddressRule,
  type Rule,
  urlRule,
  virtualNetworkRule,
  type WithDefaults,
} from "../validation";
import { parseServerUrl } from "./egressServer";
import { type ExposeSettings, hasExternalAddress } from "./service/expose";

/** A port that VMs connect to at 169.254.16.9, and the target that the hypervisor's proxy forwards it to. */
export interface ProxiedService {
  /**
   * Port that VMs connect to at 169.254.16.9. Sets `:service_port` of the `:tproxy` entry in OpenNebulaNetwork.conf.
   */
  servicePort: number;
  /**
   * Target IPv4 address, or a DNS name that the hypervisor resolves to one. The target may be the hypervisor itself.
   * Sets `:remote_addr` of the `:tproxy` entry in OpenNebulaNetwork.conf.
   */
  remoteAddr: pulumi.Input<string>;
  /** Target port. Sets `:remote_port` of the `:tproxy` entry in OpenNebulaNetwork.conf. */
  remotePort: number;
  /**
   * Names (spaces are allowed) or IDs of the virtual networks that get this service. Sets `:networks` of the `:tproxy`
   * entry in OpenNebulaNetwork.conf. Default: all networks.
   */
  networks?: pulumi.Input<string[]>;
}

/** The hypervisors' transparent proxy. Sets `:tproxy` in /var/lib/one/remotes/etc/vnm/OpenNebulaNetwork.conf. */
export interface TransparentProxy {
  /** Enable the proxy for OneGate (port 5030, on all virtual networks) and for `entries`. Default: false. */
  enabled?: boolean;
  /** Forward port 5030 to this front-end's OneGate. If false, `entries` may use that port. Default: true. */
  onegate?: boolean;
  /**
   * IPv4 address or DNS name at which hypervisors reach OneGate. Sets `:remote_addr` of the `:tproxy` entry for port
   * 5030. Default: `monitorAddress` unless that is "auto" or IPv6, otherwise the load balancer's address.
   */
  onegateRemoteAddr?: pulumi.Input<string>;
  /** Additional services to proxy, each with a unique `servicePort`. Requires `enabled`. Default: none. */
  entries?: ProxiedService[];
}

export interface TransparentProxySettings extends WithDefaults<
  TransparentProxy,
  "enabled" | "onegate" | "entries"
> {
  /** Ports that the proxy forwards to this front-end. */
  readonly frontEndPorts: readonly number[];
}

/** Link-local address at which the hypervisors' proxy accepts connections from VMs. */
export const proxyAddress = "169.254.16.9";

/** Port at which VMs connect to OneGate. */
export const onegateServicePort = getPortNumber("onegate");

/** OneGate URL for VMs that use the proxy. */
export const proxiedOnegateUrl = `http://${proxyAddress}:${onegateServicePort}`;

export function resolveTransparentProxy(
  problems: Problems,
  args: TransparentProxy = {},
  services: Services = {},
): TransparentProxySettings {
  const tproxy = { enabled: false, onegate: true, entries: [], ...args };
  const { enabled, onegate, entries } = tproxy;
  checkServicePorts(problems, entries, onegate);
  if (!enabled && entries.length > 0) {
    const violation =
      "has no effect while `tproxy.enabled` is false. Set it to true, or omit the entries.";
    problems.addWithoutValue("tproxy.entries", violation, "Conflict");
  }
  const frontEndPorts = enabled
    ? [...(onegate ? [onegateServicePort] : []), ...listApiPorts(services, entries)]
    : [];
  const settings = { ...tproxy, frontEndPorts };
  return checkFields<TransparentProxySettings>(problems, "tproxy", settings, {
    onegateRemoteAddr: { rule: proxyAddressRule, isAddress: true },
    entries: {
      servicePort: portRule,
      remotePort: portRule,
      networks: virtualNetworkRule,
      remoteAddr: { rule: proxiedAddressRule, isAddress: true },
    },
  });
}

// Lists the other daemon ports that the transparent proxy forwards, except those in the user's `entries`.
function listApiPorts(services: Services, entries: readonly ProxiedService[]): number[] {
  return listEnabledDaemons({ services })
    .flatMap(({ proxied = [] }) => proxied.map(getPortNumber))
    .filter((port) => port !== onegateServicePort)
    .filter((port) => entries.every(({ servicePort }) => servicePort !== port));
}

/** Lists the ports that VMs can connect to at 169.254.16.9. */
export function listProxiedPorts(tproxy: TransparentProxySettings): number[] {
  if (!tproxy.enabled) return [];
  return [...tproxy.frontEndPorts, ...tproxy.entries.map(({ servicePort }) => servicePort)];
}

/** Returns a rule that rejects a OneGate URL that VMs can't reach, or that bypasses the enabled proxy. */
export function buildOnegateEndpointRule(tproxy: TransparentProxySettings): Rule<string> {
  return (value) => {
    const violation = urlRule(value);
    if (violation !== undefined) return violation;
    const { host, port } = parseServerUrl(value);
    if (host !== proxyAddress) {
      const unreachable = onegateHostRule(host);
      if (unreachable !== undefined) return unreachable;
      return tproxy.enabled && tproxy.onegate
        ? "bypasses the transparent proxy, which is enabled for OneGate. Omit it so that VMs use the proxy, or set `tproxy.onegate: false`."
        : undefined;
    }
    const ports = listProxiedPorts(tproxy);
    if (ports.includes(port)) return undefined;
    return ports.length === 0
      ? "points to the transparent proxy, which is disabled. Set `tproxy.enabled: true`, or use an address that VMs can reach directly."
      : `points to port ${port} of the transparent proxy, which forwards only ${ports.join(", ")}. Use one of these ports, or add the port to \`tproxy.entries\`.`;
  };
}

/** Builds the `:tproxy` entries. The front-end's entries come first, because the first entry for a port wins. */
export function buildProxyEntries(
  { enabled, frontEndPorts, entries }: TransparentProxySettings,
  onegateRemoteAddr: pulumi.Input<string>,
) {
  const frontEndEntries = frontEndPorts.map((port) => ({
    service_port: port,
    remote_addr: onegateRemoteAddr,
    remote_port: port,
    // docker/caretaker/tproxy leads this entry through the host's relay.
    ...(port === onegateServicePort && { encrypted: true }),
  }));
  const otherEntries = entries.map((entry) => ({
    service_port: entry.servicePort,
    remote_addr: entry.remoteAddr,
    remote_port: entry.remotePort,
    ...(entry.networks && { networks: entry.networks }),
  }));
  return enabled ? [...frontEndEntries, ...otherEntries] : [];
}

function checkServicePorts(
  problems: Problems,
  entries: readonly ProxiedService[],
  onegate: boolean,
): void {
  const taken = new Map(onegate ? [[onegateServicePort, "OneGate"]] : []);
  for (const [index, { servicePort }] of entries.entries()) {
    const owner = taken.get(servicePort);
    if (owner === undefined) taken.set(servicePort, "an earlier entry");
    else {
      const violation = `is already used by ${owner}, and hosts use only the first entry for a port. Use a unique service port.`;
      problems.add(`tproxy.entries[${index}].servicePort`, servicePort, violation, "Duplicate");
    }
  }
}

/** Settings that determine where the transparent proxy forwards to. */
interface ProxyTargetSettings extends DaemonSettings {
  readonly tproxy: TransparentProxySettings;
  readonly expose: ExposeSettings;
  readonly monitorAddress?: pulumi.Input<string>;
}

/** Checks that the transparent proxy can reach OneGate. Without a load balancer, the user must set its address. */
export function checkProxyTarget(
  problems: Problems,
  { tproxy, expose, monitorAddress, services }: ProxyTargetSettings,
): void {
  if (tproxy.onegate && tproxy.enabled && !getDaemonSettings(services, "onegate").enabled) {
    const violation =
      "leaves the transparent proxy without a OneGate to forward to. Enable OneGate, or set `tproxy.onegate: false`.";
    problems.add("services.onegate.enabled", false, violation, "Conflict");
  }
  if (tproxy.frontEndPorts.length === 0 || tproxy.onegateRemoteAddr !== undefined) return;
  if (hasExternalAddress(expose)) return;
  if (monitorAddress === undefined || monitorAddress === auto) {
    const violation = `is required, because expose.type "${expose.type}" has no load balancer address to default to. Set it to the address at which hypervisors reach OneGate, as in \`onegateRemoteAddr: 192.0.2.10\`, or set \`tproxy.enabled: false\`.`;
    problems.addWithoutValue("tproxy.onegateRemoteAddr", violation, "Required");
  } else if (typeof monitorAddress === "string" && isIPv6(monitorAddress)) {
    const violation =
      "is required, because `monitorAddress` is an IPv6 address and the transparent proxy supports only IPv4. Use an IPv4 address or a DNS name.";
    problems.addWithoutValue("tproxy.onegateRemoteAddr", violation, "Required");
  }
}

/** Checks that the transparent proxy forwards the ports that the VMs of a daemon, such as OneKS, depend on. */
export function checkProxiedDaemons(
  problems: Problems,
  { tproxy, services, tls }: ProxyTargetSettings,
): void {
  for (const { name, key = name, proxied = [] } of listEnabledDaemons({ services })) {
    const ports = proxied.map(getPortNumber);
    const missing = ports.filter((port) => !listProxiedPorts(tproxy).includes(port));
    const secured = ports.filter(
      (port) => port !== onegateServicePort && tproxy.frontEndPorts.includes(port),
    );
    if (missing.length > 0) {
      const violation = `creates VMs that need port ${missing.join(" and ")} of the transparent proxy. Set \`tproxy.enabled: true\`, with OneGate.`;
      problems.add(`services.${key}.enabled`, true, violation, "Conflict");
    } else if (tls !== undefined && secured.length > 0) {
      const [port] = secured;
      const violation = `creates VMs that send plain HTTP to port ${port} of the transparent proxy, but that port accepts only TLS. Add an entry for ${port} to \`tproxy.entries\` that points to a custom proxy without TLS, or set \`tls: { enabled: false }\`.`;
      problems.add(`services.${key}.enabled`, true, violation, "Conflict");
    }
  }
}
