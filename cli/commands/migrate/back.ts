// Hands the cloud back to the source, or to another server with OpenNebula's packages.
import { CodedError } from "../../../components/util";
import { commandName } from "../../lib/args/parser";
import { getDeployedRelease } from "../../lib/kubernetes/frontEnd";
import { getReplicas } from "../../lib/kubernetes/objects";
import type { CommandResult } from "../../lib/pulumi/commandContext";
import { UsageError } from "../../lib/util/errors";
import { formatJson, getObjects, getStrings, type JsonObject } from "../../lib/util/json";
import { copyDatastores } from "./images";
import { parseState, type ServerState } from "./inventory";
import { getSeries } from "./plan";
import { call, connect, type Program, sanitize } from "./program";
import { writeRecord } from "./record";
import { confirm, type Session } from "./session";
import { openSource } from "./source";
import { removeStaging } from "./staging";

type Server = ServerState & { readonly server: Program };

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
  const servers = await Promise.all(
    programs.map(async (server) => ({ server, ...parseState(await call(server, "state")) })),
  );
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
  const checkServers = (hold: string | undefined): void => {
    for (const server of servers) checkServer(server, live?.statefulSet ?? {}, [record?.id, hold]);
  };
  if (needsData) checkServers(live?.hold);
  const loss = discardsChanges ? " All changes since the cutover are lost." : "";
  await confirm(
    session,
    `Stop front-end ${destination.name}, and start OpenNebula on ${location}?${loss}`,
  );
  log(`Stopping front-end ${destination.name}.`);
  const hold = live && (await destination.hold());
  if (hold?.hasData === true && !discardsChanges) {
    // The pod may have proceeded since it was asked.
    checkServers(hold.id);
    await returnData(
      session,
      servers.filter(({ loaded }) => loaded !== hold.id),
      hold.id,
    );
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

/** Throws unless the server can take the front-end's data, and has nothing newer. `fences` are the IDs of this stack. */
export function checkServer(
  state: Server,
  statefulSet: JsonObject,
  fences: readonly (string | undefined)[],
): void {
  const { server, version, fence, loaded } = state;
  if (loaded !== undefined && fences.includes(loaded)) return;
  // An interrupted load into MySQL may have dropped the fence.
  const isInterrupted = !state.isRunning && state.startedLoads.some((id) => fences.includes(id));
  const isOwn = fence === undefined ? isInterrupted : fences.includes(fence);
  if (!isOwn && !state.isEmpty) {
    throw new CodedError(
      "ServerInUse",
      `${server.place} has a cloud that this migration hasn't stopped, and its data would be overwritten. Use --to with a new installation.`,
    );
  }
  const own = getDeployedRelease(statefulSet).version ?? "";
  const variables = getObjects(statefulSet, "spec", "template", "spec", "containers").flatMap(
    (container) => getObjects(container, "env"),
  );
  const backend = variables.some(
    ({ name, value }) => name === "OPENNEBULA_DB_BACKEND" && value === "mysql",
  )
    ? "mysql"
    : "sqlite";
  if (getSeries(own) === getSeries(version) && backend === state.backend) return;
  const message = `${server.place} has OpenNebula ${version} with ${sanitize(state.backend)}, and can't open the data of ${own} with ${backend}. Nothing was stopped. Use --to with a matching installation, or --discard-changes.`;
  throw new CodedError("VersionMismatch", message);
}

async function returnData(
  { destination: { prepare }, log }: Session,
  servers: readonly Server[],
  id: string,
): Promise<void> {
  const datastores = getStrings(await call(prepare, "waiting"), "datastores");
  await Promise.all(servers.map(({ server }) => call(server, "stop", id)));
  // The database comes last, because it marks a server as done.
  for (const { server } of servers) {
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
