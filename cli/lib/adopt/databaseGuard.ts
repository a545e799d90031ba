import { getDataClaimName } from "../../../components/kubernetes";
import { describeReattachment, isReleased, listClaimedVolumes } from "../../../components/storage";
import { listOtherClaims } from "../../../components/updateGuards";
import { commandName } from "../args/parser";
import { toObjectRef, type KubeApi } from "../kubernetes/client";
import { describeTerminatingPvc, getInstanceName } from "../kubernetes/frontEnd";
import type { KubeObject } from "../kubernetes/kinds";
import { getKind, getName, getNamespace, getObjectKey, getReplicas } from "../kubernetes/objects";
import { getRecordedInputs } from "../pulumi/componentValues";
import { findComponent, getDeclaredObject, type StateResource } from "../pulumi/state/deployment";
import { listStateFrontEnds } from "../pulumi/state/state";
import { UsageError } from "../util/errors";
import { getKnownObject } from "../util/serialized";

type Cluster = Pick<KubeApi, "find" | "list">;

/** Facts about the Pulumi program that the check for a lost database needs. */
interface Program {
  /** Returns true if the front-end is configured to restore a backup. */
  readonly restores: (frontEnd: string) => Promise<boolean>;
  /** Returns the program's error message, or undefined if the program succeeds. */
  readonly getError: () => Promise<string | undefined>;
}

/**
 * Rejects an update that would create an empty cloud in place of one whose database is lost, for example after the
 * namespace was deleted. Also rejects an update while a PVC is terminating.
 *
 * The component has the same guard, but can compare only the volumes that an earlier update recorded. This check also
 * covers a state without that record, and lets the CLI exit with code 2 before Pulumi starts.
 */
export async function checkDatabaseExists(
  api: Cluster,
  recorded: readonly StateResource[],
  program: Program,
): Promise<void> {
  const inputs = recorded.map(getDeclaredObject);
  for (const statefulSet of listStateFrontEnds(recorded)) {
    const { name, namespace } = getObjectKey(statefulSet);
    const length = getReplicas(statefulSet) || 1;
    const names = Array.from({ length }, (_, ordinal) => getDataClaimName(name, ordinal));
    const pvcs = inputs.filter((object) => isFrontEndPvc(object, name, namespace));
    const isData = (object: KubeObject): boolean => names.includes(getName(object) ?? "");
    const live = await Promise.all(pvcs.map((claim) => api.find(toObjectRef(claim))));
    const found = live.filter((claim) => claim !== undefined);
    // With several replicas, one intact PVC is enough to keep the database.
    const data = found.filter(isData);
    const hasIntactReplica = data.some((claim) => describeTerminatingPvc(claim) === undefined);
    const terminating = found
      .filter((claim) => !hasIntactReplica || !isData(claim))
      .map(describeTerminatingPvc);
    const hint = terminating.find((text) => text !== undefined);
    if (hint !== undefined) throw new UsageError("PvcTerminating", hint);
    if (!pvcs.some(isData) || usesExternalDatabase(recorded, name)) continue;
    if (data.length > 0 || (await program.restores(name))) continue;
    const volumes = await api.list("v1", "PersistentVolume").catch(() => []);
    const [volume] = listClaimedVolumes(volumes, getDataClaimName(name), namespace);
    // A retained volume without `claimRef.uid` is fine: the next PVC binds to it and gets its data back.
    if (volume !== undefined && !isReleased(volume)) continue;
    const released = (volume === undefined ? [] : [...names, ...listOtherClaims(name)])
      .map((claim) => listClaimedVolumes(volumes, claim, namespace)[0])
      .filter((retained) => retained !== undefined)
      .filter((retained) => retained.status?.phase !== "Bound");
    const message = await formatMessage(api, name, namespace, released, await program.getError());
    throw new UsageError("DatabaseLost", message);
  }
}

function isFrontEndPvc(object: KubeObject, frontEnd: string, namespace: string): boolean {
  const isPvc = getKind(object) === "PersistentVolumeClaim";
  return isPvc && getInstanceName(object) === frontEnd && getNamespace(object) === namespace;
}

/** Returns true if the front-end uses a database server outside the cluster. */
function usesExternalDatabase(recorded: readonly StateResource[], name: string): boolean {
  const { database } = getRecordedInputs(findComponent(recorded, name));
  return database !== undefined && getKnownObject(database)?.bundled === undefined;
}

async function formatMessage(
  api: Cluster,
  name: string,
  namespace: string,
  released: readonly KubeObject[],
  programError: string | undefined,
): Promise<string> {
  const reference = { apiVersion: "v1", kind: "Namespace", name: namespace };
  const namespaceExists = (await api.find(reference)) !== undefined;
  const subject = namespaceExists
    ? `PersistentVolumeClaim ${getDataClaimName(name)}`
    : `Namespace ${namespace}`;
  if (programError !== undefined) {
    return `${subject} is gone, and with it the database of ${name}. The program fails, so it is unknown whether it restores a backup. Fix this first: ${programError}`;
  }
  const retry = `${commandName} up --refresh`;
  const commands = [
    ...released.map((volume) => describeReattachment(getName(volume) ?? "")),
    retry,
  ];
  const hint =
    released.length === 0
      ? "If the front-end runs in another cluster, select that cluster. To recover the cloud, restore a backup."
      : `Its volume still exists. To use it again, run:\n  ${commands.join("\n  ")}`;
  return (
    `${subject} is gone, and with it the database of ${name}. \`up\` would create an empty cloud while the VMs are still running. ` +
    `${hint}\nSee docs/backup/disaster-recovery.md, "Recover from a deleted namespace". To start over, run ${retry} --new-cloud.`
  );
}
