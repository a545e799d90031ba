import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";

/** Additions to the front-end's pods, like a Helm chart's `extraVolumes`, `extraEnv`, `sidecars` and `podAnnotations`. */
export interface PodExtras {
  /** Additional volumes, and where to mount them. Default: none. */
  volumes?: ExtraVolume[];
  /** Additional environment variables. Default: none. */
  env?: ExtraVariable[];
  /** Additional containers, which start before oned and stop after it. Default: none. */
  sidecars?: Sidecar[];
  /** Annotations of the front-end's pods and the preflight pod. They override `annotations`. Default: none. */
  annotations?: Record<string, pulumi.Input<string>>;
}

/**
 * An additional volume. Set at most one of `existingClaim`, `existingConfigMap`, `existingSecret`, `nfs` and `csi`.
 * Without any, the volume is an empty directory that lasts as long as the pod.
 */
export interface ExtraVolume {
  /** Name by which sidecars mount the volume. In the pod, it has the prefix "extra-". */
  name: string;
  /**
   * Absolute path at which `containers` mount the volume. A path such as "/var/lib/one/datastores/100" makes it the
   * storage of that datastore. Default: only sidecars mount it.
   */
  mountPath?: string;
  /** Directory or file in the volume to mount. Default: its root. */
  subPath?: string;
  /** Whether to mount the volume read-only. A datastore's volume must be read-only before it is removed. Default: false. */
  readOnly?: boolean;
  /** Services that mount the volume, such as "fireedge". Default: "oned", "hem" and "sshd", which run drivers and hooks. */
  containers?: string[];
  /** Name of a PersistentVolumeClaim in the same namespace. With several replicas, it must be "ReadWriteMany". */
  existingClaim?: pulumi.Input<string>;
  /** Name of a ConfigMap in the same namespace. */
  existingConfigMap?: pulumi.Input<string>;
  /** Name of a Secret in the same namespace. */
  existingSecret?: pulumi.Input<string>;
  /** An NFS export. The "restricted" Pod Security Standard forbids this source, and allows only a PVC for the export. */
  nfs?: NfsExport;
  /** An ephemeral volume of a CSI driver, such as the Secrets Store CSI driver. */
  csi?: k8s.types.input.core.v1.CSIVolumeSource;
}

/** A directory that an NFS server exports. */
export interface NfsExport {
  /** DNS name or IP address at which the Kubernetes nodes reach the server. */
  server: pulumi.Input<string>;
  /** Absolute path of the export on the server. */
  path: pulumi.Input<string>;
}

/** An additional environment variable. Set exactly one of `value` and `valueFrom`. */
export interface ExtraVariable {
  /** Name of the variable. Variables that the component relies on, such as `PATH`, are rejected. */
  name: string;
  /** Value of the variable, which is visible in the pod's spec. Use `valueFrom` for a secret. */
  value?: pulumi.Input<string>;
  /** Source of the value, such as a key of a Secret. */
  valueFrom?: k8s.types.input.core.v1.EnvVarSource;
  /** Services that get the variable, such as "fireedge". Default: "oned", "hem" and "sshd", which run drivers and hooks. */
  containers?: string[];
}

/**
 * An additional container. It runs as oneadmin (UID 9869) without capabilities. The preflight pod runs it too, for a few
 * seconds and with empty directories in place of persistent volumes, and `up` fails if it exits there.
 */
export interface Sidecar {
  /** Name of the container. */
  name: string;
  /** Reference of the container image. */
  image: pulumi.Input<string>;
  /** Program to run. Default: the image's entrypoint. */
  command?: pulumi.Input<string>[];
  /** Arguments of the program. Default: those of the image. */
  args?: pulumi.Input<string>[];
  /** Environment variables. Default: none. */
  env?: k8s.types.input.core.v1.EnvVar[];
  /** Ports that the container listens on, for a Service or PodMonitor that you add. Default: none. */
  ports?: k8s.types.input.core.v1.ContainerPort[];
  /** Volumes to mount. Default: none. */
  volumeMounts?: SidecarMount[];
  /** Resource requests and limits. Default: only `containerLimits`. */
  resources?: k8s.types.input.core.v1.ResourceRequirements;
}

/** A volume mount of a sidecar. */
export interface SidecarMount {
  /** Name of an entry in `pod.volumes`, or "logs" for the front-end's /var/log/one. */
  name: string;
  /** Absolute path in the sidecar. */
  mountPath: string;
  /** Directory or file in the volume to mount. Default: its root. */
  subPath?: string;
  /** Whether to mount the volume read-only. Default: writable. */
  readOnly?: boolean;
}
