import * as pulumi from "@pulumi/pulumi";
import { mergeHooks } from "../validation";
import type { ClusterAccess } from "./cluster";

/** A resource to wait for, or resources that are only declared once the cluster has been read. */
export type Step = pulumi.Resource | pulumi.Output<pulumi.Resource[]>;

/** A PersistentVolumeClaim that the component declares. */
export interface DeclaredClaim {
  readonly name: pulumi.Output<string>;
  /** UID in the Pulumi state. Empty in a preview that changes the PVC, and in rendered manifests. */
  readonly uid: pulumi.Output<string>;
  /** ID of the PVC resource. It is unknown in a preview that creates the PVC. */
  readonly id: pulumi.Output<string>;
  /** True if the PVC outlives `destroy`. */
  readonly retain: boolean;
  /** Manifest of a Job that gets the PVC bound, if no pod uses it during the update. */
  readonly consumer?: object | undefined;
  /** If set, the update fails with this advice unless the PVC gets a volume. */
  readonly remedy?: string;
}

/** Metadata and resource options that all objects of a front-end share. */
export interface Scope extends ClusterAccess {
  /** Name of the component. It names the StatefulSet and the Service, and prefixes all other names. */
  readonly name: string;
  readonly version: string;
  readonly namespace: pulumi.Input<string>;
  readonly labels: Readonly<Record<string, pulumi.Input<string>>>;
  readonly annotations: Readonly<Record<string, pulumi.Input<string>>>;
  /** Time zone of schedules; undefined for the time zone of the kube-controller-manager. */
  readonly timeZone?: string | undefined;
  readonly opts: pulumi.CustomResourceOptions;
  /** True if the component has the resource option `retainOnDelete`, which its children inherit. */
  readonly isRetained?: boolean | undefined;
  /** Resources on which every resource that is created with these options depends. */
  readonly steps?: readonly Step[];
  /** The PVCs that the component has declared so far. */
  readonly claims: DeclaredClaim[];
  /** False if the cluster rejects pods without a controller. A promise if the cluster has to be queried. */
  readonly acceptsBarePods: boolean | Promise<boolean>;
}

/** The part of a scope that comes from the component's arguments. */
export type ScopeSettings = Pick<
  Scope,
  "name" | "version" | "namespace" | "labels" | "annotations" | "timeZone"
>;

/** Returns a copy of the shared resource options that also depends on `steps`. */
export function withDependencies(scope: Scope, ...steps: (Step | undefined)[]): Scope {
  const all = [...(scope.steps ?? []), ...steps.filter((step) => step !== undefined)];
  const resources = all.filter((step) => pulumi.Resource.isInstance(step));
  const deferred = all.filter((step) => pulumi.Output.isInstance<pulumi.Resource[]>(step));
  const dependsOn =
    deferred.length === 0
      ? resources
      : pulumi.all(deferred).apply((lists) => [...resources, ...lists.flat()]);
  return { ...scope, steps: all, opts: { ...scope.opts, dependsOn } };
}

/** Returns a copy of the shared resource options with additional resource hooks. */
export function withHooks(scope: Scope, ...bindings: pulumi.ResourceHookBinding[]): Scope {
  return { ...scope, opts: { ...scope.opts, hooks: mergeHooks(scope.opts.hooks, ...bindings) } };
}

/**
 * Returns the options for reading an existing object. They drop `dependsOn`, because a preview skips reads that depend
 * on a replaced resource, and an unknown address would show up as a change to the pods.
 */
export function getLookupOptions({ opts }: Pick<Scope, "opts">): pulumi.CustomResourceOptions {
  return { ...opts, dependsOn: [] };
}

/**
 * Returns the options of a ConfigMap or Secret with a fixed name. New content replaces such an object, which fails if
 * `retainOnDelete` keeps the old one. With `deletedWith`, the object still outlives the component.
 */
export function getReplaceableOptions({ opts, isRetained }: Scope): pulumi.CustomResourceOptions {
  return isRetained ? { ...opts, retainOnDelete: false, deletedWith: opts.parent } : opts;
}

/**
 * Returns the options of a ConfigMap or Secret whose new name restarts the pods that read it. The provider's
 * `enableConfigMapMutable` and `enableSecretMutable` would otherwise update it in place.
 */
export function getContentOptions({ opts }: Pick<Scope, "opts">): pulumi.CustomResourceOptions {
  return { ...opts, replaceOnChanges: ["data", "binaryData", "stringData"] };
}
