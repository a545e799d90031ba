import { flag, option } from "../../lib/args/commandSpec";
import { formatHelp } from "../../lib/args/help";
import { parseCheckResult } from "../../lib/frontend/checkFindings";
import { type FrontEndPod, listFrontEndPods } from "../../lib/frontend/commandPods";
import { type EntrypointRunner, createEntrypointRunner } from "../../lib/frontend/entrypoint";
import { checkReplicas } from "../../lib/frontend/replicas";
import type { Log } from "../../lib/kubernetes/execStreams";
import type { CommandResult, CommandContext } from "../../lib/pulumi/commandContext";
import { openStack } from "../../lib/pulumi/openStack";
import {
  type StackCommandOptions,
  jsonOption,
  parseStackOptions,
  stackOption,
} from "../../lib/pulumi/stackOptions";
import { warn } from "../../lib/terminal/output";
import { createTerminalPrompter, type Prompter } from "../../lib/terminal/prompter";
import { UsageError } from "../../lib/util/errors";
import type { JsonObject } from "../../lib/util/json";
import { repairFindings } from "./repair";
import { getCheckExitCode, addStackToHints, formatCheckScope, formatCheckResult } from "./report";
import { runSmokeTest } from "./smokeTest";

const declaration = {
  name: "check",
  description:
    "Check that OpenNebula is consistent with its hosts: which VMs run where, and which disks exist.",
  example: "",
  options: {
    repair: flag("show the repair steps for each finding, and run them after confirmation"),
    yes: { ...flag("with --repair: skip the confirmation prompts"), short: "y" },
    all: flag(
      "also run a smoke test that starts, migrates and backs up a temporary VM on each host, and write a report",
    ),
    out: option("DIR", "with --all: directory for the report (default: current directory)"),
    stack: stackOption,
    json: jsonOption,
  },
  notes: `A VM with a critical finding ("danger") is locked immediately, so that it can't be started, migrated or deleted. Nothing else
changes without --repair, which never deletes a disk.
Exit codes: 0 consistent, 3 inconsistent, 4 critical finding, 1 the check failed, 2 invalid options.`,
} as const;
type Options = StackCommandOptions<typeof declaration>;

interface FrontEndResult {
  readonly frontEnd: string;
  readonly answer: JsonObject;
  readonly code: number;
}

/** Runs the `check` command. */
export async function runConsistencyCheck(
  args: readonly string[],
  tools: CommandContext,
  prompter: Prompter = createTerminalPrompter(),
  createRunner: typeof createEntrypointRunner = createEntrypointRunner,
): Promise<CommandResult> {
  const options = await parseStackOptions(declaration, args, tools);
  if (options === undefined) return { text: formatHelp(declaration), code: 0 };
  validateOptions(options, prompter);
  const { stack, cluster } = await openStack(options, tools);
  tools.log(`Stack "${options.stack}": checking the hosts of ${cluster.name}.`);
  const frontEnds = await listFrontEndPods(cluster.api, stack);
  if (frontEnds.length === 0) throw new UsageError("NoFrontEnd", "The stack has no front-end.");
  const log = options.json ? () => undefined : prompter.log;
  const all: FrontEndResult[] = [];
  for (const frontEnd of frontEnds) {
    if (frontEnds.length > 1) log(`${all.length === 0 ? "" : "\n"}Front-end ${frontEnd.name}\n`);
    await checkReplicas(cluster.api, frontEnd, tools.log);
    const run = createRunner(cluster.api, frontEnd);
    const result = await checkFrontEnd(frontEnd, run, options, { ...prompter, log });
    all.push(options.all ? await addSmokeTest(result, run, options, log) : result);
  }
  const results = all.map(({ frontEnd, answer }) => ({ frontEnd, ...answer }));
  const text = options.json ? `${JSON.stringify(results, null, 2)}\n` : "";
  return { text, code: Math.max(...all.map(({ code }) => code)) };
}

/** Runs the smoke test and adds its outcome to a front-end's result. */
async function addSmokeTest(
  checked: FrontEndResult,
  run: EntrypointRunner,
  { out, cwd }: Options,
  log: Log,
) {
  const { frontEnd, answer, code } = checked;
  const outputs = { log, onOutput: warn };
  const smokeTest = await runSmokeTest(
    run,
    frontEnd,
    parseCheckResult(answer),
    out ?? cwd,
    outputs,
  );
  const result = { ...answer, proof: smokeTest.answer };
  return { frontEnd, answer: result, code: Math.max(code, smokeTest.passed ? 0 : 3) };
}

function validateOptions(options: Options, { isTerminal }: Prompter): void {
  const { repair: shouldRepair, yes, json, all, out } = options;
  if (out !== undefined && !all) throw new UsageError("MissingOption", "--out requires --all.");
  if (yes && !shouldRepair) throw new UsageError("MissingOption", "--yes requires --repair.");
  if (shouldRepair && !yes && (json || !isTerminal)) {
    const hint = "Add --yes to repair all findings without a prompt.";
    throw new UsageError("ConfirmationRequired", `--repair needs a terminal. ${hint}`);
  }
}

async function checkFrontEnd(
  { name: frontEnd }: FrontEndPod,
  run: EntrypointRunner,
  { repair: shouldRepair, yes, stack }: Options,
  { log, confirm }: Prompter,
): Promise<FrontEndResult> {
  const answer = await run(["check", "--lock"]);
  const checkResult = addStackToHints(parseCheckResult(answer), stack);
  if (!shouldRepair || checkResult.findings.length === 0) {
    log(formatCheckResult(checkResult, stack));
    return { frontEnd, answer, code: getCheckExitCode(checkResult, checkResult.findings) };
  }
  log(formatCheckScope(checkResult));
  const confirmRepair = async () => yes || (await confirm("Repair this finding?"));
  const outcome = await repairFindings(run, checkResult, confirmRepair, log);
  const remaining = checkResult.findings.filter(({ id }) => !outcome.repaired.includes(id));
  const result: JsonObject = { repaired: outcome.repaired, failed: outcome.failed };
  return {
    frontEnd,
    answer: { ...answer, ...result },
    code: getCheckExitCode(checkResult, remaining),
  };
}
