import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import type { Scope } from "../kubernetes";

type Container = k8s.types.input.core.v1.Container;
type LifecycleFields = Pick<
  Container,
  "lifecycle" | "startupProbe" | "readinessProbe" | "livenessProbe"
>;

/** What a feature adds to the front-end pod. Empty if the feature is disabled. */
export interface PodPart {
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, pulumi.Input<string>>>;
  /** Pod spec fields other than containers and volumes. */
  readonly spec?: Partial<k8s.types.input.core.v1.PodSpec>;
  readonly volumes?: readonly k8s.types.input.core.v1.Volume[];
  /** Init containers that run before `prepare`, in order. */
  readonly initContainers?: readonly Container[];
  /** Native sidecars, which start before oned and stop after it. */
  readonly sidecars?: readonly Container[];
  /** Regular containers that run alongside oned. */
  readonly containers?: readonly Container[];
  /** Additions to the init container `prepare`. */
  readonly prepare?: ContainerPart;
  /** Additions to the oned container. */
  readonly oned?: ContainerPart;
  /** Additions to the sshd container. */
  readonly sshd?: ContainerPart;
  /** Additions to the containers of all daemons except sidecars. */
  readonly daemons?: ContainerPart;
  /** Returns the additions to the container of any daemon. */
  readonly byDaemon?: (name: string) => ContainerPart;
  /** Absolute paths and names of variables in `prepare` whose contents the preflight must not print. */
  readonly secrets?: readonly string[];
  /** Checks around a rollout. At most one feature may set this. */
  readonly rolloutGuard?: RolloutGuard;
}

/** Checks that run before, during and after a restart of the pods. */
export interface RolloutGuard {
  readonly statefulSetHooks: pulumi.ResourceHookBinding;
  /** Hooks of the Job that waits for the pods. */
  readonly startHooks?: pulumi.ResourceHookBinding;
  /** Runs once the Job that waits for the pods has succeeded, also in previews and in updates without changes. */
  readonly afterStart?: () => Promise<void>;
}

/** What a feature adds to one container. */
export interface ContainerPart extends LifecycleFields {
  readonly env?: readonly k8s.types.input.core.v1.EnvVar[];
  readonly volumeMounts?: readonly k8s.types.input.core.v1.VolumeMount[];
  /** Replaces the resources of a daemon's container. */
  readonly resources?: k8s.types.input.core.v1.ResourceRequirements;
}

/** Merges container parts, preserving the order of their variables and mounts. */
export function mergeContainerParts(parts: readonly (ContainerPart | undefined)[]) {
  const present = parts.filter((part) => part !== undefined);
  const env = present.flatMap((part) => part.env ?? []);
  const volumeMounts = present.flatMap((part) => part.volumeMounts ?? []);
  const fields = present.map(({ env: _env, volumeMounts: _volumeMounts, ...rest }) => rest);
  return { ...mergeDisjoint({}, ...fields), env, volumeMounts };
}

/** Merges objects. Throws if two of them have the same key, because one value would be silently dropped. */
export function mergeDisjoint<T extends object>(first: T, ...others: readonly Partial<T>[]): T {
  const keys = [first, ...others].flatMap((fields) => Object.keys(fields));
  const duplicate = keys.find((key, index) => keys.indexOf(key) < index);
  if (duplicate !== undefined) throw new Error(`Two features set the pod field ${duplicate}.`);
  return others.reduce<T>((merged, fields) => ({ ...merged, ...fields }), first);
}

/** Returns the user's annotations, overridden by those of the parts. */
export function getPodAnnotations(scope: Pick<Scope, "annotations">, parts: readonly PodPart[]) {
  const maps = [scope, ...parts].flatMap(({ annotations = {} }) => Object.entries(annotations));
  return Object.fromEntries(maps);
}

/** Sets the time zone that OpenNebula's daemons use for day and month boundaries. Default: UTC. */
export function buildTimeZonePart({
  timeZone,
}: {
  readonly timeZone?: string | undefined;
}): PodPart {
  if (timeZone === undefined) return {};
  const env = [{ name: "TZ", value: timeZone }];
  return { prepare: { env }, daemons: { env } };
}
