// Moves the cloud to the new front-end. Each step reads the present state first, so the command can be killed anywhere.
import { CodedError } from "../../../components/util";
import { commandName } from "../../lib/args/parser";
import { getReplicas } from "../../lib/kubernetes/objects";
import type { Log } from "../../lib/kubernetes/streams";
import type { CommandResult } from "../../lib/pulumi/commandContext";
import { UsageError } from "../../lib/util/errors";
import { formatShortList } from "../../lib/util/format";
import { pollUntil } from "../../lib/util/timeouts";
import { createContext, type MigrationContext } from "./context";
import type { Destination } from "./destination";
import { checkDatastores, pullDatastores, seedDatastores } from "./images";
import { parseInventory } from "./inventory";
import { appendState, formatCommand } from "./outcome";
import { checkReceiver, isMigrationId, readVolume, type Volume } from "./ownership";
import { type Plan, planMigration } from "./plan";
import { call, callWithInput, type Program } from "./program";
import type { MigrationRecord } from "./record";
import { formatReport, isBlocking } from "./report";
import { captureError, isFenced, readServer, readZone, type Server, type Zone } from "./server";
import { requireInspection, type Session } from "./session";
import { verifyCutover } from "./verification";

type LiveFrontEnd = Awaited<ReturnType<Destination["read"]>>;

/** Restores a backup of the running source in an isolated clone, and compares the objects. */
export async function rehearse(session: Session): Promise<CommandResult> {
  const record = requireInspection(session);
  const { openSource, stage, runCommand, log } = createContext(session);
  const { servers } = await readZone(await openSource(record.source), record.servers);
  if (servers.some(isFenced)) {
    const message = "The cutover has begun. Run `migrate cutover` to finish it.";
    throw new UsageError("MigrationInProgress", message);
  }
  log(`Taking a backup of ${servers[0].place}, which keeps running.`);
  await stage(servers[0], "running");
  await runCommand("twin", "--from-restore");
  return {
    text: `The rehearsal has finished. Next, run ${commandName} migrate cutover.\n`,
    code: 0,
  };
}

export async function cutOver(session: Session): Promise<CommandResult> {
  return new Cutover(createContext(session), requireInspection(session)).run();
}

/** One run of `migrate cutover`. */
export class Cutover {
  /** The state of the source, for the message of a failure. Undefined while the cloud may belong to another front-end. */
  private sourceState: "running" | "stopped" | undefined;

  constructor(
    private readonly context: MigrationContext,
    private readonly record: MigrationRecord,
  ) {}

  async run(): Promise<CommandResult> {
    try {
      await this.move();
    } catch (error) {
      throw this.sourceState === undefined ? error : appendState(error, await this.describeState());
    }
    await this.context.removeStaging();
    return verifyCutover(this.context);
  }

  private async move(): Promise<void> {
    const { context, record } = this;
    const { destination } = context;
    const source = await context.openSource(record.source);
    const live = await destination.read();
    // After the move, the source may be scaled to zero or deleted.
    const zone = await readZone(source, record.servers).catch(captureError);
    const servers = zone instanceof Error ? [] : zone.servers;
    await this.checkOwner(live, servers);
    const isStopped = zone instanceof Error ? record.state !== "inspected" : servers.some(isFenced);
    this.sourceState = isStopped ? "stopped" : "running";
    const isDeployed = live?.id === record.id;
    if (isDeployed && (await destination.waitForRestore(record.id, true))) {
      if (!servers.every(isFenced)) throw this.createOutdatedError();
      this.sourceState = "stopped";
    } else {
      if (zone instanceof Error) throw zone;
      await this.transfer(zone, isDeployed);
    }
    await Promise.all(servers.map((server) => call(server, "note", "moved", "yes")));
    await context.writeState("moved");
    await source.scale(0);
    context.log("The new front-end is starting. Deploying the rest, and enrolling the hosts.");
    await context.runCommand("up", "--yes");
  }

