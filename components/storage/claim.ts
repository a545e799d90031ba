import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import {
  type DeclaredClaim,
  findLive,
  type LiveFrontEnd,
  type Scope,
  skipAwait,
  annotate,
} from "../kubernetes";
import { getString, getValue, GuardError, pollUntil, shell } from "../util";
import {
  beforeCreate,
  beforeUpdate,
  formatViolation,
  type HookInputs,
  mergeHooks,
  parseQuantity,
} from "../validation";
import { describeReattachment, findReleasedVolume, rejectUnbindableClaim } from "./reattachment";
import type { VolumeSettings } from "./settings";

type ObjectMeta = k8s.types.input.meta.v1.ObjectMeta;
type Options = pulumi.CustomResourceOptions;
type Manifest = Readonly<{ metadata: ObjectMeta; spec: ClaimSpec }>;

// Fields that a PVC and a PVC patch share.
type ClaimSpec = k8s.types.input.core.v1.PersistentVolumeClaimSpec &
  k8s.types.input.core.v1.PersistentVolumeClaimSpecPatch;

export function buildClaimSpec({ size, accessMode, storageClass }: VolumeSettings): ClaimSpec {
  return {
    accessModes: [accessMode],
    resources: { requests: { storage: size } },
    ...(storageClass === undefined ? {} : { storageClassName: storageClass }),
  };
}

/** Options of `createClaim`. */
export interface ClaimArgs extends Pick<DeclaredClaim, "retain" | "consumer" | "remedy"> {
  /** Volume settings. An `existingClaim` is used unchanged. */
  readonly volume: VolumeSettings;
  /** Path of the size input, for error messages. */
  readonly property: string;
}

/** Creates a PVC unless `existingClaim` is set, and returns its name. */
export function createClaim(
  scope: Scope,
  resource: string,
  metadata: ObjectMeta,
  { volume, property, ...declared }: ClaimArgs,
): pulumi.Output<string> {
  if (volume.existingClaim !== undefined) return pulumi.output(volume.existingClaim);
  const hooks = mergeHooks(
    scope.opts.hooks,
    beforeCreate(`${resource}-gets-a-volume`, ({ newInputs }) => checkNewClaim(scope, newInputs)),
    beforeUpdate(`${resource}-keeps-its-size`, async (inputs) => {
      // The API server also rejects shrinking, but its message names neither the input nor a remedy.
      rejectShrinking(inputs, property);
      await checkExpansion(scope, inputs.newInputs, property);
      // Without a refresh, updating a retained PVC also recreates it if it was deleted.
      await checkNewClaim(scope, inputs.newInputs);
    }),
  );
  // Create before deleting, so that a replacement fails on the duplicate name instead of deleting the data.
  const opts = { ...scope.opts, deleteBeforeReplace: false, hooks };
  const create = declared.retain ? createRetainedClaim : createDeletableClaim;
  const claim = create(resource, { metadata, spec: buildClaimSpec(volume) }, opts);
  const { name } = claim.metadata;
  const uid = claim.metadata.apply((live: { uid?: string }) => live.uid ?? "");
  scope.claims.push({ name, uid, id: claim.id, ...declared });
  return name;
}

function createDeletableClaim(resource: string, { metadata, spec }: Manifest, opts: Options) {
  // The alias adopts a previously retained PVC, which already exists and can't be created again.
  const aliases = [{ type: "kubernetes:core/v1:PersistentVolumeClaimPatch" }];
  // With `WaitForFirstConsumer`, the provider waits for an unbound PVC, so updating a bound one would fail after 5 minutes.
  const args = { metadata: annotate(metadata, skipAwait), spec };
  return new k8s.core.v1.PersistentVolumeClaim(resource, args, { ...opts, aliases });
}

// Declares a retained PVC as a patch, which creates a missing PVC and adopts one that an earlier `destroy` left.
function createRetainedClaim(resource: string, { metadata, spec }: Manifest, opts: Options) {
  // The provider must not wait: an already bound PVC emits no event, so the wait would time out. The pod waits instead.
  const annotations = { "pulumi.com/patchForce": "true", ...skipAwait };
  // The alias adopts a previously deletable PVC. Otherwise Pulumi would delete it with its data.
  const aliases = [{ type: "kubernetes:core/v1:PersistentVolumeClaim" }];
  const args = { metadata: annotate(metadata, annotations), spec };
  const options = { ...opts, aliases, retainOnDelete: true };
  return new k8s.core.v1.PersistentVolumeClaimPatch(resource, args, options);
}

