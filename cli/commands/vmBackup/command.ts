import { setTimeout } from "node:timers/promises";
import { shell } from "../../../components/util";
import { actionUsage } from "../../lib/args/subcommands";
import { frontEndPods } from "../../lib/frontend/pods";
import { checkReplicas } from "../../lib/frontend/replicas";
import type { Answer, Tools } from "../../lib/pulumi/commandContext";
import { openStack } from "../../lib/pulumi/openStack";
import { readLine, withStack } from "../../lib/pulumi/stackOptions";
import { outputOf, visible } from "../../lib/terminal/output";
import { Failure } from "../../lib/util/errors";
import { declaration } from "./actions";
import { type Outputs, Role } from "./execRole";
import { exportMachine } from "./export";
import { fetchFile } from "./file";
import { requestIn, type VmBackupRequest } from "./options";

/** Has the role write its answer to the output. Answers with the role's exit code. */
function pass(
  role: Role,
  { action, words }: VmBackupRequest,
  outputs: Outputs,
  pause: () => Promise<void>,
): Promise<number> {
  if (action === "file") return fetchFile(role, words, outputs, pause);
  return role.run([action, ...words], outputs.output, outputs.errors);
}

/** Runs the verb `vm-backup`. */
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
  const request = requestIn(line);
  const options = await withStack(line, tools);
  const { stack, cluster } = await openStack(options, tools);
  const [frontEnd, second] = await frontEndPods(cluster.api, stack);
  if (frontEnd === undefined) throw new Failure(`The stack ${options.stack} has no front-end.`);
  if (second !== undefined) {
    const { name, namespace } = frontEnd;
    const command = shell`kubectl -n ${namespace} exec svc/${name} -c sshd -- entrypoint vm-backup`;
    throw new Failure(`The stack ${options.stack} has several front-ends; ask one by ${command}.`);
  }
  await checkReplicas(cluster.api, frontEnd, tools.say);
  const { action, words } = request;
  const role = new Role(cluster.api, frontEnd);
  if (words.some((word) => /^--(from-copy|as-of)\b/.test(word))) await role.readCopy();
  if (action !== "export") {
    return { text: "", code: await pass(role, request, { output, errors }, pause) };
  }
  const hear = (text: string): void => void output.write(visible(text));
  await exportMachine(role, words, options.out, hear, pause);
  return { text: "", code: 0 };
}
