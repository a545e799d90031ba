import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { getValue, GuardError, packageName } from "../util";
import {
  beforeCreate,
  beforeUpdate,
  checkInput,
  componentNameRule,
  dnsLabelRule,
  formatViolation,
  mergeHooks,
  Problems,
  type Rule,
} from "../validation";
import { explainExistingObject } from "./adoption";
import { checkBarePods } from "./barePods";
import { connectToNamespace, type LiveFrontEnd } from "./cluster";
import { transferFieldsAfterCreate } from "./fieldOwnership";
import type { Scope, ScopeSettings } from "./scope";

interface Volume {
  readonly existingClaim?: pulumi.Input<string> | undefined;
}

interface VolumeOwner {
  readonly repository: { readonly volume?: Volume | undefined };
}

// A namespace that outlives `destroy` still exists at the next `up`, where creating a Namespace resource would fail. So
// one patch ensures that it exists, and a second patch labels it once it is known to belong to this front-end.

/** Settings that determine who owns the namespace, whether `destroy` deletes it, and its Pod Security level. */
export interface NamespaceSettings {
  readonly createNamespace: boolean;
  readonly expose: { readonly hostNetwork: boolean };
  readonly storage: Volume & { readonly retain: boolean; readonly datastores?: Volume | undefined };
  readonly backup?: VolumeOwner | undefined;
  readonly restore?: VolumeOwner | undefined;
  readonly vmBackup?: VolumeOwner | undefined;
}

/** Returns the rule for a namespace name. System namespaces are allowed only with `createNamespace: false`. */
export function createNamespaceRule(createNamespace: boolean): Rule<string> {
  return (value) =>
    dnsLabelRule(value) ??
    (createNamespace && /^(default|kube-.*)$/.test(value)
      ? "is a system namespace, which the component doesn't create or label. Use another name, or set `createNamespace: false` to use it unchanged."
      : undefined);
}

/** Creates the namespace, and returns the scope that all objects in it share. */
export function createScope(
  component: pulumi.Resource,
  settings: NamespaceSettings & ScopeSettings,
  cluster: Scope["cluster"],
  { retainOnDelete }: pulumi.ResourceOptions = {},
): Scope {
  const { name, version, namespace, labels, annotations, timeZone } = settings;
  const hooks = mergeHooks(explainExistingObject(name), transferFieldsAfterCreate(name, cluster));
  // Don't let children inherit `protect`, because updates must replace Jobs and Secrets. One dedicated child resource
  // blocks deletion instead.
  const opts = { parent: component, protect: false, hooks };
  const scope: Scope = {
    name,
    version,
    namespace,
    labels,
    annotations,
    timeZone,
    opts,
    isRetained: retainOnDelete,
    cluster,
    claims: [],
    acceptsBarePods: checkBarePods(cluster, namespace),
  };
  return { ...scope, namespace: createNamespace(scope, settings) };
}

/** Creates the namespace unless it exists or the user manages it, and returns its name. */
function createNamespace(scope: Scope, settings: NamespaceSettings): pulumi.Output<string> {
  const { name, namespace, opts } = scope;
  if (!settings.createNamespace) return pulumi.output(namespace);
  if (!outlivesDestroy(settings)) return createDeletableNamespace(scope, settings);
  // Unlike a Namespace resource, a patch both creates a missing namespace and accepts an existing one. It changes
  // nothing in an existing namespace, which always has this label.
  const metadata = { name: namespace, labels: { [namespaceNameLabel]: namespace } };
  const options = { ...opts, retainOnDelete: true };
  return new k8s.core.v1.NamespacePatch(`${name}-namespace-exists`, { metadata }, options).metadata
    .name;
}

/** Creates a namespace that `destroy` deletes. Adopts a previously retained one if this front-end created it. */
function createDeletableNamespace(
  scope: Scope,
  settings: NamespaceSettings,
): pulumi.Output<string> {
  const { name, namespace, opts } = scope;
  const resource = `${name}-namespace`;
  const metadata = { name: namespace, ...buildNamespaceMetadata(scope, settings) };
  const hooks = {
    ...opts.hooks,
    ...explainExistingObject(resource, describeUnmanagedNamespace),
    ...beforeCreate(`${resource}-is-new`, () => rejectExistingNamespace(scope)),
    ...beforeUpdate(`${resource}-is-own`, ({ oldInputs }) => {
      rejectUnmanagedNamespace(name, oldInputs);
    }),
  };
  const aliases = [{ type: "kubernetes:core/v1:NamespacePatch" }];
  return new k8s.core.v1.Namespace(resource, { metadata }, { ...opts, hooks, aliases }).metadata
    .name;
}

