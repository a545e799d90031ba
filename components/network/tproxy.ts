import type * as pulumi from "@pulumi/pulumi";
import { enabledDaemons, portNumber, type Services } from "../daemons";
import {
  checkFields,
  networkRule,
  onegateHostRule,
  portRule,
  type Problems,
  proxiedAddressRule,
  proxyAddressRule,
  type Rule,
  urlRule,
  type WithDefaults,
} from "../validation";
import { serverOf } from "./policy/destinations";

/** A port that virtual machines connect to at 169.254.16.9, and where the hypervisor's proxy takes it. */
export interface ProxiedService {
  /** Port that the virtual machine connects to at 169.254.16.9. Ends in :tproxy/:service_port. */
  servicePort: number;
  /** IPv4 address, or DNS name that the hypervisor resolves to one; the hypervisor itself too. Ends in :tproxy/:remote_addr. */
  remoteAddr: pulumi.Input<string>;
  /** Port there. Ends in :tproxy/:remote_port. */
  remotePort: number;
  /** Names (blanks are fine) or ids of the virtual networks that have it. Default: all of them. Ends in :tproxy/:networks. */
  networks?: string[];
}

/** The transparent proxy of the hypervisors; /var/lib/one/remotes/etc/vnm/OpenNebulaNetwork.conf, :tproxy. */
export interface TransparentProxy {
  /** Proxy OneGate's port 5030, and `entries`, from every virtual network. Default: false. */
  enabled?: boolean;
  /** Proxy this front-end's OneGate; false leaves port 5030 to `entries`. Default: true. */
  onegate?: boolean;
  /**
   * IPv4 address or DNS name under which hypervisors reach OneGate. Default: `monitorAddress` when that is an address,
   * else the load balancer's address. Ends in :tproxy/:remote_addr of the entry for port 5030.
   */
  onegateRemoteAddr?: pulumi.Input<string>;
  /** Further services to proxy; one per service port. Default: none. */
  entries?: ProxiedService[];
}

export interface TransparentProxySettings extends WithDefaults<
  TransparentProxy,
  "enabled" | "onegate" | "entries"
> {
  /** Ports of this front-end that are proxied. */
  readonly own: readonly number[];
}

/** Address at which the hypervisors' proxy takes requests of virtual machines. */
export const proxyAddress = "169.254.16.9";

/** The port OneGate has on the virtual machines' side. */
export const onegateServicePort = portNumber("onegate");

/** URL of OneGate for virtual machines behind the proxy. */
export const proxiedOnegate = `http://${proxyAddress}:${onegateServicePort}`;

/** Checks the proxy's arguments and fills in what was left out. */
export function resolveTransparentProxy(
  problems: Problems,
  given: TransparentProxy = {},
  services: Services = {},
): TransparentProxySettings {
  const tproxy = { enabled: false, onegate: true, entries: [], ...given };
  const { enabled, onegate, entries } = tproxy;
  checkServicePorts(problems, entries, onegate);
  if (!enabled && entries.length > 0) {
    problems.add(
      "tproxy.entries",
      entries.length,
      "entries have no effect while tproxy.enabled is false; write `enabled: true` below `tproxy`, or leave the entries out.",
    );
  }
  const own = enabled
    ? [...(onegate ? [onegateServicePort] : []), ...apiPorts(services, entries)]
    : [];
  return checkFields<TransparentProxySettings>(
    problems,
    "tproxy",
    { ...tproxy, own },
    {
      onegateRemoteAddr: { rule: proxyAddressRule, isAddress: true },
      entries: {
        servicePort: portRule,
        remotePort: portRule,
        networks: networkRule,
        remoteAddr: { rule: proxiedAddressRule, isAddress: true },
      },
    },
  );
}

// Beside OneGate, which has a switch. An entry of the user's for the same port leads elsewhere.
function apiPorts(services: Services, entries: readonly ProxiedService[]): number[] {
  return enabledDaemons({ services })
    .flatMap(({ proxied = [] }) => proxied.map(portNumber))
    .filter((port) => port !== onegateServicePort)
    .filter((port) => entries.every(({ servicePort }) => servicePort !== port));
}

/** Ports that virtual machines can connect to at 169.254.16.9. */
export function proxiedPorts(tproxy: TransparentProxySettings): number[] {
  if (!tproxy.enabled) return [];
  return [...tproxy.own, ...tproxy.entries.map(({ servicePort }) => servicePort)];
}

/** Refuses an address of OneGate that virtual machines can't reach through this proxy, or reach without it. */
export function onegateEndpointRule(tproxy: TransparentProxySettings): Rule<string> {
  return (value) => {
    const violation = urlRule(value);
    if (violation !== undefined) return violation;
    const { host, port } = serverOf(value);
    if (host !== proxyAddress) {
      const unreachable = onegateHostRule(host);
      if (unreachable !== undefined) return unreachable;
      return tproxy.enabled && tproxy.onegate
        ? "bypasses the transparent proxy that is on for OneGate; leave it out to have virtual machines use the proxy, or set `tproxy.onegate: false`."
        : undefined;
    }
    const ports = proxiedPorts(tproxy);
    if (ports.includes(port)) return undefined;
    return ports.length === 0
      ? "is at the transparent proxy, which is off; set `tproxy.enabled: true`, or give an address that virtual machines reach without it."
      : `is at port ${port} of the transparent proxy, which takes ${ports.join(", ")}; give one of these, or add that port to \`tproxy.entries\`.`;
  };
}

/**
 * All entries for the hypervisors' proxy, as :tproxy in OpenNebulaNetwork.conf has them. Those of this front-end come
 * first, since the first entry of a port counts.
 */
export function proxyEntries(
  { enabled, own, entries }: TransparentProxySettings,
  onegateRemoteAddr: pulumi.Input<string>,
) {
  const ownEntries = own.map((port): ProxiedService => ({
    servicePort: port,
    remoteAddr: onegateRemoteAddr,
    remotePort: port,
  }));
  return (enabled ? [...ownEntries, ...entries] : []).map((entry) => ({
    service_port: entry.servicePort,
    remote_addr: entry.remoteAddr,
    remote_port: entry.remotePort,
    ...(entry.networks && { networks: entry.networks }),
  }));
}

function checkServicePorts(
  problems: Problems,
  entries: readonly ProxiedService[],
  onegate: boolean,
): void {
  const taken = new Map(onegate ? [[onegateServicePort, "OneGate's own entry"]] : []);
  for (const [index, { servicePort }] of entries.entries()) {
    const owner = taken.get(servicePort);
    if (owner === undefined) taken.set(servicePort, "an earlier entry");
    else {
      problems.add(
        `tproxy.entries[${index}].servicePort`,
        servicePort,
        `is taken by ${owner} and the hosts use the first one only; give each entry a service port of its own.`,
      );
    }
  }
}
