import * as pulumi from "@pulumi/pulumi";
import {
  getDataClaimName,
  type Cluster,
  type DeclaredClaim,
  findLive,
  getObjectPath,
  type Scope,
} from "../kubernetes";
import { awaitKnownString, createUnknownString, referToResource } from "../pulumiInternals";
import { getStartedMarkerName } from "../storage";
import { getString, getValue, GuardError } from "../util";
import { beforeCreate, beforeUpdate, mergeHooks } from "../validation";
import {
  type Observation,
  type ObservedClaim,
  rejectLostVolume,
  rejectTerminatingClaims,
} from "./lostVolumes";

/** Settings that decide which PVCs hold the front-end's data, and whether they may be empty. */
export interface VolumeRecordSettings {
  readonly replicas: number;
  readonly storage: { readonly existingClaim?: pulumi.Input<string> | undefined };
  readonly restore?:
    | { readonly snapshot: pulumi.Input<string>; readonly asOf?: pulumi.Input<string> | undefined }
    | undefined;
}

/**
 * Records the UIDs of the data PVCs as the inputs of a resource, whose hook then sees every change of them. A refresh
 * drops deleted PVCs from the state, but leaves this resource. Its outputs are set once the front-end has started.
 *
 * @returns a step that waits for the check
 */
export function createVolumeRecord(
  scope: Scope,
  { type, name }: { readonly type: string; readonly name: string },
  settings: VolumeRecordSettings,
  start: pulumi.CustomResource,
): pulumi.Output<pulumi.Resource[]> {
  const observation = observe(scope, settings);
  let hasStarted = false;
  let hasPassed = true;
  const check = (guard: (current: Observation) => Promise<void>) => async (): Promise<void> => {
    hasPassed = false;
    rejectTerminatingClaims(scope, await observation);
    await guard(await observation);
    hasPassed = true;
  };
  const checkNew = check(() => removeStartedMarker(scope));
  const hooks = mergeHooks(
    beforeCreate(`${name}-is-new`, checkNew),
    beforeUpdate(`${name}-is-unchanged`, (inputs) => {
      hasStarted = getValue(inputs.oldOutputs, "hasStarted") === true;
      return check((current) => rejectLostVolume(scope, current, inputs))();
    }),
  );
  const opts = { parent: scope.opts.parent, protect: false, hooks };
  const record = new VolumeRecord(type, name, observation, opts, (urn) => {
    // If the front-end has started before, record that at once, because this update may fail before the pods are ready.
    const ready = urn.apply(() => (hasStarted && !pulumi.runtime.isDryRun() ? urn : start.id));
    const volumes = ready.apply(async () => listVolumes(await observe(scope, settings)));
    return { hasStarted: ready.apply(Boolean), volumes };
  });
  // Depend on the volume record by its URN, because the SDK drops a dependency on a component without children.
  return record.urn.apply((urn) => {
    // This is only reached if the volume check failed and Pulumi went on because of `--continue-on-error`.
    if (!hasPassed) {
      throw new pulumi.RunError(`The check of ${name} failed, so the pods stay as they are.`);
    }
    return [referToResource(urn)];
  });
}

class VolumeRecord extends pulumi.ComponentResource {
  constructor(
    type: string,
    name: string,
    observation: Promise<Observation>,
    opts: pulumi.ComponentResourceOptions,
    getOutputs: (urn: pulumi.Output<string>) => pulumi.Inputs,
  ) {
    const inputs = {
      claims: observation.then(listUids),
      terminating: observation.then(({ terminating }) => terminating.map((claim) => claim.name)),
      clusterId: observation.then(({ clusterId }) => clusterId),
      restore: observation.then(({ restore }) => restore),
    };
    super(type, name, inputs, opts);
    this.registerOutputs(getOutputs(this.urn));
  }
}

/** Returns the UIDs of the data PVCs by "namespace/name". */
function listUids({ namespace, data }: Observation): Record<string, pulumi.Input<string>> {
  return Object.fromEntries(
    data.map(({ name, uid = "", isPlanned }) => [
      `${namespace}/${name}`,
      isPlanned ? createUnknownString() : uid,
    ]),
  );
}

