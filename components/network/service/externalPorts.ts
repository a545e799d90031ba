import { listeningPorts, type Port } from "../../daemons";
import type { NetworkSettings } from "../settings";
import { hasOwnProxy } from "../trustedProxy";

/** A port of the external Service. */
export interface ExternalPort extends Port {
  /**
   * Number of the container port behind it. Not a name: sshd is a sidecar, whose port names are resolved neither by
   * Services before Kubernetes 1.33 nor by the NetworkPolicy controller of k3s.
   */
  readonly target: number;
  /** True if its clients speak TLS. */
  readonly isSecure: boolean;
}

/**
 * The ports of the external Service. With TLS each keeps its number and leads to TLS, except OneGate's where hypervisors
 * have the transparent proxy: that forwards what virtual machines say, which is plain HTTP, and TLS has the port beside it.
 */
export function externalPorts(settings: NetworkSettings): ExternalPort[] {
  const listening = listeningPorts(settings);
  const plain = listening.filter(({ secures }) => secures === undefined);
  return plain.flatMap((port) => {
    const own = { ...port, target: port.number, isSecure: false };
    const secured = listening.find(({ secures }) => secures === port.name);
    if (secured === undefined) return [own];
    if (!isProxied(port, settings)) return [{ ...port, target: secured.number, isSecure: true }];
    const beside = { ...secured, target: secured.number, isSecure: true, endpoint: port.endpoint };
    return [{ ...own, endpoint: undefined }, beside];
  });
}

/** The daemons that listen on the pod's loopback only, because their clients connect to TLS instead. */
export function loopbackDaemons(settings: NetworkSettings): string[] {
  const listening = listeningPorts(settings);
  const secured = new Set(listening.map(({ secures }) => secures));
  const daemons = listening
    .filter((port) => secured.has(port.name) && !hasPlainClients(port, settings))
    .map(({ daemon }) => daemon);
  return [...new Set(daemons)];
}

// Replicas connect to each other's oned, and an Ingress or a Gateway connects to FireEdge.
function hasPlainClients(port: Port, settings: NetworkSettings): boolean {
  if (port.daemon === "oned") return settings.replicas > 1;
  if (port.daemon === "fireedge") return hasOwnProxy(settings);
  return isProxied(port, settings);
}

function isProxied({ name }: Port, { tproxy }: NetworkSettings): boolean {
  return name === "onegate" && tproxy.enabled;
}
