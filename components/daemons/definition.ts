import type * as k8s from "@pulumi/kubernetes";
import { type Endpoints, FailurePolicy, type Services } from "./args";

type Probe = k8s.types.input.core.v1.Probe;

export interface Probes {
  readonly startupProbe?: Probe;
  readonly readinessProbe?: Probe;
  readonly livenessProbe?: Probe;
}

export type Protocol = "TCP" | "UDP";

export interface DaemonPort {
  /** Name of the container port; both Services target it by this name. */
  readonly name: string;
  readonly number: number;
  /** Transport protocol of the port. Default: TCP. */
  readonly protocol?: Protocol;
  /** Description of the port's clients, for the documentation. */
  readonly usedBy: string;
  /** Which kind of client connects to the port. Default: "clients". */
  readonly audience?: Audience;
  /** Sort position in the Services and the documentation. Default: last, in the order of the daemons. */
  readonly order?: number;
  /** First OpenNebula version that listens on the port, as "major.minor". */
  readonly since?: string;
  /** Whether `monitorPort` sets the port number. A non-default number becomes part of the port name. */
  readonly monitoring?: boolean;
  /** The entry of the `endpoints` output for this port. */
  readonly endpoint?: {
    readonly key: keyof Endpoints;
    /** Formats the endpoint. Default: `scheme://host:port`. */
    readonly address?: (hostAndPort: string, scheme: Scheme) => string;
  };
  /** If set, the TLS proxy serves this port at the port number plus 10000. */
  readonly tls?: Pick<DaemonPort, "order" | "speaks">;
  /** For a TLS port, the name of the plain port that it forwards to. */
  readonly secures?: string;
  /** Application protocol of a TLS port. Default: HTTP/1.1. */
  readonly speaks?: "h2" | "xml-rpc";
}

/** Who connects to a port: hypervisors and their VMs, or users and management tools. */
export type Audience = "hypervisors" | "clients";

export type Scheme = "http" | "https";

/**
 * The extra volumes that a daemon mounts: the key for the broker, the database credentials, the SSH host key, the
 * probes' settings, or the uploaded images.
 */
export type DaemonNeed = "broker" | "database" | "hostKey" | "nodeUploads" | "probes" | "uploads";

/** The packaged configuration file of a daemon. */
export interface DaemonConfiguration {
  readonly file: string;
  /** Key of the log level, and its maximum value. */
  readonly log?: { readonly path: string; readonly max: number };
  /** Keys that users can't set, grouped by reason. */
  readonly fixed?: Readonly<Partial<Record<FixedKey, readonly string[]>>>;
  /** Space-separated keys that the packaged file sets or documents in any version. */
  readonly keys?: string;
}

/**
 * Why a configuration key is reserved: Kubernetes Services route to its value ("served"), daemons use it to reach each
 * other ("inThePod"), or it directs logs to stdout ("toOutput").
 */
export type FixedKey = "served" | "inThePod" | "toOutput";

/** Everything of the front-end's data and configuration that a confined daemon's container has. */
export interface Confinement {
  /** Files of oneadmin's home directory, as read-only copies. They appear in this order. */
  readonly home?: readonly string[];
  /** Files and directories of /etc/one, read-only. */
  readonly etc?: readonly string[];
}

/**
 * Definition of a daemon. Inputs, containers, Services, outputs, settings and the architecture diagram derive from it.
 */
export interface Daemon<Name extends string = string> {
  /** Name of the container, and the command that docker/entrypoint runs. */
  readonly name: Name;
  /** Key of the daemon in the `services` input. */
  readonly key: keyof Services;
  /** Whether the daemon is disabled by default. Its package is installed only in images built with it enabled. */
  readonly optIn?: true;
  /** First OpenNebula version that includes the daemon, as "major.minor". */
  readonly since?: string;
  /** Warning about features that the built image can't support, shown if the daemon is enabled. */
  readonly warning?: string;
  /** Names of the ports that the daemon's VMs reach through the transparent proxy. */
  readonly proxied?: readonly string[];
  /** Whether the daemon must start before oned and stop after it, so that running transfers can finish. */
  readonly sidecar?: true;
  /** The input that enables this daemon. The module for that input then adds the daemon's container to the pod. */
  readonly runsWith?: "tls";
  /** Default resource requests of the container. */
  readonly requests: { readonly cpu: string; readonly memory: string };
  readonly ports: readonly DaemonPort[];
  readonly needs?: readonly DaemonNeed[];
  /** Set for a daemon that handles users' input. Without it, the container has all of oneadmin's files. */
  readonly confinement?: Confinement;
  readonly configuration?: DaemonConfiguration;
  /** The container's probes. They must be cheap, because they run continuously. */
  readonly probes: Probes;
}

/**
 * Builds an exec probe that runs a check of the image's `healthy` script. All front-end probes are exec probes: the
 * kubelet can't reach ports bound to the pod's loopback interface, and the API server rejects a preview that changes a
 * probe's type.
 */
export function buildHealthProbe(check: string, timing: Probe): Probe {
  return { timeoutSeconds: 10, ...timing, exec: { command: ["/usr/local/bin/healthy", check] } };
}

/** Probes every second for ten minutes, which tolerates a slow volume without delaying a normal start. */
export const startupTiming = { periodSeconds: 1, failureThreshold: 600, timeoutSeconds: 5 };

/** Builds the startup and readiness probes of a daemon that listens on a port. */
export function buildPortProbes(daemon: string, periodSeconds: number): Probes {
  return {
    startupProbe: buildHealthProbe(daemon, startupTiming),
    readinessProbe: buildHealthProbe(daemon, { periodSeconds }),
  };
}

/** The largest `failureThreshold` that Kubernetes accepts, for a probe that must never restart its container. */
const maxFailureThreshold = 2 ** 31 - 1;

/** Returns the probes of a daemon's container. With the "warn" policy, they don't affect the pod's readiness. */
export function getDaemonProbes({ name, probes }: Daemon, onFailure: FailurePolicy): Probes {
  if (onFailure === FailurePolicy.Fail) return probes;
  // Use a liveness probe that never reaches its failure threshold, so that failures only emit events.
  const timing = { initialDelaySeconds: 30, periodSeconds: 30, timeoutSeconds: 15 };
  return {
    livenessProbe: buildHealthProbe(name, { ...timing, failureThreshold: maxFailureThreshold }),
  };
}
