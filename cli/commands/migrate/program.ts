import { PassThrough, type Readable, Writable } from "node:stream";
import { CodedError } from "../../../components/util";
import { parseFailureReason, parseJsonResult } from "../../lib/frontend/output";
import type { ExecStreams, Log } from "../../lib/kubernetes/streams";
import { toSingleLine, truncate } from "../../lib/terminal/output";
import type { JsonObject } from "../../lib/util/json";
import { checkShape, type Shape } from "../../lib/util/shape";

/** A program on the source or in a pod, which takes an action as its first argument. */
export interface Program {
  /** Where it runs, for messages. */
  readonly place: string;
  /** Returns the exit code. */
  readonly run: (args: readonly string[], streams: ExecStreams) => Promise<number>;
}

/** A program with its arguments. */
export type Action = readonly [Program, ...string[]];

const maxResultBytes = 64 * 2 ** 20;

/** Runs an action, and returns the JSON object that it prints, if any. */
export async function call(...action: Action): Promise<JsonObject> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  const stdout = createSink((chunk) => {
    bytes += chunk.length;
    if (bytes <= maxResultBytes) chunks.push(chunk);
  });
  await runAction(action, undefined, stdout);
  if (bytes <= maxResultBytes) return parseJsonResult(Buffer.concat(chunks).toString()) ?? {};
  const message = `${action[0].place} returned more than 64 MiB. Move unused files out of /etc/one, /var/lib/one/remotes and the datastores.`;
  throw new CodedError("MigrationFailed", message);
}

/** Runs an action, and returns its validated result. */
export async function query<T>(shape: Shape<T>, ...action: Action): Promise<T> {
  return checkShape(shape, await call(...action), describeResult(...action));
}

/** Names the result of an action, for messages. */
export function describeResult(...[{ place }, name = ""]: Action): string {
  return `the result of \`${name}\` on ${place}`;
}

/** Runs an action that reads one line of JSON, and returns the JSON object that it prints. */
export function callWithInput(
  input: JsonObject,
  program: Program,
  action: string,
): Promise<JsonObject> {
  return call(withInput(program, `${JSON.stringify(input)}\n`), action);
}

/** Returns a program whose input starts with `text`. */
function withInput({ place, run }: Program, text: string): Program {
  return {
    place,
    run: (args, streams) => {
      const stdin = new PassThrough();
      stdin.write(text);
      streams.stdin?.pipe(stdin);
      return run(args, { ...streams, stdin });
    },
  };
}

/** Returns a program that sends its Ruby script ahead of each action's input, so that nothing is installed. `host` runs any command. */
export function sendScript(host: Program, script: string): Program {
  const { place, run } = withInput(host, script);
  const loader = [
    "sh",
    "-c",
    'exec ruby -e "$(head -c "$0")" -- "$@"',
    String(Buffer.byteLength(script)),
  ];
  return { place, run: (args, streams) => run([...loader, ...args], streams) };
}

/** Runs two actions, each with the other's output as its input. `onProgress` gets their stderr. */
export async function connect(first: Action, second: Action, onProgress?: Log): Promise<void> {
  const inputs = [new PassThrough(), new PassThrough()] as const;
  const failures: unknown[] = [];
  const run = async (action: Action, input: Readable, peer: PassThrough): Promise<void> => {
    const output = new PassThrough();
    // Before Kubernetes 1.30, the end of stdin closes the whole connection, and the exit code is lost.
    output.pipe(peer, { end: false });
    try {
      await runAction(action, input, output, onProgress);
    } catch (error) {
      failures.push(error);
      output.unpipe(peer);
      peer.end();
    }
    input.unpipe().resume();
  };
  await Promise.all([run(first, inputs[0], inputs[1]), run(second, inputs[1], inputs[0])]);
  // The later failure is only the lost peer.
  if (failures.length > 0) throw failures[0];
}

async function runAction(
  [{ place, run }, ...args]: Action,
  stdin: Readable | undefined,
  stdout: Writable,
  onProgress?: Log,
): Promise<void> {
  let errors = "";
  const stderr = createSink((chunk) => {
    errors = (errors + chunk.toString()).slice(-4000);
    onProgress?.(chunk.toString());
  });
  const code = await run(args, { stdin, stdout, stderr });
  if (code === 0) return;
  const lines = errors.split(/[\r\n]+/).filter((line) => line.trim() !== "");
  const reason = lines.slice(-3).map((line) => parseFailureReason(line, "migration"));
  const text = sanitize(reason.join(" ") || `exit code ${code}`, 1000);
  throw new CodedError("MigrationFailed", `\`${args[0] ?? ""}\` failed on ${place}: ${text}`);
}

function createSink(onChunk: (chunk: Buffer) => void): Writable {
  return new Writable({
    write: (chunk: Buffer, _, done) => {
      onChunk(chunk);
      done();
    },
  });
}

/** Makes text from the source safe to print within a line. */
export function sanitize(text: string, length = 200): string {
  return truncate(toSingleLine(text.slice(0, 2 * length)).replaceAll(/\p{C}/gu, "?"), length);
}
