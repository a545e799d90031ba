import * as v from "valibot";
import { componentType } from "../../../components/util";
import { parseCheckResult } from "../../lib/frontend/findings";
import type { FieldChange } from "../../lib/plan/compare/fields";
import type { PlanStep } from "../../lib/plan/compare/step";
import type { StackPlan } from "../../lib/plan/plan";
import { buildCliArguments, ProcessRunner } from "../../lib/pulumi/cli/subprocess";
import type { InputName } from "../../lib/pulumi/componentValues";
import { capitalize } from "../../lib/util/format";
import { tryParseJson } from "../../lib/util/json";
import { anyObject, checkShape, flag, listOf, stringOrEmpty } from "../../lib/util/shape";

/** Runs another command of this CLI on a stack. Returns its stdout, and the last line of its stderr. */
export type CommandRunner = (
  ...args: readonly string[]
) => Promise<{ readonly text: string; readonly reason: string }>;

/** Creates a runner that starts each command in a child process, because commands must not import each other. */
export function createCommandRunner(directory: string, stack: string): CommandRunner {
  return async (...commandArgs) => {
    const args = [...process.execArgv, ...buildCliArguments(...commandArgs, "--stack", stack)];
    const { stdout, stderr } = await new ProcessRunner({ cwd: directory })
      .capture(process.execPath, args)
      .catch((error: unknown) => ({ stdout: "", stderr: String(error) }));
    return { text: stdout.trim(), reason: stderr.trim().split("\n").at(-1) ?? "" };
  };
}

function findExistingFrontEnds({ steps }: StackPlan): PlanStep[] {
  return steps.filter(({ type, before }) => type === componentType && before !== undefined);
}

function changesAnyInput(changes: readonly FieldChange[], inputs: readonly InputName[]): boolean {
  return changes.some(({ path }) => inputs.some((input) => input === path.split(/\W/)[0]));
}

const statusShape = v.object({
  frontEnds: listOf(v.object({ agreement: v.nullish(anyObject, {}) })),
});
const forecastShape = listOf(v.object({ isDone: flag, output: stringOrEmpty }));

/** Reads the critical findings about VMs, if the plan deletes a front-end or changes its hypervisors or version. */
export async function readCriticalFindings(
  plan: StackPlan,
  run: CommandRunner,
): Promise<Pick<StackPlan, "dangers">> {
  const isRelevant = findExistingFrontEnds(plan).some(
    ({ operation, changes }) =>
      operation === "delete" || changesAnyInput(changes, ["hypervisors", "version"]),
  );
  if (!isRelevant) return {};
  // `status` prints nothing if the cluster is unreachable or the image is too old.
  const { text } = await run("status", "--json");
  const status = checkShape(statusShape, tryParseJson(text) ?? {}, "the output of `status`");
  const dangers = status.frontEnds
    .flatMap((frontEnd) => parseCheckResult(frontEnd.agreement).findings)
    .filter(({ severity }) => severity === "danger");
  return dangers.length === 0 ? {} : { dangers: dangers.map(({ sentence }) => sentence) };
}

/** Returns the lines of the VM failover forecast that change when the plan's hypervisors are removed. */
export async function forecastFailover(
  plan: StackPlan,
  run: CommandRunner,
): Promise<Pick<StackPlan, "outlook">> {
  const removed = findExistingFrontEnds(plan).flatMap(({ changes }) =>
    changes.flatMap(({ path, after }) => {
      const [, input, host = []] = /^(\w+)\[([^\]]+)\]$/.exec(path) ?? [];
      return input === ("hypervisors" satisfies InputName) && after === undefined ? host : [];
    }),
  );
  if (removed.length === 0) return {};
  const forecast = async (...flags: readonly string[]): Promise<string[]> => {
    const { text } = await run("hypervisors", "forecast", ...flags, "--json");
    return checkShape(forecastShape, tryParseJson(text), "the output of `hypervisors forecast`")
      .filter((result) => result.isDone)
      .flatMap((result) => result.output.trim().split("\n"));
  };
  const current = await forecast();
  const predicted = await forecast("--without", removed.join());
  const changed = predicted.filter((line) => !current.includes(line));
  return changed.length === 0 ? {} : { outlook: changed.map(capitalize) };
}

// Inputs for which an upgrade test is run, because changing them can break or prolong the front-end's start.
const testedInputs: readonly InputName[] = [
  "version",
  "image",
  "settings",
  "remotes",
  "configFiles",
  "database",
];

/** Runs the `twin` command if the plan changes an input that a clone can test. */
export async function testUpgradeOnClone(
  plan: StackPlan,
  run: CommandRunner,
): Promise<Pick<StackPlan, "twin">> {
  const changes = findExistingFrontEnds(plan).flatMap((step) => step.changes);
  if (!changesAnyInput(changes, testedInputs)) return {};
  const { text, reason } = await run("twin");
  return { twin: text || `The upgrade couldn't be tested on a clone: ${reason}` };
}
