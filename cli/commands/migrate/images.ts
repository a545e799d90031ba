import { randomBytes } from "node:crypto";
import { Transform } from "node:stream";
import * as v from "valibot";
import { CodedError } from "../../../components/util";
import type { Log } from "../../lib/kubernetes/streams";
import type { JsonObject } from "../../lib/util/json";
import { anyObject, checkShape, flag, listOf, recordOf, stringOrEmpty } from "../../lib/util/shape";
import { count } from "./inventory";
import { rejectProblems } from "./outcome";
import { readVolume } from "./ownership";
import type { Choices } from "./plan";
import {
  type Action,
  call,
  callWithInput,
  connect,
  describeResult,
  type Program,
  query,
} from "./program";
import type { Server } from "./server";

const concurrency = 4;
const progressSeconds = 10;

// The results of docker/caretaker/migration/storage.rb and docker/library/migration/volume.rb.
const missingFileShape = v.object({
  path: stringOrEmpty,
  owner: stringOrEmpty,
  datastore: count,
  isDangling: flag,
});
const datastoresShape = v.object({ ids: listOf(count), missing: listOf(missingFileShape) });
const listingsShape = recordOf(v.object({ files: v.nullish(anyObject, {}) }));
const comparisonShape = v.object({ problems: listOf(v.string()), datastores: listOf(v.string()) });

/** Returns the datastores that have a directory on a server, and a message for each missing file that its database requires. */
export async function readDatastores(server: Program, choices: Choices | undefined) {
  const { ids, missing } = await query(datastoresShape, server, "datastores");
  const mayStayEmpty = (id: number) => choices?.accepted.includes(`datastore:${id}`) === true;
  return {
    ids: ids.map(String),
    missing: missing
      .filter(({ isDangling, datastore }) => !(isDangling && mayStayEmpty(datastore)))
      .map(({ path, owner }) => `${path} of ${owner} is missing.`),
  };
}

/** Returns the datastores that have a directory on a server. Throws if a required file is missing. */
export async function checkDatastores(server: Program, choices: Choices): Promise<string[]> {
  const { ids, missing } = await readDatastores(server, choices);
  rejectProblems(
    `${server.place} lacks files that its database lists. Mount their storage. If a file is lost, delete its image or VM, or create an empty file in its place.`,
    missing,
  );
  return ids;
}

/** Copies datastores to the waiting pod. Returns the server's files from before the copy. */
export async function pullDatastores(
  ids: readonly string[],
  [server, pod]: readonly [Program, Program],
  state: "running" | "stopped",
  log: Log,
): Promise<JsonObject> {
  const datastores = await call(server, "files", ...ids);
  const listings = checkShape(listingsShape, datastores, describeResult(server, "files"));
  // An empty directory may be a mount point without its storage.
  const hasFiles = (id: string) =>
    Object.keys(listings[id]?.files ?? {}).some((path) => !path.startsWith("."));
  await copyDatastores(
    ids,
    (id) => [
      [server, "serve", id],
      [pod, "pull", id, state, hasFiles(id) ? "prune" : "keep"],
    ],
    log,
  );
  return datastores;
}

/** Returns the datastores that have files for a server. Throws if a copy would lose data, or wouldn't fit. */
export async function compareDatastores(
  pod: Program,
  server: Server,
  isFinal = false,
): Promise<readonly string[]> {
  const volume = await readVolume(pod);
  const ids = [...volume.datastores, ...volume.mounted];
  const marker = `migration-${randomBytes(8).toString("hex")}`;
  const { fence = "", member } = server;
  const datastores = await call(server, "files", ...ids);
  await call(server, "mark", marker, ...ids);
  const result = await callWithInput(
    { fence, member, marker, isFinal, datastores },
    pod,
    "compare",
  );
  await call(server, "unmark", marker, ...ids);
  const comparison = checkShape(comparisonShape, result, describeResult(pod, "compare"));
  rejectProblems(`The images can't be copied to ${server.place}:`, comparison.problems);
  return comparison.datastores;
}

/** Copies the files that have changed in the stopped pod to a server. */
export async function pushDatastores(pod: Program, server: Server, log: Log): Promise<void> {
  const ids = await compareDatastores(pod, server, true);
  await copyDatastores(
    ids,
    (id) => [
      [server, "serve", id, "writable"],
      [pod, "push", id],
    ],
    log,
  );
}

/** Copies datastores with rsync, a few at a time, and logs the progress. `buildActions` returns its server and its client. */
async function copyDatastores(
  ids: readonly string[],
  buildActions: (id: string) => readonly [Action, Action],
  log: Log,
): Promise<void> {
  const queue = [...ids];
  const work = async (): Promise<void> => {
    for (let id = queue.shift(); id !== undefined; id = queue.shift()) {
      const [server, client] = buildActions(id);
      const [program, ...args] = server;
      await connect(
        [withFrames(program), ...args],
        client,
        createProgressLog(`Datastore ${id}`, log),
      );
    }
  };
  const results = await Promise.allSettled(Array.from({ length: concurrency }, work));
  const failure = results.find((result) => result.status === "rejected");
  if (failure !== undefined) throw failure.reason;
}

/** Lets the pod copy datastores straight from the source, which is faster. Whatever that misses is left to `pullDatastores`. */
export async function seedDatastores(
  ids: readonly string[],
  source: Program,
  pod: Program,
  log: Log,
): Promise<void> {
  try {
    await connect([source, "offer", ...ids], [pod, "seed"], createProgressLog("Direct copy", log));
  } catch (error) {
    if (!(error instanceof CodedError)) throw error;
    log(`The images pass through this workstation, because ${error.message}`);
  }
}

/** Returns a function that takes rsync's output, and now and then logs its progress. */
function createProgressLog(subject: string, log: Log): Log {
  let logged = Date.now();
  return (text) => {
    const [, percent, rate] = /(\d{1,3}%) +([\d.,]+\w{1,2}\/s)/.exec(text) ?? [];
    if (percent === undefined || Date.now() - logged < progressSeconds * 1000) return;
    logged = Date.now();
    log(`${subject}: ${percent} at ${rate ?? ""}.`);
  };
}

/** Puts its length before each chunk of a program's output, and a zero at the end: see docker/library/migration/channel.rb. */
function withFrames({ place, run }: Program): Program {
  const toLength = (bytes: number): Buffer =>
    Buffer.from(bytes.toString(16).padStart(8, "0"), "hex");
  return {
    place,
    run: (args, streams) => {
      const stdout = new Transform({
        transform: (chunk: Buffer, _, done) => {
          done(null, Buffer.concat([toLength(chunk.length), chunk]));
        },
        flush: (done) => {
          done(null, toLength(0));
        },
      });
      stdout.pipe(streams.stdout);
      return run(args, { ...streams, stdout });
    },
  };
}
