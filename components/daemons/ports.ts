import { isAtLeast } from "../validation";
import type { Audience, DaemonPort, Protocol } from "./daemon";
import { type DaemonName, daemons } from "./registry";
import { type DaemonSettings, enabledDaemons } from "./settings";

/** One port of the front-end. */
export interface Port extends DaemonPort {
  /** Daemon whose container listens. */
  readonly daemon: DaemonName;
  readonly protocol: Protocol;
  readonly audience: Audience;
}

const last = Number.MAX_SAFE_INTEGER;

/** All ports, in the order that Services and documentation have them. */
export const portTable: readonly Port[] = daemons
  .flatMap(({ name, ports }) =>
    ports.map((port) => {
      const { protocol = "TCP", audience = "clients" } = port;
      return { ...port, daemon: name, protocol, audience };
    }),
  )
  .sort((a, b) => (a.place ?? last) - (b.place ?? last));

/** The settings that decide which ports a front-end listens on. */
export interface PortSettings extends DaemonSettings {
  readonly version: string;
  readonly monitorPort: number;
}

/** The ports that the front-end listens on with these settings. */
export function listeningPorts({ version, monitorPort, ...settings }: PortSettings): Port[] {
  const running = enabledDaemons(settings).map(({ name }) => name);
  const ports = portTable.filter(
    ({ daemon, since = version }) => running.includes(daemon) && isAtLeast(version, since),
  );
  return ports
    .filter(({ secures }) => secures === undefined || ports.some(({ name }) => name === secures))
    .map((port) => (port.monitoring === true ? monitoringPort(port, monitorPort) : port));
}

// The API server joins lists of ports by their numbers, and for a preview it keeps the old number beside the new one:
// two ports of one name are refused then. 15 characters are all that a port's name may have.
function monitoringPort(port: Port, number: number): Port {
  return number === port.number
    ? port
    : { ...port, name: `mon-${port.protocol.toLowerCase()}-${number}`, number };
}

/** Number of a port that users can't move. */
export function portNumber(name: string): number {
  const port = portTable.find((one) => one.name === name);
  if (port === undefined) throw new Error(`there is no port "${name}".`);
  return port.number;
}
