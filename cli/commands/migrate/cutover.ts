// Moves the cloud to the new front-end. Each step reads the present state first, so the command can be killed anywhere.
import { CodedError } from "../../../components/util";
import { commandName } from "../../lib/args/parser";
import { createEntrypointRunner } from "../../lib/frontend/entrypoint";
import { findCommandPod } from "../../lib/kubernetes/frontEnd";
import { getReplicas } from "../../lib/kubernetes/objects";
import type { CommandResult } from "../../lib/pulumi/commandContext";
import { UsageError } from "../../lib/util/errors";
import { formatCount, formatShortList } from "../../lib/util/format";
import { formatJson, getObjects, getString, getStrings } from "../../lib/util/json";
import { pollUntil, withHeartbeat } from "../../lib/util/timeouts";
import { buildNfsVolume } from "./datastores";
import { copyDatastores, seedDatastores } from "./images";
import { parseInventory } from "./inventory";
import { type Plan, planMigration } from "./plan";
import { call, type Program, sanitize } from "./program";
import { type MigrationRecord, writeRecord } from "./record";
import { formatReport, isBlocking } from "./report";
import { readServer } from "./server";
import { confirm, prepareStaging, requireInspection, runCommand, type Session } from "./session";
import { openSource, type Source } from "./source";
import { buildNamespace, removeStaging, stageBackup } from "./staging";

/** Restores a backup of the running source in an isolated clone, and compares the objects. */
export async function rehearse(session: Session): Promise<CommandResult> {
  const record = requireInspection(session);
  if (record.state !== "inspected") {
    throw new UsageError(
      "MigrationInProgress",
      "The cutover has begun. Run `migrate cutover` to finish it.",
    );
  }
  const [server] = (await openSource(record.source, session.execOptions)).listServers(
    record.servers,
  );
  const staging = await prepareStaging(session, record);
  session.log(`Taking a backup of ${server.place}, which keeps running.`);
  await stageBackup(staging, server, record.id, "running");
  await runCommand(session, ["twin", "--from-restore"]);
  return {
    text: `The rehearsal has finished. Next, run ${commandName} migrate cutover.\n`,
    code: 0,
  };
}

export async function cutOver(session: Session): Promise<CommandResult> {
  const { destination, backend, cluster, log } = session;
  const record = requireInspection(session);
  const source = await openSource(record.source, session.execOptions);
  const live = await destination.read();
  const isDeployed = live?.id === record.id;
  if (live?.hold !== undefined && record.state !== "inspected") {
    throw new UsageError(
      "MigrationInProgress",
      "The rollback has begun. Run `migrate back` to finish it.",
    );
  }
  if (record.state === "moved" && !isDeployed) {
    throw new UsageError(
      "AlreadyMoved",
      `The source's data is outdated, because this stack has taken over since. Run ${commandName} up.`,
    );
  }
  if (live !== undefined && !isDeployed && live.id?.startsWith("migration-") !== true) {
    throw new UsageError(
      "StackInUse",
      `Front-end ${destination.name} runs another cloud. Choose another \`name\` or \`namespace\`.`,
    );
  }
  if (!isDeployed || !(await destination.waitForRestore(record.id, true))) {
    await transfer(session, record, source, isDeployed);
  }
  await writeRecord(backend, { ...record, state: "moved" });
  await source.scale(0);
  log("The new front-end is starting. Deploying the rest, and enrolling the hosts.");
  await runCommand(session, ["up", "--yes"]);
  await removeStaging(cluster.api, record.staging);
  return verify(session);
}

async function transfer(
  session: Session,
  record: MigrationRecord,
  source: Source,
  isDeployed: boolean,
): Promise<void> {
  const { destination, log } = session;
  const servers = source.listServers(record.servers);
  const [primary] = servers;
  const isStopping = (await readStates(servers, record)).some(({ fence }) => fence !== undefined);
  const plan = await readPlan(primary, record, isStopping);
  if (getReplicas(session.statefulSet) !== 1) {
    throw new UsageError(
      "TooManyReplicas",
      "A migration starts with one replica. Raise `replicas` after the cutover.",
    );
  }
  const places = servers.map(({ place }) => place).join(", ");
  await confirm(session, `Stop OpenNebula on ${places}, and start it in ${session.cluster.name}?`);
  const staging = await prepareStaging(session, record);
  if (!isDeployed) {
    await deploy(session, record, plan, () => stageBackup(staging, primary, record.id, "running"));
  }
  if (await destination.waitForRestore(record.id, true)) return;
  const shared = plan.datastores.shared.map(({ id }) => String(id));
  for (const id of shared) {
    await call(primary, "mark", id, record.id);
    await call(destination.restore, "claim", id, record.id);
  }
  const listCopied = async (): Promise<string[]> =>
    (await readServer(primary)).datastores.filter((id) => !shared.includes(id));
  const copyImages = async (state: "running" | "stopped"): Promise<void> => {
    await copyDatastores(
      await listCopied(),
      (id) => [
        [primary, "serve", id],
        [destination.restore, "pull", id, state],
      ],
      log,
    );
  };
  if (!isStopping) {
    log("Copying the images while the source runs.");
    await seedDatastores(await listCopied(), primary, destination.restore, log);
    await copyImages("running");
    // A long copy leaves much to catch up on, and time for the configuration to change.
    await copyImages("running");
    await readPlan(primary, record, false);
    await waitUntilIdle(primary, log);
    await writeRecord(session.backend, { ...record, state: "stopping" });
  }
  log(`Stopping OpenNebula on ${places}.`);
  const newest = await stopServers(servers, record);
  log(`Copying the database of ${newest.place}, and the latest images.`);
  await copyImages("stopped");
  await stageBackup(staging, newest, record.id, "stopped");
  await call(destination.restore, "proceed");
  await destination.waitForRestore(record.id, false);
}

