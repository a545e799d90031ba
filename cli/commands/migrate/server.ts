// The servers of a source, and what each records about the owner of its cloud: see docker/caretaker/migration/state.rb.
import { CodedError, getErrorMessage } from "../../../components/util";
import { getArray, getString, getStrings, type JsonObject } from "../../lib/util/json";
import { readVersion, toCount } from "./inventory";
import { call, type Program } from "./program";
import type { Source } from "./source";

/** A server's program, together with the server's current state. */
export type Server = Program & ReturnType<typeof parseState>;

/** The servers of a source that respond, the inspected one first, and an error for each of the others. */
export interface Zone {
  readonly servers: readonly [Server, ...Server[]];
  readonly errors: readonly CodedError[];
}

export function parseState(report: JsonObject) {
  const load = getString(report, "load");
  return {
    version: readVersion(report),
    backend: getString(report, "backend") ?? "",
    isRunning: report["isRunning"] === true,
    /** Equal for two addresses of one server. */
    identity: getString(report, "identity"),
    /** Digest of the cloud's encryption key. */
    cloud: getString(report, "cloud"),
    /** The Raft server ID, or -1. */
    member: Number(report["member"] ?? -1),
    /** ID of the cutover or rollback that keeps oned from starting. */
    fence: getString(report, "fence"),
    /** Whether the pod has taken over, so that this server's data is outdated. */
    hasMoved: report["moved"] === "yes",
    /** The other server to which the pod has handed the cloud. */
    successor: getString(report, "successor"),
    /** ID of the rollback that has begun to replace the database behind the present fence. */
    load: load === "" ? undefined : load,
    /** ID of the last rollback whose data this server has. */
    loaded: getString(report, "loaded"),
    /** IDs of all rollbacks that have begun to replace the database. */
    startedLoads: getStrings(report, "startedLoads"),
    /** Index of the last Raft record in the database. */
    applied: toCount(report["applied"]),
    /** Whether the database is that of a new installation. */
    isEmpty: report["isEmpty"] === true,
    /** The VMs and images that a driver is working on. */
    busy: [
      ...getArray(report, "busyVms").map((id) => `VM ${toCount(id)}`),
      ...getArray(report, "busyImages").map((id) => `image ${toCount(id)}`),
    ],
  };
}

export async function readServer({ place, run }: Program): Promise<Server> {
  return { place, run, ...parseState(await call({ place, run }, "state")) };
}

export function isFenced({ fence }: Server): boolean {
  return fence !== undefined;
}

/** A rejection handler that returns the error of a failed action, or of the connection to its server or cluster. */
export function captureError(error: unknown): CodedError {
  if (error instanceof CodedError) return error;
  return new CodedError("MigrationFailed", getErrorMessage(error), { cause: error });
}

/**
 * Reads the server that the user has named, and its Raft peers at `addresses`. An address replaces the user's name only if both lead
 * to the same server, because that name may be a floating IP. Throws if no server responds.
 */
export async function readZone(source: Source, addresses: readonly string[]): Promise<Zone> {
  if (addresses.length < 2) return { servers: [await readServer(source.server)], errors: [] };
  const named = await readServer(source.server).catch(captureError);
  if (!(named instanceof Error) && named.member < 0) return { servers: [named], errors: [] };
  const results = await Promise.all(
    addresses.map((address) => readServer(source.openPeer(address)).catch(captureError)),
  );
  const peers = results.flatMap((result) => (result instanceof Error ? [] : [result]));
  const errors = results.filter((result) => result instanceof Error);
  const [first, ...others] = peers;
  if (named instanceof Error) {
    if (first === undefined) throw named;
    return { servers: [first, ...others], errors };
  }
  const stranger = peers.find(
    ({ cloud, member, identity }) =>
      cloud !== named.cloud || (member === named.member && identity !== named.identity),
  );
  if (stranger !== undefined) {
    const message = `The zone of ${named.place} lists ${stranger.place}, which isn't one of its Raft peers. Correct the zone's servers with \`onezone\`, or your SSH configuration.`;
    throw new CodedError("MigrationBlocked", message);
  }
  return first !== undefined && peers.some(({ identity }) => identity === named.identity)
    ? { servers: [first, ...others], errors }
    : { servers: [named, ...peers], errors: errors.slice(1) };
}
