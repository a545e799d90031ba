import { shell } from "../../../components/util";
import { toSingleLine, truncate } from "../terminal/output";
import { formatBytes, formatCount, formatSeconds } from "../util/format";
import type {
  PlannedVm,
  ProgressEvent,
  SiteRestorePlan,
  SiteRestoreResult,
  VmDetails,
} from "./protocol";

type Row = readonly (string | number)[];

export function formatTable(rows: readonly Row[]): string[] {
  const cells = rows.map((row) => row.map((cell) => truncate(toSingleLine(String(cell)), 40)));
  const widths = (cells[0] ?? []).map((_, column) =>
    cells.reduce((width, row) => Math.max(width, row[column]?.length ?? 0), 0),
  );
  const pad = (cell: string, column: number) => cell.padEnd(widths[column] ?? 0);
  return cells.map((row) => row.map(pad).join("  ").trimEnd());
}

export function formatReasons(
  title: string,
  vms: readonly Pick<PlannedVm, "id" | "name" | "reason">[],
): string[] {
  const lines = vms.map(({ id, name, reason }) => toSingleLine(`${name} (${id}): ${reason ?? ""}`));
  return lines.length === 0 ? [] : ["", `${title}:`, ...lines.map((line) => `  ${line}`)];
}

/** Returns true if a VM lacks something, and the operator hasn't accepted that. */
export function isIncomplete({ missing, accepted }: VmDetails): boolean {
  return missing.length > 0 && !accepted;
}

/** Lists the VMs that aren't restored exactly. `blocked` are the VMs that fail the restore, and `skipped` those that don't. */
function formatAccount(
  vms: readonly VmDetails[],
  blocked: readonly VmDetails[],
  skipped: readonly VmDetails[],
): string[] {
  const changed = vms
    .filter(({ differences }) => differences.length > 0)
    .map((vm) => ({ ...vm, reason: vm.differences.join("; ") }));
  const incomplete = changed.filter(isIncomplete);
  const [first] = [...blocked, ...incomplete];
  const example = shell`--accept-missing ${String(first?.id)}`;
  return [
    ...formatReasons("Can't be restored", blocked),
    ...formatReasons("Incomplete", incomplete),
    ...formatReasons(
      "Differences",
      changed.filter((vm) => !isIncomplete(vm)),
    ),
    ...formatReasons(
      "Opted out",
      skipped.filter(({ optedOut }) => optedOut),
    ),
    ...formatReasons(
      "Skipped",
      skipped.filter(({ optedOut }) => !optedOut),
    ),
    ...(first ? ["", `To accept what a VM is missing, add an option such as ${example}.`] : []),
  ];
}

export function isPending({ action }: PlannedVm): boolean {
  return action === "restore" || action === "resume";
}

export function formatPlan(plan: SiteRestorePlan): string {
  const withAction = (wanted: PlannedVm["action"]) =>
    plan.vms.filter(({ action }) => action === wanted);
  const pending = plan.vms.filter(isPending);
  const header = ["PRIORITY", "ID", "NAME", "OWNER", "SIZE", "BACKUP AGE", "HOST", "DATASTORES"];
  const rows = pending.map((vm) => [
    vm.priority,
    vm.id,
    vm.name,
    vm.owner ?? "",
    formatBytes(vm.bytes),
    formatSeconds(vm.backupAgeSeconds),
    vm.start ? (vm.host ?? "") : "(stays off)",
    vm.datastores.join(","),
    vm.networks.join(","),
  ]);
  const restored = withAction("none").length;
  const lines = [
    `Source: ${plan.source}${plan.sameCloud ? "" : " (backups of another cloud)"}`,
    ...plan.warnings.map((warning) => `Warning: ${toSingleLine(warning)}`),
    ...(rows.length === 0 ? [] : ["", ...formatTable([[...header, "NETWORKS"], ...rows])]),
    ...formatAccount(plan.vms, withAction("blocked"), withAction("skip")),
    "",
    ...(restored === 0 ? [] : [`Already restored: ${formatCount(restored, "VM")}.`]),
    ...(pending.length === 0 ? ["There is nothing to restore."] : formatSummary(plan, pending)),
  ];
  return `${lines.join("\n")}\n`;
}

function formatSummary(plan: SiteRestorePlan, pending: readonly PlannedVm[]): string[] {
  const tiers = formatCount(new Set(pending.map(({ priority }) => priority)).size, "tier");
  const estimate = `about ${formatSeconds(plan.estimatedSeconds)} at ${formatBytes(plan.bytesPerSecond)}/s`;
  const lines = [
    `To restore: ${formatCount(pending.length, "VM")} in ${tiers}, ${formatBytes(plan.bytes)}, ${estimate}.`,
  ];
  if (plan.isolated !== null) return [...lines, "The VMs start in isolated networks."];
  if (plan.lostHosts.length > 0) {
    lines.push(`These hosts are declared lost and set offline: ${plan.lostHosts.join(", ")}.`);
  }
  if (plan.sameCloud) lines.push("Each original VM is terminated in OpenNebula's database.");
  return lines;
}

/** Formats an event as a line without a line break. */
export function formatProgress(event: ProgressEvent): string {
  return `${event.time.slice(11, 19)} ${toSingleLine(describeEvent(event))}`;
}

function describeEvent(event: ProgressEvent): string {
  if (event.event === "log") return event.message;
  if (event.event === "tier") return `Tier with priority ${event.priority}: ${event.phase}`;
  if (event.event === "vm") {
    const detail = event.message === undefined ? "" : `, ${event.message}`;
    return `${event.name} (${event.id}): ${event.phase}${detail}`;
  }
  const { bytes, totalBytes, remainingSeconds } = event;
  return `Copied ${formatBytes(bytes)} of ${formatBytes(totalBytes)}, about ${formatSeconds(remainingSeconds)} left`;
}

export function formatResult({ tiers, vms, seconds }: SiteRestoreResult): string {
  const withStatus = (...wanted: string[]) => vms.filter(({ status }) => wanted.includes(status));
  const rows = tiers.map((tier) => [
    tier.priority,
    tier.vms,
    tier.failed,
    tier.unresponsive,
    formatSeconds(tier.rpoSeconds),
    formatSeconds(tier.rtoSeconds),
  ]);
  const held = withStatus("held").map(({ newId }) => newId);
  const release = shell`onevm release ${held.join(",")}`;
  const restored = withStatus("responding", "running", "unresponsive", "held").length;
  const lines = [
    ...formatTable([["PRIORITY", "VMS", "FAILED", "UNRESPONSIVE", "RPO", "RTO"], ...rows]),
    ...formatReasons("Failed", withStatus("failed")),
    ...formatReasons(
      "Running, but unresponsive",
      withStatus("unresponsive").map((vm) => ({ ...vm, reason: `check VM ${vm.newId}` })),
    ),
    ...formatAccount(vms, withStatus("blocked"), withStatus("skipped")),
    "",
    `Restored ${restored} of ${formatCount(vms.length, "VM")} in ${formatSeconds(seconds)}.`,
    ...(held.length === 0
      ? []
      : [`VMs that were powered off are on hold. To start them: ${release}`]),
  ];
  return `${lines.join("\n")}\n`;
}
