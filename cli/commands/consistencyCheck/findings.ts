import * as v from "valibot";
import { shell } from "../../../components/util";
import { commandName } from "../../lib/args/parser";
import type { EntrypointRunner } from "../../lib/frontend/entrypoint";
import {
  type CheckResult,
  type Finding,
  severities,
  type Severity,
} from "../../lib/frontend/findings";
import { toSingleLine, truncateLines } from "../../lib/terminal/output";
import { formatCount } from "../../lib/util/format";
import { checkShape, listOf, stringOrEmpty } from "../../lib/util/shape";

/** Maximum number of findings per severity, so that one long list doesn't bury the others. */
const maxFindings = 50;

const width = Math.max(...severities.map((name) => name.length)) + 3;
const indent = " ".repeat(width);

/** Adds `--stack` to the commands in the hints, so that a pasted command can't act on another stack. */
export function addStackToHints(result: CheckResult, stack: string): CheckResult {
  const commands = new RegExp(`${commandName} (?:check|one)\\b`, "g");
  const addStack = (text: string): string =>
    text.replaceAll(commands, (command) => command + shell` --stack ${stack}`);
  const findings = result.findings.map((finding) => ({
    ...finding,
    advice: finding.advice === undefined ? undefined : addStack(finding.advice),
  }));
  return { ...result, findings };
}

function formatCheckFinding({ severity, sentence, advice }: Finding): string {
  const first = `${severity.padEnd(width)}${toSingleLine(sentence)}\n`;
  return advice === undefined ? first : `${first}${indent}${toSingleLine(advice)}\n`;
}

function formatRepairSteps({ repair }: Finding): string {
  return repair.map((step, index) => `${indent}${index + 1}. ${toSingleLine(step)}\n`).join("");
}

/** Formats the scope of the check: the number of VMs and hosts, the duration, and any skipped hosts and warnings. */
export function formatCheckScope(result: CheckResult): string {
  const { machines, hypervisors, seconds, notCompared, warnings = [] } = result;
  const sizes = `${formatCount(machines, "VM")} on ${formatCount(hypervisors, "host")}`;
  const hosts = notCompared.map(({ host, reason }) => `  ${host}: ${toSingleLine(reason)}\n`);
  const missing = hosts.length === 0 ? "" : `Not checked:\n${hosts.join("")}`;
  const notes = warnings.map((warning) => `Warning: ${toSingleLine(warning)}\n`).join("");
  return `${sizes}, ${seconds.toFixed(1)} s\n${missing}${notes}`;
}

export function formatCheckResult(result: CheckResult, stack: string): string {
  const { findings, notCompared } = result;
  if (findings.length === 0) {
    const scope = notCompared.length === 0 ? "its hosts" : "the other hosts";
    return `${formatCheckScope(result)}\nOpenNebula is consistent with ${scope}.\n`;
  }
  const shown = severities.map((severity) => formatGroup(findings, severity)).join("");
  const repairable = findings.some(({ repair }) => repair.length > 0);
  const command = commandName + shell` check --stack ${stack} --repair`;
  const hint = `\nTo review and confirm each repair, run: ${command}\n`;
  return `${formatCheckScope(result)}\n${shown}${repairable ? hint : ""}`;
}

function formatGroup(findings: readonly Finding[], severity: Severity): string {
  const all = findings.filter((finding) => finding.severity === severity).map(formatCheckFinding);
  const formatRest = (count: number) =>
    `${severity.padEnd(width)}and ${count} more (use --json to list all)\n`;
  return truncateLines(all, maxFindings, formatRest).join("");
}

/** Returns 0 if consistent, 3 if inconsistent, 4 for a critical finding, and 1 if no host could be checked. */
export function getCheckExitCode(
  { hypervisors, notCompared }: CheckResult,
  findings: readonly Finding[],
) {
  const has = (...wanted: Severity[]): boolean =>
    findings.some(({ severity }) => wanted.includes(severity));
  if (has("danger")) return 4;
  // Only findings about wrong or lost data are inconsistencies. Orphaned data ("waste") is not.
  if (has("wrong", "lost")) return 3;
  return hypervisors === 0 && notCompared.length > 0 ? 1 : 0;
}

const repairOutcomeShape = v.object({
  repaired: listOf(v.string()),
  failed: listOf(
    v.object({
      id: stringOrEmpty,
      reason: v.fallback(v.pipe(v.string(), v.nonEmpty()), "no reason given"),
    }),
  ),
});

/** The outcome of a repair, by finding ID. */
export type RepairOutcome = v.InferOutput<typeof repairOutcomeShape>;

// IDs are sent in batches, because the length of an exec command is limited.
const batchSize = 50;

/** Shows the repair steps for each finding, and repairs the findings that the user confirms. */
export async function repairFindings(
  run: EntrypointRunner,
  { findings }: CheckResult,
  confirm: () => Promise<boolean>,
  log: (text: string) => void,
): Promise<RepairOutcome> {
  const confirmed: Finding[] = [];
  for (const finding of findings) {
    if (finding.repair.length === 0) {
      log(`\n${formatCheckFinding(finding)}This finding must be resolved manually.\n`);
    } else {
      // Don't print the finding's advice, which only tells the user to run the repair that is already running.
      const message = formatCheckFinding({ ...finding, advice: undefined });
      log(`\n${message}${formatRepairSteps(finding)}`);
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

async function repairAll(
  run: EntrypointRunner,
  confirmed: readonly Finding[],
): Promise<RepairOutcome> {
  const outcomes: RepairOutcome[] = [];
  for (let start = 0; start < confirmed.length; start += batchSize) {
    const ids = confirmed.slice(start, start + batchSize).map(({ id }) => id);
    const response = await run(["check", "--repair", ...ids]);
    outcomes.push(checkShape(repairOutcomeShape, response, "the result of `check --repair`"));
  }
  return {
    repaired: outcomes.flatMap(({ repaired }) => repaired),
    failed: outcomes.flatMap(({ failed }) => failed),
  };
}

function formatOutcome(confirmed: readonly Finding[], { repaired, failed }: RepairOutcome): string {
  const lines = confirmed.flatMap(({ id, sentence, repair: steps }) => {
    // For a repaired finding, print the repair steps: its message would read as if the problem still existed.
    if (repaired.includes(id)) return steps.map((step) => `done     ${toSingleLine(step)}\n`);
    const reason = failed.find((failure) => failure.id === id)?.reason;
    return `failed   ${toSingleLine(sentence)}\n         ${toSingleLine(reason ?? "the finding no longer exists")}\n`;
  });
  return lines.join("");
}
