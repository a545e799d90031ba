import { isIPv6 } from "node:net";
import { daemonSettings, enabledDaemons, portNumber } from "../daemons";
import { auto, type Problems } from "../validation";
import { hasOwnAddress } from "./service/expose";
import type { NetworkSettings } from "./settings";
import { onegateServicePort, proxiedPorts } from "./tproxy";

/** Checks that the transparent proxy finds OneGate: without a balancer only the user knows its address. */
export function checkProxyTarget(
  problems: Problems,
  { tproxy, expose, monitorAddress, services }: NetworkSettings,
): void {
  if (tproxy.onegate && tproxy.enabled && !daemonSettings(services, "onegate").enabled) {
    problems.add(
      "services.onegate.enabled",
      false,
      "leaves the transparent proxy without OneGate behind it; run OneGate, or set `tproxy.onegate: false`.",
    );
  }
  if (tproxy.own.length === 0 || tproxy.onegateRemoteAddr !== undefined) return;
  if (hasOwnAddress(expose)) return;
  if (monitorAddress === undefined || monitorAddress === auto) {
    problems.addWithoutValue(
      "tproxy.onegateRemoteAddr",
      `is missing, and with expose.type "${expose.type}" there is no load balancer to take it from; write \`onegateRemoteAddr: 192.0.2.10\`, with the address under which hypervisors reach OneGate, or set \`tproxy.enabled: false\`.`,
    );
  } else if (typeof monitorAddress === "string" && isIPv6(monitorAddress)) {
    problems.addWithoutValue(
      "tproxy.onegateRemoteAddr",
      "is missing, and monitorAddress can't stand in for it: the transparent proxy of the hosts speaks only IPv4; give an IPv4 address or a DNS name.",
    );
  }
}

/** Checks that the virtual machines of a daemon reach what they need through the transparent proxy. */
export function checkProxiedDaemons(
  problems: Problems,
  { tproxy, services, tls }: NetworkSettings,
): void {
  for (const { name, key = name, proxied = [] } of enabledDaemons({ services })) {
    const ports = proxied.map(portNumber);
    const missing = ports.filter((port) => !proxiedPorts(tproxy).includes(port));
    const secured = ports.filter(
      (port) => port !== onegateServicePort && tproxy.own.includes(port),
    );
    if (missing.length > 0) {
      const violation = `has virtual machines that need port ${missing.join(" and ")} of the transparent proxy; set \`tproxy.enabled: true\`, with OneGate.`;
      problems.add(`services.${key}.enabled`, true, violation);
    } else if (tls !== undefined && secured.length > 0) {
      const [port] = secured;
      const violation = `has virtual machines that speak HTTP to port ${port} of the transparent proxy, where this front-end speaks only TLS with \`tls\`; give \`tproxy.entries\` an entry for ${port} that leads to a proxy of yours without TLS.`;
      problems.add(`services.${key}.enabled`, true, violation);
    }
  }
}
