import { setTimeout as sleep } from "node:timers/promises";
import { oneOf } from "../../../support/chances";
import type { Server } from "./server";

/** What a host can lose. "control" is its BMC. */
type Loss = "power" | "processors" | "network" | "front-end" | "storage" | "control";

interface Fault {
  readonly losses: readonly Loss[];
  /** Whether the host recovers by itself. Otherwise only its BMC returns. */
  readonly passes?: boolean;
  /** Whether the front-end's leader fails at the same time. */
  readonly leader?: boolean;
}

const faults: readonly Fault[] = [
  { losses: ["power"] },
  { losses: ["power"] },
  { losses: ["power"], leader: true },
  { losses: ["processors"] },
  { losses: ["processors"], passes: true },
  { losses: ["network"], passes: true },
  { losses: ["front-end"], passes: true },
  { losses: ["storage"], passes: true },
  { losses: ["control", "power"] },
  { losses: ["control", "storage", "processors"] },
];

/** A fault that was injected into a host. */
export interface Struck {
  readonly server: Server;
  readonly text: string;
  /** Whether the host stays down until it is fenced. */
  readonly isLost: boolean;
  /** The earliest time at which fencing could be confirmed, in epoch milliseconds. */
  readonly since: number;
}

/** The parts of the front-end that a host fault can involve. */
export interface Surroundings {
  /** The front-end's networks, as the hosts see them. */
  readonly frontEnd: readonly string[];
  readonly killLeader: () => Promise<void>;
}

/** Injects a random fault into a host. Returns when a transient fault has passed, or a permanent one is in effect. */
export async function strike(
  server: Server,
  chance: () => number,
  { frontEnd, killLeader }: Surroundings,
): Promise<Struck> {
  const { losses, passes = false, leader = false } = oneOf(faults, chance);
  // Drawn before any await, so that concurrent faults get the same values for the same seed.
  const pause = 2000 + chance() * 14_000;
  const lose: Record<Loss, () => Promise<void>> = {
    power: () => server.powerOff(),
    processors: () => server.freeze(),
    network: () => server.loseNetwork(),
    "front-end": () => server.loseNetwork(frontEnd),
    storage: () => server.loseStorage(),
    control: () => {
      server.hasControl = false;
      return Promise.resolve();
    },
  };
  let since = Date.now();
  const killed = leader ? killLeader() : undefined;
  for (const loss of losses) await lose[loss]();
  if (passes || !server.hasControl) {
    await sleep(pause);
    if (passes) await server.regain();
    else since = Date.now();
    server.hasControl = true;
  }
  await killed;
  const text = `${losses.join(", ")}${passes ? " for a while" : ""}${leader ? ", and the leader dies" : ""}`;
  return { server, text, isLost: !passes, since };
}
