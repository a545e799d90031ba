import { CodedError, shell } from "../../../components/util";
import { flag, option } from "../../lib/args/commandSpec";
import { usageOf } from "../../lib/args/help";
import { commandName } from "../../lib/args/parse";
import { type Ask, askIn } from "../../lib/frontend/execRole";
import { type FrontEndPod, frontEndPods } from "../../lib/frontend/pods";
import { checkReplicas } from "../../lib/frontend/replicas";
import type { Answer, Tools } from "../../lib/pulumi/commandContext";
import { openStack } from "../../lib/pulumi/openStack";
import {
  frontEndOption,
  type Given,
  jsonOption,
  readLine,
  stackOption,
  withStack,
} from "../../lib/pulumi/stackOptions";
import { inOneLine } from "../../lib/terminal/output";
import { createTerminalPrompter, type Prompter } from "../../lib/terminal/prompter";
import { UsageError } from "../../lib/util/errors";
import { type JsonObject, textAt, textsAt } from "../../lib/util/json";
import { type Change, changesIn, listText, timeText, titleOf } from "./changes";
import { everything, type Request, requestIn } from "./options";

const declaration = {
  name: "undo",
  description: "List objects that were deleted or changed in OpenNebula, and restore them without downtime.",
  example: "user alice",
  argumentsHelp: `  undo              list deleted, changed and new objects
  undo user alice   restore this user, or revert its changes
  undo all          restore all deleted objects

Supports users, groups, VDCs, templates, service templates, networks, network templates, virtual routers, security groups,
images and ACL rules, as of any minute in the last four weeks. A restored object keeps its ID, and nothing else changes.`,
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
type Options = Given<typeof declaration>;

/** Runs the `undo` command. */
export async function undo(
  args: readonly string[],
  tools: Tools,
  prompter: Prompter = createTerminalPrompter(),
  createRunner: typeof askIn = askIn,
): Promise<Answer> {
  const line = readLine(declaration, args, tools.place.env);
  if (line.help) return { text: usageOf(declaration), code: 0 };
  const request = requestIn(line);
  const options = await withStack(line, tools);
  const { object } = request;
  if (object !== undefined && !options.yes && (options.json || !prompter.isTerminal)) {
    throw new UsageError("ConfirmationRequired", "Can't ask for confirmation here. Add --yes.");
  }
  const { stack, cluster } = await openStack(options, tools);
  const frontEnd = selectFrontEnd(await frontEndPods(cluster.api, stack), options);
  await checkReplicas(cluster.api, frontEnd, tools.say);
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
function wrapRunner(run: Ask, name: string): Ask {
  return async (args, onOutput) => {
    const response = await run(["undo", ...args], onOutput);
    const problem = textAt(response, "problem");
    if (problem !== undefined) throw new CodedError("UndoFailed", `${name}: ${inOneLine(problem)}`);
    return response;
  };
}

const toSinceArgs = ({ since }: Request): string[] => (since === undefined ? [] : [String(since)]);

async function listChanges(run: Ask, request: Request, { json, stack }: Options): Promise<Answer> {
  const response = await run(["list", ...toSinceArgs(request)]);
  if (json) return { text: `${JSON.stringify(response, null, 2)}\n`, code: 0 };
  const changes = changesIn(response, "changes");
  const since = formatSince(Number(response["since"]), request);
  if (changes.length === 0) {
    return { text: `Nothing was deleted or changed since ${since}.\n`, code: 0 };
  }
  return { text: `Since ${since}:\n\n${listText(changes)}${formatHint(changes, stack)}`, code: 0 };
}

const secondsPerDay = 86_400;

/** Formats the start of the reported period, which is later than requested if the history is shorter. */
function formatSince(seconds: number, request: Request): string {
  const requested = request.since ?? Date.now() / 1000 - secondsPerDay;
  const text = timeText(new Date(seconds * 1000));
  return seconds > requested + 600 ? `${text} (no earlier history is available)` : text;
}

/** Suggests follow-up commands. They are safe to paste, because they ask for confirmation. */
function formatHint(changes: readonly Change[], stack: string): string {
  const command = `${commandName + shell` undo --stack ${stack}`} `;
  const first = changes.find(({ state }) => state !== "new");
  if (first === undefined) return "";
  const hint = `\nTo restore an object: ${command}${shell`${first.kind} ${first.name}`}\n`;
  if (changes.filter(({ state }) => state === "gone").length < 2) return hint;
  return `${hint}To restore all deleted objects: ${command}${everything}\n`;
}

async function restore(
  run: Ask,
  { kind, name }: NonNullable<Request["object"]>,
  request: Request,
  { yes, json }: Options,
  { confirm, log }: Prompter,
): Promise<Answer> {
  const plan = await run(["plan", kind, name || kind, ...toSinceArgs(request)]);
  const planned = changesIn(plan, "steps");
  const blocked = planned.filter(({ reason }) => reason !== undefined);
  const steps = planned.filter(({ reason }) => reason === undefined);
  if (blocked.length > 0 && (kind !== everything || steps.length === 0)) {
    throw new CodedError("NotRestorable", blocked.map(formatBlocked).join("").trimEnd());
  }
  if (!json) log(steps.map(formatStep).join("") + blocked.map(formatBlocked).join(""));
  if (steps.length === 0) return { text: json ? "{}\n" : "No objects were deleted.\n", code: 0 };
  if (!yes && !(await confirm("Continue?"))) return { text: "Nothing was changed.\n", code: 0 };
  const args = steps.map((step) => `${step.kind}/${step.id}`);
  const result = await run(["back", String(Number(plan["since"])), ...args]);
  return {
    text: json ? `${JSON.stringify(result, null, 2)}\n` : formatResult(steps, result),
    code: blocked.length > 0 || textsAt(result, "problems").length > 0 ? 1 : 0,
  };
}

function formatBlocked(step: Change): string {
  return `${titleOf(step)} can't be restored: ${inOneLine(step.reason ?? "")}.\n`;
}

function formatStep(step: Change): string {
  if (step.state === "gone") return `${titleOf(step)} will be restored.\n`;
  const lines = step.differences.map((difference) => `  ${inOneLine(difference)}\n`).join("");
  return `${titleOf(step)} will be reverted:\n${lines}`;
}

function formatResult(steps: readonly Change[], response: JsonObject): string {
  const done = textsAt(response, "done");
  const restored = steps.filter((step) => done.includes(`${step.kind}/${step.id}`)).map(titleOf);
  const problems = textsAt(response, "problems").map((item) => `Failed: ${inOneLine(item)}.\n`);
  const hints = textsAt(response, "advice").map((item) => `Then ${inOneLine(item)}.\n`);
  return `Restored: ${restored.join(", ")}.\n${problems.join("")}${hints.join("")}`;
}
