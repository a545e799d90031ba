import { appendFileSync } from "node:fs";
import * as path from "node:path";
import { flag, folderOption, option, programOption } from "../../lib/args/commandSpec";
import { usageOf } from "../../lib/args/help";
import { commandName, readArguments } from "../../lib/args/parse";
import { type Plan, type Verdict, verdictOf } from "../../lib/plan/plan";
import { markdownText } from "../../lib/plan/render/markdown";
import type { Answer, Tools } from "../../lib/pulumi/commandContext";
import { errorText, Failure } from "../../lib/util/errors";
import { compare, type Comparison } from "./compare";
import { isDirty, placeOf } from "./git/checkout";
import { githubDiscussion, gitlabDiscussion, postComment } from "./pullRequestComment";
import { jsonText } from "./renderJson";
import { terminalText } from "./renderText";

const declaration = {
  verb: "diff",
  does: `Says what a change to a Pulumi program does to the OpenNebula front-ends that it declares,
without an engine, a cluster or credentials.`,
  example: "--base main",
  options: {
    base: option("REF", "what the change is compared with"),
    head: option("REF", "the change (default: the working tree)"),
    stack: {
      ...option("NAME", "a stack; may be repeated (default: all)"),
      short: "s",
      multiple: true,
    },
    format: { ...option("FORMAT", "terminal (default), markdown or json"), default: "terminal" },
    comment: option(
      "PLATFORM",
      `github or gitlab: write the comment of the pull or merge request, or edit it.
What doesn't fit, or may not be written, is in the summary of GitHub's job`,
    ),
    engine: flag(`also ask Pulumi's engine, which knows the state and the cluster, and say where
it disagrees; needs what pulumi preview needs`),
    twin: flag(`also try the upgrade on a copy of the cloud, if there is one to try; needs what
${commandName} twin needs`),
    "fail-on": {
      ...option(
        "WHAT",
        "changes (default), grave or never: which of the exit codes 3 and 4 remain",
      ),
      default: "changes",
    },
    program: programOption,
    cwd: folderOption,
  },
  notes: `Exit code: 0 nothing changes, 3 something does, 4 something is deleted or replaced, or data is
touched, 2 an error.`,
} as const;

const formats = { terminal: terminalText, markdown: markdownText, json: jsonText } as const;
const discussions = { github: githubDiscussion, gitlab: gitlabDiscussion } as const;
const limits = { changes: ["changes", "grave"], grave: ["grave"], never: [] } as const;
const exitCodes: Readonly<Record<Verdict, number>> = { nothing: 0, changes: 3, grave: 4 };

// GitHub refuses a summary of more than 1 MiB.
const longestSummary = { bytes: 1_000_000 };

interface Request extends Comparison {
  readonly format: keyof typeof formats;
  readonly comment: keyof typeof discussions | undefined;
  readonly failOn: keyof typeof limits;
}

/** Runs the verb `diff`. */
export async function diff(
  args: readonly string[],
  { place: { env }, say }: Pick<Tools, "place" | "say">,
  plansOf = compare,
): Promise<Answer> {
  try {
    const request = requestIn(args, env);
    if (request === undefined) return { text: usageOf(declaration), code: 0 };
    if (request.head === undefined && isDirty(request.cwd)) {
      say("The working tree has uncommitted changes; they are compared, too.");
    }
    const plans = await saying(plansOf(request), () => {
      say(`Runs the program of each stack, as it is and as it was in ${request.base}.`);
    });
    if (request.comment !== undefined) {
      await comment(plans, request.comment, subjectOf(request), env, say);
    }
    const verdict = verdictOf(plans);
    const counts: readonly Verdict[] = limits[request.failOn];
    const code = counts.includes(verdict) ? exitCodes[verdict] : 0;
    return { text: formats[request.format](plans), code };
  } catch (error) {
    // Whatever fails has the same exit code.
    throw new Failure(errorText(error));
  }
}

/** The answer. If it takes longer than two seconds, `tell` is called once. */
async function saying<T>(answer: Promise<T>, tell: () => void): Promise<T> {
  const timer = setTimeout(tell, 2000);
  try {
    return await answer;
  } finally {
    clearTimeout(timer);
  }
}

async function comment(
  plans: readonly Plan[],
  platform: keyof typeof discussions,
  subject: string,
  env: NodeJS.ProcessEnv,
  say: Tools["say"],
): Promise<void> {
  const whole = markdownText(plans, longestSummary, subject);
  const summary = env["GITHUB_STEP_SUMMARY"] ?? "";
  try {
    const discussion = discussions[platform](env);
    const text = markdownText(plans, discussion.room, subject);
    const isNewest = await postComment(discussion, text);
    if (!isNewest) say("There is a newer commit, so the run of that commit writes the comment.");
    if (text === whole) return;
  } catch (error) {
    // The token of a fork may only read: its reviewers find the plan in the job's summary.
    if (summary === "") throw error;
    say(`${errorText(error)} The plan is in the job's summary.`);
  }
  if (summary !== "") appendFileSync(summary, whole);
}

/** What one job compares and another may not; empty for all stacks of the repository's own project. */
function subjectOf({ cwd, stacks, program = "" }: Request): string {
  return [placeOf(cwd), program, ...[...new Set(stacks)].sort()].join(" ").trim();
}

function requestIn(args: readonly string[], env: NodeJS.ProcessEnv): Request | undefined {
  const {
    help,
    base,
    stack,
    comment,
    program,
    cwd = ".",
    ...values
  } = readArguments(declaration, args, env);
  if (help) return undefined;
  if (base === undefined) {
    throw new Failure("--base is missing; name what to compare with, such as --base main.");
  }
  return {
    base,
    head: values.head,
    stacks: stack ?? [],
    engine: values.engine,
    twin: values.twin,
    format: oneOf("--format", values.format, formats),
    comment: comment === undefined ? undefined : oneOf("--comment", comment, discussions),
    failOn: oneOf("--fail-on", values["fail-on"], limits),
    program: program === undefined ? undefined : programIn(path.resolve(cwd), program),
    cwd: path.resolve(cwd),
  };
}

// Each side has its own copy of a program in the project's folder.
function programIn(folder: string, program: string): string {
  const file = path.resolve(program);
  const within = path.relative(folder, file);
  return within.startsWith("..") ? file : within;
}

function oneOf<T extends object>(flag: string, value: string, choices: T): keyof T {
  const names = Object.keys(choices) as (keyof T & string)[];
  const found = names.find((name) => name === value);
  if (found !== undefined) return found;
  throw new Failure(`${flag} ${value}: must be ${names.join(", ")}; choose one of them.`);
}