/** Rejects an update that would shrink a PVC. */
export function rejectShrinking(
  { oldInputs, newInputs }: HookInputs,
  property = "storage.size",
): void {
  const [from, to] = [oldInputs, newInputs].map((inputs) => getString(inputs, ...sizePath));
  if (from === undefined || to === undefined || parseQuantity(to) >= parseQuantity(from)) return;
  const violation = `is smaller than the existing PVC (${from}), and volumes can't shrink. Use ${from} or more, or restore a backup into a new front-end.`;
  throw new GuardError("VolumeShrinks", formatViolation(property, to, violation));
}

// Checks of the StorageClass before a PVC is created or expanded. They only warn in a preview, because the same program
// may create or change the StorageClass.

const sizePath = ["spec", "resources", "requests", "storage"];
const classPath = ["spec", "storageClassName"];

/** Rejects expanding a PVC whose StorageClass doesn't allow it. */
export async function checkExpansion(
  frontEnd: LiveFrontEnd,
  claim: unknown,
  property = "storage.size",
): Promise<void> {
  const [name, size] = [getString(claim, "metadata", "name"), getString(claim, ...sizePath)];
  if (name === undefined || size === undefined) return;
  const { object: live } = await findLive(frontEnd, "PersistentVolumeClaim", name);
  const [current, storageClass] = [getString(live, ...sizePath), getString(live, ...classPath)];
  if (current === undefined || !storageClass || parseQuantity(size) <= parseQuantity(current)) {
    return;
  }
  const lookup = await (await frontEnd.cluster())?.find("StorageClass", storageClass);
  if (lookup?.status !== "found" || getValue(lookup.object, "allowVolumeExpansion") === true) {
    return;
  }
  const command = shell`kubectl patch storageclass ${storageClass} -p ${'{"allowVolumeExpansion":true}'}`;
  const message =
    `PVC ${name} can't be expanded from ${current} to ${size}, because StorageClass ${storageClass} doesn't allow volume expansion. ` +
    `Set \`${property}\` to "${current}" or, if the driver supports expansion, run: ${command}`;
  if (!pulumi.runtime.isDryRun()) throw new GuardError("VolumeExpansionNotAllowed", message);
  void pulumi.log.warn(message);
}

/** Checks a PVC that is about to be created: its StorageClass must exist, and a previous volume may have its data. */
export async function checkNewClaim(
  frontEnd: LiveFrontEnd,
  claim: unknown,
  waitSeconds = 30,
): Promise<void> {
  const cluster = await frontEnd.cluster();
  const name = getString(claim, "metadata", "name");
  if (cluster === undefined || name === undefined) return;
  // Skip the checks if the PVC exists, as after a `destroy` that retained it, because it is reused unchanged.
  if ((await findLive(frontEnd, "PersistentVolumeClaim", name)).status !== "missing") return;
  const volumes = await cluster.list("PersistentVolume");
  rejectUnbindableClaim(volumes ?? [], claim);
  warnOfReleasedVolume(volumes ?? [], name, getString(claim, "metadata", "namespace"));
  const className = getString(claim, ...classPath);
  // Accept a class that an existing volume uses, because static volumes need no StorageClass object.
  if (
    !className ||
    (volumes?.some((volume) => getString(volume, ...classPath) === className) ?? true)
  ) {
    return;
  }
  // Fail only for a running front-end, because its pod would stop and wait for the volume. Otherwise warn.
  const isRunning = (await findLive(frontEnd, "StatefulSet", frontEnd.name)).status === "found";
  const isFatal = isRunning && !pulumi.runtime.isDryRun();
  const exists = async () => (await cluster.find("StorageClass", className)).status !== "missing";
  if (await pollUntil(isFatal ? waitSeconds : 0, 2000, exists)) return;
  const classes = (await cluster.list("StorageClass")) ?? [];
  const names = classes.map((found) => getString(found, "metadata", "name")).join(", ");
  const message = `PVC ${name} won't get a volume, because the cluster has no StorageClass ${className} (available: ${names || "none"}). Correct \`storageClass\`, or create the class.`;
  if (isFatal) throw new GuardError("StorageClassNotFound", message);
  void pulumi.log.warn(message);
}

function warnOfReleasedVolume(
  volumes: readonly unknown[],
  claim: string,
  namespace?: string,
): void {
  const name = findReleasedVolume(volumes, claim, namespace);
  if (name === undefined) return;
  void pulumi.log.warn(
    `PVC ${claim} gets an empty volume, but PersistentVolume ${name} still has the data of a previous PVC with that name. To use that data, run this before the update: ${describeReattachment(name)}`,
  );
}
