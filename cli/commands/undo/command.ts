import * as v from "valibot";
import { CodedError, shell } from "../../../components/util";
import { formatHelp, commandName } from "../../lib/args/parser";
import { flag, option } from "../../lib/args/spec";
import { type EntrypointRunner, createEntrypointRunner } from "../../lib/frontend/entrypoint";
import { checkReplicas, type FrontEndPod, listFrontEndPods } from "../../lib/frontend/replicas";
import type { CommandResult, CommandContext } from "../../lib/pulumi/commandContext";
import { openStack } from "../../lib/pulumi/connection";
import {
  frontEndOption,
  type StackCommandOptions,
  jsonOption,
  parseStackArguments,
  stackOption,
  resolveStackOptions,
} from "../../lib/pulumi/options";
import { toSingleLine } from "../../lib/terminal/output";
import { createTerminalPrompter, type Prompter } from "../../lib/terminal/prompt";
import { UsageError } from "../../lib/util/errors";
import { formatJson } from "../../lib/util/json";
import { checkShape, listOf, maybeString, numeric } from "../../lib/util/shape";
import {
  formatLocalTime,
  formatObjectChanges,
  formatObjectTitle,
  type ObjectChange,
  objectChangeShape,
} from "./changes";

const spec = {
  name: "undo",
  description:
    "List objects that were deleted or changed in OpenNebula, and restore them without downtime.",
  example: "user alice",
  argumentsHelp: `  undo              list deleted, changed and new objects
  undo user alice   restore this user, or revert its changes
  undo all          restore all deleted objects

Supports users, groups, VDCs, templates, service templates, networks, network templates, virtual routers, security groups,
images and ACL rules, as of a time in the last four weeks. A restored object keeps its ID, and nothing else changes.`,
  options: {
    since: option(
      "TIME",
      'point in time to compare with: 14:00, 2026-12-23 or "2026-12-23 14:00" (default: 24 hours ago)',
    ),
    yes: { ...flag("skip the confirmation prompt"), short: "y" },
    "front-end": frontEndOption,
    stack: stackOption,
    json: jsonOption,
  },
  notes: "Exit codes: 0 success, 1 failure or an object can't be restored, 2 invalid options.",
} as const;
type Options = StackCommandOptions<typeof spec>;

// The results of docker/caretaker/undo/task.rb. `since` is in epoch seconds.
const problemShape = v.object({ problem: maybeString });
const listShape = v.object({ since: numeric, changes: listOf(objectChangeShape) });
const planShape = v.object({ since: numeric, steps: listOf(objectChangeShape) });
const outcomeShape = v.object({
  done: listOf(v.string()),
  problems: listOf(v.string()),
  advice: listOf(v.string()),
});
type UndoOutcome = v.InferOutput<typeof outcomeShape>;

export async function runUndo(
  args: readonly string[],
  context: CommandContext,
  prompter: Prompter = createTerminalPrompter(),
  createRunner: typeof createEntrypointRunner = createEntrypointRunner,
): Promise<CommandResult> {
  const line = parseStackArguments(spec, args);
  if (line.help) return { text: formatHelp(spec), code: 0 };
  const request = parseUndoRequest(line);
  const options = await resolveStackOptions(line, context);
  const { object } = request;
  if (object !== undefined && !options.yes && (options.json || !prompter.isTerminal)) {
    throw new UsageError("ConfirmationRequired", "Can't ask for confirmation here. Add --yes.");
  }
  const { stack, cluster } = await openStack(options, context);
  const frontEnd = selectFrontEnd(await listFrontEndPods(cluster.api, stack), options);
  await checkReplicas(cluster.api, frontEnd, context.log);
  const run = wrapRunner(createRunner(cluster.api, frontEnd), frontEnd.name);
  return object === undefined
    ? await listChanges(run, request, options)
    : await restore(run, object, request, options, prompter);
}

function selectFrontEnd(frontEnds: readonly FrontEndPod[], options: Options): FrontEndPod {
  const requested = options["front-end"];
  const matches = frontEnds.filter(({ name }) => requested === undefined || name === requested);
  const [first] = matches;
  if (first !== undefined && matches.length === 1) return first;
  const names = frontEnds.map(({ name }) => name).join(", ") || "none";
  throw first === undefined
    ? new UsageError("FrontEndNotFound", `No such front-end. Stack ${options.stack} has: ${names}.`)
    : new UsageError("AmbiguousFrontEnd", `Add --front-end with one of: ${names}.`);
}

/** Wraps a runner so that it runs `undo` subcommands, and throws if the front-end reports a problem. */
function wrapRunner(run: EntrypointRunner, name: string): EntrypointRunner {
  return async (args, onOutput) => {
    const response = await run(["undo", ...args], onOutput);
    const { problem } = checkShape(problemShape, response, "the result of `undo`");
    if (problem !== undefined) {
      throw new CodedError("UndoFailed", `${name}: ${toSingleLine(problem)}`);
    }
    return response;
  };
}

const toSinceArgs = ({ since }: UndoRequest): string[] =>
  since === undefined ? [] : [String(since)];

async function listChanges(
  run: EntrypointRunner,
  request: UndoRequest,
  { json, stack }: Options,
): Promise<CommandResult> {
  const response = await run(["list", ...toSinceArgs(request)]);
  if (json) return { text: formatJson(response), code: 0 };
  const { changes, since: start } = checkShape(listShape, response, "the result of `undo list`");
  const since = formatSince(start, request);
  if (changes.length === 0) {
    return { text: `Nothing was deleted or changed since ${since}.\n`, code: 0 };
  }
  const text = `Since ${since}:\n\n${formatObjectChanges(changes)}${formatHint(changes, stack)}`;
  return { text, code: 0 };
}

