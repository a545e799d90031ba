import type { Finding, Findings } from "../../lib/frontend/checkFindings";
import type { Ask } from "../../lib/frontend/execRole";
import { inOneLine } from "../../lib/terminal/output";
import { type JsonObject, objectsAt, textAt, textsAt } from "../../lib/util/json";
import { findingText, stepsText } from "./report";

/** The outcome of a repair, by finding ID. */
export interface Repaired {
  readonly repaired: string[];
  readonly failed: { id: string; reason: string }[];
}

// IDs are sent in batches, because the length of an exec command is limited.
const batchSize = 50;

/** Shows the repair steps for each finding, and repairs the findings that the user confirms. */
export async function repair(
  run: Ask,
  { findings }: Findings,
  confirm: () => Promise<boolean>,
  log: (text: string) => void,
): Promise<Repaired> {
  const confirmed: Finding[] = [];
  for (const finding of findings) {
    if (finding.repair.length === 0) {
      log(`\n${findingText(finding)}This finding must be resolved manually.\n`);
    } else {
      // Omit the hint, which only recommends this repair.
      log(`\n${findingText({ ...finding, advice: undefined })}${stepsText(finding)}`);
      if (await confirm()) confirmed.push(finding);
    }
  }
  if (confirmed.length === 0) {
    log("\nNothing was changed.\n");
    return { repaired: [], failed: [] };
  }
  const outcome = await repairAll(run, confirmed);
  log(`\n${formatOutcome(confirmed, outcome)}`);
  return outcome;
}

async function repairAll(run: Ask, confirmed: readonly Finding[]): Promise<Repaired> {
  const responses: JsonObject[] = [];
  for (let start = 0; start < confirmed.length; start += batchSize) {
    const ids = confirmed.slice(start, start + batchSize).map(({ id }) => id);
    responses.push(await run(["check", "--repair", ...ids]));
  }
  return {
    repaired: responses.flatMap((response) => textsAt(response, "repaired")),
    failed: responses.flatMap((response) =>
      objectsAt(response, "failed").map((failure) => ({
        id: textAt(failure, "id") ?? "",
        reason: textAt(failure, "reason") ?? "no reason given",
      })),
    ),
  };
}

function formatOutcome(confirmed: readonly Finding[], { repaired, failed }: Repaired): string {
  const lines = confirmed.flatMap(({ id, sentence, repair: steps }) => {
    // Print the steps, because the finding's message would read as if the problem still existed.
    if (repaired.includes(id)) return steps.map((step) => `done     ${inOneLine(step)}\n`);
    const reason = failed.find((failure) => failure.id === id)?.reason;
    return `failed   ${inOneLine(sentence)}\n         ${inOneLine(reason ?? "the finding no longer exists")}\n`;
  });
  return lines.join("");
}