  /** Throws if the source or the front-end belongs to another migration or to a rollback. */
  private async checkOwner(live: LiveFrontEnd, servers: readonly Server[]): Promise<void> {
    const { id } = this.record;
    for (const { fence = id, successor, place } of servers) {
      checkReceiver(successor);
      if (fence === id) continue;
      const message = `Another migration has stopped ${place}. Use its stack configuration file, or run \`migrate back\` in its stack.`;
      throw new UsageError("MigrationInProgress", message);
    }
    if (live?.id !== id && servers.some(isFenced)) throw createMovedError();
    if (live === undefined) return;
    const volume = live.program && (await readVolume(live.program));
    if (live.id === id) {
      if (live.hold === undefined && volume?.isHandedBack !== true) return;
      const message =
        "This migration's rollback has begun. Run `migrate back` to finish it, and then `migrate inspect`.";
      throw new UsageError("MigrationInProgress", message);
    }
    if (isMigrationId(live.id) && isVolumeDisposable(volume, servers)) return;
    const message = `Front-end ${this.context.destination.name} has another cloud. Choose another \`name\` or \`namespace\`.`;
    throw new UsageError("StackInUse", message);
  }

  private createOutdatedError(): UsageError {
    const message = `The front-end already has the data of this migration, but ${this.record.source} isn't fenced any more. To keep the source's data, run \`migrate back --discard-changes\`, and then \`migrate inspect\`.`;
    return new UsageError("NotInspected", message);
  }

  private async transfer({ servers, errors: [error] }: Zone, isDeployed: boolean): Promise<void> {
    const { context, record } = this;
    const { destination, log } = context;
    const [primary] = servers;
    if (error !== undefined) {
      throw appendState(
        error,
        "Every Raft server must be fenced. Remove a failed server with `onezone server-del`, and run `migrate inspect` again.",
      );
    }
    if (servers.some(({ hasMoved }) => hasMoved)) throw createMovedError();
    if (record.state === "moved" && servers.some(isFenced)) throw createMovedError();
    if (getReplicas(context.statefulSet) !== 1) {
      const message = "A migration starts with one replica. Raise `replicas` after the cutover.";
      throw new UsageError("TooManyReplicas", message);
    }
    const plan = servers.some(isFenced) ? undefined : await readPlan(primary, record);
    const places = servers.map(({ place }) => place).join(", ");
    await context.confirm(`Stop OpenNebula on ${places}, and start it in ${context.clusterName}?`);
    if (plan !== undefined) await this.prepare(primary, plan, isDeployed);
    const { mounted } = await readVolume(destination.restore);
    await context.writeState("stopping");
    if (plan !== undefined) await waitUntilIdle(primary, log);
    log(`Stopping OpenNebula on ${places}.`);
    this.sourceState = "stopped";
    const newest = await stopServers(servers, record);
    log(`Copying the database of ${newest.place}, and the latest images.`);
    const ids = await this.listCopied(primary, mounted);
    const datastores = await pullDatastores(ids, [primary, destination.restore], "stopped", log);
    await callWithInput(
      { fence: record.id, member: primary.member, datastores },
      destination.restore,
      "seal",
    );
    await context.stage(newest, "stopped");
    await call(destination.restore, "proceed");
    await destination.waitForRestore(record.id, false);
  }

  /** Deploys the front-end, copies the images, and proves that oned starts with the database, all while the source runs. */
  private async prepare(server: Server, plan: Plan, isDeployed: boolean): Promise<void> {
    const { context, record } = this;
    const { destination, log } = context;
    const pod = destination.restore;
    const shared = plan.datastores.shared.map(({ id }) => String(id));
    const copied = await this.listCopied(server, shared);
    if (!isDeployed) {
      log(`Deploying ${destination.name}, while ${record.source} runs.`);
      // The front-end's credentials come from this backup.
      await context.stage(server, "running");
      await context.deploy(plan);
      if (await destination.waitForRestore(record.id, true)) throw this.createOutdatedError();
    }
    await call(server, "mark", record.id, ...shared);
    for (const id of shared) await call(pod, "claim", id, record.id);
    const copyImages = async () =>
      pullDatastores(await this.listCopied(server, shared), [server, pod], "running", log);
    log("Copying the images while the source runs.");
    await seedDatastores(copied, server, pod, log);
    await copyImages();
    log("Testing that the new front-end starts with the source's database.");
    await context.stage(server, "running");
    await callWithInput(listProxyVariables(await destination.read()), pod, "trial");
    // A long copy leaves much to catch up on, and time for the configuration to change.
    await copyImages();
    await readPlan(server, record);
  }

