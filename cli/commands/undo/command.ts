import { shell } from "../../../components/util";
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
import { inOneLine, print } from "../../lib/terminal/output";
import { isConfirmed } from "../../lib/terminal/prompt";
import { Failure } from "../../lib/util/errors";
import { type JsonObject, textAt, textsAt } from "../../lib/util/json";
import { type Change, changesIn, listText, timeText, titleOf } from "./changes";
import { everything, type Request, requestIn } from "./options";

const declaration = {
  verb: "undo",
  does: "Shows what was deleted or changed in OpenNebula, and brings it back, while everybody goes on working.",
  example: "user alice",
  forms: `  undo              what is gone, changed and new
  undo user alice   brings back this user, or what he was
  undo all          brings back everything that is gone

It knows users, groups, VDCs, templates, service templates, networks, network templates, virtual routers, security groups,
images and ACL rules, as they were each minute of the last four weeks. An object gets its old number, and nothing else changes.`,
  options: {
    since: option(
      "TIME",
      'what it was then: 14:00, 2026-12-23 or "2026-12-23 14:00" (default: a day ago)',
    ),
    yes: { ...flag("don't ask"), short: "y" },
    "front-end": frontEndOption,
    stack: stackOption,
    json: jsonOption,
  },
  notes: "Exit code: 0 it is done, 1 it failed or can't come back, 2 wrong options.",
} as const;
type Options = Given<typeof declaration>;

/** How the command talks with a person. */
export interface Dialogue {
  readonly isTerminal: boolean;
  readonly isConfirmed: (question: string) => Promise<boolean>;
  readonly say: (text: string) => void;
}

/** Runs the verb `undo`. */
export async function undo(
  args: readonly string[],
  tools: Tools,
  dialogue: Dialogue = { isTerminal: process.stdin.isTTY, isConfirmed, say: print },
  asking: typeof askIn = askIn,
): Promise<Answer> {
  const line = readLine(declaration, args, tools.place.env);
  if (line.help) return { text: usageOf(declaration), code: 0 };
  const request = requestIn(line);
  const options = await withStack(line, tools);
  const { object } = request;
  if (object !== undefined && !options.yes && (options.json || !dialogue.isTerminal)) {
    throw new Failure("undo asks in a terminal; add --yes to do it without a question.");
  }
  const { stack, cluster } = await openStack(options, tools);
  const frontEnd = chosen(await frontEndPods(cluster.api, stack), options);
  await checkReplicas(cluster.api, frontEnd, tools.say);
  const ask = answering(asking(cluster.api, frontEnd), frontEnd.name);
  return object === undefined
    ? await list(ask, request, options)
    : await bringBack(ask, object, request, options, dialogue);
}

function chosen(frontEnds: readonly FrontEndPod[], options: Options): FrontEndPod {
  const wanted = options["front-end"];
  const found = frontEnds.filter(({ name }) => wanted === undefined || name === wanted);
  const [first] = found;
  const names = frontEnds.map(({ name }) => name).join(", ");
  if (first === undefined) {
    throw new Failure(
      `The stack ${options.stack} has no such front-end; it has ${names || "none"}.`,
    );
  }
  if (found.length > 1) throw new Failure(`Add --front-end with one of ${names}.`);
  return first;
}

/** The same, but a problem that the front-end names is an error. */
function answering(ask: Ask, name: string): Ask {
  return async (words, hear) => {
    const answer = await ask(["undo", ...words], hear);
    const problem = textAt(answer, "problem");
    if (problem !== undefined) throw new Error(`${name}: ${inOneLine(problem)}`);
    return answer;
  };
}

const sinceWords = ({ since }: Request): string[] => (since === undefined ? [] : [String(since)]);

async function list(ask: Ask, request: Request, { json, stack }: Options): Promise<Answer> {
  const answer = await ask(["list", ...sinceWords(request)]);
  if (json) return { text: `${JSON.stringify(answer, null, 2)}\n`, code: 0 };
  const changes = changesIn(answer, "changes");
  const since = sinceText(Number(answer["since"]), request);
  if (changes.length === 0) {
    return { text: `Nothing was deleted or changed since ${since}.\n`, code: 0 };
  }
  return { text: `Since ${since}:\n\n${listText(changes)}${adviceText(changes, stack)}`, code: 0 };
}

const day = 86_400;

/** The time with which the answer begins. It may be later than the one that was asked for. */
function sinceText(seconds: number, request: Request): string {
  const asked = request.since ?? Date.now() / 1000 - day;
  const text = timeText(new Date(seconds * 1000));
  return seconds > asked + 600 ? `${text} (what was before is not known)` : text;
}

/** What to type next: these lines only show what would happen, and ask. */
function adviceText(changes: readonly Change[], stack: string): string {
  const command = `${commandName + shell` undo --stack ${stack}`} `;
  const first = changes.find(({ state }) => state !== "new");
  if (first === undefined) return "";
  const one = `\nTo bring one back: ${command}${shell`${first.kind} ${first.name}`}\n`;
  const gone = changes.filter(({ state }) => state === "gone");
  return gone.length > 1 ? `${one}Or all that is gone: ${command}${everything}\n` : one;
}

async function bringBack(
  ask: Ask,
  { kind, name }: NonNullable<Request["object"]>,
  request: Request,
  { yes, json }: Options,
  { isConfirmed: confirm, say }: Dialogue,
): Promise<Answer> {
  const plan = await ask(["plan", kind, name || kind, ...sinceWords(request)]);
  const planned = changesIn(plan, "steps");
  const refused = planned.filter(({ reason }) => reason !== undefined);
  const steps = planned.filter(({ reason }) => reason === undefined);
  const [first, ...others] = refused;
  if (first !== undefined && (kind !== everything || steps.length === 0)) {
    throw new Error([first, ...others].map(refusalText).join("").trimEnd());
  }
  if (!json) say(steps.map(stepText).join("") + refused.map(refusalText).join(""));
  if (steps.length === 0) return { text: json ? "{}\n" : "Nothing is gone.\n", code: 0 };
  if (!yes && !(await confirm("Do this?"))) {
    return { text: "Nothing was changed.\n", code: 0 };
  }
  const words = steps.map((step) => `${step.kind}/${step.id}`);
  const done = await ask(["back", String(Number(plan["since"])), ...words]);
  return {
    text: json ? `${JSON.stringify(done, null, 2)}\n` : doneText(steps, done),
    code: refused.length > 0 || textsAt(done, "problems").length > 0 ? 1 : 0,
  };
}

function refusalText(step: Change): string {
  return `${titleOf(step)} can't come back: ${inOneLine(step.reason ?? "")}.\n`;
}

function stepText(step: Change): string {
  if (step.state === "gone") return `${titleOf(step)} comes back.\n`;
  const lines = step.differences.map((one) => `  ${inOneLine(one)}\n`).join("");
  return `${titleOf(step)} becomes what it was:\n${lines}`;
}

function doneText(steps: readonly Change[], answer: JsonObject): string {
  const done = textsAt(answer, "done");
  const back = steps.filter((step) => done.includes(`${step.kind}/${step.id}`)).map(titleOf);
  const problems = textsAt(answer, "problems").map((one) => `Not done: ${inOneLine(one)}.\n`);
  const advice = textsAt(answer, "advice").map((one) => `Then ${inOneLine(one)}.\n`);
  return `Done: ${back.join(", ")}.\n${problems.join("")}${advice.join("")}`;
}
