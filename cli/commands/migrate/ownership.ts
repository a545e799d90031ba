import * as v from "valibot";
// Decides from the records of both sides whether `migrate back` may start a server, and with which data.
import { CodedError, shell } from "../../../components/util";
import { getDeployedRelease } from "../../lib/kubernetes/frontEnd";
import type { StatefulSet } from "../../lib/kubernetes/kinds";
import { UsageError } from "../../lib/util/errors";
import { flag, listOf, maybe, maybeString } from "../../lib/util/shape";
import { getSeries } from "./plan";
import { type Program, query, sanitize } from "./program";
import type { MigrationRecord } from "./record";
import { isFenced, type Server } from "./server";

const volumeShape = v.object({
  cloud: maybeString,
  /** IDs of the datastores on the pod's volumes for data, and of those with a dedicated volume. */
  datastores: listOf(v.string()),
  mounted: listOf(v.string()),
  isHandedBack: flag,
  /** Whether no oned has started with the migrated data. */
  isUnused: flag,
  /** The only server that may run the cloud. */
  receiver: maybe(v.object({ location: v.string(), hold: maybeString, hasData: flag })),
});

/** What the pod's data volume records: see docker/library/migration/volume.rb. */
export type Volume = v.InferOutput<typeof volumeShape>;

export function readVolume(pod: Program): Promise<Volume> {
  return query(volumeShape, pod, "state");
}

/** What the user has asked for, and what both sides report. */
export interface Handover {
  readonly location: string;
  readonly discardsChanges: boolean;
  readonly servers: readonly Server[];
  /** The live StatefulSet, if the front-end is deployed. */
  readonly statefulSet: StatefulSet | undefined;
  /** Whether the pod has a cloud. `volume` is undefined if it has none, or no container runs. */
  readonly hasData: boolean;
  readonly volume: Volume | undefined;
  /** The IDs with which this front-end fences a server: that of its cutover, and that of its rollback. */
  readonly migration: string | undefined;
  readonly hold: string | undefined;
  /** May be outdated, so it only ever adds a reason to refuse. Earlier releases kept no other record. */
  readonly record: MigrationRecord | undefined;
}

export function isMigrationId(id: string | undefined): boolean {
  return id?.startsWith("migration-") === true;
}

/** Throws if the cloud was handed to another server than `location`. */
export function checkReceiver(receiver: string | undefined, location?: string): void {
  if (receiver === undefined || receiver === location) return;
  const message = `The cloud was handed to ${sanitize(receiver)}, and a second front-end would corrupt its VMs. If that server doesn't run yet, run \`${shell`migrate back --to ${receiver}`}\`.`;
  throw new CodedError("AlreadyHandedBack", message);
}

/** Returns true if the servers must start with the pod's data, and false if with their own. Throws if they must not start. */
export function checkHandover(handover: Handover): boolean {
  const { servers, volume, hasData, location } = handover;
  checkReceiver(volume?.receiver?.location, location);
  if (!hasData) for (const { successor } of servers) checkReceiver(successor);
  checkUnrecordedReceiver(handover);
  const needsData = decideOnData(handover);
  for (const server of servers) {
    if (needsData) checkReplaceable(server, handover);
    else checkSource(server, handover);
  }
  return needsData;
}

function isFencedSource({ fence }: Server, { migration }: Handover): boolean {
  return fence !== undefined && fence === migration;
}

/** Returns true if a server has received the data of the rollback `hold`. */
export function hasLoaded({ loaded }: Server, hold: string | undefined): boolean {
  return hold !== undefined && loaded === hold;
}

function getRecordedState({ record, migration }: Handover): MigrationRecord["state"] | undefined {
  return record?.id === migration ? record?.state : undefined;
}

function decideOnData(handover: Handover): boolean {
  const { servers, volume, hasData, discardsChanges, hold } = handover;
  // A server that has started has decided for its peers.
  if (volume?.receiver !== undefined && !servers.every(isFenced)) return volume.receiver.hasData;
  if (servers.some((server) => !isFenced(server) && hasLoaded(server, hold))) return true;
  const isUnchanged =
    volume?.isUnused === true && servers.every((server) => isFencedSource(server, handover));
  return hasData && !discardsChanges && !isUnchanged;
}

