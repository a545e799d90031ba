import { randomUUID } from "node:crypto";
import { usageOf } from "../../lib/args/help";
import { checkReplicas } from "../../lib/frontend/replicas";
import type { Address, Api } from "../../lib/kubernetes/client";
import { Text } from "../../lib/kubernetes/execStreams";
import { commandingPod } from "../../lib/kubernetes/frontEndLabels";
import { nameOf } from "../../lib/kubernetes/objectMeta";
import type { Answer, Tools } from "../../lib/pulumi/commandContext";
import { frontEndsOf, type RehearsedStack } from "../../lib/pulumi/desiredState";
import { openStack } from "../../lib/pulumi/openStack";
import { frontEndOption, readOptions, stackOption } from "../../lib/pulumi/stackOptions";
import { Failure } from "../../lib/util/errors";
import { enumerated } from "../../lib/util/text";
import { parted } from "./args";
import { endingCall } from "./stdin";
import { Screen } from "./tty";

const declaration = {
  verb: "one",
  does: "Runs one of OpenNebula's commands in the front-end, with this terminal's input and output.",
  example: "onehost list",
  options: {
    stack: stackOption,
    "front-end": frontEndOption,
    // It has no effect, but older scripts may have it.
    json: { type: "boolean" },
  },
  notes: "Put these options before the command. The exit code is that of the command.",
} as const;

const slow =
  'OpenNebula hasn\'t answered for 10 s. If it hangs: docs/operations/troubleshooting.md, "OpenNebula hangs".';

/** Runs the verb `one`. */
export async function one(args: readonly string[], tools: Tools): Promise<Answer> {
  const { own, command } = parted(args);
  const options = await readOptions(declaration, own, tools);
  if (options === undefined || command.length === 0) return { text: usageOf(declaration), code: 0 };
  const { stack, cluster } = await openStack(options, tools);
  const statefulSet = chosen(stack, options["front-end"]);
  const pod = await commandingPod(cluster.api, statefulSet);
  await checkReplicas(cluster.api, { name: nameOf(statefulSet) ?? "", pod }, tools.say);
  // A list comes soon. Other commands may take long, or wait for what is typed.
  const isList = /^one[a-z]+$/.test(command[0] ?? "") && /^(list|show)$/.test(command[1] ?? "");
  const late = setTimeout(() => {
    if (isList) tools.say(slow);
  }, 10_000);
  const code = await runHere(cluster.api, pod, command, endsInput(cluster.version));
  clearTimeout(late);
  return { text: "", code };
}

function chosen(stack: RehearsedStack, name: string | undefined) {
  const all = frontEndsOf(stack);
  const named = name === undefined ? all : all.filter((object) => nameOf(object) === name);
  const [found, ...others] = named;
  const names = enumerated(all.map((object) => nameOf(object) ?? ""));
  if (found === undefined) {
    throw new Failure(`The stack has no front-end ${name ?? ""}; it has ${names || "none"}.`);
  }
  if (others.length > 0) {
    throw new Failure(`The stack has the front-ends ${names}; name one with --front-end.`);
  }
  return found;
}

/** True if the API server can tell a command that its input has ended: from Kubernetes 1.30 on. */
function endsInput(version: string): boolean {
  const [, minor = "30"] = /^v1\.(\d+)/.exec(version) ?? [];
  return Number(minor) >= 30;
}

/** Runs a command with the streams of this process, and passes signals on. */
async function runHere(
  api: Api,
  pod: Address,
  command: readonly string[],
  passesEnd: boolean,
): Promise<number> {
  const { stdin, stderr } = process;
  const isTerminal = stdin.isTTY && process.stdout.isTTY;
  const stdout = isTerminal ? new Screen(process.stdout) : process.stdout;
  const mark = `OPENNEBULA_CALL=${randomUUID()}`;
  const terminal = process.env["TERM"] ?? "xterm";
  const typed = { words: command, stdin, stderr };
  const { words, ...streams } = stdin.isTTY ? typed : endingCall(typed, mark, passesEnd);
  const call = ["env", mark, ...(isTerminal ? [`TERM=${terminal}`] : []), ...words];
  // In a terminal, Ctrl-C is a character for the command. Else only another command reaches it.
  if (isTerminal) stdin.setRawMode(true);
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.on(signal, () => {
      const output = new Text();
      const kill = ["bash", "-c", killScript, "kill", signal.slice(3), mark];
      api.run(pod, "oned", kill, { stdout: output, stderr: output }).catch(() => undefined);
    });
  }
  try {
    return await api.run(pod, "oned", call, { ...streams, stdout, isTerminal });
  } finally {
    if (isTerminal) stdin.setRawMode(false);
  }
}

// Sends a signal to the processes with a variable. A command that is wrapped in another one has it as well.
const killScript = `for process in /proc/[0-9]*; do
  if [[ $process != "/proc/$$" ]] && grep -qzxF -- "$2" "$process/environ" 2>/dev/null; then
    kill -s "$1" "\${process#/proc/}"
  fi
done`;
