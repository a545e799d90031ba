// Checks that keep the volumes in `pod` from stopping the front-end, or from hiding its images.
import * as pulumi from "@pulumi/pulumi";
import { findLive, type Kind, type Lookup, type Scope } from "../kubernetes";
import { buildSshClient, type SshServer } from "../pod";
import { awaitKnownString } from "../pulumiInternals";
import { getArray, getString, getValue, GuardError, pollUntil } from "../util";
import { beforeChange, beforeUpdate, formatViolation } from "../validation";
import { buildFrontEndAffinity, createJob, getJobName, type Runtime } from "../workload";
import { buildDatastoreAccess } from "./part";
import { parseDatastoreId } from "./reserved";
import type { ExtrasSettings } from "./settings";

interface GuardSettings {
  readonly pod: ExtrasSettings;
  readonly replicas: number;
}

const objectKinds = [
  ["existingClaim", "PersistentVolumeClaim"],
  ["existingConfigMap", "ConfigMap"],
  ["existingSecret", "Secret"],
] as const;

/** Returns the preflight's hook that rejects the objects for which its pod would wait until it times out. */
export function guardVolumeSources(
  scope: Scope,
  { pod, replicas }: GuardSettings,
): pulumi.ResourceHookBinding {
  if (pod.volumes.length === 0) return {};
  return beforeChange(`${scope.name}-has-its-volumes`, async () => {
    for (const [index, volume] of pod.volumes.entries()) {
      for (const [key, kind] of objectKinds) {
        const name = await awaitKnownString(volume[key]);
        if (name === undefined) continue;
        const violation = checkSource(kind, await waitForObject(scope, kind, name), replicas);
        if (violation === undefined) continue;
        const message = formatViolation(`pod.volumes[${index}].${key}`, name, violation);
        throw new GuardError("UnusableVolume", message);
      }
    }
  });
}

// The same update, or an operator, may be about to create the object.
async function waitForObject(scope: Scope, kind: Kind, name: string): Promise<Lookup> {
  const isPreview = pulumi.runtime.isDryRun();
  const found = await pollUntil(isPreview ? 0 : 60, 2000, async () => {
    const lookup = await findLive(scope, kind, name);
    return lookup.status === "missing" ? undefined : lookup;
  });
  return found ?? { status: isPreview ? "unknown" : "missing" };
}

/** Returns why the front-end's pods can't mount an object, if its state is known. */
export function checkSource(kind: Kind, found: Lookup, replicas: number): string | undefined {
  if (found.status === "missing") return `is not a ${kind} in the namespace. Create it first.`;
  const modes = getArray(found.object, "spec", "accessModes");
  if (modes.includes("ReadWriteOncePod")) {
    return 'is "ReadWriteOncePod", so the preflight can\'t mount it beside the front-end. Use "ReadWriteOnce" or "ReadWriteMany".';
  }
  return replicas > 1 && modes.length > 0 && modes.every((mode) => mode === "ReadWriteOnce")
    ? `is "ReadWriteOnce", but ${replicas} replicas on several nodes mount it. Use a "ReadWriteMany" PVC.`
    : undefined;
}

/** Creates the Job that verifies that each datastore's volume is writable, and has the running front-end's files. */
export function createDatastoreCheck(
  scope: Scope,
  runtime: Runtime,
  { pod }: GuardSettings,
  frontEnd: SshServer,
): pulumi.Resource | undefined {
  const access = buildDatastoreAccess(pod);
  if (access.volumes.length === 0) return undefined;
  const role = "datastore-check";
  return createJob(scope, getJobName(scope, role), runtime, {
    role,
    component: role,
    deadline: 300,
    affinity: buildFrontEndAffinity(scope, runtime),
    requests: { cpu: "25m", memory: "32Mi" },
    ...buildSshClient(scope, frontEnd, access),
  });
}

/** Returns the StatefulSet's hook that rejects the removal of a datastore's volume that is still writable. */
export function guardDatastoreRemoval(scope: Scope): pulumi.ResourceHookBinding {
  return beforeUpdate(`${scope.name}-keeps-its-datastores`, async ({ oldInputs, newInputs }) => {
    const removed = findRemovedDatastore(oldInputs, newInputs);
    if (removed === undefined) return;
    // A pod that has refused the volume never became ready, and the user must be able to revert that change.
    const { status, object } = await findLive(scope, "StatefulSet", scope.name);
    if (status === "found" && !getValue(object, "status", "readyReplicas")) return;
    throw new GuardError(
      "DatastoreVolumeRemoved",
      `pod.volumes: the volume of datastore ${removed} can't be removed, because the front-end would lose access to its images. To retire it, move or delete the images, deploy \`readOnly: true\` for it, and then remove it.`,
    );
  });
}

/** Returns the ID of a datastore with a writable volume in the first StatefulSet, and none in the second. */
export function findRemovedDatastore(before: unknown, after: unknown): string | undefined {
  const listMounts = (statefulSet: unknown) =>
    getArray(statefulSet, "spec", "template", "spec", "containers")
      .flatMap((container) => getArray(container, "volumeMounts"))
      .map((mount) => ({
        path: getString(mount, "mountPath"),
        readOnly: getValue(mount, "readOnly"),
      }));
  const kept = listMounts(after).map(({ path }) => path);
  // A preview may not know the new spec yet. The update then checks it.
  if (kept.length === 0) return undefined;
  return listMounts(before)
    .filter(({ path, readOnly }) => readOnly !== true && !kept.includes(path))
    .map(({ path }) => parseDatastoreId(path))
    .find((id) => id !== undefined);
}
