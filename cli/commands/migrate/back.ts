// Hands the cloud back to the source, or to another server with OpenNebula's packages.
import { commandName } from "../../lib/args/parser";
import { getReplicas } from "../../lib/kubernetes/objects";
import type { CommandResult } from "../../lib/pulumi/commandContext";
import { UsageError } from "../../lib/util/errors";
import { formatJson, getStrings } from "../../lib/util/json";
import { copyDatastores } from "./images";
import { call, connect, type Program, sanitize } from "./program";
import { writeRecord } from "./record";
import { checkCompatibility, checkOwnership, readServer } from "./server";
import { confirm, type Session } from "./session";
import { openSource } from "./source";
import { removeStaging } from "./staging";

/** `to` replaces the migration's source. With `discardsChanges`, the source starts with the data that it had at the cutover. */
export async function handBack(
  session: Session,
  to: string | undefined,
  discardsChanges: boolean,
): Promise<CommandResult> {
  const { record, backend, cluster, options } = session;
  const hasTouchedSource = record?.state === "stopping" || record?.state === "moved";
  if (to === undefined && record === undefined) {
    throw new UsageError(
      "MissingOption",
      "The stack wasn't migrated from a server. Specify one with --to.",
    );
  }
  const failures =
    to !== undefined || hasTouchedSource ? await restoreServers(session, to, discardsChanges) : [];
  if (record !== undefined) await removeStaging(cluster.api, record.staging);
  if (record !== undefined && failures.length === 0) {
    await writeRecord(backend, { ...record, state: "returned" });
  }
  const code = failures.length === 0 ? 0 : 1;
  if (options.json) return { text: formatJson({ ok: code === 0, failures }), code };
  const summary =
    code === 0
      ? `The cloud runs on ${to ?? record?.source ?? ""}, and this stack's front-end can't start. Remove it with ${commandName} destroy.`
      : "The old front-end is running, but not everything works with it. Fix the cause, and run this command again.";
  return {
    text: `${[...failures.map((failure) => `Failed: ${sanitize(failure, 600)}`), summary].join("\n")}\n`,
    code,
  };
}

async function restoreServers(
  session: Session,
  to: string | undefined,
  discardsChanges: boolean,
): Promise<string[]> {
  const { record, destination, log } = session;
  const location = to ?? record?.source ?? "";
  const source = await openSource(location, session.execOptions);
  await source.scale(1);
  const programs = source.listServers(location === record?.source ? record.servers : []);
  const servers = await Promise.all(programs.map(readServer));
  const live = await destination.read();
  const needsData =
    !discardsChanges &&
    (live === undefined ? record?.state !== "stopping" : !(await destination.isWaiting()));
  if (live === undefined && needsData) {
    throw new UsageError(
      "NotDeployed",
      `Front-end ${destination.name} isn't deployed. Run \`up\` to hand its data back, or pass --discard-changes.`,
    );
  }
  if (live !== undefined && getReplicas(live.statefulSet) !== 1) {
    throw new UsageError(
      "TooManyReplicas",
      "Only a single replica can hand its data back. Deploy `replicas: 1` first.",
    );
  }
  const checkServers = async (hold: string | undefined): Promise<void> => {
    await checkOwnership(servers, { migration: record?.id, hold });
    for (const server of servers) checkCompatibility(server, live?.statefulSet ?? {}, hold);
  };
  if (needsData) await checkServers(live?.hold);
  const loss = discardsChanges ? " All changes since the cutover are lost." : "";
  await confirm(
    session,
    `Stop front-end ${destination.name}, and start OpenNebula on ${location}?${loss}`,
  );
  log(`Stopping front-end ${destination.name}.`);
  const hold = live && (await destination.hold());
  if (hold?.hasData === true && !discardsChanges) {
    // The pod may have proceeded since it was asked.
    await checkServers(hold.id);
    const pending = servers.filter(({ loaded }) => loaded !== hold.id).map(({ server }) => server);
    await returnData(session, pending, hold.id);
  }
  const [first] = programs;
  const hasRun = hold?.hasData ?? record?.state === "moved";
  const failures = hasRun ? getStrings(await call(first, "drivers"), "failures") : [];
  log(`Starting OpenNebula on ${location}.`);
  await Promise.all(programs.map((server) => call(server, "start")));
  await call(first, "wait");
  return hasRun
    ? [...failures, ...getStrings(await call(first, "contexts"), "failures")]
    : failures;
}

async function returnData(
  { destination: { prepare }, record, log }: Session,
  servers: readonly Program[],
  id: string,
): Promise<void> {
  const datastores = getStrings(await call(prepare, "waiting"), "datastores");
  await Promise.all(servers.map((server) => call(server, "stop", id)));
  // A new installation has accepted writes until now.
  const stopped = await Promise.all(servers.map(readServer));
  await checkOwnership(stopped, { migration: record?.id, hold: id });
  // The database comes last, because it marks a server as done.
  for (const server of servers) {
    log(`Copying the images and the database to ${server.place}.`);
    await copyDatastores(
      datastores,
      (each) => [
        [server, "serve", each, "writable"],
        [prepare, "push", each],
      ],
      log,
    );
    await connect([prepare, "export"], [server, "receive", id]);
  }
}