const secondsPerDay = 86_400;

/** Formats the start of the period that `undo` reports on. It is later than requested if less history is stored. */
function formatSince(seconds: number, request: UndoRequest): string {
  const requested = request.since ?? Date.now() / 1000 - secondsPerDay;
  const text = formatLocalTime(new Date(seconds * 1000));
  return seconds > requested + 600 ? `${text} (no earlier history is available)` : text;
}

/** Suggests follow-up commands. They are safe to paste, because they ask for confirmation. */
function formatHint(changes: readonly ObjectChange[], stack: string): string {
  const command = `${commandName + shell` undo --stack ${stack}`} `;
  const first = changes.find(({ state }) => state !== "new");
  if (first === undefined) return "";
  const hint = `\nTo restore an object: ${command}${shell`${first.kind} ${first.name}`}\n`;
  if (changes.filter(({ state }) => state === "gone").length < 2) return hint;
  return `${hint}To restore all deleted objects: ${command}${allDeleted}\n`;
}

async function restore(
  run: EntrypointRunner,
  { kind, name }: NonNullable<UndoRequest["object"]>,
  request: UndoRequest,
  { yes, json }: Options,
  { confirm, log }: Prompter,
): Promise<CommandResult> {
  const response = await run(["plan", kind, name || kind, ...toSinceArgs(request)]);
  const plan = checkShape(planShape, response, "the result of `undo plan`");
  const blocked = plan.steps.filter(({ reason }) => reason !== undefined);
  const steps = plan.steps.filter(({ reason }) => reason === undefined);
  if (blocked.length > 0 && (kind !== allDeleted || steps.length === 0)) {
    throw new CodedError("NotRestorable", blocked.map(formatBlocked).join("").trimEnd());
  }
  if (!json) log(steps.map(formatStep).join("") + blocked.map(formatBlocked).join(""));
  if (steps.length === 0) return { text: json ? "{}\n" : "No objects were deleted.\n", code: 0 };
  if (!yes && !(await confirm("Continue?"))) return { text: "Nothing was changed.\n", code: 0 };
  const args = steps.map((step) => `${step.kind}/${step.id}`);
  const result = await run(["back", String(plan.since), ...args]);
  const outcome = checkShape(outcomeShape, result, "the result of `undo back`");
  return {
    text: json ? formatJson(result) : formatResult(steps, outcome),
    code: blocked.length > 0 || outcome.problems.length > 0 ? 1 : 0,
  };
}

function formatBlocked(step: ObjectChange): string {
  return `${formatObjectTitle(step)} can't be restored: ${toSingleLine(step.reason ?? "")}.\n`;
}

function formatStep(step: ObjectChange): string {
  if (step.state === "gone") return `${formatObjectTitle(step)} will be restored.\n`;
  const lines = step.differences.map((difference) => `  ${toSingleLine(difference)}\n`).join("");
  return `${formatObjectTitle(step)} will be reverted:\n${lines}`;
}

function formatResult(steps: readonly ObjectChange[], outcome: UndoOutcome): string {
  const restored = steps
    .filter((step) => outcome.done.includes(`${step.kind}/${step.id}`))
    .map(formatObjectTitle);
  const problems = outcome.problems.map((item) => `Failed: ${toSingleLine(item)}.\n`);
  const hints = outcome.advice.map((item) => `Then ${toSingleLine(item)}.\n`);
  return `Restored: ${restored.join(", ")}.\n${problems.join("")}${hints.join("")}`;
}

export interface UndoRequest {
  /** The object to restore. If undefined, the changes are only listed. */
  readonly object: { readonly kind: string; readonly name: string } | undefined;
  /** Undo the changes made after this time, in epoch seconds. Default: 24 hours ago. */
  readonly since: number | undefined;
}

/** The `kind` argument that selects all deleted objects. */
const allDeleted = "all";

export function parseUndoRequest(
  { positionals, since }: { readonly positionals: readonly string[]; readonly since?: string },
  now = new Date(),
): UndoRequest {
  const [kind, ...rest] = positionals;
  if (kind !== undefined && kind !== allDeleted && rest.length === 0) {
    throw new UsageError("MissingName", `Specify a name after ${kind}. Example: undo user alice`);
  }
  // Join the remaining arguments, because an object's name may contain spaces.
  return {
    object: kind === undefined ? undefined : { kind, name: rest.join(" ") },
    since: since === undefined ? undefined : parseTime(since, now),
  };
}

const timePattern = /^(?:(\d{4})-(\d\d)-(\d\d))?(?:[T ]|(?<!.)|$)(?:(\d\d?):(\d\d))?$/;

/** Parses a local time of day, a date, or both, into epoch seconds. A time of day later than now means yesterday. */
function parseTime(text: string, now: Date): number {
  const [, year, month, day, hour = "0", minute = "0"] = timePattern.exec(text) ?? [];
  const time =
    year === undefined
      ? new Date(now.getFullYear(), now.getMonth(), now.getDate(), Number(hour), Number(minute))
      : new Date(Number(year), Number(month) - 1, Number(day), Number(hour), Number(minute));
  if (year === undefined && time > now) time.setDate(time.getDate() - 1);
  if (!timePattern.test(text) || text === "" || Number(hour) > 23 || Number(minute) > 59) {
    const hint = 'Use 14:00, 2026-12-23 or "2026-12-23 14:00".';
    throw new UsageError("InvalidTime", `--since "${text}" isn't a valid time. ${hint}`);
  }
  if (time > now) throw new UsageError("TimeInFuture", `--since ${text} is in the future.`);
  return time.getTime() / 1000;
}
