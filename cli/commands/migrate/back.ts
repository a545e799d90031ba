import * as v from "valibot";
// Hands the cloud back to the source, or to another server with OpenNebula's packages.
import { CodedError, hasErrorCode, shell } from "../../../components/util";
import { commandName } from "../../lib/args/parser";
import { getReplicas } from "../../lib/kubernetes/objects";
import type { CommandResult } from "../../lib/pulumi/commandContext";
import { UsageError } from "../../lib/util/errors";
import { listOf } from "../../lib/util/shape";
import { createContext, type MigrationContext } from "./context";
import { holdVariable } from "./destination";
import { compareDatastores, pushDatastores, readDatastores } from "./images";
import { appendState, buildResult, formatCommand } from "./outcome";
import {
  checkHandover,
  checkReceiver,
  type Handover,
  hasLoaded,
  isMigrationId,
  readVolume,
} from "./ownership";
import { call, callWithInput, connect, type Program, query, sanitize } from "./program";
import { captureError, isFenced, readServer, readZone, type Server, type Zone } from "./server";
import type { Session } from "./session";

/** `to` replaces the migration's source. With `discardsChanges`, the source starts with the data that it had at the cutover. */
export function handBack(
  session: Session,
  to: string | undefined,
  discardsChanges: boolean,
): Promise<CommandResult> {
  return new Rollback(createContext(session), to, discardsChanges).run();
}

/** One run of `migrate back`. Each step reads the present state first, so the command can be killed anywhere. */
export class Rollback {
  private readonly location: string;
  /** How far the rollback has come, for the message of a failure. Only a "held" front-end may start again. */
  private phase: "checking" | "held" | "assigned" | "running" = "checking";

  constructor(
    private readonly context: MigrationContext,
    private readonly to: string | undefined,
    private readonly discardsChanges: boolean,
  ) {
    const location = to ?? context.record?.source;
    if (location === undefined) {
      const message = "The stack wasn't migrated from a server. Specify one with --to.";
      throw new UsageError("MissingOption", message);
    }
    this.location = location;
  }

  async run(): Promise<CommandResult> {
    try {
      return await this.handOver();
    } catch (error) {
      if (this.phase === "running" || hasErrorCode(error, "AlreadyHandedBack")) throw error;
      throw appendState(error, this.describeState());
    }
  }

  private async handOver(): Promise<CommandResult> {
    const { context, location, discardsChanges } = this;
    const { record, destination } = context;
    const live = await destination.read();
    const hasData = live !== undefined && !(await destination.isWaiting());
    const volume = hasData && live.program ? await readVolume(live.program) : undefined;
    if (live?.hold !== undefined) this.phase = hasData && !volume?.receiver ? "held" : "assigned";
    if (live?.id === record?.id) checkReceiver(volume?.receiver?.location, location);
    const zone = await this.openZone().catch(captureError);
    const handover = {
      location,
      discardsChanges,
      record,
      hasData,
      volume,
      servers: zone instanceof Error ? [] : zone.servers,
      statefulSet: live?.statefulSet,
      migration: isMigrationId(live?.id) ? live?.id : record?.id,
      hold: volume?.receiver?.hold ?? live?.hold,
    };
    if (this.to === undefined && isUntouched(handover)) return this.cancel(zone);
    if (zone instanceof Error) throw zone;
    const source = await this.readBypassedSource();
    if (live?.hold === undefined) await this.check(handover, source, live?.program);
    if (live?.hold === undefined || !zone.servers.every(isServing)) {
      const loss = discardsChanges ? " All changes since the cutover are lost." : "";
      await context.confirm(
        `Stop front-end ${destination.name}, and start OpenNebula on ${location}?${loss}`,
      );
    }
    const held = live === undefined ? handover : await this.stopFrontEnd(handover);
    checkBypassedSource(source, held);
    const needsData = checkHandover(held);
    await this.prepareServers(held, needsData);
    await this.assign(held, needsData, source);
    return this.startServers(zone, held, needsData);
  }

  private async openZone(): Promise<Zone> {
    const { record, openSource } = this.context;
    const source = await openSource(this.location);
    await source.scale(1);
    const zone = await readZone(source, this.location === record?.source ? record.servers : []);
    if (zone.servers.length > zone.errors.length) return zone;
    throw appendState(zone.errors[0], "The servers that respond have no quorum.");
  }

  /** Returns the source's servers if the cloud goes to another server. The source may have been deleted. */
  private async readBypassedSource(): Promise<readonly Server[]> {
    const { record, openSource, log } = this.context;
    if (record === undefined || record.source === this.location) return [];
    try {
      return (await readZone(await openSource(record.source), record.servers)).servers;
    } catch (error) {
      log(`Continuing without the former source: ${captureError(error).message}`);
      return [];
    }
  }

