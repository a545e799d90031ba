import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import {
  beforeUpdate,
  mergeHooks,
  dnsLabelRule,
  type Rule,
  errorMessage,
  valueAt,
} from "../validation";
import { explainExistingObject } from "./alreadyExistsHint";
import { checkBarePods } from "./barePods";
import { transferFieldsAfterCreate } from "./fieldOwnership";
import {
  enforcedLevel,
  hasOwnLabels,
  type FoundNamespace,
  isOwn,
  nameLabel,
  namespaceLabels,
} from "./foundNamespace";
import type { Scope, ScopeSettings } from "./scope";

/** A volume whose claim the user made, or not. */
interface Volume {
  readonly existingClaim?: pulumi.Input<string> | undefined;
}

interface VolumeOwner {
  readonly repository: { readonly volume?: Volume | undefined };
}

// A namespace that outlives `destroy` is there at the next `up`, where an ordinary resource would fail. So one patch sees to it
// that it exists, and another one labels it as soon as it is known to be this front-end's own.

/** Settings that decide who owns the namespace, whether it may be deleted, and its Pod Security. */
export interface NamespaceSettings {
  readonly createNamespace: boolean;
  readonly expose: { readonly hostNetwork: boolean };
  readonly storage: Volume & { readonly retain: boolean; readonly datastores?: Volume | undefined };
  readonly backup?: VolumeOwner | undefined;
  readonly restore?: VolumeOwner | undefined;
  readonly vmBackup?: VolumeOwner | undefined;
}

/** The name of a namespace that a front-end can have, for itself or beside others. */
export function namespaceRule(createNamespace: boolean): Rule<string> {
  return (value) =>
    dnsLabelRule(value) ??
    (createNamespace && /^(default|kube-.*)$/.test(value)
      ? "is one of the cluster's own namespaces, which a front-end neither makes nor labels; give another name, or set `createNamespace: false` to use it as it is."
      : undefined);
}

/** Creates the namespace, and returns the metadata that every object in it has. */
export function createScope(
  component: pulumi.Resource,
  settings: NamespaceSettings & ScopeSettings,
  cluster: Scope["cluster"],
): Scope {
  const { name, version, namespace, labels, annotations, timeZone } = settings;
  const hooks = mergeHooks(explainExistingObject(name), transferFieldsAfterCreate(name, cluster));
  // Updates replace Jobs and Secrets, which `protect` would forbid. The deletion guard protects all children instead.
  const opts = { parent: component, protect: false, hooks };
  const scope: Scope = {
    ...{ name, version, namespace, labels, annotations, timeZone, opts, cluster },
    claims: [],
    acceptsBarePods: checkBarePods(cluster, namespace),
  };
  return { ...scope, namespace: createNamespace(scope, settings) };
}

/** Creates the namespace unless it exists or is the user's own, and returns its name. */
function createNamespace(scope: Scope, settings: NamespaceSettings): pulumi.Output<string> {
  const { name, namespace, opts } = scope;
  if (!settings.createNamespace) return pulumi.output(namespace);
  if (!outlivesDestroy(settings)) return createOwnNamespace(scope, settings);
  // A patch creates what is missing and accepts what exists, which a plain Namespace refuses. This one changes nothing
  // in a namespace that exists: each has this label with this value.
  const metadata = { name: namespace, labels: { [nameLabel]: namespace } };
  const options = { ...opts, retainOnDelete: true };
  return new k8s.core.v1.NamespacePatch(`${name}-namespace-exists`, { metadata }, options).metadata
    .name;
}

/** Creates a namespace that `destroy` deletes. One that was to outlive it is taken over if it is this front-end's own. */
function createOwnNamespace(scope: Scope, settings: NamespaceSettings): pulumi.Output<string> {
  const { name, namespace, opts } = scope;
  const resource = `${name}-namespace`;
  const metadata = { name: namespace, ...namespaceMetadata(scope, settings) };
  const hooks = {
    ...opts.hooks,
    ...explainExistingObject(resource, foreignNamespace),
    ...beforeUpdate(`${resource}-is-own`, ({ oldInputs }) => {
      refuseForeign(name, oldInputs);
    }),
  };
  const aliases = [{ type: "kubernetes:core/v1:NamespacePatch" }];
  return new k8s.core.v1.Namespace(resource, { metadata }, { ...opts, hooks, aliases }).metadata
    .name;
}

