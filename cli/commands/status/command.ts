import { formatHelp } from "../../lib/args/help";
import type { CommandResult, CommandContext } from "../../lib/pulumi/commandContext";
import { openStack } from "../../lib/pulumi/openStack";
import { jsonOption, parseStackOptions, stackOption } from "../../lib/pulumi/stackOptions";
import { readPlanTotals } from "../../lib/pulumi/state/stackTags";
import { readStackStatus } from "./stackStatus";
import { formatStatusTable } from "./table";

const declaration = {
  name: "status",
  description:
    "Show the state of the deployed front-end and any drift from the stack configuration. Changes nothing.",
  example: "--stack live",
  options: { stack: stackOption, json: jsonOption },
  notes: "Exit codes: 0 success, 1 the cluster is unreachable, 2 invalid options.",
} as const;

/** Runs the `status` command. */
export async function runStatus(
  args: readonly string[],
  tools: CommandContext,
): Promise<CommandResult> {
  const options = await parseStackOptions(declaration, args, tools);
  if (options === undefined) return { text: formatHelp(declaration), code: 0 };
  const { stack, backend, cluster } = await openStack(options, tools);
  const record = backend.then((opened) => opened && readPlanTotals(opened)).catch(() => undefined);
  const result = await readStackStatus(cluster.api, stack);
  if (options.json) return { text: `${JSON.stringify(result, null, 2)}\n`, code: 0 };
  const plans = await record;
  const accuracy =
    plans === undefined
      ? ""
      : `\nPlan accuracy: ${plans.matched} of ${plans.planned} changes predicted by \`up\` matched.\n`;
  const table = formatStatusTable(result, Date.now()) + accuracy;
  return { text: `Stack ${options.stack}, ${cluster.name}\n\n${table}`, code: 0 };
}