  private async cancel(zone: Zone | CodedError): Promise<CommandResult> {
    await this.context.removeStaging();
    await this.context.writeState("returned");
    const state =
      zone instanceof Error
        ? `The state of ${this.location} is unknown, because ${zone.message}`
        : `The cloud runs on ${this.location}.`;
    return buildResult(this.context, `The migration is canceled. ${state}`);
  }

  /** Checks all that can be checked while the front-end runs. */
  private async check(
    handover: Handover,
    source: readonly Server[],
    pod: Program | undefined,
  ): Promise<void> {
    const { statefulSet, servers, hold } = handover;
    if (statefulSet !== undefined && getReplicas(statefulSet) !== 1) {
      const message = "Only a single replica can hand its data back. Deploy `replicas: 1` first.";
      throw new UsageError("TooManyReplicas", message);
    }
    checkBypassedSource(source, handover);
    if (!checkHandover(handover) || pod === undefined) return;
    for (const server of servers.filter((each) => !hasLoaded(each, hold))) {
      this.context.log(`Checking that ${server.place} can take the images and the database.`);
      // A chart's new pod would otherwise fail its liveness probe meanwhile.
      if (server.fence !== undefined) await call(server, "stop", server.fence);
      await compareDatastores(pod, server);
      await connect([pod, "export"], [server, "try"]);
    }
  }

  private async stopFrontEnd(handover: Handover): Promise<Handover> {
    const { destination, log } = this.context;
    log(`Stopping front-end ${destination.name}.`);
    if (this.phase === "checking") this.phase = handover.hasData ? "held" : "assigned";
    const { id, hasData } = await destination.hold();
    const volume = hasData ? await readVolume(destination.prepare) : undefined;
    if (volume?.receiver !== undefined) this.phase = "assigned";
    const servers = await Promise.all(handover.servers.map(readServer));
    return { ...handover, hasData, volume, servers, hold: volume?.receiver?.hold ?? id };
  }

  /** Leaves each server with the complete data of the pod, or else with its own. */
  private async prepareServers(handover: Handover, needsData: boolean): Promise<void> {
    for (const server of handover.servers) {
      if (needsData) await this.loadPodData(server, handover);
      else await restoreOwnData(server, handover);
    }
  }

  /** Replaces a server's images and database with those of the pod, unless an earlier run has done so. */
  private async loadPodData(found: Server, handover: Handover): Promise<void> {
    const { destination, log } = this.context;
    const { hold = "" } = handover;
    if (hasLoaded(found, hold)) return;
    const { load } = found;
    const isResumed = load === hold;
    const isLoadOfOtherRollback = load !== undefined && !isResumed;
    await call(found, "stop", hold);
    if (isLoadOfOtherRollback) await call(found, "revert", load);
    const server = await readServer(found);
    // A new installation has accepted writes until now.
    const wasNew = found.isEmpty && load === undefined;
    if (wasNew && !server.isEmpty) {
      await call(server, "start", hold);
      checkHandover({ ...handover, servers: [server] });
    }
    log(`Copying the images and the database to ${server.place}.`);
    // The database comes last, because it marks a server as done. A server that has begun to load it has all images.
    if (!isResumed) await pushDatastores(destination.prepare, server, log);
    await connect([destination.prepare, "export"], [server, "receive", hold]);
  }

  /** Records the receiver on both sides, before it can start. */
  private async assign(
    { hasData, hold = "", migration, servers }: Handover,
    needsData: boolean,
    source: readonly Server[],
  ): Promise<void> {
    const { context, location } = this;
    // A pod that never restored the final backup must not find it later.
    await context.removeStaging();
    if (!hasData) return;
    this.phase = "assigned";
    await callWithInput(
      { location, hold, hasData: needsData },
      context.destination.prepare,
      "assign",
    );
    for (const server of source) {
      if (server.fence !== migration || isAmong(server, servers)) continue;
      await call(server, "note", "successor", location);
    }
  }

