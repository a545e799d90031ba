import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Findings } from "../../lib/frontend/checkFindings";
import type { Ask } from "../../lib/frontend/execRole";
import type { Log } from "../../lib/kubernetes/execStreams";
import type { JsonObject } from "../../lib/util/json";
import { page, verdict } from "./renderMarkdown";
import { proofIn, testsOf } from "./smokeTestResult";

/** The raw smoke test result, and whether no test failed. */
export interface Proven {
  readonly answer: JsonObject;
  readonly isGood: boolean;
}

/** Runs the smoke test on a front-end and writes the report to a directory, as Markdown and as JSON. */
export async function prove(
  run: Ask,
  frontEnd: string,
  check: Findings,
  directory: string,
  { log, onOutput }: { log: Log; onOutput: Log },
): Promise<Proven> {
  const answer = await run(["proof"], onOutput);
  const result = proofIn(answer);
  const file = join(directory, `${frontEnd}-works-${result.time.slice(0, 10)}`);
  mkdirSync(directory, { recursive: true });
  writeFileSync(`${file}.md`, page(frontEnd, result, check));
  writeFileSync(`${file}.json`, `${JSON.stringify({ frontEnd, ...answer, check }, null, 2)}\n`);
  log(`\n${verdict(result, check)}\nThe full report is in ${file}.md and ${file}.json.\n`);
  return { answer, isGood: testsOf(result, "failed").length === 0 };
}
