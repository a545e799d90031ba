import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import {
  getDataClaimName,
  buildClaimVolume,
  dataVolume,
  buildMemoryVolume,
  buildObjectMetadata,
  runMount,
  type Scope,
  tmpMount,
} from "../kubernetes";
import { buildClaimSpec, createClaim } from "./claim";
import type { StorageSettings } from "./settings";

type Claim = k8s.types.input.core.v1.PersistentVolumeClaim;
type Volume = k8s.types.input.core.v1.Volume;
type VolumeMount = k8s.types.input.core.v1.VolumeMount;

/** The volumes of every front-end pod, and their mounts. */
export interface PodVolumes {
  readonly volumes: Volume[];
  /** Templates from which the StatefulSet recreates a deleted PVC. */
  readonly claimTemplates: Claim[];
  /** Mounts of the volumes' root directories, for the init containers that prepare the data. */
  readonly rootMounts: VolumeMount[];
  /** Mounts of the scratch volumes, which are recreated at each pod start. */
  readonly scratchMounts: readonly VolumeMount[];
  /** Mounts for OpenNebula's daemons, at the paths that its packages use. */
  readonly daemonMounts: VolumeMount[];
  /** The mount for Sunstone's uploads, and the variable with their directory below `rootMounts`. */
  readonly uploads: {
    readonly mount: VolumeMount;
    readonly variable: k8s.types.input.core.v1.EnvVar;
  };
}

const scratchVolumes: readonly Volume[] = [
  buildMemoryVolume("etc"),
  buildMemoryVolume(runMount.name),
  { name: "remotes", emptyDir: {} },
  { name: tmpMount.name, emptyDir: {} },
  { name: "var-tmp", emptyDir: {} },
];

const scratchMounts: readonly VolumeMount[] = [
  { name: "remotes", mountPath: "/var/lib/one/remotes" },
  { name: "etc", mountPath: "/etc/one" },
  runMount,
  tmpMount,
  { name: "var-tmp", mountPath: "/var/tmp" },
];

// Uploads are on the volume for images, because they would count toward an eviction on the node's disk. With this prefix,
// a new datastores volume still counts as empty.
const uploadsDirectory = ".opennebula-kubernetes-uploads";

/** Creates the PVCs, and returns the pod's volumes and mounts. `datastoreMounts` are those of single datastores. */
export function createVolumes(
  scope: Scope,
  { storage, replicas }: { readonly storage: StorageSettings; readonly replicas: number },
  datastoreMounts: readonly VolumeMount[],
): PodVolumes {
  const claim = createDataClaims(scope, storage, replicas);
  const resource = `${scope.name}${claimSuffix.datastores}`;
  const datastores =
    storage.datastores &&
    createClaim(scope, resource, buildObjectMetadata(resource, scope), {
      volume: storage.datastores,
      property: "storage.datastores.size",
      retain: storage.retain,
    });
  // No `subPath`: hypervisors mount the root of an NFS export, so the datastores must be at the root.
  const mountDatastores = (mountPath: string): VolumeMount[] =>
    datastores === undefined ? [] : [{ name: "datastores", mountPath }];
  const imagesVolume = datastores === undefined ? dataVolume : "datastores";
  return {
    uploads: {
      mount: { name: imagesVolume, mountPath: "/var/tmp/sunstone", subPath: uploadsDirectory },
      variable: { name: "OPENNEBULA_UPLOADS", value: `/${imagesVolume}/${uploadsDirectory}` },
    },
    volumes: [
      // If the StatefulSet has a `volumeClaimTemplates` entry of the same name, each pod gets its own PVC instead.
      buildClaimVolume(dataVolume, claim),
      ...(datastores === undefined ? [] : [buildClaimVolume("datastores", datastores)]),
      ...scratchVolumes,
    ],
    claimTemplates:
      storage.existingClaim === undefined
        ? [{ metadata: { name: dataVolume }, spec: buildClaimSpec(storage) }]
        : [],
    rootMounts: [
      { name: dataVolume, mountPath: "/data" },
      ...mountDatastores("/datastores"),
      ...datastoreMounts,
    ],
    scratchMounts,
    daemonMounts: [
      { name: dataVolume, mountPath: "/var/lib/one", subPath: "home" },
      { name: dataVolume, mountPath: "/var/log/one", subPath: "log" },
      ...mountDatastores("/var/lib/one/datastores"),
      ...scratchMounts,
    ],
  };
}

/** Suffixes of the PVCs' resource names. The CLI's plan identifies the volumes by them. */
export const claimSuffix = { data: "-data", datastores: "-datastores" } as const;

/** Creates a PVC per replica unless `existingClaim` is set. Returns the first PVC's name once all exist. */
function createDataClaims(
  scope: Scope,
  storage: StorageSettings,
  replicas: number,
): pulumi.Output<string> {
  const { name } = scope;
  const claims = Array.from({ length: replicas }, (_, ordinal) =>
    createClaim(
      scope,
      ordinal === 0 ? `${name}${claimSuffix.data}` : `${name}${claimSuffix.data}-${ordinal}`,
      buildObjectMetadata(getDataClaimName(name, ordinal), scope),
      { volume: storage, property: "storage.size", retain: storage.retain },
    ),
  );
  return pulumi.all(claims).apply(([first = ""]) => first);
}
