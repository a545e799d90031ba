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
  /** May be outdated, so it only ever adds a reason to refuse. */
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
  const needsData = needsPodData(handover);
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

function needsPodData(handover: Handover): boolean {
  const { servers, volume, hasData, discardsChanges, hold } = handover;
  // A server that has started has decided for its peers.
  if (volume?.receiver !== undefined && !servers.every(isFenced)) return volume.receiver.hasData;
  if (servers.some((server) => !isFenced(server) && hasLoaded(server, hold))) return true;
  if (!hasData) return false;
  if (discardsChanges) return false;
  const isUnchanged =
    volume?.isUnused === true && servers.every((server) => isFencedSource(server, handover));
  return !isUnchanged;
}

/** Returns true if the pod's volume can't tell which server has received the cloud. */
function isReceiverUnrecorded({ statefulSet, volume, hold }: Handover): boolean {
  if (statefulSet === undefined) return true;
  if (volume?.receiver !== undefined) return false;
  // The rollbacks of earlier releases have the prefix "back-", and didn't record their receiver.
  return hold?.startsWith("back-") === true;
}

function checkUnrecordedReceiver(handover: Handover): void {
  const { servers, hold, location } = handover;
  if (getRecordedState(handover) !== "returned") return;
  if (!isReceiverUnrecorded(handover)) return;
  if (servers.some((server) => hasLoaded(server, hold))) return;
  const hasActiveCloud = (server: Server) => !isFenced(server) && !server.isEmpty;
  if (servers.some(hasActiveCloud)) return;
  const message = `This stack has already handed the cloud to another server than ${location}, and a second front-end would corrupt its VMs. To move the cloud again, run \`migrate inspect\` with that server.`;
  throw new CodedError("AlreadyHandedBack", message);
}

/** Throws unless a server may start with the data that it has. */
function checkSource(server: Server, handover: Handover): void {
  if (!isFenced(server)) {
    if (isSource(server, handover)) return;
    const message = `${server.place} isn't the source of this front-end, and the front-end has no data to hand to it.`;
    throw new UsageError("NotDeployed", `${message} Run \`up\`, or finish the cutover first.`);
  }
  if (!isFencedSource(server, handover)) {
    const message = `Another migration has stopped ${server.place}. Run \`migrate back\` in its stack, with the current stack configuration file.`;
    throw new CodedError("ServerInUse", message);
  }
  if (handover.hasData || handover.discardsChanges) return;
  if (mayBeOutdated(server, handover)) {
    const message = `The data of ${server.place} may be outdated, but the front-end isn't deployed with its data. Run \`up\` with its volume or a backup, or pass --discard-changes.`;
    throw new UsageError("NotDeployed", message);
  }
}

function isSource({ cloud }: Server, { volume, location, record }: Handover): boolean {
  return volume ? volume.cloud === cloud : location === record?.source;
}

/** Returns true if the front-end may have run the cloud since the server was fenced. */
function mayBeOutdated({ hasMoved }: Server, handover: Handover): boolean {
  if (hasMoved) return true;
  if (handover.statefulSet === undefined) return true;
  return getRecordedState(handover) === "moved";
}

/** Throws unless a server has the pod's data already, or has nothing to lose and can open that data. */
function checkReplaceable(server: Server, handover: Handover): void {
  const isOfOtherMigration = isMigrationId(server.fence) && !isFencedSource(server, handover);
  if (isOfOtherMigration) throw createOverwriteError(server);
  if (hasLoaded(server, handover.hold)) return;
  if (!hasNothingToLose(server, handover)) throw createOverwriteError(server);
  checkCompatibility(server, handover.statefulSet ?? {});
}

// The rollback's fence alone proves nothing: the server may have been used between its check and its stop.
function hasNothingToLose(server: Server, handover: Handover): boolean {
  if (isFencedSource(server, handover)) return true;
  if (hasRecordedLoad(server, handover)) return true;
  return server.isEmpty && handover.volume?.receiver === undefined;
}

/** Returns true if this rollback, or another one of the same cloud, has begun to replace a server's database. */
function hasRecordedLoad({ load, cloud }: Server, { hold, volume }: Handover): boolean {
  if (load === undefined) return false;
  return load === hold || cloud === volume?.cloud;
}

function createOverwriteError(server: Server): CodedError {
  const message = `${server.place} has a cloud that this migration hasn't stopped, and its data would be overwritten. Use --to with a new installation.`;
  return new CodedError("ServerInUse", message);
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
