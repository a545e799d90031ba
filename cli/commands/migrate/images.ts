import { Transform } from "node:stream";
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
      let logged = Date.now();
      const [server, client] = buildActions(id);
      const [program, ...args] = server;
      await connect([withFrames(program), ...args], client, (text) => {
        const [, percent, rate] = /(\d{1,3}%) +([\d.,]+\w{1,2}\/s)/.exec(text) ?? [];
        if (percent === undefined || Date.now() - logged < progressSeconds * 1000) return;
        logged = Date.now();
        log(`Datastore ${id}: ${percent} at ${rate ?? ""}.`);
      });
    }
  };
  const results = await Promise.allSettled(Array.from({ length: concurrency }, work));
  const failure = results.find((result) => result.status === "rejected");
  if (failure !== undefined) throw failure.reason;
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