/** Fails an update by which `destroy` would delete a namespace that the front-end found, with everything in it. */
export function refuseForeign(name: string, inputs: unknown): void {
  const labels = valueAt(inputs, ["metadata", "labels"]);
  if (pulumi.Output.isInstance(labels) || hasOwnLabels(labels, name)) return;
  throw new Error(
    "namespace: it isn't this stack's, and with `storage.retain: false`, `destroy` would delete it with everything in it. " +
      "Set `createNamespace: false`: then only the front-end's own volumes go.",
  );
}

/** True if the namespace has a claim that `destroy` must leave: the data, backups, or a claim of the user's own. */
function outlivesDestroy({ storage, backup, restore, vmBackup }: NamespaceSettings): boolean {
  const given = [storage, storage.datastores, restore?.repository.volume];
  return (
    storage.retain ||
    [backup, vmBackup].some((one) => one?.repository.volume !== undefined) ||
    given.some((volume) => volume?.existingClaim !== undefined)
  );
}

/** Advice for a namespace that exists. If Pulumi adopted it, `destroy` would delete it with everything in it. */
export function foreignNamespace(): string {
  return (
    "namespace: it exists and isn't in the state of this stack, which makes one of its own with `storage.retain: false`. " +
    "Run `destroy`, which leaves it alone. Then give another name, or set `createNamespace: false` to use it as it is; one that an interrupted update left empty can be deleted."
  );
}

/**
 * Labels the namespace if it is this front-end's own. `witness` is an object in the namespace: at preview it has no uid
 * where the namespace doesn't exist yet.
 */
export function labelNamespace(
  scope: Scope,
  settings: NamespaceSettings,
  witness: k8s.core.v1.Service,
): pulumi.Resource | undefined {
  const { name, namespace, opts } = scope;
  if (!settings.createNamespace || !outlivesDestroy(settings)) return undefined;
  const exists = witness.metadata.apply(({ uid }) => Boolean(uid));
  // A read needs an object that exists.
  const id = pulumi
    .all([exists, namespace])
    .apply(([isThere, given]) => (isThere ? given : "default"));
  const found = k8s.core.v1.Namespace.get(`${name}-namespace-found`, id, opts);
  const own = pulumi
    .all([exists, found.metadata])
    .apply(([isThere, metadata]) => !isThere || checkPodSecurity(scope, settings, metadata));
  const { labels, annotations } = namespaceMetadata(scope, settings);
  const metadata = {
    name: namespace,
    labels: own.apply((isOurs) => (isOurs ? labels : undefined)),
    annotations: own.apply((isOurs) => (isOurs ? annotations : undefined)),
  };
  // A namespace that `destroy` was to delete is taken over: removed from the program, it would be deleted with its
  // content.
  const aliases = [{ type: "kubernetes:core/v1:Namespace" }];
  const options = { ...opts, aliases, retainOnDelete: true };
  return new k8s.core.v1.NamespacePatch(`${name}-namespace`, { metadata }, options);
}

/** True if the namespace is this front-end's own. A foreign namespace must admit the pods as it is. */
function checkPodSecurity(
  scope: Scope,
  settings: NamespaceSettings,
  found: FoundNamespace,
): boolean {
  if (isOwn(found, scope.name)) return true;
  const level = enforcedLevel(found);
  const needed = neededLevel(settings);
  const is = `exists and isn't this stack's, so its labels stay as they are; it enforces Pod Security "${level}"`;
  if (needed === "privileged" && level !== "privileged") {
    throw new Error(
      errorMessage(
        "namespace",
        found.name,
        `${is}, and expose.hostNetwork needs "privileged"; give another name, or have the namespace labelled.`,
      ),
    );
  }
  if (needed === "restricted" && level !== "restricted") {
    const warning = `${is}, and this front-end would keep "restricted"; give another name, have the namespace labelled, or accept it by \`createNamespace: false\`.`;
    void pulumi.log.warn(errorMessage("namespace", found.name, warning), scope.opts.parent);
  }
  return false;
}

function neededLevel({ expose }: NamespaceSettings): string {
  return expose.hostNetwork ? "privileged" : "restricted";
}

function namespaceMetadata(
  { name, labels, annotations }: Scope,
  settings: NamespaceSettings,
): Pick<Scope, "labels" | "annotations"> {
  return {
    labels: { ...labels, ...namespaceLabels(name, neededLevel(settings)) },
    annotations: { ...annotations, "pulumi.com/patchForce": "true" },
  };
}
