import { getDataClaimName, findLive, type LiveFrontEnd } from "../kubernetes";
import { describeReattachment, findReleasedVolume, rejectUnbindableClaim } from "../storage";
import { getString, getValue, GuardError, shell } from "../util";
import { type HookInputs } from "../validation";

/** A PVC's state according to the cluster or, if the cluster can't be read, according to the Pulumi state. */
export interface ObservedClaim {
  readonly name: string;
  /** UID of the PVC. Undefined if the PVC is missing, or if its UID is unknown. */
  readonly uid: string | undefined;
  readonly isMissing: boolean;
  /** True in a preview that creates the PVC. */
  readonly isPlanned: boolean;
  readonly volumeName?: string | undefined;
  /** True if the PVC is bound and has been deleted. It disappears as soon as no pod uses it. */
  readonly isTerminating?: boolean;
  /** The live PVC. */
  readonly object?: unknown;
}

/** The front-end's volumes at the start of an update. */
export interface Observation {
  readonly namespace: string;
  /** The data PVC of each replica. */
  readonly data: readonly ObservedClaim[];
  readonly terminating: readonly ObservedClaim[];
  readonly clusterId: string | undefined;
  /** The snapshot that `restore` requests. */
  readonly restore: string | undefined;
}

/** Rejects an update while a PVC is terminating, because restarting its pod would complete the deletion. */
export function rejectTerminatingClaims(
  frontEnd: Pick<LiveFrontEnd, "name">,
  { namespace, data, terminating }: Observation,
): void {
  // One intact PVC is enough, because the other replicas copy the database from it.
  const hasSpare = data.some(({ uid, isTerminating }) => uid !== undefined && !isTerminating);
  const claim = terminating.find((candidate) => !hasSpare || !data.includes(candidate));
  if (claim === undefined) return;
  const { name, volumeName = "" } = claim;
  const claimRef = { name, namespace, volumeName };
  const commands = [...listClaimRescueCommands(frontEnd.name, claimRef), "pulumi up --refresh"];
  throw new GuardError(
    "ClaimTerminating",
    `PVC ${name} is terminating, and disappears when its pod stops. To keep its data, run these commands before anything restarts:\n  ${commands.join("\n  ")}`,
  );
}

/** Returns the commands that let a terminating PVC disappear, and reserve its volume for the next PVC of that name. */
export function listClaimRescueCommands(
  frontEnd: string,
  { name, namespace, volumeName }: Readonly<Record<"name" | "namespace" | "volumeName", string>>,
): string[] {
  const owner = /-database-\d+$/.test(name) ? `${frontEnd}-database` : frontEnd;
  const retain = '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}';
  return [
    shell`kubectl patch pv ${volumeName} --type merge -p ${retain}`,
    shell`kubectl -n ${namespace} scale statefulset ${owner} --replicas=0`,
    shell`kubectl -n ${namespace} wait --for=delete pvc ${name} --timeout=5m`,
    describeReattachment(volumeName),
  ];
}

/** Rejects an update that would start an empty cloud because no data PVC of a front-end that has run is left. */
export async function rejectLostVolume(
  frontEnd: LiveFrontEnd,
  current: Observation,
  { name: record = "", urn = "", oldInputs, oldOutputs }: HookInputs,
): Promise<void> {
  if (getValue(oldOutputs, "hasStarted") !== true) return;
  // Skip unrecorded PVCs: with a new namespace or `existingClaim`, the user chose another volume on purpose.
  const recorded = current.data.flatMap((claim) => {
    const uid = getString(oldInputs, "claims", `${current.namespace}/${claim.name}`);
    return uid ? [{ claim, uid, volume: getString(oldOutputs, "volumes", uid) }] : [];
  });
  const statuses = await Promise.all(
    recorded.map((entry) => getVolumeStatus(frontEnd, current, entry)),
  );
  const [first] = recorded;
  if (first === undefined || statuses.includes("kept")) return;
  const clusterId = getString(oldInputs, "clusterId");
  const isOtherCluster = Boolean(clusterId && current.clusterId && clusterId !== current.clusterId);
  const hasRestore = current.restore !== undefined;
  const isNewRestore = hasRestore && current.restore !== getString(oldInputs, "restore");
  // A leftover `restore` must neither start a second cloud nor roll back data that may still be on a volume.
  const isGone = !isOtherCluster && statuses.every((status) => status === "lost");
  if (isNewRestore || (hasRestore && isGone)) return;
  if (!isOtherCluster && (await isReplicated(frontEnd, oldInputs))) return;
  const released = recorded.flatMap(({ volume = "" }, index) =>
    statuses[index] === "released" ? [volume] : [],
  );
  if (released.length > 0) released.push(...(await listOtherReleased(frontEnd, current)));
  const summary = isOtherCluster
    ? `Front-end ${frontEnd.name} was deployed to another cluster, and this cluster doesn't have its data volume. Select the cluster of this stack with KUBECONFIG or \`kubernetes:context\`.`
    : describeLoss(frontEnd, current, first.claim, released);
  // Under another parent, a second front-end may have the same name.
  const target = urn.split("$").length > 2 ? urn : `**::${record}`;
  const accept = shell`pulumi up --refresh --replace ${target}`;
  const alternatives = hasRestore
    ? `\`restore\` is still set from an earlier restore. To restore a backup again, or to accept a volume that you restored yourself, run: ${accept}`
    : "To recover from a backup, set `restore` and run `pulumi up --refresh`.\n" +
      `To start an empty cloud, or to accept a volume that you restored yourself, run: ${accept}`;
  throw new GuardError(
    isOtherCluster ? "WrongCluster" : "DataVolumeLost",
    `${summary}\n${alternatives}`,
  );
}

