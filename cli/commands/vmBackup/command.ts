import { setTimeout } from "node:timers/promises";
import { shell } from "../../../components/util";
import { formatGroupHelp } from "../../lib/args/subcommands";
import { checkReplicas, listFrontEndPods } from "../../lib/frontend/replicas";
import type { CommandResult, CommandContext } from "../../lib/pulumi/commandContext";
import { openStack } from "../../lib/pulumi/connection";
import { parseStackArguments, resolveStackOptions } from "../../lib/pulumi/options";
import { createSafeOutput, escapeControlCharacters } from "../../lib/terminal/output";
import { createTerminalPrompter } from "../../lib/terminal/prompt";
import { UsageError } from "../../lib/util/errors";
import { type OutputStreams, VmBackupClient } from "./client";
import { restoreFile } from "./download";
import { exportVm } from "./export";
import { parseVmBackupRequest, vmBackupSpec } from "./options";
import { readSource, restoreAllVms } from "./siteRestore";

export async function runVmBackup(
  args: readonly string[],
  context: CommandContext,
  { output, errors }: OutputStreams = {
    output: createSafeOutput(process.stdout),
    errors: createSafeOutput(process.stderr),
  },
  pause: () => Promise<void> = () => setTimeout(5000),
): Promise<CommandResult> {
  const line = parseStackArguments(vmBackupSpec, args);
  if (line.help || line.positionals.length === 0) {
    return { text: formatGroupHelp(vmBackupSpec, args), code: 0 };
  }
  const { action, args: remoteArgs, siteRestore } = parseVmBackupRequest(line);
  const options = await resolveStackOptions(line, context);
  const { stack, cluster } = await openStack(options, context);
  const [frontEnd, second] = await listFrontEndPods(cluster.api, stack);
  if (frontEnd === undefined) throw new UsageError("NoFrontEnd", "The stack has no front-end.");
  if (second !== undefined) {
    const { name, namespace } = frontEnd;
    const command = shell`kubectl -n ${namespace} exec svc/${name} -c sshd -- entrypoint vm-backup`;
    throw new UsageError(
      "AmbiguousFrontEnd",
      `Stack ${options.stack} has several front-ends. Run the command in one of them: ${command}`,
    );
  }
  await checkReplicas(cluster.api, frontEnd, context.log);
  const target = { api: cluster.api, frontEnd, cwd: context.execOptions.cwd };
  if (siteRestore !== undefined) {
    const { log } = context;
    return restoreAllVms(line, siteRestore, { ...target, prompter: createTerminalPrompter(), log });
  }
  const client = new VmBackupClient(cluster.api, frontEnd);
  const ownOnly = line["from-restore"] || line["from-file"] !== undefined;
  const isCopy = !ownOnly && (line["from-copy"] || line["as-of"] !== undefined);
  const { source, asOf = line["as-of"] } = await readSource(
    { ...line, "from-copy": isCopy },
    target,
  );
  if (source !== undefined) {
    client.useSecondaryRepository({ ...source, ...(ownOnly && { ownOnly }) }, asOf);
  }
  let code = 0;
  if (action === "export") {
    const log = (text: string): void => void output.write(escapeControlCharacters(text));
    await exportVm(client, remoteArgs, options.out, log, pause);
  } else if (action === "file") {
    code = await restoreFile(client, remoteArgs, { output, errors }, pause);
  } else {
    code = await client.run([action, ...remoteArgs], output, errors);
  }
  return { text: "", code };
}
