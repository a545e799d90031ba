import { execFile } from "node:child_process";
import { extname, join } from "node:path";
import { componentType } from "../../../components/util";
import { findingsIn } from "../../lib/frontend/checkFindings";
import type { Step } from "../../lib/plan/compare/step";
import type { Plan } from "../../lib/plan/plan";
import { jsonIn, objectAt, objectsAt, textAt } from "../../lib/util/json";

/** Runs another verb for a stack; answers with its output, and with the last line of its messages. */
export type Ask = (
  ...words: readonly string[]
) => Promise<{ readonly text: string; readonly reason: string }>;

/** Runs verbs in a folder. Each has a process of its own, since no verb knows another one. */
export function askingIn(folder: string, stack: string): Ask {
  const main = join(__dirname, "../..", `main${extname(__filename)}`);
  return (...words) =>
    new Promise((resolve) => {
      const args = [...process.execArgv, main, ...words, "--stack", stack];
      execFile(process.execPath, args, { cwd: folder }, (_error, stdout, stderr) => {
        resolve({ text: stdout.trim(), reason: stderr.trim().split("\n").at(-1) ?? "" });
      });
    });
}

/** Steps of the front-ends that are there. */
function frontEndsIn({ steps }: Plan): Step[] {
  return steps.filter(({ type, before }) => type === componentType && before !== undefined);
}

/** Virtual machines that are in danger already, where hypervisors or OpenNebula's version change. */
export async function dangersBefore(plan: Plan, ask: Ask): Promise<Pick<Plan, "dangers">> {
  const isAsked = frontEndsIn(plan).some(
    ({ operation, changes }) =>
      operation === "delete" || changes.some(({ path }) => /^(hypervisors|version)\b/.test(path)),
  );
  if (!isAsked) return {};
  // The cluster, or an older image, may not give an answer.
  const { text } = await ask("status", "--json");
  const dangers = objectsAt(jsonIn(text), "frontEnds")
    .flatMap((frontEnd) => findingsIn(objectAt(frontEnd, "agreement")).findings)
    .filter(({ severity }) => severity === "danger");
  return dangers.length === 0 ? {} : { dangers: dangers.map(({ sentence }) => sentence) };
}

/** What else would become of virtual machines if a hypervisor died, where others are removed. */
export async function outlookAfter(plan: Plan, ask: Ask): Promise<Pick<Plan, "outlook">> {
  const removed = frontEndsIn(plan).flatMap(({ changes }) =>
    changes.flatMap(({ path, after }) => {
      const [, host = []] = /^hypervisors\[([^\]]+)\]$/.exec(path) ?? [];
      return after === undefined ? host : [];
    }),
  );
  if (removed.length === 0) return {};
  const forecast = async (...flags: readonly string[]): Promise<string[]> => {
    const { text } = await ask("hypervisors", "forecast", ...flags, "--json");
    return objectsAt(jsonIn(text))
      .filter((one) => one["isDone"] === true)
      .flatMap((one) => (textAt(one, "output") ?? "").trim().split("\n"));
  };
  const present = await forecast();
  const later = await forecast("--without", removed.join());
  const news = later.filter((sentence) => !present.includes(sentence));
  const capitalized = news.map((text) => text.charAt(0).toUpperCase() + text.slice(1));
  return news.length === 0 ? {} : { outlook: capitalized };
}

// A start with other values of them may fail, or take another time.
const tried = /^(version|image|settings|remotes|database)\b/;

/** What the verb `twin` says where a front-end gets what can be tried on a copy of it. */
export async function trialOf(plan: Plan, ask: Ask): Promise<Pick<Plan, "twin">> {
  const paths = frontEndsIn(plan).flatMap(({ changes }) => changes.map(({ path }) => path));
  if (!paths.some((path) => tried.test(path))) return {};
  const { text, reason } = await ask("twin");
  return { twin: text || `The upgrade couldn't be tried on a copy of the cloud: ${reason}` };
}
