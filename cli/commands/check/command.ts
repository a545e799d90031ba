import { flag, option } from "../../lib/args/commandSpec";
import { usageOf } from "../../lib/args/help";
import { findingsIn } from "../../lib/frontend/checkFindings";
import { type Ask, askIn } from "../../lib/frontend/execRole";
import { type FrontEndPod, frontEndPods } from "../../lib/frontend/pods";
import { checkReplicas } from "../../lib/frontend/replicas";
import type { Answer, Tools } from "../../lib/pulumi/commandContext";
import { openStack } from "../../lib/pulumi/openStack";
import { type Given, jsonOption, readOptions, stackOption } from "../../lib/pulumi/stackOptions";
import { print, warn } from "../../lib/terminal/output";
import { isConfirmed } from "../../lib/terminal/prompt";
import { Failure } from "../../lib/util/errors";
import type { JsonObject } from "../../lib/util/json";
import { repair } from "./repair";
import { exitCode, forStack, headText, report } from "./report";
import { prove } from "./smokeTest";

const declaration = {
  verb: "check",
  does: "Compares OpenNebula with its hypervisors: what runs where, and which disks are there.",
  example: "",
  options: {
    repair: flag("show for each finding what would repair it, and do that if you agree"),
    yes: { ...flag("with --repair: don't ask"), short: "y" },
    all: flag(`also prove that the cloud works: start a tiny virtual machine on each hypervisor, move it, back it up,
and so on; write a page about it, and leave nothing behind`),
    out: option("FOLDER", "with --all: folder of the page (default: this one)"),
    stack: stackOption,
    json: jsonOption,
  },
  notes: `A virtual machine in danger is locked at once, so that nobody can start, move or delete it. Nothing else changes
without --repair, which never deletes a disk.
Exit code: 0 nothing is wrong, 3 something is, 4 a virtual machine is in danger, 1 the check failed, 2 wrong options.`,
} as const;
type Options = Given<typeof declaration>;

/** Result for one front-end. */
interface Checked {
  readonly frontEnd: string;
  readonly answer: JsonObject;
  readonly code: number;
}

/** How the command talks with a person. */
export interface Dialogue {
  readonly isTerminal: boolean;
  readonly isConfirmed: (question: string) => Promise<boolean>;
  readonly say: (text: string) => void;
}

/** Runs the verb `check`. */
export async function check(
  args: readonly string[],
  tools: Tools,
  dialogue: Dialogue = { isTerminal: process.stdin.isTTY, isConfirmed, say: print },
  asking: typeof askIn = askIn,
): Promise<Answer> {
  const options = await readOptions(declaration, args, tools);
  if (options === undefined) return { text: usageOf(declaration), code: 0 };
  refuseSilence(options, dialogue);
  const { stack, cluster } = await openStack(options, tools);
  tools.say(`Stack "${options.stack}": compares the hypervisors of ${cluster.name}.`);
  const frontEnds = await frontEndPods(cluster.api, stack);
  if (frontEnds.length === 0) throw new Failure(`The stack ${options.stack} has no front-end.`);
  const say = options.json ? () => undefined : dialogue.say;
  const all: Checked[] = [];
  for (const frontEnd of frontEnds) {
    if (frontEnds.length > 1) say(`${all.length === 0 ? "" : "\n"}Front-end ${frontEnd.name}\n`);
    await checkReplicas(cluster.api, frontEnd, tools.say);
    const ask = asking(cluster.api, frontEnd);
    const one = await checked(frontEnd, ask, options, { ...dialogue, say });
    all.push(options.all ? await tried(one, ask, options, { say, hear: warn }) : one);
  }
  const results = all.map(({ frontEnd, answer }) => ({ frontEnd, ...answer }));
  const text = options.json ? `${JSON.stringify(results, null, 2)}\n` : "";
  return { text, code: Math.max(...all.map(({ code }) => code)) };
}

/** The same after all was tried that the cloud must be able to do. */
async function tried(
  one: Checked,
  ask: Ask,
  { out, cwd }: Options,
  outputs: Parameters<typeof prove>[4],
): Promise<Checked> {
  const { frontEnd, answer, code } = one;
  const proven = await prove(ask, frontEnd, findingsIn(answer), out ?? cwd, outputs);
  const result = { ...answer, proof: proven.answer };
  return { frontEnd, answer: result, code: Math.max(code, proven.isGood ? 0 : 3) };
}

function refuseSilence(
  { repair: repairs, yes, json, all, out }: Options,
  { isTerminal }: Dialogue,
): void {
  if (out !== undefined && !all) throw new Failure("--out is for --all; add that.");
  if (yes && !repairs) throw new Failure("--yes is for --repair; add that.");
  if (repairs && !yes && (json || !isTerminal)) {
    throw new Failure("--repair asks in a terminal; add --yes to repair all without a question.");
  }
}

async function checked(
  { name: frontEnd }: FrontEndPod,
  ask: Ask,
  { repair: repairs, yes, stack }: Options,
  { say, isConfirmed: confirm }: Dialogue,
): Promise<Checked> {
  const answer = await ask(["check", "--lock"]);
  const found = forStack(findingsIn(answer), stack);
  if (!repairs || found.findings.length === 0) {
    say(report(found, stack));
    return { frontEnd, answer, code: exitCode(found, found.findings) };
  }
  say(headText(found));
  const agree = (): Promise<boolean> => (yes ? Promise.resolve(true) : confirm("Repair this?"));
  const done = await repair(ask, found, agree, say);
  const left = found.findings.filter(({ id }) => !done.repaired.includes(id));
  const result: JsonObject = { repaired: done.repaired, failed: done.failed };
  return { frontEnd, answer: { ...answer, ...result }, code: exitCode(found, left) };
}
