import { shell } from "../../../components/util";
import { commandName } from "../../lib/args/parse";
import {
  type Finding,
  type Findings,
  severities,
  type Severity,
} from "../../lib/frontend/checkFindings";
import { inOneLine } from "../../lib/terminal/output";
import { truncateLines } from "../../lib/terminal/truncateLines";

/** Maximum number of findings per severity, so that one long list doesn't bury the others. */
const maxFindings = 50;

const width = Math.max(...severities.map((name) => name.length)) + 3;
const indent = " ".repeat(width);

/** Adds `--stack` to the commands in the hints, so that a pasted command can't act on another stack. */
export function forStack(result: Findings, stack: string): Findings {
  const commands = new RegExp(`${commandName} (?:check|one)\\b`, "g");
  const addStack = (text: string): string =>
    text.replaceAll(commands, (command) => command + shell` --stack ${stack}`);
  const findings = result.findings.map((finding) => ({
    ...finding,
    advice: finding.advice === undefined ? undefined : addStack(finding.advice),
  }));
  return { ...result, findings };
}

/** Formats a finding and its hint. */
export function findingText({ severity, sentence, advice }: Finding): string {
  const first = `${severity.padEnd(width)}${inOneLine(sentence)}\n`;
  return advice === undefined ? first : `${first}${indent}${inOneLine(advice)}\n`;
}

/** Formats the repair steps of a finding, indented below it. */
export function stepsText({ repair }: Finding): string {
  return repair.map((step, index) => `${indent}${index + 1}. ${inOneLine(step)}\n`).join("");
}

/** Formats the scope of the check: the number of VMs and hosts, the duration, and any skipped hosts. */
export function headText({ machines, hypervisors, seconds, notCompared }: Findings): string {
  const sizes = `${formatCount(machines, "VM")} on ${formatCount(hypervisors, "host")}`;
  const hosts = notCompared.map(({ host, reason }) => `  ${host}: ${inOneLine(reason)}\n`);
  const missing = hosts.length === 0 ? "" : `Not checked:\n${hosts.join("")}`;
  return `${sizes}, ${seconds.toFixed(1)} s\n${missing}`;
}

/** Formats the whole result for the terminal. */
export function report(result: Findings, stack: string): string {
  const { findings, notCompared } = result;
  if (findings.length === 0) {
    const scope = notCompared.length === 0 ? "its hosts" : "the other hosts";
    return `${headText(result)}\nOpenNebula is consistent with ${scope}.\n`;
  }
  const shown = severities.map((severity) => formatGroup(findings, severity)).join("");
  const repairable = findings.some(({ repair }) => repair.length > 0);
  const command = commandName + shell` check --stack ${stack} --repair`;
  const hint = `\nTo review and confirm each repair, run: ${command}\n`;
  return `${headText(result)}\n${shown}${repairable ? hint : ""}`;
}

function formatGroup(findings: readonly Finding[], severity: Severity): string {
  const all = findings.filter((finding) => finding.severity === severity).map(findingText);
  const more = (count: number) =>
    `${severity.padEnd(width)}and ${count} more (use --json to list all)\n`;
  return truncateLines(all, maxFindings, more).join("");
}

function formatCount(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? "" : "s"}`;
}

/** Returns 0 if consistent, 3 if inconsistent, 4 for a critical finding, and 1 if no host could be checked. */
export function exitCode({ hypervisors, notCompared }: Findings, findings: readonly Finding[]) {
  const has = (...wanted: Severity[]): boolean =>
    findings.some(({ severity }) => wanted.includes(severity));
  if (has("danger")) return 4;
  // Orphaned data ("waste") doesn't count as an inconsistency.
  if (has("wrong", "lost")) return 3;
  return hypervisors === 0 && notCompared.length > 0 ? 1 : 0;
}
