// The part of the preflight that docker/library/roles/preflight runs: it starts the daemons with the new configuration.
import type * as k8s from "@pulumi/kubernetes";
import { listEnabledDaemons } from "../daemons";
import { buildMemoryVolume, type ContainerAccess, runMount, toEnv } from "../kubernetes";
import type { PodPart } from "../pod";
import { buildMountVariables, type MountSettings } from "./mounts";

/** What the preflight pod needs to test a configuration. */
export interface ConfigurationCheck extends ContainerAccess {
  readonly sidecars: k8s.types.input.core.v1.Container[];
}

/** Empty directories in place of the front-end's volumes. The pod gets no login for the cloud, its database or hosts. */
const directories = {
  home: "/var/lib/one",
  remotes: "/var/lib/one/remotes",
  log: "/var/log/one",
  tmp: "/tmp",
  "var-tmp": "/var/tmp",
};
const inMemory = { etc: "/etc/one", [runMount.name]: runMount.mountPath };

/** Combines the pod parts that configure the front-end. Returns undefined if there is nothing to test. */
export function buildConfigurationCheck(
  settings: MountSettings & { readonly replicas: number },
  parts: readonly PodPart[],
): ConfigurationCheck | undefined {
  const env = parts.flatMap(({ prepare }) => prepare?.env ?? []);
  const volumes = parts.flatMap((part) => part.volumes ?? []);
  if (env.length + volumes.length === 0) return undefined;
  const daemons = listEnabledDaemons(settings)
    .filter(({ name, configuration }) => name !== "oned" && configuration !== undefined)
    .map(({ name }) => name);
  const variables = {
    OPENNEBULA_DAEMONS: daemons.join(" "),
    OPENNEBULA_REPLICAS: String(settings.replicas),
    OPENNEBULA_SECRETS: parts.flatMap(({ secrets = [] }) => secrets).join("\n") || undefined,
    ...buildMountVariables(settings, parts),
  };
  return {
    env: [...toEnv(variables), ...env],
    sidecars: parts.flatMap(({ sidecars = [] }) => sidecars),
    volumes: [
      ...Object.keys(directories).map((name) => ({ name, emptyDir: {} })),
      ...Object.keys(inMemory).map(buildMemoryVolume),
      ...volumes,
    ],
    volumeMounts: [
      ...Object.entries({ ...directories, ...inMemory }).map(([name, mountPath]) => ({
        name,
        mountPath,
      })),
      ...parts.flatMap(({ prepare }) => prepare?.volumeMounts ?? []),
    ],
  };
}
