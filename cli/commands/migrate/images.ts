import { Transform } from "node:stream";
import { CodedError } from "../../../components/util";
import type { Log } from "../../lib/kubernetes/streams";
import { type Action, connect, type Program } from "./program";

const concurrency = 4;
const progressSeconds = 10;

/** Copies datastores with rsync, a few at a time, and logs the progress. `buildActions` returns its server and its client. */
export async function copyDatastores(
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

/** Lets the pod copy datastores straight from the source, which is faster. Whatever that misses is left to `copyDatastores`. */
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
