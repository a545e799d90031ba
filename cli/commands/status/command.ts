import { resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { toStackName } from "../../lib/args/hints";
import { formatHelp } from "../../lib/args/parser";
import { listStackNames } from "../../lib/evaluate/stackConfig";
import type { CommandContext, CommandResult } from "../../lib/pulumi/commandContext";
import { openStack } from "../../lib/pulumi/connection";
import { getSelectedStack } from "../../lib/pulumi/defaultStack";
import { listFrontEndStatefulSets } from "../../lib/pulumi/desiredState";
import {
  jsonOption,
  parseStackArguments,
  resolveStackOptions,
  type StackArguments,
  stackOption,
} from "../../lib/pulumi/options";
import { readPlanTotals } from "../../lib/pulumi/state/history";
import { print, toSingleLine } from "../../lib/terminal/output";
import { formatShortList } from "../../lib/util/format";
import { formatJson } from "../../lib/util/json";
import { withTimeoutFallback } from "../../lib/util/timeouts";
import { readProject } from "../../lib/yaml/project";
import { type Health, readHealth } from "./health";
import { LocationCache } from "./locationCache";
import { readStackStatus } from "./status";
import { formatStatusTable } from "./table";

const spec = {
  name: "status",
  description:
    "Show the state of the deployed front-end and any drift from the stack configuration. Changes nothing.",
  example: "--stack live",
  options: { stack: stackOption, json: jsonOption },
  notes:
    "The health of the pods comes first. From the second run on, it appears at once, unless the kubeconfig is inline:\n" +
    "the front-end's location is cached in ~/.cache/opennebula-kubernetes.\n" +
    "Exit codes: 0 success, 1 the cluster is unreachable, 2 invalid options.",
} as const;

export async function runStatus(
  args: readonly string[],
  context: CommandContext,
  printEarly: (text: string) => void = print,
): Promise<CommandResult> {
  const { env } = context.execOptions;
  const parsed = parseStackArguments(spec, args);
  if (parsed.help) return { text: formatHelp(spec), code: 0 };
  // Don't run Pulumi or the program meanwhile: they would compete for the CPU.
  const early = await withTimeoutFallback(readCachedHealth(parsed, context), 3, undefined);
  if (early !== undefined) printEarly(early.text);

  const options = await resolveStackOptions(parsed, context);
  const { stack, backend, cluster, values } = await openStack(options, context);
  const readStatus = () =>
    readStackStatus(cluster.api, stack, (services) =>
      context.evaluate({ ...options, quiet: true }, { ...values, services }),
    );
  if (options.json) return { text: formatJson(await readStatus()), code: 0 };
  const health = await readHealth(options.stack, cluster, listFrontEndStatefulSets(stack));
  if (!isDeepStrictEqual(early, health)) printEarly(health.text);
  new LocationCache(options.stack, { cwd: options.cwd, env }).save(cluster.login, health);

  const record = backend.then((opened) => opened && readPlanTotals(opened)).catch(() => undefined);
  const result = await readStatus();
  const plans = await record;
  const accuracy =
    plans === undefined
      ? ""
      : `\nPlan accuracy: ${plans.matched} of ${plans.planned} changes predicted by \`up\` matched.\n`;
  const uncompared = result.uncompared
    ? `\nNot compared, because their cluster, namespace or name is unknown: ${toSingleLine(formatShortList(result.uncompared))}.\n`
    : "";
  return { text: formatStatusTable(result, Date.now()) + uncompared + accuracy, code: 0 };
}

/** Reads the health where the last run found the front-ends. */
async function readCachedHealth(
  parsed: StackArguments<typeof spec.options>,
  context: CommandContext,
): Promise<Health | undefined> {
  if (parsed.json) return undefined;
  const { env } = context.execOptions;
  const cwd = resolve(context.execOptions.cwd, parsed.cwd ?? "");
  // Asking Pulumi for the selected stack takes longer than reading the health, and a single stack leaves no choice.
  const [only, ...others] = listStackNames(readProject(cwd));
  const assumed =
    toStackName(parsed.stack) ?? (env["PULUMI_STACK"] || (others.length === 0 ? only : undefined));
  const stack = assumed ?? (await getSelectedStack(context.pulumi, { cwd, env }));
  return new LocationCache(stack, { cwd, env }).readHealth();
}