  private async listCopied(server: Program, shared: readonly string[]): Promise<string[]> {
    return (await checkDatastores(server, this.record)).filter((id) => !shared.includes(id));
  }

  private async describeState(): Promise<string> {
    if (this.sourceState === "running") return "Nothing was stopped.";
    const [cutover, back] = [
      formatCommand(this.context, "cutover"),
      formatCommand(this.context, "back"),
    ];
    // The failure may be that of the cluster's API.
    const live = await this.context.destination.read().catch(() => undefined);
    if (live?.isReady === true) {
      return `The new front-end is running. To finish, run:\n  ${cutover}`;
    }
    return `Both front-ends are down, and the VMs keep running. To end the outage, fix the cause and run:\n  ${cutover}\nAlternatively, start the source again:\n  ${back}`;
  }
}

/** Returns true if the pod of an earlier migration hasn't passed its restore, or has handed its cloud back. */
function isVolumeDisposable(volume: Volume | undefined, servers: readonly Server[]): boolean {
  if (volume === undefined) return true;
  if (!volume.isHandedBack) return false;
  if (volume.receiver !== undefined) return true;
  return servers.every(({ cloud }) => cloud === volume.cloud);
}

function createMovedError(): UsageError {
  const message = `The source's data may be outdated, because this stack has taken over since. Run ${commandName} up with the front-end's volume or a backup, or \`migrate back --discard-changes\`.`;
  return new UsageError("AlreadyMoved", message);
}

/** Returns the variables with which the oned container reaches the internet. */
function listProxyVariables(live: LiveFrontEnd): Record<string, string> {
  const containers = live?.statefulSet.spec?.template?.spec?.containers;
  const variables = containers?.find(({ name }) => name === "oned")?.env ?? [];
  const proxies = variables.filter(({ name }) => /^(https?|no)_proxy$/i.test(name));
  return Object.fromEntries(proxies.map(({ name, value = "" }) => [name, value]));
}

async function readPlan(server: Program, record: MigrationRecord): Promise<Plan> {
  const plan = planMigration(parseInventory(await call(server, "inspect")), record);
  const blocking = plan.findings.filter(isBlocking);
  if (blocking.length === 0 && plan.digest === record.digest) return plan;
  const cause =
    blocking.length > 0
      ? formatReport(blocking)
      : "The source's configuration, hosts or credentials have changed since the inspection. ";
  throw new CodedError("MigrationBlocked", `${cause}Run \`migrate inspect\` again.`);
}

// oned would lose the result of a driver's operation that it doesn't live to see.
async function waitUntilIdle(server: Program, log: Log): Promise<void> {
  let reported = "";
  const isIdle = await pollUntil(600, 2000, async () => {
    const { busy } = await readServer(server);
    if (busy.length > 0 && formatShortList(busy) !== reported) {
      log(`Waiting for ${(reported = formatShortList(busy))}.`);
    }
    return busy.length === 0;
  });
  if (isIdle) return;
  throw new CodedError(
    "MigrationBlocked",
    `OpenNebula is still working on ${reported}. Let that finish, or use \`onevm recover\`, and run this command again.`,
  );
}

/** Stops and fences all servers, and returns the one with the latest data. */
async function stopServers(servers: Zone["servers"], { id }: MigrationRecord): Promise<Program> {
  await Promise.all(servers.map((server) => call(server, "stop", id)));
  const states = await Promise.all(servers.map(readServer));
  const alive = states.find(({ isRunning, fence }) => isRunning || fence !== id);
  if (alive !== undefined) {
    const message = `OpenNebula still runs on ${alive.place}, or another migration has fenced it. Stop whatever controls that server.`;
    throw new CodedError("MigrationFailed", message);
  }
  // A leader acknowledges a write after it has applied it, so the longest applied log has every acknowledged write.
  return states.sort((a, b) => b.applied - a.applied)[0] ?? servers[0];
}
