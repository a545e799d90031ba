import type * as k8s from "@pulumi/kubernetes";
import { type CredentialSecrets, credentialsMount, hostKeyMount } from "../configuration";
import {
  type Daemon,
  type DaemonName,
  type DaemonNeed,
  FailurePolicy,
  getDaemonProbes,
  getDaemonSettings,
  getListeningPorts,
  listEnabledDaemons,
  type PortSettings,
} from "../daemons";
import { type ContainerAccess, omitIfEmpty, runMount } from "../kubernetes";
import { buildHostAliases, type Network } from "../network";
import type { PodVolumes } from "../storage";
import {
  applyContainerResources,
  type BasePodSpec,
  buildBasePodSpec,
  buildContainerSpec,
  type Runtime,
} from "../workload";
import { buildConfinedMounts, buildDaemonFilesVariable } from "./confinement";
import { drainWaitLifecycle } from "./drain";
import { type ContainerPart, mergeContainerParts, mergeDisjoint, type PodPart } from "./parts";

type Container = k8s.types.input.core.v1.Container;
type PodSpec = k8s.types.input.core.v1.PodSpec;

/** The parts that every front-end pod has. */
export interface PodCore {
  readonly runtime: Runtime;
  readonly volumes: PodVolumes;
  readonly database: ContainerAccess;
  readonly secrets: CredentialSecrets;
  readonly network: Pick<Network, "hostname" | "env">;
}

/** Settings that determine the pod's daemons and network mode. */
export interface PodSettings extends PortSettings {
  readonly expose: { readonly hostNetwork: boolean };
}

/** Variable with the pod name. The hostname can't be used: with `hostNetwork`, it is the node's. */
export const podNameVariable = {
  name: "OPENNEBULA_POD",
  valueFrom: { fieldRef: { fieldPath: "metadata.name" } },
};

const sysctls = [{ name: "net.ipv4.ip_unprivileged_port_start", value: "22" }];

/** Builds the front-end pod: Pod Security "restricted", one image, and one daemon per container. */
export function buildFrontEndPodSpec(
  core: PodCore,
  settings: PodSettings,
  parts: readonly PodPart[],
): PodSpec {
  const { runtime, volumes, database, secrets, network } = core;
  const base = buildBasePodSpec(runtime);
  const daemons = buildDaemonContainers(core, settings, parts);
  const isSidecar = ({ restartPolicy }: Container): boolean => restartPolicy !== undefined;
  return {
    ...base,
    automountServiceAccountToken: false,
    ...mergeDisjoint<Partial<PodSpec>>({}, ...parts.map(({ spec = {} }) => spec)),
    ...buildNetworkSpec(settings, base),
    hostAliases: network.hostname.apply(buildHostAliases),
    initContainers: applyContainerResources(runtime, [
      ...parts.flatMap(({ initContainers = [] }) => initContainers),
      buildPrepareContainer(core, listEnabledDaemons(settings), parts),
      ...daemons.filter(isSidecar),
      ...parts.flatMap((part) => part.sidecars ?? []),
    ]),
    containers: applyContainerResources(
      runtime,
      [
        ...daemons.filter((container) => !isSidecar(container)),
        ...parts.flatMap(({ containers = [] }) => containers),
      ].map((container) => ({
        ...container,
        lifecycle: container.lifecycle ?? drainWaitLifecycle,
      })),
    ),
    volumes: [
      ...volumes.volumes,
      ...secrets.volumes,
      ...database.volumes,
      ...parts.flatMap((part) => part.volumes ?? []),
    ],
  };
}

// The sysctl lets sshd bind port 22 without capabilities. With `hostNetwork`, the node's sysctl applies instead.
function buildNetworkSpec(
  { expose }: PodSettings,
  { securityContext }: BasePodSpec,
): Pick<PodSpec, "securityContext" | "hostNetwork" | "dnsPolicy"> {
  return expose.hostNetwork
    ? { hostNetwork: true, dnsPolicy: "ClusterFirstWithHostNet" }
    : { securityContext: { ...securityContext, sysctls } };
}