/** Reads every server, so that an unreachable one blocks the cutover before another has stopped. */
async function readStates(servers: readonly Program[], { id }: MigrationRecord) {
  const states = await Promise.all(servers.map(readServer));
  const taken = states.find(({ fence }) => fence !== undefined && fence !== id);
  if (taken === undefined) return states;
  throw new UsageError(
    "MigrationInProgress",
    `Another migration has stopped ${taken.server.place}. Run \`migrate back\` in its stack.`,
  );
}

async function readPlan(
  server: Program,
  record: MigrationRecord,
  isStopping: boolean,
): Promise<Plan> {
  const plan = planMigration(parseInventory(await call(server, "inspect")), record);
  const blocking = plan.findings.filter(isBlocking);
  if (blocking.length === 0 && plan.digest === record.digest) return plan;
  const cause =
    blocking.length > 0
      ? formatReport(blocking)
      : "The source's configuration, hosts or credentials have changed since the inspection. ";
  const steps = isStopping
    ? "Run `migrate back`, then `migrate inspect`."
    : "Nothing was stopped. Run `migrate inspect` again.";
  throw new CodedError("MigrationBlocked", cause + steps);
}

/** Deploys everything up to the pod, which then waits. The credentials come from a backup of the running source. */
async function deploy(
  session: Session,
  record: MigrationRecord,
  { datastores }: Plan,
  stage: () => Promise<void>,
): Promise<void> {
  const { destination, cluster, log } = session;
  const { name, namespace } = destination;
  log(`Deploying ${name}, while ${record.source} runs.`);
  await stage();
  const volumes = datastores.shared.flatMap((datastore) => buildNfsVolume(datastore, namespace));
  const hasNamespace = await cluster.api.find({
    apiVersion: "v1",
    kind: "Namespace",
    name: namespace,
  });
  if (volumes.length > 0 && hasNamespace === undefined) {
    await cluster.api.apply(buildNamespace(namespace));
  }
  for (const object of volumes) await cluster.api.apply(object);
  if ((await destination.read())?.hold !== undefined) await destination.release();
  // This update ends with an error, because its pod doesn't start. `--exclude` would corrupt the state, through the later reads.
  const output: string[] = [];
  const update = runCommand(session, ["up", "--yes"], (line) => output.push(line));
  await withHeartbeat(update, (seconds) => {
    log(`Still deploying, after ${seconds} s.`);
  }).catch(async (error: unknown) => {
    if ((await destination.read())?.id === record.id) return;
    log(output.join("\n"));
    throw error;
  });
}

// oned would lose the result of a driver's operation that it doesn't live to see.
async function waitUntilIdle(server: Program, log: Session["log"]): Promise<void> {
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
    `OpenNebula is still working on ${reported}. Nothing was stopped. Let that finish, or use \`onevm recover\`, and run this command again.`,
  );
}

/** Stops and fences all servers, and returns the one with the latest data. */
async function stopServers(
  servers: readonly [Program, ...Program[]],
  record: MigrationRecord,
): Promise<Program> {
  await Promise.all(servers.map((server) => call(server, "stop", record.id)));
  const states = await readStates(servers, record);
  const alive = states.find(({ isRunning, fence }) => isRunning || fence === undefined);
  if (alive !== undefined) {
    throw new CodedError(
      "MigrationFailed",
      `OpenNebula still runs on ${alive.server.place}. Stop whatever restarts it, and run this command again.`,
    );
  }
  // A leader acknowledges a write after it has applied it, so the longest applied log has every acknowledged write.
  return states.sort((a, b) => b.applied - a.applied)[0]?.server ?? servers[0];
}

async function verify({
  cluster: { api },
  statefulSet,
  destination,
  options,
  log,
}: Session): Promise<CommandResult> {
  log("Verifying the images, hosts and VMs.");
  const run = createEntrypointRunner(api, {
    name: destination.name,
    pod: await findCommandPod(api, statefulSet),
  });
  const result = await run(["migration", "verify"]);
  const failures = getStrings(result, "failures");
  // Without a transparent proxy, running VMs have the source's OneGate URL.
  const staleUrls = "stale-onegate-url";
  if (getObjects(await run(["check"]), "findings").some(({ id }) => id === staleUrls)) {
    const failed = getObjects(await run(["check", "--repair", staleUrls]), "failed");
    failures.push(
      ...failed.map((each) => `VMs keep the old OneGate URL: ${getString(each, "reason") ?? ""}`),
    );
  }
  const code = failures.length === 0 ? 0 : 1;
  if (options.json) return { text: formatJson({ ok: code === 0, ...result, failures }), code };
  const counts = [
    formatCount(Number(result["files"]), "image file"),
    formatCount(Number(result["hosts"]), "host"),
    formatCount(Number(result["vms"]), "VM"),
  ];
  const summary =
    code === 0
      ? `The cloud has moved. Verified: ${counts.join(", ")}. \`${commandName} login\` shows the new address.`
      : "The new front-end is running, but the verification failed. Fix the cause and run this command again, or run `migrate back`.";
  return {
    text: `${[...failures.map((failure) => `Failed: ${sanitize(failure, 600)}`), summary].join("\n")}\n`,
    code,
  };
}
