import { usageOf } from "../../lib/args/help";
import type { Answer, Tools } from "../../lib/pulumi/commandContext";
import { openStack } from "../../lib/pulumi/openStack";
import { jsonOption, readOptions, stackOption } from "../../lib/pulumi/stackOptions";
import { readRecord } from "../../lib/pulumi/state/stackTags";
import { stackStatus } from "./frontEnd";
import { statusTable } from "./table";

const declaration = {
  name: "status",
  description: "Show the state of the deployed front-end and any drift from the stack configuration. Changes nothing.",
  example: "--stack live",
  options: { stack: stackOption, json: jsonOption },
  notes: "Exit codes: 0 success, 1 the cluster is unreachable, 2 invalid options.",
} as const;

/** Runs the `status` command. */
export async function status(args: readonly string[], tools: Tools): Promise<Answer> {
  const options = await readOptions(declaration, args, tools);
  if (options === undefined) return { text: usageOf(declaration), code: 0 };
  const { stack, backend, cluster } = await openStack(options, tools);
  const record = backend.then((opened) => opened && readRecord(opened)).catch(() => undefined);
  const result = await stackStatus(cluster.api, stack);
  if (options.json) return { text: `${JSON.stringify(result, null, 2)}\n`, code: 0 };
  const plans = await record;
  const accuracy =
    plans === undefined
      ? ""
      : `\nPlan accuracy: ${plans.right} of ${plans.announced} changes predicted by \`up\` matched.\n`;
  const table = statusTable(result, Date.now()) + accuracy;
  return { text: `Stack ${options.stack}, ${cluster.name}\n\n${table}`, code: 0 };
}
