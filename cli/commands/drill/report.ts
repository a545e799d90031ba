import { escapeMarkdown } from "../../lib/plan/markdown";
import { formatResult, isIncomplete } from "../../lib/siteRestore/format";
import type { RestoredVm, SiteRestoreResult } from "../../lib/siteRestore/protocol";
import { escapeControlCharacters, toSingleLine } from "../../lib/terminal/output";
import { formatCount, formatSeconds } from "../../lib/util/format";

/** What a drill has measured. RPO and RTO both count from the start of the drill, as if the site had been lost then. */
export interface DrillMeasurements {
  readonly frontEnd: {
    readonly backupTime: string;
    readonly rpoSeconds: number;
    readonly rtoSeconds: number;
  };
  readonly result: SiteRestoreResult;
}

function listRecovered({ vms }: SiteRestoreResult): RestoredVm[] {
  return vms.filter(({ status }) => ["responding", "running", "held"].includes(status));
}

/** A drill passes if it has recovered a VM, and no VM is missing, incomplete or unresponsive. */
export function hasPassed({ result }: DrillMeasurements): boolean {
  const isResponsive = result.vms.every(({ status }) => status !== "unresponsive");
  return result.ok && isResponsive && listRecovered(result).length > 0;
}

function formatVerdict(measurements: DrillMeasurements): string {
  const { result } = measurements;
  const count = `${listRecovered(result).length} of ${formatCount(result.vms.length, "VM")}`;
  const others = Object.entries({
    incomplete: result.vms.filter(isIncomplete).length,
    "opted out": result.vms.filter(({ optedOut }) => optedOut).length,
  }).flatMap(([name, number]) => (number === 0 ? [] : `, ${number} ${name}`));
  return `The drill ${hasPassed(measurements) ? "passed" : "failed"}: ${count} recovered${others.join("")}.`;
}

/** Formats the RPO and RTO of the front-end and of each tier for a terminal. */
export function formatDrillSummary(measurements: DrillMeasurements): string {
  const { frontEnd, result } = measurements;
  const times = `RPO ${formatSeconds(frontEnd.rpoSeconds)}, RTO ${formatSeconds(frontEnd.rtoSeconds)}`;
  return `${formatResult(result)}Front-end: ${times}.\n${formatVerdict(measurements)}\n`;
}

function formatTable([header = [], ...rows]: readonly (readonly (string | number)[])[]): string[] {
  // Tenants choose the names of their VMs.
  const formatRow = (row: readonly (string | number)[]): string =>
    `| ${row.map((cell) => escapeMarkdown(toSingleLine(String(cell)))).join(" | ")} |`;
  return [formatRow(header), `|${" --- |".repeat(header.length)}`, ...rows.map(formatRow), ""];
}

/** Formats the full report in Markdown. */
export function formatDrillReport(name: string, measurements: DrillMeasurements): string {
  const { frontEnd, result } = measurements;
  const formatTimes = (rpo: number | null, rto: number | null) => [rpo, rto].map(formatSeconds);
  const lines = [
    `# Disaster recovery drill of ${escapeMarkdown(name)}`,
    "",
    `**${formatVerdict(measurements)}**`,
    "",
    `The drill started at ${result.startedAt}. RPO is the age of the oldest backup at that time. RTO is the time from then until the last VM of a tier responded.`,
    "",
    ...formatTable([
      ["Tier", "VMs", "Failed", "Unresponsive", "RPO", "RTO"],
      ["Front-end", "", "", "", ...formatTimes(frontEnd.rpoSeconds, frontEnd.rtoSeconds)],
      ...result.tiers.map(({ priority, vms, failed, unresponsive, rpoSeconds, rtoSeconds }) => [
        `Priority ${priority}`,
        vms,
        failed,
        unresponsive,
        ...formatTimes(rpoSeconds, rtoSeconds),
      ]),
    ]),
    "## VMs",
    "",
    ...formatTable([
      ["Priority", "ID", "Name", "Status", "RPO", "RTO", "Reason or differences"],
      ...result.vms.map((vm) => [
        vm.priority,
        vm.id,
        vm.name,
        vm.status,
        ...formatTimes(vm.backupAgeSeconds, vm.rtoSeconds),
        [vm.reason ?? [], vm.differences].flat().join("; "),
      ]),
    ]),
  ];
  return escapeControlCharacters(lines.join("\n"));
}