// The rollbacks of earlier releases have the prefix "back-", and didn't record their receiver.
function checkUnrecordedReceiver(handover: Handover): void {
  const { servers, volume, hold, statefulSet, location } = handover;
  const isUnrecorded =
    statefulSet === undefined || (hold?.startsWith("back-") === true && !volume?.receiver);
  if (!isUnrecorded || getRecordedState(handover) !== "returned") return;
  if (servers.some((each) => hasLoaded(each, hold) || !(isFenced(each) || each.isEmpty))) return;
  const message = `This stack has already handed the cloud to another server than ${location}, and a second front-end would corrupt its VMs. To move the cloud again, run \`migrate inspect\` with that server.`;
  throw new CodedError("AlreadyHandedBack", message);
}

/** Throws unless a server may start with the data that it has. */
function checkSource(server: Server, handover: Handover): void {
  const { statefulSet, hasData, volume, discardsChanges, location, record } = handover;
  if (isFenced(server) && !isFencedSource(server, handover)) {
    const message = `Another migration has stopped ${server.place}. Run \`migrate back\` in its stack, with the current stack configuration file.`;
    throw new CodedError("ServerInUse", message);
  }
  const isSource = volume ? volume.cloud === server.cloud : location === record?.source;
  if (!isFenced(server) && !isSource) {
    const message = `${server.place} isn't the source of this front-end, and the front-end has no data to hand to it.`;
    throw new UsageError("NotDeployed", `${message} Run \`up\`, or finish the cutover first.`);
  }
  const mayHaveRun =
    statefulSet === undefined || server.hasMoved || getRecordedState(handover) === "moved";
  if (isFenced(server) && !hasData && !discardsChanges && mayHaveRun) {
    const message = `The data of ${server.place} may be outdated, but the front-end isn't deployed with its data. Run \`up\` with its volume or a backup, or pass --discard-changes.`;
    throw new UsageError("NotDeployed", message);
  }
}

/** Throws unless a server has the pod's data already, or has nothing to lose and can open that data. */
function checkReplaceable(server: Server, handover: Handover): void {
  const { fence, load, startedLoads, isRunning, isEmpty, cloud } = server;
  const { hold, volume, statefulSet = {} } = handover;
  const isTaken = isMigrationId(fence) && !isFencedSource(server, handover);
  if (!isTaken && hasLoaded(server, hold)) return;
  // The rollback's fence alone proves nothing: the server may have been used between its check and its stop.
  const isPartial =
    (load !== undefined && (load === hold || cloud === volume?.cloud)) ||
    // In earlier releases, an interrupted load into MySQL dropped the fence.
    (startedLoads.includes(hold ?? "") && (fence === undefined ? !isRunning : fence === hold));
  const isNew = isEmpty && volume?.receiver === undefined;
  if (isTaken || !(isFencedSource(server, handover) || isPartial || isNew)) {
    const message = `${server.place} has a cloud that this migration hasn't stopped, and its data would be overwritten. Use --to with a new installation.`;
    throw new CodedError("ServerInUse", message);
  }
  checkCompatibility(server, statefulSet);
}

function checkCompatibility({ place, version, backend }: Server, statefulSet: StatefulSet): void {
  const ownVersion = getDeployedRelease(statefulSet).version ?? "";
  const usesMysql = (statefulSet.spec?.template?.spec?.containers ?? [])
    .flatMap((container) => container.env ?? [])
    .some(({ name, value }) => name === "OPENNEBULA_DB_BACKEND" && value === "mysql");
  const ownBackend = usesMysql ? "mysql" : "sqlite";
  if (getSeries(ownVersion) === getSeries(version) && ownBackend === backend) return;
  const message = `${place} has OpenNebula ${version} with ${sanitize(backend)}, and can't open the data of ${ownVersion} with ${ownBackend}. Use --to with a matching installation, or --discard-changes.`;
  throw new CodedError("VersionMismatch", message);
}
