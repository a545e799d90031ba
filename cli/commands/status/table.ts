import type { LastBackup, LastDatastores } from "../../../components/backup";
import { commandName } from "../../lib/args/parser";
import type { HostStatus } from "../../lib/frontend/hypervisors";
import type { JobStatus } from "../../lib/frontend/jobs";
import { hasStrandedVms } from "../../lib/frontend/output";
import { toSingleLine } from "../../lib/terminal/output";
import { formatMebibytes, formatTimeAgo } from "../../lib/util/format";
import { formatBackupCopyStatus, formatVmBackupStatus } from "./backups";
import { formatConsistencyStatus } from "./consistency";
import { missingObjectMessage } from "./drift";
import { formatInterruptions } from "./interruptions";
import { formatNetworkPaths } from "./networkPaths";
import { formatCertificateExpiry, formatTerminatingPvc, type PodStatus } from "./objects";
import { formatAvailability } from "./quorum";
import type { FrontEndStatus, StackStatus } from "./status";

type Row = readonly [title: string, ...lines: (string | undefined)[]];

/** Formats a stack's status as a table. `now` is in epoch milliseconds. */
export function formatStatusTable(status: StackStatus, now: number): string {
  const rows: Row[] = [
    ...status.frontEnds.flatMap((frontEnd) => buildFrontEndRows(frontEnd, now)),
    ["Drift", ...formatDrift(status)],
  ];
  const width = Math.max(...rows.map(([title]) => title.length)) + 2;
  const text = rows.flatMap(([title, ...lines]) =>
    lines
      .filter((line) => line !== undefined)
      .map((line, i) => `${(i === 0 ? title : "").padEnd(width)}${toSingleLine(line)}\n`),
  );
  return text.join("");
}

/** Formats the drift. Before the first `up`, all missing objects are summarized in one line. */
function formatDrift({ frontEnds, differences }: StackStatus): readonly string[] {
  const isNew = frontEnds.every(({ version }) => version === undefined);
  const missing = isNew
    ? differences.filter(({ fields }) => fields.join() === missingObjectMessage)
    : [];
  const isSummarized = missing.length > 1;
  const lines = differences
    .filter((drift) => !isSummarized || !missing.includes(drift))
    .flatMap(({ object, fields }) => fields.map((field) => `${object}: ${field}`));
  const summary = `${missing.length} objects don't exist yet: run ${commandName} up to create them`;
  if (isSummarized) return [summary, ...lines];
  return lines.length > 0 ? lines : ["none: the cluster matches the stack configuration"];
}

function buildFrontEndRows(frontEnd: FrontEndStatus, now: number): Row[] {
  const { name, namespace, version, image, pod, further = [], services } = frontEnd;
  const title: Row = ["Front-end", `${name}, namespace ${namespace}`];
  if (version === undefined) return [title, ["OpenNebula", "isn't deployed"]];
  const { agreement, copies = [], networkPaths, vmBackup } = frontEnd;
  const { hosts, outdated } = frontEnd.hypervisors;
  const noHosts = outdated === undefined ? "none" : "unknown: OpenNebula isn't responding";
  return [
    title,
    ["OpenNebula", version, image],
    ["Pod", ...[pod, ...further].map((replica) => formatPod(replica, now))],
    ["Availability", ...formatAvailability(frontEnd.availability)],
    ["Volumes", ...(frontEnd.leavingClaims ?? []).map(formatTerminatingPvc)],
    ...services.map(({ name: service, type, addresses, ports }): Row => [
      `Service ${service}`,
      `${type}, ${addresses.join(", ") || "no address yet"}`,
      ports.join(", "),
    ]),
    ["Certificate", formatCertificateExpiry(frontEnd, now)],
    [
      "Hypervisors",
      ...(hosts.length > 0 ? hosts.map((host) => formatHost(host, now)) : [noHosts]),
      outdated && `(from the last enrollment; OpenNebula didn't respond: ${outdated})`,
    ],
    ["Network paths", ...(networkPaths ? formatNetworkPaths(networkPaths, now) : [])],
    ["Consistency", ...(agreement ? formatConsistencyStatus(agreement, now) : [])],
    ["Interrupted", ...formatInterruptions(frontEnd.interrupted)],
    ["Recovered", ...hosts.map((host) => host.recovered && `${host.name}: ${host.recovered}`)],
    ["At risk", ...hosts.map(describeRisk)],
    ["Last enrollment", formatEnrollment(frontEnd.enrolment, now)],
    ["Last backup", ...formatBackup(frontEnd.backup, now)],
    ["VM backups", ...(vmBackup ? formatVmBackupStatus(vmBackup, now) : [])],
    ["Backup copies", ...copies.flatMap((copy) => formatBackupCopyStatus(copy, now))],
  ];
}

