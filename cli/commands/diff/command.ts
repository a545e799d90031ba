import { appendFileSync } from "node:fs";
import * as path from "node:path";
import { formatHelp, commandName, parseCommandArguments } from "../../lib/args/parser";
import { flag, cwdOption, option, programOption } from "../../lib/args/spec";
import { renderPlanMarkdown } from "../../lib/plan/markdown";
import { type StackPlan, type PlanVerdict, getVerdict } from "../../lib/plan/plan";
import type { CommandResult, CommandContext } from "../../lib/pulumi/commandContext";
import { getErrorMessage, UsageError } from "../../lib/util/errors";
import { isDirty, getRepositoryPath } from "./checkout";
import { renderPlanJson, renderPlanText } from "./output";
import { getGitHubThread, getGitLabThread, postComment } from "./pullRequest";
import { compareRevisions, type CompareOptions } from "./revisions";

const spec = {
  name: "diff",
  description: `Show how a change to a Pulumi program affects its OpenNebula front-ends. Needs no Pulumi engine,
cluster or credentials.`,
  example: "--base main",
  options: {
    base: option("REF", "git revision to compare against"),
    head: option("REF", "git revision with the change (default: the working tree)"),
    stack: {
      ...option("NAME", "stack to compare; can be repeated (default: all stacks)"),
      short: "s",
      multiple: true,
    },
    format: { ...option("FORMAT", "terminal (default), markdown or json"), default: "terminal" },
    comment: option(
      "PLATFORM",
      "create or update a pull request comment on github or gitlab; if the plan is too long or the token " +
        "is read-only, also write the plan to the GitHub job summary",
    ),
    engine: flag("take the plan from pulumi preview, which needs the state and the cluster"),
    twin: flag(`also test an upgrade on a clone, with the prerequisites of ${commandName} twin`),
    "fail-on": {
      ...option(
        "WHAT",
        "when to exit with 3 or 4: changes (default), grave (destructive changes only) or never",
      ),
      default: "changes",
    },
    program: programOption,
    cwd: cwdOption,
  },
  notes:
    "Exit codes: 0 no changes, 3 changes, 4 destructive changes (deletion, replacement or data affected), 2 error.",
} as const;

const formats = {
  terminal: renderPlanText,
  markdown: renderPlanMarkdown,
  json: renderPlanJson,
} as const;
const platforms = { github: getGitHubThread, gitlab: getGitLabThread } as const;
const failingVerdicts = { changes: ["changes", "grave"], grave: ["grave"], never: [] } as const;
const exitCodes: Readonly<Record<PlanVerdict, number>> = { nothing: 0, changes: 3, grave: 4 };

// GitHub rejects a job summary larger than 1 MiB.
const summaryLimit = { bytes: 1_000_000 };

interface DiffOptions extends CompareOptions {
  readonly format: keyof typeof formats;
  readonly comment: keyof typeof platforms | undefined;
  readonly failOn: keyof typeof failingVerdicts;
}

export async function runDiff(
  args: readonly string[],
  { execOptions: { env }, log }: Pick<CommandContext, "execOptions" | "log">,
  computePlans = compareRevisions,
): Promise<CommandResult> {
  try {
    const options = parseOptions(args);
    if (options === undefined) return { text: formatHelp(spec), code: 0 };
    if (options.head === undefined && isDirty(options.cwd)) {
      log("Including uncommitted changes from the working tree.");
    }
    const timer = setTimeout(() => {
      log(`Evaluating each stack's program before and after the change (base: ${options.base}).`);
    }, 2000);
    const plans = await computePlans(options).finally(() => {
      clearTimeout(timer);
    });
    if (options.comment !== undefined) {
      await publishPlan(plans, options.comment, getCommentScope(options), env, log);
    }
    const verdict = getVerdict(plans);
    const failing: readonly PlanVerdict[] = failingVerdicts[options.failOn];
    // The offline plan must not pass a change that the engine rejects.
    const isRejected =
      failing.length > 0 && plans.some(({ engine }) => engine && "started" in engine);
    const code = failing.includes(verdict) ? exitCodes[verdict] : isRejected ? 2 : 0;
    return { text: formats[options.format](plans), code };
  } catch (error) {
    // `diff` exits with 2 for every failure, so convert other errors to usage errors.
    if (error instanceof UsageError) throw error;
    throw new UsageError("DiffFailed", getErrorMessage(error));
  }
}

async function publishPlan(
  plans: readonly StackPlan[],
  platform: keyof typeof platforms,
  scope: string,
  env: NodeJS.ProcessEnv,
  log: CommandContext["log"],
): Promise<void> {
  const fullPlan = renderPlanMarkdown(plans, summaryLimit, scope);
  const summary = env["GITHUB_STEP_SUMMARY"] ?? "";
  try {
    const thread = platforms[platform](env);
    const text = renderPlanMarkdown(plans, thread.limit, scope);
    const isNewest = await postComment(thread, text);
    if (!isNewest) log("Skipping the comment, because the pull request has a newer commit.");
    if (text === fullPlan) return;
  } catch (error) {
    // If commenting fails, as with a fork's read-only token, fall back to the job summary if there is one.
    if (summary === "") throw error;
    log(`${getErrorMessage(error)} The plan is in the job summary.`);
  }
  if (summary !== "") appendFileSync(summary, fullPlan);
}

/** Returns the project, program and stacks that distinguish this CI job's pull request comment from other jobs'. */
function getCommentScope({ cwd, stacks, program = "" }: DiffOptions): string {
  return [getRepositoryPath(cwd), program, ...[...new Set(stacks)].sort()].join(" ").trim();
}

function parseOptions(args: readonly string[]): DiffOptions | undefined {
  const values = parseCommandArguments(spec, args);
  if (values.help) return undefined;
  const { base, stack, comment, program, cwd = "." } = values;
  if (base === undefined) {
    throw new UsageError("MissingOption", "--base is required, for example --base main.");
  }
  return {
    base,
    head: values.head,
    stacks: stack ?? [],
    engine: values.engine,
    twin: values.twin,
    format: parseChoice("--format", values.format, formats),
    comment: comment === undefined ? undefined : parseChoice("--comment", comment, platforms),
    failOn: parseChoice("--fail-on", values["fail-on"], failingVerdicts),
    program: program === undefined ? undefined : resolveProgram(path.resolve(cwd), program),
    cwd: path.resolve(cwd),
  };
}

// A program inside the project directory stays relative, because each checkout has a copy of it.
function resolveProgram(directory: string, program: string): string {
  const file = path.resolve(program);
  const relative = path.relative(directory, file);
  return relative.startsWith("..") ? file : relative;
}

function parseChoice<T extends object>(flag: string, value: string, choices: T): keyof T {
  const names = Object.keys(choices) as (keyof T & string)[];
  const found = names.find((name) => name === value);
  if (found !== undefined) return found;
  throw new UsageError("InvalidOption", `Invalid ${flag} ${value}. Use ${names.join(", ")}.`);
}
