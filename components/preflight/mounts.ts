// One preflight container has the files of all daemons. docker/library/configuration/mounts.c limits each daemon to its own.
import { type Daemon, type DaemonSettings, listEnabledDaemons } from "../daemons";
import type { PodPart } from "../pod";

/** Settings that determine which container has which files. */
export interface MountSettings extends DaemonSettings {
  readonly pod: { readonly volumes: readonly ExtraMount[] };
}

/** Where an entry of `pod.volumes` is mounted. */
export interface ExtraMount {
  readonly mountPath?: string;
  readonly containers: readonly string[];
  readonly datastore?: string | undefined;
}

/** A path in a daemon's container, and the path of the same files in the preflight container. */
type Redirect = readonly [path: string, source: string];

const packaged = "/usr/share/opennebula-kubernetes";
const missing = "/nonexistent";

/** Builds a variable for each daemon whose container has other files than the preflight container. */
export function buildMountVariables(
  settings: MountSettings,
  parts: readonly PodPart[],
): Record<string, string> {
  const variables = listEnabledDaemons(settings)
    .filter(({ configuration }) => configuration !== undefined)
    .map((daemon) => {
      const redirects = [
        ...listConfinement(daemon, parts),
        ...listVolumes(daemon, settings.pod.volumes),
      ];
      return [
        `OPENNEBULA_MOUNTS_${daemon.name.toUpperCase()}`,
        redirects.flat().join(":"),
      ] as const;
    });
  return Object.fromEntries(variables.filter(([, value]) => value !== ""));
}

function listConfinement(
  { name, confinement, needs = [] }: Daemon,
  parts: readonly PodPart[],
): Redirect[] {
  if (confinement === undefined) return [];
  const { etc = [], home = [] } = confinement;
  const shared = [
    ...etc.map((path) => `/etc/one/${path}`),
    ...home.map((path) => `/var/lib/one/${path}`),
    ...(needs.includes("probes") ? ["/var/lib/one/remotes/etc/im"] : []),
  ];
  const added = parts.flatMap(({ byDaemon }) => byDaemon?.(name).volumeMounts ?? []);
  return [
    ["/etc/one", `${packaged}/etc`],
    ["/var/lib/one", `${packaged}/home`],
    ["/etc/opennebula", missing],
    ...shared.map((path): Redirect => [path, path]),
    ...added.flatMap(({ name: volume, mountPath, subPath }): Redirect[] =>
      volume === "etc" && typeof mountPath === "string" && typeof subPath === "string"
        ? [[mountPath, `/etc/one/${subPath}`]]
        : [],
    ),
  ];
}

function listVolumes({ name }: Daemon, volumes: readonly ExtraMount[]): Redirect[] {
  return volumes.flatMap(({ mountPath, containers, datastore }): Redirect[] => {
    // In these directories, a volume may cover files of the image that the other daemons need.
    if (
      mountPath === undefined ||
      datastore !== undefined ||
      /^\/(s?bin|lib|usr)\b/.test(mountPath)
    ) {
      return [];
    }
    return [[mountPath, containers.includes(name) ? mountPath : missing]];
  });
}
