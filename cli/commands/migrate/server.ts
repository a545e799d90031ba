import * as v from "valibot";
// The servers of a source, and what each records about the owner of its cloud: see docker/caretaker/migration/state.rb.
import { CodedError, getErrorMessage } from "../../../components/util";
import type { JsonObject } from "../../lib/util/json";
import {
  checkShape,
  flag,
  listOf,
  maybeString,
  numeric,
  stringOrEmpty,
} from "../../lib/util/shape";
import { checkVersion, count } from "./inventory";
import { call, type Program } from "./program";
import type { Source } from "./source";

/** A server's program, together with the server's current state. */
export type Server = Program & ReturnType<typeof parseState>;

/** The servers of a source that respond, the inspected one first, and an error for each of the others. */
export interface Zone {
  readonly servers: readonly [Server, ...Server[]];
  readonly errors: readonly CodedError[];
}

const stateShape = v.object({
  version: stringOrEmpty,
  backend: stringOrEmpty,
  isRunning: flag,
  /** Equal for two addresses of one server. */
  identity: maybeString,
  /** Digest of the cloud's encryption key. */
  cloud: maybeString,
  /** The Raft server ID, or -1. */
  member: v.nullish(numeric, -1),
  /** ID of the cutover or rollback that keeps oned from starting. */
  fence: maybeString,
  moved: maybeString,
  /** The other server to which the pod has handed the cloud. */
  successor: maybeString,
  /** ID of the rollback that has begun to replace the database behind the present fence. */
  load: maybeString,
  /** ID of the last rollback whose data this server has. */
  loaded: maybeString,
  /** IDs of all rollbacks that have begun to replace the database. */
  /** Index of the last Raft record in the database. */
  applied: count,
  /** Whether the database is that of a new installation. */
  isEmpty: flag,
  busyVms: listOf(count),
  busyImages: listOf(count),
});

export function parseState(report: JsonObject, place: string) {
  const { moved, busyVms, busyImages, ...state } = checkShape(
    stateShape,
    report,
    `the state of ${place}`,
  );
  checkVersion(state.version);
  return {
    ...state,
    /** Whether the pod has taken over, so that this server's data is outdated. */
    hasMoved: moved === "yes",
    /** The VMs and images that a driver is working on. */
    busy: [...busyVms.map((id) => `VM ${id}`), ...busyImages.map((id) => `image ${id}`)],
  };
}

export async function readServer({ place, run }: Program): Promise<Server> {
  return { place, run, ...parseState(await call({ place, run }, "state"), place) };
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
