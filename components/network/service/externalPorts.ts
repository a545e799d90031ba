import { getListeningPorts, type Port } from "../../daemons";
import type { NetworkSettings } from "../settings";
import { hasIngressOrGateway } from "../trustedProxy";

export interface ExternalPort extends Port {
  /**
   * Container port number. Port names don't work for sshd, which is a sidecar: neither Services before Kubernetes 1.33
   * nor the k3s NetworkPolicy controller resolve the port names of sidecars.
   */
  readonly target: number;
  /** True if clients connect with TLS. */
  readonly isSecure: boolean;
}

/**
 * Lists the ports of the external Service. With TLS, each port keeps its number and targets the TLS proxy. With the
 * transparent proxy, OneGate's port leads straight to its gate, whose own key the hosts know, and the TLS proxy gets an
 * additional port.
 */
export function listExternalPorts(settings: NetworkSettings): ExternalPort[] {
  const listening = getListeningPorts(settings);
  const plain = listening.filter(({ secures }) => secures === undefined);
  return plain.flatMap((port) => {
    const direct = { ...port, target: port.number, isSecure: false };
    const secured = listening.find(({ secures }) => secures === port.name);
    if (secured === undefined) return [direct];
    if (!isProxied(port, settings)) return [{ ...port, target: secured.number, isSecure: true }];
    const tlsPort = { ...secured, target: secured.number, isSecure: true, endpoint: port.endpoint };
    return [{ ...direct, endpoint: undefined }, tlsPort];
  });
}

/** Lists the daemons that bind only to loopback, because their clients connect through the TLS proxy. */
export function listLoopbackDaemons(settings: NetworkSettings): string[] {
  const listening = getListeningPorts(settings);
  const secured = new Set(listening.map(({ secures }) => secures));
  const daemons = listening
    .filter((port) => secured.has(port.name) && !hasPlainClients(port, settings))
    .map(({ daemon }) => daemon);
  return [...new Set(daemons)];
}

// Returns true if a port still has unencrypted clients under TLS: other replicas, an Ingress or a Gateway, or guests.
function hasPlainClients(port: Port, settings: NetworkSettings): boolean {
  if (port.daemon === "oned") return settings.replicas > 1;
  if (port.daemon === "fireedge") return hasIngressOrGateway(settings);
  return port.daemon === "onegate";
}

function isProxied({ name }: Port, { tproxy }: NetworkSettings): boolean {
  return name === "onegate" && tproxy.enabled;
}