/** Returns the names of the bound PersistentVolumes by the UIDs of their PVCs. */
function listVolumes({ data }: Observation): Record<string, string> {
  return Object.fromEntries(
    data.flatMap(({ uid, volumeName }) => (uid && volumeName ? [[uid, volumeName]] : [])),
  );
}

async function observe(scope: Scope, settings: VolumeRecordSettings): Promise<Observation> {
  const { replicas, storage, restore } = settings;
  const cluster = await scope.cluster();
  const namespace = (await awaitKnownString(scope.namespace)) ?? "";
  const existing = storage.existingClaim && pulumi.output(storage.existingClaim);
  const declared = [...scope.claims, ...(existing ? [{ name: existing }] : [])];
  const observed = await Promise.all(declared.map((claim) => observeClaim(scope, claim)));
  const claims = observed.filter((claim) => claim !== undefined);
  const dataNames = existing
    ? [await awaitKnownString(existing)]
    : Array.from({ length: replicas }, (_, ordinal) => getDataClaimName(scope.name, ordinal));
  return {
    namespace,
    data: claims.filter(({ name }) => dataNames.includes(name)),
    terminating: claims.filter(({ isTerminating }) => isTerminating),
    clusterId: await readClusterId(cluster),
    restore:
      restore && (await awaitKnownString(pulumi.concat(restore.snapshot, " ", restore.asOf ?? ""))),
  };
}

/** Reads a PVC from the cluster or, failing that, from the Pulumi state. Returns undefined if its name is unknown. */
async function observeClaim(
  scope: Scope,
  claim: Pick<DeclaredClaim, "name"> & Partial<DeclaredClaim>,
): Promise<ObservedClaim | undefined> {
  const name = await awaitKnownString(claim.name);
  if (name === undefined) return undefined;
  const { status, object } = await findLive(scope, "PersistentVolumeClaim", name);
  const isCreated = claim.id !== undefined && (await awaitKnownString(claim.id)) === undefined;
  const isPlanned = isCreated && status !== "found" && pulumi.runtime.isDryRun();
  if (status === "unknown") {
    const uid = (await awaitKnownString(claim.uid ?? "")) || undefined;
    return { name, uid, isMissing: isPlanned, isPlanned };
  }
  const volumeName = getString(object, "spec", "volumeName");
  const isDeleted = getString(object, "metadata", "deletionTimestamp") !== undefined;
  return {
    name,
    object,
    volumeName,
    isPlanned,
    uid: getString(object, "metadata", "uid"),
    isMissing: status === "missing",
    isTerminating: isDeleted && volumeName !== undefined,
  };
}

/** Returns the UID of the `kube-system` namespace, which serves as the cluster ID. */
async function readClusterId(cluster: Cluster | undefined): Promise<string | undefined> {
  return getString((await cluster?.find("Namespace", "kube-system"))?.object, "metadata", "uid");
}

/** Deletes the marker that keeps the pod from starting on an empty volume, after the user has requested a new cloud. */
async function removeStartedMarker(scope: Scope): Promise<void> {
  const [cluster, namespace] = [await scope.cluster(), await awaitKnownString(scope.namespace)];
  if (pulumi.runtime.isDryRun() || !cluster || !namespace) return;
  const name = getStartedMarkerName(scope.name);
  if ((await cluster.find("ConfigMap", name, namespace)).status !== "found") return;
  const { object } = await cluster.find("StatefulSet", scope.name, namespace);
  if (getValue(object, "status", "readyReplicas")) return;
  const { status } = await cluster.request("DELETE", getObjectPath("ConfigMap", name, namespace));
  if (status >= 300 && status !== 404) {
    throw new GuardError(
      "StartedMarkerNotDeleted",
      `Deleting ConfigMap ${name} failed with HTTP ${status}. Delete it, and run the update again.`,
    );
  }
}
