import { buildCommand, commandName } from "../../lib/args/commander";
import { usageOf } from "../../lib/args/help";
import { checkNewStack } from "../../lib/evaluate/config/stackConfig";
import { findValue, parseCommandLine } from "../../lib/pulumi/cli/flags";
import type { Answer, Tools } from "../../lib/pulumi/commandContext";
import { selectedStack } from "../../lib/pulumi/selectedStack";
import { findBackend } from "../../lib/pulumi/state/backend";
import {
  loginAdvice,
  makeLocalState,
  missingPassphrase,
} from "../../lib/pulumi/state/localBackend";

const spec = {
  name: "pulumi",
  description: "Run a Pulumi command with this project's backend and passphrase.",
  usage: "<pulumi arguments>",
  example: "stack output --show-secrets",
  options: {},
  notes: `All arguments are forwarded. To list Pulumi's commands, run \`${commandName} pulumi --help\`.`,
};

/** Runs the `pulumi` command. */
export async function pulumiItself(
  args: readonly string[],
  { place: execOptions, pulumi, say: log }: Tools,
): Promise<Answer> {
  if (args.length === 0) {
    return { text: usageOf(spec, buildCommand("pulumi").helpOption(false)), code: 0 };
  }
  const stack =
    findValue(parseCommandLine(args).flags, "--stack") ??
    (await selectedStack(pulumi, execOptions));
  const backend = await findBackend(pulumi, stack, execOptions);
  // `config set` must also work before the first `up` has created the stack.
  const needsStack = isConfigSet(args) && backend?.configuration === undefined;
  const newStackOptions = needsStack
    ? (backend?.place ?? (await makeLocalState(execOptions, false)))
    : undefined;
  if (newStackOptions !== undefined) {
    checkNewStack(execOptions.folder, stack);
    const code = await pulumi.run(["stack", "select", "--create", stack], newStackOptions);
    if (code !== 0) return { text: "", code };
  }
  // Some commands work without a backend, such as `pulumi login`.
  const backendOptions = newStackOptions ?? backend?.place ?? execOptions;
  const passphrase = missingPassphrase(backendOptions);
  if (passphrase !== undefined) log(passphrase);
  const code = await pulumi.run(args, backendOptions);
  if (code !== 0 && backend === undefined) log(loginAdvice);
  return { text: "", code };
}

function isConfigSet([command, ...args]: readonly string[]): boolean {
  return /^(config|cfg)$/.test(command ?? "") && args.some((arg) => /^set(-all)?$/.test(arg));
}
