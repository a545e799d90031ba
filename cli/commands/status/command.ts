import { openStack } from "../../lib/pulumi/connectStackAndCluster";
import { jsonOption, stackOption, createStackCommand } from "../../lib/pulumi/parseStackOptions";
import { readPlanTotals } from "../../lib/pulumi/state/updateHistoryInStackTags";
import { formatJson } from "../../lib/util/json";
import { formatStatusTable } from "./formatStatusTable";
import { readStackStatus } from "./readStackStatus";

const spec = {
  name: "status",
  description:
    "Show the state of the deployed front-end and any drift from the stack configuration. Changes nothing.",
  example: "--stack live",
  options: { stack: stackOption, json: jsonOption },
  notes: "Exit codes: 0 success, 1 the cluster is unreachable, 2 invalid options.",
} as const;

export const runStatus = createStackCommand(spec, async (options, context) => {
  const { stack, backend, cluster } = await openStack(options, context);
  const record = backend.then((opened) => opened && readPlanTotals(opened)).catch(() => undefined);
  const result = await readStackStatus(cluster.api, stack);
  if (options.json) return { text: formatJson(result), code: 0 };
  const plans = await record;
  const accuracy =
    plans === undefined
      ? ""
      : `\nPlan accuracy: ${plans.matched} of ${plans.planned} changes predicted by \`up\` matched.\n`;
  const table = formatStatusTable(result, Date.now()) + accuracy;
  return { text: `Stack ${options.stack}, ${cluster.name}\n\n${table}`, code: 0 };
});