/**
 * Rejects creating a namespace that exists without this front-end's labels. The provider would take it over if
 * `upsertExistingObjects` is set, or if it is older than 4.34.
 */
export async function rejectExistingNamespace(frontEnd: LiveFrontEnd): Promise<void> {
  const live = await connectToNamespace(frontEnd);
  const object = (await live?.cluster.find("Namespace", live.namespace))?.object;
  if (object === undefined) return;
  if (hasOwnerLabels(getValue(object, "metadata", "labels"), frontEnd.name)) return;
  throw new GuardError("NamespaceNotOwned", describeUnmanagedNamespace());
}

/** Rejects an update after which `destroy` would delete a namespace that the front-end didn't create. */
export function rejectUnmanagedNamespace(name: string, inputs: unknown): void {
  const labels = getValue(inputs, "metadata", "labels");
  if (pulumi.Output.isInstance(labels) || hasOwnerLabels(labels, name)) return;
  throw new GuardError(
    "NamespaceNotOwned",
    "namespace: this stack didn't create the namespace, but with `storage.retain: false`, `destroy` would delete it with all its contents. " +
      "Set `createNamespace: false`, so that only the front-end's volumes are deleted.",
  );
}

/** Returns true if the namespace has a PVC that `destroy` must keep: retained data, backups, or an existing claim. */
function outlivesDestroy({ storage, backup, restore, vmBackup }: NamespaceSettings): boolean {
  const volumes = [storage, storage.datastores, restore?.repository.volume];
  return (
    storage.retain ||
    [backup, vmBackup].some((owner) => owner?.repository.volume !== undefined) ||
    volumes.some((volume) => volume?.existingClaim !== undefined)
  );
}

/** Returns the hint for a namespace that already exists. Adopting it would let `destroy` delete all its contents. */
export function describeUnmanagedNamespace(): string {
  return (
    "namespace: the namespace exists but isn't in the state of this stack, which creates a dedicated one with `storage.retain: false`. " +
    "Run `destroy`, which doesn't touch it. Then use another name, or set `createNamespace: false` to use it unchanged. If an interrupted update left it empty, you can delete it."
  );
}

/**
 * Labels the namespace if this front-end created it. `service` is any Service in the namespace: in a preview, it has no
 * UID if the namespace doesn't exist yet.
 */
export function labelNamespace(
  scope: Scope,
  settings: NamespaceSettings,
  service: k8s.core.v1.Service,
): pulumi.Resource | undefined {
  const { name, namespace, opts } = scope;
  if (!settings.createNamespace || !outlivesDestroy(settings)) return undefined;
  const exists = service.metadata.apply(({ uid }) => Boolean(uid));
  // Read the "default" namespace until the front-end's namespace exists, because `get` fails on a missing object.
  const id = pulumi
    .all([exists, namespace])
    .apply(([doesExist, namespaceName]) => (doesExist ? namespaceName : "default"));
  const live = k8s.core.v1.Namespace.get(`${name}-namespace-found`, id, opts);
  const isManaged = pulumi
    .all([exists, live.metadata])
    .apply(([doesExist, metadata]) => !doesExist || checkPodSecurity(scope, settings, metadata));
  const { labels, annotations } = buildNamespaceMetadata(scope, settings);
  const metadata = {
    name: namespace,
    labels: isManaged.apply((managed) => (managed ? labels : undefined)),
    annotations: isManaged.apply((managed) => (managed ? annotations : undefined)),
  };
  // The alias adopts a previously deletable namespace. Otherwise Pulumi would delete it with all its contents.
  const aliases = [{ type: "kubernetes:core/v1:Namespace" }];
  const options = { ...opts, aliases, retainOnDelete: true };
  return new k8s.core.v1.NamespacePatch(`${name}-namespace`, { metadata }, options);
}

