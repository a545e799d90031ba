import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as v from "valibot";
import type { EntrypointRunner } from "../../lib/frontend/entrypoint";
import type { CheckResult, Finding } from "../../lib/frontend/findings";
import type { Log } from "../../lib/kubernetes/streams";
import { escapeMarkdown } from "../../lib/plan/markdown";
import { toSingleLine, escapeControlCharacters } from "../../lib/terminal/output";
import { formatJson, type JsonObject } from "../../lib/util/json";
import {
  checkShape,
  listOf,
  maybe,
  maybeString,
  numeric,
  stringOrEmpty,
} from "../../lib/util/shape";

/** The raw smoke test result, and whether no test failed. */
export interface SmokeTestOutcome {
  readonly response: JsonObject;
  readonly passed: boolean;
}

/** Runs the smoke test on a front-end and writes the report to a directory, as Markdown and as JSON. */
export async function runSmokeTest(
  run: EntrypointRunner,
  frontEnd: string,
  check: CheckResult,
  directory: string,
  { log, onOutput }: { log: Log; onOutput: Log },
): Promise<SmokeTestOutcome> {
  const response = await run(["proof"], onOutput);
  const result = checkShape(smokeTestShape, response, "the result of the smoke test");
  const file = join(directory, `${frontEnd}-works-${result.time.slice(0, 10)}`);
  mkdirSync(directory, { recursive: true });
  writeFileSync(`${file}.md`, renderSmokeTestReport(frontEnd, result, check));
  writeFileSync(`${file}.json`, formatJson({ frontEnd, ...response, check }));
  const summary = summarizeSmokeTest(result, check);
  log(`\n${summary}\nThe full report is in ${file}.md and ${file}.json.\n`);
  return { response, passed: filterTestCases(result, "failed").length === 0 };
}

const testCaseShape = v.object({
  /** What was tested, such as a host. Undefined if the whole step was skipped. */
  subject: maybeString,
  /** Passed, failed or skipped. An unknown state counts as a failure. */
  state: v.fallback(v.picklist(["proven", "failed", "impossible"]), "failed"),
  text: v.fallback(v.string(), ""),
  seconds: maybe(v.number()),
});

const stepShape = v.object({ title: stringOrEmpty, results: listOf(testCaseShape) });

/** The result of the `proof` entrypoint command, which runs the smoke test. */
const smokeTestShape = v.object({
  time: stringOrEmpty,
  /** OpenNebula version. */
  opennebula: stringOrEmpty,
  seconds: v.nullish(numeric, 0),
  steps: listOf(stepShape),
});

type SmokeTestResult = v.InferOutput<typeof smokeTestShape>;
type SmokeTestStep = v.InferOutput<typeof stepShape>;
type SmokeTestCase = v.InferOutput<typeof testCaseShape>;

function filterTestCases(
  { steps }: SmokeTestResult,
  state: SmokeTestCase["state"],
): readonly SmokeTestCase[] {
  return steps.flatMap(({ results }) => results.filter((test) => test.state === state));
}

const icons = { proven: "✅", failed: "❌", impossible: "➖" } as const;

function renderSmokeTestReport(
  frontEnd: string,
  smokeTest: SmokeTestResult,
  check: CheckResult,
): string {
  const { time, opennebula: version, seconds, steps } = smokeTest;
  const when = time.replace("T", " ").replace(/:\d\dZ$/, " UTC");
  const text = [
    `# Smoke test report for ${escapeMarkdown(frontEnd)}`,
    "",
    `**${summarizeSmokeTest(smokeTest, check)}**`,
    "",
    `OpenNebula ${escapeMarkdown(version)}, ${check.machines} VMs on ${check.hypervisors} hosts. Tested on ${when} with tiny VMs in ${seconds} s. All test VMs were removed.`,
    ...steps.flatMap(renderStep),
    ...renderConsistency(check),
    "",
  ];
  return escapeControlCharacters(text.join("\n"));
}

/** Summarizes the smoke test and the consistency check in one line. */
function summarizeSmokeTest(smokeTest: SmokeTestResult, { findings }: CheckResult): string {
  const countTests = (state: SmokeTestCase["state"]): number =>
    filterTestCases(smokeTest, state).length;
  const [passed, failed] = [countTests("proven"), countTests("failed")];
  const count = findings.filter(({ severity }) => severity !== "waste").length;
  const status = failed > 0 ? "Failed" : count > 0 ? "Passed with findings" : "Passed";
  let summary = `${status}: ${passed} of ${passed + failed} tests passed.`;
  if (countTests("impossible") > 0) summary += ` ${countTests("impossible")} skipped.`;
  if (count > 0) summary += ` The consistency check found ${count} problem${count > 1 ? "s" : ""}.`;
  return summary;
}

function renderStep({ title, results }: SmokeTestStep): string[] {
  const none = "- ➖ skipped because no VM is running";
  return ["", `## ${title}`, "", ...(results.length === 0 ? [none] : results.map(renderTest))];
}

function renderTest({ subject, state, text, seconds }: SmokeTestCase): string {
  const message = escapeMarkdown(toSingleLine(text));
  const duration = seconds === undefined || state !== "proven" ? "" : ` (${seconds} s)`;
  if (subject === undefined) return `- ${icons[state]} skipped: ${message}`;
  return `- ${icons[state]} ${escapeMarkdown(subject)} ${message}${duration}`;
}

function renderConsistency({ findings, notCompared }: CheckResult): string[] {
  const title = ["", "## Consistency check", ""];
  const missing = notCompared.map(
    ({ host, reason }) => `- ➖ ${escapeMarkdown(host)} wasn't checked: ${escapeMarkdown(reason)}`,
  );
  const lines = [...findings.map(renderFinding), ...missing];
  return [...title, ...(lines.length === 0 ? ["- ✅ all VMs and disks are consistent"] : lines)];
}

function renderFinding({ severity, sentence, advice }: Finding): string {
  const text = escapeMarkdown([sentence, advice ?? ""].join(" ").trim());
  return `- ${severity === "waste" ? icons.impossible : icons.failed} ${severity}: ${text}`;
}
