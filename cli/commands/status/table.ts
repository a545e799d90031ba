import type { LastBackup, LastDatastores } from "../../../components/backup";
import { commandName } from "../../lib/args/parse";
import type { HostStatus } from "../../lib/frontend/hostStatus";
import type { JobStatus } from "../../lib/frontend/jobResults";
import { inOneLine } from "../../lib/terminal/output";
import { sizeText } from "../../lib/util/text";
import { agoText } from "../../lib/util/time";
import { formatAvailability } from "./availability";
import { certificateLine } from "./certificate";
import { agreementLines } from "./consistency";
import { copyLines } from "./copies";
import { absent } from "./drift";
import type { FrontEndStatus, StackStatus } from "./frontEnd";
import type { PodStatus } from "./pod";
import { leavingLine } from "./terminatingPvcs";
import { vmBackupLines } from "./vmBackups";

type Row = readonly [title: string, ...lines: (string | undefined)[]];

/** A stack's status as a table; `now` is in milliseconds. */
export function statusTable(status: StackStatus, now: number): string {
  const rows: Row[] = [
    ...status.frontEnds.flatMap((frontEnd) => frontEndRows(frontEnd, now)),
    ["Differences", ...differenceLines(status)],
  ];
  const width = Math.max(...rows.map(([title]) => title.length)) + 2;
  return rows
    .flatMap(([title, ...lines]) =>
      lines
        .filter((line) => line !== undefined)
        .map((line, i) => `${(i === 0 ? title : "").padEnd(width)}${inOneLine(line)}\n`),
    )
    .join("");
}

/** Before the first `up`, one line stands for all that there isn't. */
function differenceLines({ frontEnds, differences }: StackStatus): readonly string[] {
  const isNew = frontEnds.every(({ version }) => version === undefined);
  const missing = isNew ? differences.filter(({ fields }) => fields.join() === absent) : [];
  const others =
    missing.length > 1 ? differences.filter((one) => !missing.includes(one)) : differences;
  const lines = others.flatMap(({ object, fields }) => fields.map((one) => `${object}: ${one}`));
  return missing.length > 1
    ? [`${missing.length} objects don't exist yet: ${commandName} up makes them`, ...lines]
    : orElse(lines, "none: the cluster is as the stack's file says");
}

function orElse(lines: readonly string[], line: string): readonly string[] {
  return lines.length === 0 ? [line] : lines;
}

function frontEndRows(frontEnd: FrontEndStatus, now: number): Row[] {
  const { name, namespace, version, image, pod, further = [], services } = frontEnd;
  const title: Row = ["Front-end", `${name}, namespace ${namespace}`];
  if (version === undefined) return [title, ["OpenNebula", "isn't deployed"]];
  const { agreement, copies = [], vmBackup } = frontEnd;
  const { hosts, outdated } = frontEnd.hypervisors;
  return [
    title,
    ["OpenNebula", version, image],
    ["Pod", ...[pod, ...further].map((one) => podLine(one, now))],
    ["Availability", ...formatAvailability(frontEnd.availability)],
    ["Volumes", ...(frontEnd.leavingClaims ?? []).map(leavingLine)],
    ...services.map(({ name: service, type, addresses, ports }): Row => [
      `Service ${service}`,
      `${type}, ${addresses.join(", ") || "no address yet"}`,
      ports.join(", "),
    ]),
    ["Certificate", certificateLine(frontEnd.certificateEnd, now)],
    [
      "Hypervisors",
      ...orElse(
        hosts.map((host) => hostLine(host, now)),
        outdated === undefined ? "none" : "unknown, since OpenNebula doesn't answer",
      ),
      outdated && `(from the last enrolment; OpenNebula didn't answer: ${outdated})`,
    ],
    ["Check", ...(agreement ? agreementLines(agreement, now) : [])],
    [
      "Recovered",
      ...hosts.map(({ name: host, recovered }) => recovered && `${host}: ${recovered}`),
    ],
    ["At risk", ...hosts.map(riskOf)],
    ["Last enrolment", enrolmentLine(frontEnd.enrolment, now)],
    ["Last backup", ...backupLines(frontEnd.backup, now)],
    ["Backups of VMs", ...(vmBackup ? vmBackupLines(vmBackup, now) : [])],
    ["Second copies", ...copies.flatMap((one) => copyLines(one, now))],
  ];
}

/** Machines that would be lost with a host that still works. */
function riskOf({ forecast, state }: HostStatus): string | undefined {
  return state !== "off" && forecast?.includes(";") ? forecast : undefined;
}

function podLine(pod: PodStatus | undefined, now: number): string {
  if (pod === undefined) return "doesn't exist";
  const { name, state, leads, node, since, restarts, volumeUsedPercent = 0 } = pod;
  const counts = Object.entries(restarts).map(([container, count]) => `${container} ${count}`);
  return joined(
    `${name} ${state}${leads === true ? ", leader" : ""}`,
    node && `on ${node}`,
    since && `created ${agoText(since, now)}`,
    counts.length === 0 ? "no restarts" : `restarts: ${counts.join(", ")}`,
    volumeUsedPercent < 90
      ? undefined
      : `its data volume is ${volumeUsedPercent} % full: docs/operations/troubleshooting.md says how to make room`,
  );
}

function hostLine(host: HostStatus, now: number): string {
  const { name, id = "no ID", state = "unknown", version, lastMonitored, error } = host;
  const { maintenance, waitingPatches, waitsForRestart = false } = host;
  return joined(
    `${name} (${id}): ${state}${maintenance === undefined ? "" : ` for a maintenance (${maintenance})`}`,
    version && `OpenNebula ${version}`,
    waitingPatches === undefined ? undefined : patchesText(waitingPatches),
    waitsForRestart ? "a restart is waiting" : undefined,
    lastMonitored === undefined ? "never monitored" : `monitored ${agoText(lastMonitored, now)}`,
    error,
  );
}

function patchesText(count: number): string {
  if (count === 0) return "no patches waiting";
  return count === 1 ? "1 patch waiting" : `${count} patches waiting`;
}

function enrolmentLine(enrolment: JobStatus | undefined, now: number): string {
  if (enrolment === undefined) return "none";
  const { state, time, reason } = enrolment;
  const line = time === undefined ? state : `${state} ${agoText(time, now)}`;
  return reason === undefined ? line : `${line}: ${reason}`;
}

function backupLines(backup: LastBackup | undefined, now: number): (string | undefined)[] {
  if (backup === undefined) return ["none: the stack declares no backups"];
  const { snapshot = "", error, failed, verified, verifyWarning, verifyError, datastores } = backup;
  const failure = failed === undefined ? "the last one failed" : `failed ${agoText(failed, now)}`;
  return [
    newestBackup(backup, now, `snapshot ${snapshot}`),
    error && `${failure}: ${error}`,
    verified && `verified by a restore ${agoText(verified, now)}`,
    verifyWarning,
    verifyError && `the verification failed: ${verifyError}`,
    datastores &&
      `images: ${newestBackup(datastores, now)}${datastores.error ? `; the last one failed: ${datastores.error}` : ""}`,
  ];
}

function newestBackup({ time, size }: LastDatastores, now: number, snapshot?: string): string {
  if (time === undefined) return "none yet";
  return joined(agoText(time, now), snapshot, size === undefined ? undefined : sizeText(size));
}

function joined(...parts: readonly (string | undefined)[]): string {
  return parts.filter((part) => part !== undefined).join(", ");
}
