import type { Address, Api } from "../../lib/kubernetes/client";
import { errorText } from "../../lib/util/errors";
import { type JsonObject, objectAt, objectsAt, textAt, valueAt } from "../../lib/util/json";
import { agoText } from "../../lib/util/time";

/** State of a virtual machine's backups. */
export interface SavedMachine {
  readonly id: number;
  readonly name: string;
  /** Time of its newest backup, ISO 8601 in UTC; undefined if there is none. */
  readonly backup: string | undefined;
  /** True if its last backup failed. */
  readonly failed: boolean;
  /** Reason why it isn't backed up; undefined if it is. */
  readonly leftOut: string | undefined;
}

/** The last trial of a backup. */
export interface VmTrial {
  readonly time: string;
  /** Number of the machine that was restored. */
  readonly machine: number | undefined;
  /** Reason of the failure; undefined if the machine answered. */
  readonly error: string | undefined;
}

/** Status of the backups of virtual machines. */
export interface VmBackupStatus {
  readonly machines: readonly SavedMachine[];
  readonly trial: VmTrial | undefined;
  /** Reason why OpenNebula gave no list; undefined if it did. */
  readonly unknown: string | undefined;
}

/** Asks the front-end in its pod. */
export async function vmBackupStatus(api: Api, pod: Address | undefined): Promise<VmBackupStatus> {
  const nothing = { machines: [], trial: undefined };
  if (pod === undefined) return { ...nothing, unknown: "the pod isn't ready" };
  try {
    const command = ["/usr/local/bin/entrypoint", "vm-backup", "status"];
    return vmBackupsOf(JSON.parse(await api.exec(pod, "oned", command)) as JsonObject);
  } catch (error) {
    return { ...nothing, unknown: errorText(error) };
  }
}

/** Reads the answer of the role vm-backup. */
export function vmBackupsOf(said: JsonObject): VmBackupStatus {
  const trial = valueAt(said, "trial") ? objectAt(said, "trial") : undefined;
  return {
    machines: objectsAt(said, "machines").map((machine) => ({
      id: Number(machine["id"]),
      name: textAt(machine, "name") ?? "",
      backup: timeOf(machine["backup"]),
      failed: machine["failed"] === true,
      leftOut: textAt(machine, "left_out"),
    })),
    trial: trial && {
      time: timeOf(trial["time"]) ?? "",
      machine: typeof trial["machine"] === "number" ? trial["machine"] : undefined,
      error: textAt(trial, "error"),
    },
    unknown: undefined,
  };
}

function timeOf(seconds: unknown): string | undefined {
  return typeof seconds === "number"
    ? new Date(seconds * 1000).toISOString().replace(".000", "")
    : undefined;
}

// Longer lists hide the rest of the status; `--json` has all.
const most = 20;

/** Summary of the backups of virtual machines: their number, and each machine that needs attention. */
export function vmBackupLines(
  { machines, trial, unknown }: VmBackupStatus,
  now: number,
): (string | undefined)[] {
  if (unknown !== undefined) return [`unknown: ${unknown}`];
  const wanted = machines.filter(({ leftOut }) => leftOut === undefined);
  const saved = wanted.filter(({ backup }) => backup !== undefined);
  const oldest = saved.map(({ backup = "" }) => backup).sort()[0];
  const bad = wanted.filter(({ backup, failed }) => backup === undefined || failed);
  const others = machines.filter(({ leftOut }) => leftOut !== undefined);
  return [
    `${saved.length} of ${wanted.length} have one${oldest === undefined ? "" : `, the oldest made ${agoText(oldest, now)}`}`,
    ...shortened(bad.map((machine) => badLine(machine, now))),
    ...shortened(others.map(({ id, name, leftOut }) => `${name} (${id}) is left out: ${leftOut}`)),
    trial &&
      (trial.error === undefined
        ? `virtual machine ${trial.machine} was restored on trial ${agoText(trial.time, now)}, and answered`
        : `the trial ${agoText(trial.time, now)} failed: ${trial.error}`),
  ];
}

function badLine({ id, name, backup, failed }: SavedMachine, now: number): string {
  const last = backup === undefined ? "none yet" : `last ${agoText(backup, now)}`;
  return `${name} (${id}): ${last}${failed ? ", the last one failed" : ""}`;
}

function shortened(lines: readonly string[]): string[] {
  return lines.length <= most
    ? [...lines]
    : [...lines.slice(0, most), `and ${lines.length - most} more`];
}
