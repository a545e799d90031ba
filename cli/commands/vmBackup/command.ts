import { setTimeout } from "node:timers/promises";
import { shell } from "../../../components/util";
import { actionUsage } from "../../lib/args/subcommands";
import { frontEndPods } from "../../lib/frontend/pods";
import { checkReplicas } from "../../lib/frontend/replicas";
import type { Answer, Tools } from "../../lib/pulumi/commandContext";
import { openStack } from "../../lib/pulumi/openStack";
import { readLine, withStack } from "../../lib/pulumi/stackOptions";
import { outputOf, visible } from "../../lib/terminal/output";
import { UsageError } from "../../lib/util/errors";
import { declaration } from "./actions";
import { type Outputs, Role } from "./execRole";
import { exportMachine } from "./export";
import { fetchFile } from "./file";
import { requestIn } from "./options";

/** Runs the `vm-backup` command. */
export async function vmBackup(
  args: readonly string[],
  tools: Tools,
  { output, errors }: Outputs = {
    output: outputOf(process.stdout),
    errors: outputOf(process.stderr),
  },
  pause: () => Promise<void> = () => setTimeout(5000),
): Promise<Answer> {
  const line = readLine(declaration, args, tools.place.env);
  if (line.help || line.words.length === 0) {
    return { text: actionUsage(declaration, args), code: 0 };
  }
  const { action, args: remoteArgs } = requestIn(line);
  const options = await withStack(line, tools);
  const { stack, cluster } = await openStack(options, tools);
  const [frontEnd, second] = await frontEndPods(cluster.api, stack);
  if (frontEnd === undefined) throw new UsageError("NoFrontEnd", "The stack has no front-end.");
  if (second !== undefined) {
    const { name, namespace } = frontEnd;
    const command = shell`kubectl -n ${namespace} exec svc/${name} -c sshd -- entrypoint vm-backup`;
    throw new UsageError(
      "AmbiguousFrontEnd",
      `Stack ${options.stack} has several front-ends. Run the command in one of them: ${command}`,
    );
  }
  await checkReplicas(cluster.api, frontEnd, tools.say);
  const client = new Role(cluster.api, frontEnd);
  if (remoteArgs.some((arg) => /^--(from-copy|as-of)\b/.test(arg))) await client.readCopy();
  let code = 0;
  if (action === "export") {
    const log = (text: string): void => void output.write(visible(text));
    await exportMachine(client, remoteArgs, options.out, log, pause);
  } else if (action === "file") {
    code = await fetchFile(client, remoteArgs, { output, errors }, pause);
  } else {
    code = await client.run([action, ...remoteArgs], output, errors);
  }
  return { text: "", code };
}