  private async startServers(
    { servers: [first], errors }: Zone,
    handover: Handover,
    needsData: boolean,
  ): Promise<CommandResult> {
    const { context, location } = this;
    const servers = await Promise.all(handover.servers.map(readServer));
    const hasRun = handover.hasData
      ? needsData || handover.volume?.isUnused !== true
      : this.discardsChanges;
    const failures = errors.map(({ message }) => `a Raft server wasn't started: ${message}`);
    if (hasRun) failures.push(...(await restoreHosts(context, first, "drivers")));
    context.log(`Starting OpenNebula on ${location}.`);
    const ownFence = (needsData ? handover.hold : handover.migration) ?? "none";
    await Promise.all(handover.servers.map((each) => call(each, "start", each.fence ?? ownFence)));
    await call(first, "wait");
    this.phase = "running";
    if (hasRun) failures.push(...(await restoreHosts(context, first, "contexts")));
    if (needsData) failures.push(...(await readDatastores(first, context.record)).missing);
    const isInterrupted = servers.every((server) => isFenced(server) && !server.isRunning);
    for (const object of isInterrupted ? (servers[0]?.busy ?? []) : []) {
      failures.push(`an operation of ${object} was interrupted. Check its state, and recover it.`);
    }
    if (failures.length > 0) {
      const summary = `OpenNebula runs on ${location}, but not everything works. Keep this stack, fix the cause, and run this command again.`;
      return buildResult(context, summary, failures);
    }
    await context.writeState("returned");
    const loss = hasRun && !needsData ? " without the changes since the cutover" : "";
    const frontEnd = handover.statefulSet ? "can't start" : "must not be deployed again";
    return buildResult(
      context,
      `The cloud runs on ${location}${loss}, and this stack's front-end ${frontEnd}. Remove it with ${commandName} destroy.`,
    );
  }

  private describeState(): string {
    if (this.phase === "checking") return "Nothing was stopped.";
    const { name, namespace } = this.context.destination;
    const options = [
      ...(this.to === undefined ? [] : ["--to", this.to]),
      ...(this.discardsChanges ? ["--discard-changes"] : []),
    ];
    const finish = `Front-end ${name} is stopped, so both front-ends are down unless the cloud already runs on ${this.location}. To end the outage, fix the cause and run:\n  ${formatCommand(this.context, "back", ...options)}`;
    if (this.phase !== "held") return finish;
    return [
      `${finish}\nAlternatively, if no server runs this cloud, start the front-end again:`,
      shell`kubectl -n ${namespace} exec ${name}-0 -c prepare -- rm /data/home/.handed-back`,
      shell`kubectl -n ${namespace} set env statefulset/${name} -c prepare ${holdVariable}-`,
      shell`kubectl -n ${namespace} delete pod ${name}-0`,
    ].join("\n  ");
  }
}

/** Gives a server its own database back, if a rollback has begun to replace it. */
async function restoreOwnData(
  server: Server,
  { hold = "", migration = hold }: Handover,
): Promise<void> {
  const { load } = server;
  if (load === undefined) return;
  await call(server, "stop", migration);
  await call(server, "revert", load);
}

/** Gives the hosts the server's drivers, or their VMs its OneGate URL. Returns the failures. */
async function restoreHosts(
  { log }: MigrationContext,
  server: Server,
  part: "drivers" | "contexts",
): Promise<string[]> {
  const shape = v.object({ failures: listOf(v.string()), warnings: listOf(v.string()) });
  const { failures, warnings } = await query(shape, server, part);
  for (const warning of warnings) log(`Warning: ${sanitize(warning, 600)}`);
  return failures;
}

function isServing(server: Server): boolean {
  return server.isRunning && !isFenced(server);
}

function isAmong({ identity }: Server, servers: readonly Server[]): boolean {
  return servers.some((server) => server.identity === identity);
}

/** Returns true if the source runs, and the front-end has nothing that belongs to the source. */
function isUntouched({
  servers,
  statefulSet,
  hasData,
  volume,
  record,
  migration,
  hold,
}: Handover): boolean {
  const hasBegun = record?.state === "stopping" || record?.state === "moved";
  // Without a front-end, no cutover can have fenced a source that doesn't respond.
  if (servers.length === 0) return statefulSet === undefined && !hasBegun;
  if (!servers.every(isServing)) return false;
  if (!hasData) return hold === undefined && record?.state !== "moved";
  if (hasBegun) return false;
  // The front-end's data must be that of an earlier migration, which was handed to another server.
  if (migration === record?.id) return false;
  if (volume?.isHandedBack !== true) return false;
  return volume.receiver?.location !== record?.source;
}

/** Throws if the source has the cloud again, although the cloud is to go to another server. */
function checkBypassedSource(
  source: readonly Server[],
  { volume, servers, record }: Handover,
): void {
  const hasCloud = (server: Server) => !isFenced(server) && server.cloud === volume?.cloud;
  if (source.some((server) => hasCloud(server) && !isAmong(server, servers))) {
    checkReceiver(record?.source);
  }
}
