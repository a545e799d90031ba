import type { Finding, Findings } from "../../lib/frontend/checkFindings";
import type { Ask } from "../../lib/frontend/execRole";
import { inOneLine } from "../../lib/terminal/output";
import { type JsonObject, objectsAt, textAt, textsAt } from "../../lib/util/json";
import { findingText, stepsText } from "./report";

/** What has become of the findings that were to be repaired, by their IDs. */
export interface Repaired {
  readonly repaired: string[];
  readonly failed: { id: string; reason: string }[];
}

// A command line for the pod has a limit.
const atOnce = 50;

/** Shows the steps for each finding, and has those repaired that somebody confirms. */
export async function repair(
  ask: Ask,
  { findings }: Findings,
  isConfirmed: () => Promise<boolean>,
  say: (text: string) => void,
): Promise<Repaired> {
  const wanted: Finding[] = [];
  for (const finding of findings) {
    if (finding.repair.length === 0) {
      say(`\n${findingText(finding)}Only a person can decide about this.\n`);
    } else {
      // The advice is this repair.
      say(`\n${findingText({ ...finding, advice: undefined })}${stepsText(finding)}`);
      if (await isConfirmed()) wanted.push(finding);
    }
  }
  if (wanted.length === 0) {
    say("\nNothing was changed.\n");
    return { repaired: [], failed: [] };
  }
  const done = await repairAll(ask, wanted);
  say(`\n${outcomeText(wanted, done)}`);
  return done;
}

async function repairAll(ask: Ask, wanted: readonly Finding[]): Promise<Repaired> {
  const answers: JsonObject[] = [];
  for (let at = 0; at < wanted.length; at += atOnce) {
    const ids = wanted.slice(at, at + atOnce).map(({ id }) => id);
    answers.push(await ask(["check", "--repair", ...ids]));
  }
  return {
    repaired: answers.flatMap((answer) => textsAt(answer, "repaired")),
    failed: answers.flatMap((answer) =>
      objectsAt(answer, "failed").map((one) => ({
        id: textAt(one, "id") ?? "",
        reason: textAt(one, "reason") ?? "no reason given",
      })),
    ),
  };
}

function outcomeText(wanted: readonly Finding[], { repaired, failed }: Repaired): string {
  return wanted
    .map(({ id, sentence, repair: steps }) => {
      // What was wrong would read as if it still were.
      const done = steps.map((step) => `done     ${inOneLine(step)}\n`).join("");
      if (repaired.includes(id)) return done;
      const reason = failed.find((one) => one.id === id)?.reason;
      return `failed   ${inOneLine(sentence)}\n         ${inOneLine(reason ?? "it isn't there any more")}\n`;
    })
    .join("");
}
