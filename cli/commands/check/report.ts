import { shell } from "../../../components/util";
import { commandName } from "../../lib/args/parse";
import {
  type Finding,
  type Findings,
  severities,
  type Severity,
} from "../../lib/frontend/checkFindings";
import { inOneLine } from "../../lib/terminal/output";

/** Findings of a severity that are shown. A long list hides the others; `--json` has all. */
const most = 50;

const width = Math.max(...severities.map((name) => name.length)) + 3;
const indent = " ".repeat(width);

/** The same findings with commands for this stack: who pastes one could repair another cloud. */
export function forStack(found: Findings, stack: string): Findings {
  const commands = new RegExp(`${commandName} (?:check|one)\\b`, "g");
  const named = (text: string): string =>
    text.replaceAll(commands, (command) => command + shell` --stack ${stack}`);
  const findings = found.findings.map((one) => ({
    ...one,
    advice: one.advice === undefined ? undefined : named(one.advice),
  }));
  return { ...found, findings };
}

/** A finding with what to do. */
export function findingText({ severity, sentence, advice }: Finding): string {
  const first = `${severity.padEnd(width)}${inOneLine(sentence)}\n`;
  return advice === undefined ? first : `${first}${indent}${inOneLine(advice)}\n`;
}

/** The steps of a repair, below its finding. */
export function stepsText({ repair }: Finding): string {
  return repair.map((step, at) => `${indent}${at + 1}. ${inOneLine(step)}\n`).join("");
}

/** What was compared. */
export function headText({ machines, hypervisors, seconds, notCompared }: Findings): string {
  const sizes = `${counted(machines, "virtual machine")} on ${counted(hypervisors, "hypervisor")}`;
  const hosts = notCompared.map(({ host, reason }) => `  ${host}: ${inOneLine(reason)}\n`);
  const missing = hosts.length === 0 ? "" : `Not compared:\n${hosts.join("")}`;
  return `${sizes}, ${seconds.toFixed(1)} s\n${missing}`;
}

/** All of it for a terminal. */
export function report(found: Findings, stack: string): string {
  const { findings, notCompared } = found;
  if (findings.length === 0) {
    const agreement = notCompared.length === 0 ? "OpenNebula agrees with them" : "The others agree";
    return `${headText(found)}\n${agreement}.\n`;
  }
  const shown = severities.map((severity) => listed(findings, severity)).join("");
  const repairable = findings.some(({ repair }) => repair.length > 0);
  const command = commandName + shell` check --stack ${stack} --repair`;
  const advice = `\n${command}   shows what it would do, and asks for each\n`;
  return `${headText(found)}\n${shown}${repairable ? advice : ""}`;
}

function listed(findings: readonly Finding[], severity: Severity): string {
  const all = findings.filter((one) => one.severity === severity);
  const rest = all.length - most;
  const more = rest > 0 ? `${severity.padEnd(width)}and ${rest} more; --json has all\n` : "";
  return all.slice(0, most).map(findingText).join("") + more;
}

function counted(count: number, what: string): string {
  return `${count} ${what}${count === 1 ? "" : "s"}`;
}

/** Exit code: 0 if nothing is wrong, 3 if something is, 4 if a machine is in danger, 1 if nobody could be asked. */
export function exitCode({ hypervisors, notCompared }: Findings, findings: readonly Finding[]) {
  const has = (...sought: Severity[]): boolean =>
    findings.some(({ severity }) => sought.includes(severity));
  if (has("danger")) return 4;
  // Waste isn't wrong.
  if (has("wrong", "lost")) return 3;
  return hypervisors === 0 && notCompared.length > 0 ? 1 : 0;
}
