import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Findings } from "../../lib/frontend/checkFindings";
import type { Ask } from "../../lib/frontend/execRole";
import type { JsonObject } from "../../lib/util/json";
import { page, verdict } from "./renderMarkdown";
import { proofIn, testsOf } from "./smokeTestResult";

/** What was proven, and whether all of it works. */
export interface Proven {
  readonly answer: JsonObject;
  readonly isGood: boolean;
}

/** Has a front-end try what a cloud must be able to do, and writes a page about it into a folder, also as JSON. */
export async function prove(
  ask: Ask,
  frontEnd: string,
  found: Findings,
  folder: string,
  { say, hear }: { say: (text: string) => void; hear: (text: string) => void },
): Promise<Proven> {
  const answer = await ask(["proof"], hear);
  const proof = proofIn(answer);
  const file = join(folder, `${frontEnd}-works-${proof.time.slice(0, 10)}`);
  mkdirSync(folder, { recursive: true });
  writeFileSync(`${file}.md`, page(frontEnd, proof, found));
  writeFileSync(
    `${file}.json`,
    `${JSON.stringify({ frontEnd, ...answer, check: found }, null, 2)}\n`,
  );
  say(
    `\n${verdict(proof, found)}\n${file}.md has the whole result, and ${file}.json for programs.\n`,
  );
  return { answer, isGood: testsOf(proof, "failed").length === 0 };
}