/** Returns true if this front-end created the namespace. Otherwise, checks that its Pod Security admits the pods. */
function checkPodSecurity(scope: Scope, settings: NamespaceSettings, live: LiveNamespace): boolean {
  if (isManagedNamespace(live, scope.name)) return true;
  const level = getPodSecurityLevel(live);
  const required = getRequiredLevel(settings);
  const status = `wasn't created by this stack, so its labels aren't changed. It enforces Pod Security "${level}"`;
  if (required === "privileged" && level !== "privileged") {
    const violation = `${status}, but \`expose.hostNetwork\` requires "privileged". Use another namespace, or change its label.`;
    throw new GuardError(
      "PodSecurityTooStrict",
      formatViolation("namespace", live.name, violation),
    );
  }
  if (required === "restricted" && level !== "restricted") {
    const warning = `${status}, although the front-end complies with "restricted". Use another namespace, change its label, or accept this with \`createNamespace: false\`.`;
    void pulumi.log.warn(formatViolation("namespace", live.name, warning), scope.opts.parent);
  }
  return false;
}

function getRequiredLevel({ expose }: NamespaceSettings): string {
  return expose.hostNetwork ? "privileged" : "restricted";
}

function buildNamespaceMetadata(
  { name, labels, annotations }: Scope,
  settings: NamespaceSettings,
): Pick<Scope, "labels" | "annotations"> {
  return {
    labels: { ...labels, ...getNamespaceLabels(name, getRequiredLevel(settings)) },
    annotations: { ...annotations, "pulumi.com/patchForce": "true" },
  };
}

/** Metadata of a live namespace. */
export type LiveNamespace = pulumi.Unwrap<k8s.types.input.meta.v1.ObjectMeta>;

/** Label that the API server sets to the name of each namespace. */
const namespaceNameLabel = "kubernetes.io/metadata.name";

const enforceLabel = "pod-security.kubernetes.io/enforce";

/** Returns the labels that mark a namespace as managed by a front-end, and set its Pod Security level. */
function getNamespaceLabels(name: string, level: string): Record<string, string> {
  return { ...getOwnerLabels(name), [enforceLabel]: level };
}

function getOwnerLabels(name: string): Record<string, string> {
  return { "app.kubernetes.io/managed-by": packageName, "app.kubernetes.io/instance": name };
}

/** Returns true if the front-end `name` created the namespace: it has the owner labels, or was just created. */
export function isManagedNamespace(namespace: LiveNamespace, name: string): boolean {
  return hasOwnerLabels(namespace.labels, name) || isCreatedByPatch(namespace);
}

/** Returns true if `labels` mark a namespace as managed by the front-end `name`. */
export function hasOwnerLabels(labels: unknown, name: string): boolean {
  return Object.entries(getOwnerLabels(name)).every(
    ([key, value]) => getValue(labels, key) === value,
  );
}

/** Returns the Pod Security level that a namespace enforces. Without the label, assumes the default, "privileged". */
export function getPodSecurityLevel({ labels = {} }: LiveNamespace): string {
  return labels[enforceLabel] ?? "privileged";
}

// Returns true if our patch created the namespace, as opposed to finding it. The evidence is a `managedFields` entry
// for the name label whose timestamp equals the creation time.
function isCreatedByPatch({ creationTimestamp = "", managedFields = [] }: LiveNamespace): boolean {
  const createdAt = Date.parse(creationTimestamp);
  const owners = managedFields.filter(({ fieldsV1 = {} }) =>
    JSON.stringify(fieldsV1).includes(`"f:${namespaceNameLabel}"`),
  );
  return (
    owners.some(({ time = "" }) => Math.abs(Date.parse(time) - createdAt) <= 2000) &&
    owners.every(
      ({ manager = "", operation }) =>
        operation === "Apply" && manager.startsWith("pulumi-kubernetes-"),
    )
  );
}

/** The inputs that apply to all Kubernetes objects. */
interface ScopeArgs extends Partial<Pick<Scope, "namespace" | "labels" | "annotations">> {
  readonly createNamespace?: boolean;
}

/** Resolves the namespace, and the metadata of all objects in it. */
export function resolveScopeArgs(problems: Problems, name: string, args: ScopeArgs) {
  const { createNamespace = true, labels = {}, annotations = {} } = args;
  const rule = createNamespaceRule(createNamespace);
  // The namespace defaults to the component name. Don't report an invalid name twice.
  const isReported = args.namespace === undefined && componentNameRule(name) !== undefined;
  const namespace = isReported
    ? name
    : checkInput(problems, "namespace", args.namespace ?? name, rule);
  return { createNamespace, namespace, labels, annotations };
}
