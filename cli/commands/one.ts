import { randomUUID } from "node:crypto";
import { PassThrough, type Readable, Transform, Writable } from "node:stream";
import { StringDecoder } from "node:string_decoder";
import { formatHelp } from "../lib/args/parser";
import { selectFrontEnd } from "../lib/frontend/location";
import { checkReplicas } from "../lib/frontend/replicas";
import type { ObjectRef, KubeApi } from "../lib/kubernetes/client";
import { findCommandPod } from "../lib/kubernetes/frontEnd";
import { MarkerFilter } from "../lib/kubernetes/markerFilter";
import { getName } from "../lib/kubernetes/objects";
import { TextSink } from "../lib/kubernetes/streams";
import type { CommandResult, CommandContext } from "../lib/pulumi/commandContext";
import { openStack } from "../lib/pulumi/connection";
import { listFrontEndStatefulSets } from "../lib/pulumi/desiredState";
import { frontEndOption, parseStackOptions, stackOption } from "../lib/pulumi/options";

const spec = {
  name: "one",
  description: "Run an OpenNebula command in the front-end, attached to this terminal.",
  usage: "<command> [arguments]",
  example: "onehost list",
  options: {
    stack: stackOption,
    "front-end": frontEndOption,
  },
  notes: "Options must precede the command. The exit code is the command's.",
} as const;

const slowWarning =
  'OpenNebula hasn\'t responded for 10 s. See "OpenNebula hangs" in docs/operations/troubleshooting.md.';

export async function runOne(
  args: readonly string[],
  context: CommandContext,
): Promise<CommandResult> {
  const { optionArgs, command } = splitArguments(args);
  const options = await parseStackOptions(spec, optionArgs, context);
  if (options === undefined || command.length === 0) return { text: formatHelp(spec), code: 0 };
  const { stack, cluster } = await openStack(options, context);
  const statefulSet = selectFrontEnd(listFrontEndStatefulSets(stack), options["front-end"]);
  const pod = await findCommandPod(cluster.api, statefulSet);
  await checkReplicas(cluster.api, { name: getName(statefulSet) ?? "", pod }, context.log);
  // Warn about slowness only for `list` and `show`, because other commands may run long or wait for input.
  const isList = /^one[a-z]+$/.test(command[0] ?? "") && /^(list|show)$/.test(command[1] ?? "");
  const written = process.stdout.bytesWritten;
  const timer = setTimeout(() => {
    // A command that has printed something may be waiting in a pager.
    if (isList && process.stdout.bytesWritten === written) context.log(slowWarning);
  }, 10_000);
  const code = await execAttached(cluster.api, pod, command, supportsStdinClose(cluster.version));
  clearTimeout(timer);
  return { text: "", code };
}

/** Returns true if the API server can close the stdin of an exec session, which requires Kubernetes 1.30. */
function supportsStdinClose(version: string): boolean {
  const [, minor = "30"] = /^v1\.(\d+)/.exec(version) ?? [];
  return Number(minor) >= 30;
}

/** Runs a command in the pod with this process's stdio, and forwards signals. */
async function execAttached(
  api: KubeApi,
  pod: ObjectRef,
  command: readonly string[],
  canCloseStdin: boolean,
): Promise<number> {
  const { stdin, stderr } = process;
  const isTerminal = stdin.isTTY && process.stdout.isTTY;
  const stdout = isTerminal ? new SanitizedTerminal(process.stdout) : process.stdout;
  const marker = `OPENNEBULA_CALL=${randomUUID()}`;
  const terminal = process.env["TERM"] ?? "xterm";
  const direct = { args: command, stdin, stderr };
  const { args, ...streams } = stdin.isTTY ? direct : wrapPipedInput(direct, marker, canCloseStdin);
  // A command that opens an editor gets piped input as the edited text. `grep` fails without input, so that nothing is erased.
  const editing = isTerminal ? `TERM=${terminal}` : "EDITOR=grep -a '' >";
  const argv = ["env", marker, "TMPDIR=/tmp/oned", editing, ...args];
  // With a TTY, Ctrl-C reaches the command as a character. Otherwise signals need a second exec session.
  if (isTerminal) stdin.setRawMode(true);
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.on(signal, () => {
      const output = new TextSink();
      const kill = ["bash", "-c", killScript, "kill", signal.slice(3), marker];
      api.run(pod, "oned", kill, { stdout: output, stderr: output }).catch(() => undefined);
    });
  }
  try {
    return await api.run(pod, "oned", argv, { ...streams, stdout, isTerminal });
  } finally {
    if (isTerminal) stdin.setRawMode(false);
  }
}