/** Returns the failover forecast of a running host if some of its VMs couldn't start on another host. */
function describeRisk({ forecast = "", state }: HostStatus): string | undefined {
  return state !== "off" && hasStrandedVms(forecast) ? forecast : undefined;
}

function formatPod(pod: PodStatus | undefined, now: number): string {
  if (pod === undefined) return "doesn't exist";
  const { name, state, leads, node, since, restarts } = pod;
  const { volumeUsedPercent: bytes = 0, volumeInodesUsedPercent: inodes = 0 } = pod;
  const usage = inodes > bytes ? `has used ${inodes}% of its inodes` : `${bytes}% full`;
  const counts = Object.entries(restarts).map(([container, count]) => `${container} ${count}`);
  return joinParts(
    `${name} ${state}${leads === true ? ", leader" : ""}`,
    node && `on ${node}`,
    since && `created ${formatTimeAgo(since, now)}`,
    counts.length === 0 ? "no restarts" : `restarts: ${counts.join(", ")}`,
    Math.max(bytes, inodes) < 90
      ? undefined
      : `data volume ${usage}: see docs/operations/troubleshooting.md to free space`,
  );
}

function formatHost(host: HostStatus, now: number): string {
  const { name, id = "no ID", state = "unknown", version, lastMonitored, error } = host;
  const { maintenance, waitingPatches, waitsForRestart = false } = host;
  return joinParts(
    `${name} (${id}): ${state}${maintenance === undefined ? "" : ` for maintenance (${maintenance})`}`,
    version && `OpenNebula ${version}`,
    waitingPatches === undefined ? undefined : formatPatches(waitingPatches),
    waitsForRestart ? "reboot required" : undefined,
    lastMonitored === undefined
      ? "never monitored"
      : `${host.isSilent === true ? "not monitored: no report since" : "monitored"} ${formatTimeAgo(lastMonitored, now)}`,
    host.clockOffsetSeconds === undefined ? undefined : formatClockOffset(host.clockOffsetSeconds),
    error,
  );
}

function formatClockOffset(seconds: number): string {
  const offset = `${Math.abs(seconds)} s ${seconds > 0 ? "ahead" : "behind"}`;
  return `its clock is ${offset}, so its reports are dropped: synchronize it with NTP`;
}

function formatPatches(count: number): string {
  return `${count === 0 ? "no" : count} ${count === 1 ? "patch" : "patches"} pending`;
}

function formatEnrollment(job: JobStatus | undefined, now: number): string {
  if (job === undefined) return "none";
  const { state, time, reason } = job;
  const line = time === undefined ? state : `${state} ${formatTimeAgo(time, now)}`;
  return reason === undefined ? line : `${line}: ${reason}`;
}

function formatBackup(backup: LastBackup | undefined, now: number): (string | undefined)[] {
  if (backup === undefined) return ["none: backups are disabled"];
  const { snapshot = "", error, failed, verified, verifyWarning, verifyError, datastores } = backup;
  const failure =
    failed === undefined ? "the last backup failed" : `failed ${formatTimeAgo(failed, now)}`;
  return [
    formatNewestBackup(backup, now, `snapshot ${snapshot}`),
    error && `${failure}: ${error}`,
    verified && `verified by a restore ${formatTimeAgo(verified, now)}`,
    verifyWarning,
    verifyError && `verification failed: ${verifyError}`,
    datastores &&
      `images: ${formatNewestBackup(datastores, now)}${datastores.error ? `; the last backup failed: ${datastores.error}` : ""}`,
  ];
}

function formatNewestBackup({ time, size }: LastDatastores, now: number, snapshot?: string) {
  if (time === undefined) return "none yet";
  return joinParts(
    formatTimeAgo(time, now),
    snapshot,
    size === undefined ? undefined : formatMebibytes(size),
  );
}

function joinParts(...parts: readonly (string | undefined)[]): string {
  return parts.filter((part) => part !== undefined).join(", ");
}
