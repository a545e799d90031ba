// What the input `pod` adds to the front-end's pod and to the preflight pod.
import type * as k8s from "@pulumi/kubernetes";
import { buildClaimVolume, buildSecretVolume, dataVolume } from "../kubernetes";
import type { PodPart } from "../pod";
import { mapInput } from "../validation";
import { buildContainerSpec, type Runtime, selectOtherImage } from "../workload";
import type { ExtraVariable, ExtraVolume, Sidecar, SidecarMount } from "./args";
import { logsVolume } from "./reserved";
import { type ExtrasSettings, isPersistent, type VolumeSettings } from "./settings";
import { withoutVaultSidecar, withVaultToken } from "./vault";

type Volume = k8s.types.input.core.v1.Volume;
type VolumeMount = k8s.types.input.core.v1.VolumeMount;

/** Builds the additions to the front-end's pod. */
export function buildExtrasPart(pod: ExtrasSettings, runtime: Runtime): PodPart {
  const mountInSidecar = ({ name, ...mount }: SidecarMount): VolumeMount => {
    if (name !== logsVolume) return { ...mount, name: getVolumeName(pod, name) };
    const subPath = mount.subPath === undefined ? "log" : `log/${mount.subPath}`;
    return { ...mount, name: dataVolume, subPath };
  };
  return withVaultToken({
    annotations: pod.annotations,
    volumes: buildVolumes(pod, pod.volumes),
    sidecars: pod.sidecars.map((sidecar) => buildSidecar(sidecar, runtime, mountInSidecar)),
    byDaemon: (daemon) => ({
      env: pod.env.filter(({ containers }) => containers.includes(daemon)).map(toEnvVar),
      volumeMounts: pod.volumes
        .filter(({ containers }) => containers.includes(daemon))
        .flatMap((volume) => buildMounts(pod, volume)),
    }),
  });
}

/**
 * Builds the additions to the preflight pod, where one container runs all daemons. Nothing there can write to a
 * persistent volume, because the front-end is using it. Datastores have their own check.
 */
export function buildPreflightExtras(pod: ExtrasSettings, runtime: Runtime): PodPart {
  const volumes = pod.volumes.filter(({ datastore }) => datastore === undefined);
  const ephemeral = volumes.filter((volume) => !isPersistent(volume)).map(({ name }) => name);
  const scratch = { name: "sidecars", emptyDir: {} };
  const mountInSidecar = ({ name, ...mount }: SidecarMount): VolumeMount =>
    ephemeral.includes(name)
      ? { ...mount, name: getVolumeName(pod, name) }
      : { mountPath: mount.mountPath, name: scratch.name };
  const mounts = volumes.flatMap((volume) =>
    buildMounts(pod, isPersistent(volume) ? { ...volume, readOnly: true } : volume),
  );
  const variables = new Map(pod.env.map((variable) => [variable.name, toEnvVar(variable)]));
  return withVaultToken({
    annotations: withoutVaultSidecar(pod.annotations),
    volumes: [...buildVolumes(pod, volumes), ...(pod.sidecars.length === 0 ? [] : [scratch])],
    sidecars: pod.sidecars.map((sidecar) => buildSidecar(sidecar, runtime, mountInSidecar)),
    prepare: { env: [...variables.values()], volumeMounts: mounts },
    secrets: [
      ...pod.env.filter(({ valueFrom }) => valueFrom !== undefined).map(({ name }) => name),
      ...volumes.flatMap(({ existingSecret, csi, mountPath }) =>
        (existingSecret ?? csi) === undefined ? [] : (mountPath ?? []),
      ),
    ],
  });
}

/** Builds the volumes of the datastores, and the mounts at which docker/library/storage/datastore-volumes.sh finds them. */
export function buildDatastoreAccess(pod: ExtrasSettings) {
  const datastores = pod.volumes.filter(({ datastore }) => datastore !== undefined);
  const volumeMounts = datastores.flatMap((volume) => {
    const mountPath = `/datastore-volumes/${volume.datastore ?? ""}${volume.readOnly ? ".ro" : ""}`;
    return buildMounts(pod, { ...volume, mountPath });
  });
  return { volumes: buildVolumes(pod, datastores), volumeMounts };
}

/** Returns an entry's name in the pod. Entries with the same PVC share one, because the kubelet can't mount it twice. */
function getVolumeName({ volumes }: ExtrasSettings, name: string): string {
  const claim = volumes.find((volume) => volume.name === name)?.existingClaim;
  const first = volumes.find(({ existingClaim }) => claim !== undefined && existingClaim === claim);
  return `extra-${first?.name ?? name}`;
}

function buildVolumes(pod: ExtrasSettings, volumes: readonly VolumeSettings[]): Volume[] {
  const byName = new Map(volumes.map((volume) => [getVolumeName(pod, volume.name), volume]));
  return [...byName].map(([name, volume]) => buildVolume(name, volume));
}

function buildVolume(name: string, volume: ExtraVolume): Volume {
  const { existingClaim, existingConfigMap, existingSecret, nfs, csi } = volume;
  if (existingClaim !== undefined) return buildClaimVolume(name, existingClaim);
  if (existingSecret !== undefined) return buildSecretVolume(name, existingSecret);
  if (existingConfigMap !== undefined) return { name, configMap: { name: existingConfigMap } };
  if (nfs !== undefined) return { name, nfs };
  return csi === undefined ? { name, emptyDir: {} } : { name, csi };
}

function buildMounts(pod: ExtrasSettings, volume: ExtraVolume): VolumeMount[] {
  const { name, mountPath, subPath, readOnly } = volume;
  if (mountPath === undefined) return [];
  return [{ name: getVolumeName(pod, name), mountPath, subPath, ...(readOnly && { readOnly }) }];
}

// Kubernetes would replace "$(NAME)" in a value, and "$$" with "$".
function toEnvVar({ name, value, valueFrom }: ExtraVariable): k8s.types.input.core.v1.EnvVar {
  if (value === undefined) return { name, valueFrom };
  return { name, value: mapInput(value, (text: string) => text.replaceAll(/\$(?=[$(])/g, "$$$$")) };
}

function buildSidecar(
  { volumeMounts, ...sidecar }: Sidecar,
  runtime: Runtime,
  mount: (mount: SidecarMount) => VolumeMount,
): k8s.types.input.core.v1.Container {
  return {
    ...buildContainerSpec(sidecar.name, selectOtherImage(runtime, sidecar.image)),
    args: undefined,
    ...sidecar,
    volumeMounts: volumeMounts?.map(mount),
    restartPolicy: "Always",
  };
}
