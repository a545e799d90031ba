import { usageOf } from "../../lib/args/help";
import type { Answer, Tools } from "../../lib/pulumi/commandContext";
import { openStack } from "../../lib/pulumi/openStack";
import { jsonOption, readOptions, stackOption } from "../../lib/pulumi/stackOptions";
import { readRecord } from "../../lib/pulumi/state/stackTags";
import { stackStatus } from "./frontEnd";
import { statusTable } from "./table";

const declaration = {
  verb: "status",
  does: "Shows the deployed front-end, and where it differs from the stack's file. Changes nothing.",
  example: "--stack live",
  options: { stack: stackOption, json: jsonOption },
  notes: "Exit code: 0 the status is shown, 1 the cluster doesn't answer, 2 wrong options.",
} as const;

/** Runs the verb `status`. */
export async function status(args: readonly string[], tools: Tools): Promise<Answer> {
  const options = await readOptions(declaration, args, tools);
  if (options === undefined) return { text: usageOf(declaration), code: 0 };
  const { stack, backend, cluster } = await openStack(options, tools);
  const record = backend.then((one) => one && readRecord(one)).catch(() => undefined);
  const found = await stackStatus(cluster.api, stack);
  if (options.json) return { text: `${JSON.stringify(found, null, 2)}\n`, code: 0 };
  const plans = await record;
  const sum =
    plans === undefined
      ? ""
      : `\n\`up\` predicted ${plans.announced} changes; ${plans.right} were right.\n`;
  const table = statusTable(found, Date.now()) + sum;
  return { text: `Stack ${options.stack}, ${cluster.name}\n\n${table}`, code: 0 };
}