/** Builds the init container that writes OpenNebula's configuration files. */
function buildPrepareContainer(
  { runtime, volumes, database, secrets, network }: PodCore,
  daemons: readonly Daemon[],
  parts: readonly PodPart[],
): Container {
  const { env, volumeMounts } = mergeContainerParts([
    { env: [...network.env, ...database.env, ...secrets.env] },
    {
      volumeMounts: [...volumes.rootMounts, ...volumes.scratchMounts, ...secrets.volumeMounts],
    },
    ...parts.map(({ prepare }) => prepare),
    {
      env: [podNameVariable, buildDaemonFilesVariable(daemons), volumes.uploads.variable],
      volumeMounts: database.volumeMounts,
    },
  ]);
  return {
    ...buildContainerSpec("prepare", runtime),
    env,
    volumeMounts,
    resources: { requests: { cpu: "100m", memory: "128Mi" } },
  };
}

// Builds a container for each daemon, except for the TLS proxy, whose container the TLS module adds.
function buildDaemonContainers(
  core: PodCore,
  settings: PortSettings,
  parts: readonly PodPart[],
): Container[] {
  const daemons = listEnabledDaemons(settings);
  return daemons
    .filter(({ runsWith }) => runsWith === undefined)
    .map((daemon) => {
      const { name, needs = [], sidecar, confinement } = daemon;
      const container = buildDaemonContainer(daemon, core.runtime, settings, [
        { volumeMounts: confinement ? buildConfinedMounts(daemon) : core.volumes.daemonMounts },
        ...needs.map((need) => getPartForNeed(need, core)),
        ...(sidecar ? [] : parts.map((part) => part.daemons)),
        ...(name === "oned"
          ? [...parts.map(({ oned }) => oned), { env: [buildDaemonFilesVariable(daemons)] }]
          : []),
        ...(name === "sshd" ? parts.map(({ sshd }) => sshd) : []),
        ...parts.map(({ byDaemon }) => byDaemon?.(name)),
      ]);
      return sidecar ? { ...container, restartPolicy: "Always" } : container;
    });
}

/** Builds the variable with a container's limit for ephemeral storage, which a LimitRange may have set. */
function buildEphemeralLimitVariable(containerName: string) {
  const resourceFieldRef = { containerName, resource: "limits.ephemeral-storage", divisor: "1Mi" };
  return {
    name: `OPENNEBULA_${containerName.toUpperCase()}_EPHEMERAL_MIB`,
    valueFrom: { resourceFieldRef },
  };
}

function getPartForNeed(need: DaemonNeed, { database, secrets, volumes }: PodCore): ContainerPart {
  switch (need) {
    case "database":
      return {
        env: [...database.env, ...secrets.env, podNameVariable],
        volumeMounts: [credentialsMount, ...database.volumeMounts],
      };
    case "broker":
      return {
        volumeMounts: [
          { name: runMount.name, mountPath: "/run/broker", subPath: "broker", readOnly: true },
        ],
      };
    case "probes":
      // Sunstone lists the directory to learn the kinds of hosts.
      return {
        volumeMounts: [
          {
            name: "remotes",
            mountPath: "/var/lib/one/remotes/etc/im",
            subPath: "etc/im",
            readOnly: true,
          },
        ],
      };
    case "uploads":
      return { volumeMounts: [volumes.uploads.mount] };
    case "nodeUploads":
      // The node's disk takes the uploads that are too large for the volume.
      return {
        env: ["oned", "fireedge"].map(buildEphemeralLimitVariable),
        volumeMounts: [{ name: "var-tmp", mountPath: "/var/tmp", subPath: "uploads" }],
      };
    case "hostKey":
      return { volumeMounts: [hostKeyMount] };
  }
}

// Makes the image restart a failed daemon inside its container.
const restartVariable = { name: "OPENNEBULA_ON_FAILURE", value: FailurePolicy.Warn };

export function buildDaemonContainer(
  daemon: Daemon<DaemonName>,
  runtime: Runtime,
  settings: PortSettings,
  parts: readonly (ContainerPart | undefined)[],
): k8s.types.input.core.v1.Container {
  const { name } = daemon;
  const { onFailure, resources } = getDaemonSettings(settings.services, name);
  const ports = getListeningPorts(settings)
    .filter(({ daemon }) => daemon === name)
    .map((port) => ({ name: port.name, containerPort: port.number, protocol: port.protocol }));
  const { env, volumeMounts, ...fields } = mergeContainerParts(parts);
  return {
    ...buildContainerSpec(name, runtime),
    ...getDaemonProbes(daemon, onFailure),
    ...fields,
    ports: omitIfEmpty(ports),
    env: omitIfEmpty([...(onFailure === FailurePolicy.Warn ? [restartVariable] : []), ...env]),
    volumeMounts,
    resources: parts.find((part) => part?.resources !== undefined)?.resources ?? resources,
  };
}