// Signals every process whose environment has this session's marker variable, so child processes get it too.
const killScript = `for process in /proc/[0-9]*; do
  if [[ $process != "/proc/$$" ]] && grep -qzxF -- "$2" "$process/environ" 2>/dev/null; then
    kill -s "$1" "\${process#/proc/}"
  fi
done`;

const optionsWithValue = ["--stack", "-s", "--cwd", "--program", "--front-end"];

/** Expands a shorthand to the OpenNebula command: `vm list` becomes `onevm list`. */
function expandShorthand([first = "", ...rest]: readonly string[]): readonly string[] {
  const [, object] =
    /^(vm|host|image|vnet|user|group|template|cluster|datastore|vrouter|market)s?$/.exec(first) ??
    [];
  // Expand only before a known action such as `list`, because names such as `host` are also system programs.
  const isObject = object !== undefined && /^(list|show|top|create|delete)$/.test(rest[0] ?? "");
  return isObject ? [`one${object}`, ...rest] : [first, ...rest];
}

/** Splits the arguments into the options of `one` and the command to run in the pod. */
export function splitArguments(args: readonly string[]) {
  const start = args.findIndex(
    (arg, index) => !arg.startsWith("-") && !optionsWithValue.includes(args[index - 1] ?? ""),
  );
  const [options, command] =
    start < 0 ? [args, []] : [args.slice(0, start), expandShorthand(args.slice(start))];
  return { optionArgs: options.filter((arg) => arg !== "--"), command };
}

/** A command to run in a container, with its streams. */
export interface ExecCall {
  readonly args: readonly string[];
  readonly stdin: Readable;
  readonly stderr: Writable;
}

/**
 * Wraps a command so that the exec session ends when the command exits. The API server withholds the exit code while
 * there is unread input. So the wrapper writes a marker to stderr on exit, we then close the input, and the wrapper
 * drains the rest.
 */
export function wrapPipedInput(
  { args, stdin, stderr }: ExecCall,
  marker: string,
  canCloseStdin: boolean,
): ExecCall {
  const input = stdin.pipe(new PassThrough());
  const errors = new MarkerFilter(marker, stderr, () => {
    stdin.unpipe(input);
    input.end();
  });
  const script = canCloseStdin ? plainScript : lineScript;
  return {
    args: ["bash", "-c", script, marker, ...args],
    stdin: canCloseStdin ? input : encodeAsLines(input),
    stderr: errors,
  };
}

/**
 * Encodes the input as base64 lines, followed by two "." lines as EOF: one for the command and one for draining. The
 * stream stays open, because before Kubernetes 1.30, closing stdin terminates the whole exec session.
 */
function encodeAsLines(input: Readable): Readable {
  const lines = new Transform({
    transform: (chunk: Buffer, _, done) => {
      done(null, `${chunk.toString("base64")}\n`);
    },
    flush: (done) => {
      done(null, ".\n.\n");
    },
  });
  return input.pipe(lines).pipe(new PassThrough(), { end: false });
}

// The trap keeps the wrapper alive after a signal, so that it can still drain the input.
const plainScript = `trap : INT TERM HUP
"$@"
code=$?
printf '\\0%s' "$0" >&2
cat >/dev/null
exit "$code"`;

const lineScript = `trap : INT TERM HUP
exec 3< <(while IFS= read -r line && [[ $line != . ]]; do base64 -d <<<"$line"; done 2>/dev/null)
reader=$!
"$@" <&3 3<&-
code=$?
kill "$reader" 2>/dev/null
printf '\\0%s' "$0" >&2
sed '/^\\.$/q' >/dev/null
exit "$code"`;

/**
 * C1 control characters and bidirectional overrides. Commands never emit them, but an untrusted VM name can contain
 * them.
 */
const unsafeCharacters = /[\u0080-\u009F\u202A-\u202E\u2066-\u2069]/g;

/** Terminal output for an interactive command in the pod. Replaces unsafe characters and forwards resize events. */
class SanitizedTerminal extends Writable {
  private readonly decoder = new StringDecoder();

  constructor(private readonly terminal: NodeJS.WriteStream) {
    super();
    terminal.on("resize", () => this.emit("resize"));
  }

  get rows(): number {
    return this.terminal.rows;
  }

  get columns(): number {
    return this.terminal.columns;
  }

  override _write(chunk: Buffer, _: BufferEncoding, done: (error?: Error | null) => void): void {
    this.terminal.write(this.decoder.write(chunk).replace(unsafeCharacters, "\uFFFD"), done);
  }
}