/** Determines whether the volume of a recorded PVC is still in use, released, or lost. Throws if it can't bind. */
async function getVolumeStatus(
  frontEnd: LiveFrontEnd,
  { namespace }: Observation,
  { claim, uid, volume }: { claim: ObservedClaim; uid: string; volume: string | undefined },
): Promise<"kept" | "released" | "lost" | "unknown"> {
  if (!claim.isMissing && (claim.uid === undefined || claim.uid === uid)) return "kept";
  if (volume === undefined) return "unknown";
  if (claim.volumeName === volume) return "kept";
  const lookup = await (await frontEnd.cluster())?.find("PersistentVolume", volume);
  if (lookup?.status !== "found") return lookup?.status === "missing" ? "lost" : "unknown";
  const reference = (key: string) => getString(lookup.object, "spec", "claimRef", key);
  const isReserved = reference("name") === claim.name && reference("namespace") === namespace;
  // If `claimRef` no longer holds the deleted PVC's UID, the volume binds to the next PVC of that name.
  const isBinding = reference("uid") === undefined || reference("uid") === claim.uid;
  if (!isReserved || !isBinding || claim.volumeName !== undefined) return "released";
  rejectUnbindableClaim([lookup.object], claim.object, true);
  return "kept";
}

/** Returns the names that the front-end's PVCs can have, other than its data PVCs. */
export function listOtherClaims(name: string): string[] {
  return [
    `${name}-datastores`,
    getDataClaimName(`${name}-database`),
    `${name}-backup`,
    `${name}-vm-backup`,
  ];
}

/** Returns the released volumes of the front-end's other PVCs, which are also deleted with the namespace. */
async function listOtherReleased(
  frontEnd: LiveFrontEnd,
  { namespace }: Observation,
): Promise<string[]> {
  const { name } = frontEnd;
  const volumes = (await (await frontEnd.cluster())?.list("PersistentVolume")) ?? [];
  const found = listOtherClaims(name).map(async (claim) => {
    const { status } = await findLive(frontEnd, "PersistentVolumeClaim", claim);
    return (status === "missing" ? findReleasedVolume(volumes, claim, namespace) : undefined) ?? [];
  });
  return (await Promise.all(found)).flat();
}

/** Returns true if the front-end has several replicas and one is ready. A replica with a new volume then copies the data from it. */
async function isReplicated(frontEnd: LiveFrontEnd, recordInputs: unknown): Promise<boolean> {
  if (Object.keys(getValue(recordInputs, "claims") ?? {}).length < 2) return false;
  const { object } = await findLive(frontEnd, "StatefulSet", frontEnd.name);
  return Boolean(getValue(object, "status", "readyReplicas"));
}

function describeLoss(
  { name }: LiveFrontEnd,
  { namespace }: Observation,
  claim: ObservedClaim,
  released: readonly string[],
): string {
  const state = claim.isMissing ? "is missing" : "was replaced";
  const summary = `PVC ${namespace}/${claim.name} with the data of front-end ${name} ${state}. The update would start an empty cloud while its VMs are still running.`;
  if (released.length === 0) {
    return `${summary} Check that the kubeconfig selects the cluster of this stack.`;
  }
  const commands = [
    ...released.map(describeReattachment),
    // If the new PVC is already bound, its volume is empty, so the user must also delete that PVC.
    ...(claim.volumeName === undefined
      ? []
      : [
          shell`kubectl -n ${namespace} scale statefulset ${name} --replicas=0`,
          shell`kubectl -n ${namespace} delete pvc ${claim.name}`,
        ]),
    "pulumi up --refresh",
  ];
  return `${summary} The PersistentVolume with the data still exists. To use it again, run:\n  ${commands.join("\n  ")}`;
}
