import { setTimeout as sleep } from "node:timers/promises";
import { pickRandom } from "../../../support/util/random";
import type { KvmHost } from "./kvmHost";

/** What a host can lose. "control" is its BMC. */
type Loss = "power" | "processors" | "network" | "front-end" | "storage" | "control";

interface Fault {
  readonly losses: readonly Loss[];
  /** Whether the host recovers by itself. Otherwise only its BMC returns. */
  readonly isTransient?: boolean;
  /** Whether the front-end's leader fails at the same time. */
  readonly leader?: boolean;
}

const faults: readonly Fault[] = [
  { losses: ["power"] },
  { losses: ["power"] },
  { losses: ["power"], leader: true },
  { losses: ["processors"] },
  { losses: ["processors"], isTransient: true },
  { losses: ["network"], isTransient: true },
  { losses: ["front-end"], isTransient: true },
  { losses: ["storage"], isTransient: true },
  { losses: ["control", "power"] },
  { losses: ["control", "storage", "processors"] },
];

/** A fault that was injected into a host. */
export interface InjectedFault {
  readonly server: KvmHost;
  readonly text: string;
  /** Whether the host stays down until it is fenced. */
  readonly isLost: boolean;
  /** The earliest time at which fencing could be confirmed, in epoch milliseconds. */
  readonly since: number;
}

/** The parts of the front-end that a host fault can involve. */
export interface HostFaultContext {
  /** The front-end's networks, as the hosts see them. */
  readonly frontEnd: readonly string[];
  readonly killLeader: () => Promise<void>;
}

/** Injects a random fault into a host. Returns when a transient fault has passed, or a permanent one is in effect. */
export async function injectHostFault(
  server: KvmHost,
  chance: () => number,
  { frontEnd, killLeader }: HostFaultContext,
): Promise<InjectedFault> {
  const { losses, isTransient = false, leader = false } = pickRandom(faults, chance);
  // Drawn before any await, so that concurrent faults get the same values for the same seed.
  const pause = 2000 + chance() * 14_000;
  const lose: Record<Loss, () => Promise<void>> = {
    power: () => server.powerOff(),
    processors: () => server.freeze(),
    network: () => server.loseNetwork(),
    "front-end": () => server.loseNetwork(frontEnd),
    storage: () => server.loseStorage(),
    control: () => {
      server.hasBmc = false;
      return Promise.resolve();
    },
  };
  let since = Date.now();
  const killed = leader ? killLeader() : undefined;
  for (const loss of losses) await lose[loss]();
  if (isTransient || !server.hasBmc) {
    await sleep(pause);
    if (isTransient) await server.restore();
    else since = Date.now();
    server.hasBmc = true;
  }
  await killed;
  const text = `${losses.join(", ")}${isTransient ? " for a while" : ""}${leader ? ", and the leader dies" : ""}`;
  return { server, text, isLost: !isTransient, since };
}
