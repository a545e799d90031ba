import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { buildAutonamedMetadata } from "./metadata";
import { getContentOptions, type Scope } from "./scope";

type EnvVar = k8s.types.input.core.v1.EnvVar;
type Volume = k8s.types.input.core.v1.Volume;

/** Strings by name. Undefined values are omitted. */
export type OptionalStrings = Readonly<Record<string, pulumi.Input<string> | undefined>>;

/** Mount for temporary files. */
export const tmpMount = { name: "tmp", mountPath: "/tmp" } as const;

/** Mount for the daemons' sockets, and for files that last as long as the pod. */
export const runMount = { name: "run", mountPath: "/run" } as const;

/** Creates an auto-named Secret and returns its name. New content changes the name, which restarts the pods. */
export function createSecret(
  scope: Scope,
  resource: string,
  files: OptionalStrings,
  component?: string,
): pulumi.Output<string> {
  const stringData = Object.fromEntries(listDefined(files));
  const args = { metadata: buildAutonamedMetadata(scope, component), stringData };
  return new k8s.core.v1.Secret(resource, args, getContentOptions(scope)).metadata.name;
}

/**
 * Builds a volume with the listed keys of a Secret, or all keys. Root owns the files, and oneadmin's group can read
 * them.
 */
export function buildSecretVolume(
  name: string,
  secretName: pulumi.Input<string>,
  ...keys: string[]
): Volume & { name: string } {
  const items = keys.map((key) => ({ key, path: key }));
  const secret = { secretName, defaultMode: 0o440 };
  return { name, secret: items.length === 0 ? secret : { ...secret, items } };
}

export function buildMemoryVolume(name: string): Volume {
  return { name, emptyDir: { medium: "Memory" } };
}

export function buildClaimVolume(name: string, claimName: pulumi.Input<string>): Volume {
  return { name, persistentVolumeClaim: { claimName } };
}

/** The variables and volumes with which a container reaches a server or a repository. */
export interface ContainerAccess {
  readonly env: EnvVar[];
  readonly volumes: Volume[];
  readonly volumeMounts: k8s.types.input.core.v1.VolumeMount[];
}

/** Converts a map to a container's `env`, in the same order. */
export function toEnv(variables: OptionalStrings): EnvVar[] {
  return listDefined(variables).map(([name, value]) => ({ name, value }));
}

function listDefined(values: OptionalStrings): [string, pulumi.Input<string>][] {
  return Object.entries(values).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, value]],
  );
}

/** Builds a read-only mount of a volume in /etc/opennebula, where the image looks for its settings and keys. */
export function buildMount(name: string, directory = name) {
  return { name, mountPath: `/etc/opennebula/${directory}`, readOnly: true };
}
