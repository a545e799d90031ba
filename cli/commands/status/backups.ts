import * as v from "valibot";
import { entrypoint } from "../../lib/frontend/entrypoint";
import type { ObjectRef, KubeApi } from "../../lib/kubernetes/client";
import type { ConfigMap } from "../../lib/kubernetes/kinds";
import { truncateLines } from "../../lib/terminal/output";
import { getErrorMessage } from "../../lib/util/errors";
import { formatTimeAgo } from "../../lib/util/format";
import {
  checkShape,
  flag,
  listOf,
  maybe,
  maybeString,
  numeric,
  parseShape,
  stringOrEmpty,
} from "../../lib/util/shape";

export interface VmBackupEntry {
  readonly id: number;
  readonly name: string;
  /** Time of the newest backup (ISO 8601, UTC), if any. */
  readonly backup: string | undefined;
  readonly failed: boolean;
  /** Why the VM is excluded from backups, if it is. */
  readonly leftOut: string | undefined;
}

export interface VmRestoreTest {
  readonly time: string;
  /** ID of the restored VM. */
  readonly machine: number | undefined;
  /** Why the restore test failed. Undefined if the restored VM responded. */
  readonly error: string | undefined;
}

export interface VmBackupStatus {
  readonly machines: readonly VmBackupEntry[];
  readonly trial: VmRestoreTest | undefined;
  /** Why the status couldn't be read from OpenNebula. */
  readonly unknown: string | undefined;
}

export async function readVmBackupStatus(
  api: KubeApi,
  pod: ObjectRef | undefined,
): Promise<VmBackupStatus> {
  const empty = { machines: [], trial: undefined };
  if (pod === undefined) return { ...empty, unknown: "the pod isn't ready" };
  try {
    const command = [entrypoint, "vm-backup", "status"];
    return parseVmBackupStatus(JSON.parse(await api.exec(pod, "oned", command)));
  } catch (error) {
    return { ...empty, unknown: getErrorMessage(error) };
  }
}

// Times are in epoch seconds.
const statusShape = v.object({
  machines: listOf(
    v.object({
      id: numeric,
      name: stringOrEmpty,
      backup: maybe(v.number()),
      failed: flag,
      left_out: maybeString,
    }),
  ),
  trial: maybe(
    v.object({ time: maybe(v.number()), machine: maybe(v.number()), error: maybeString }),
  ),
});

/** Parses the output of the `vm-backup status` entrypoint command. */
export function parseVmBackupStatus(response: unknown): VmBackupStatus {
  const { machines, trial } = checkShape(statusShape, response, "the status of the VM backups");
  return {
    machines: machines.map((vm) => ({
      id: vm.id,
      name: vm.name,
      backup: toTimestamp(vm.backup),
      failed: vm.failed,
      leftOut: vm.left_out,
    })),
    trial: trial && {
      time: toTimestamp(trial.time) ?? "",
      machine: trial.machine,
      error: trial.error,
    },
    unknown: undefined,
  };
}

function toTimestamp(seconds: number | undefined): string | undefined {
  return typeof seconds === "number"
    ? new Date(seconds * 1000).toISOString().replace(".000", "")
    : undefined;
}

// Maximum number of VMs that `status` lists in its text output. `--json` is never truncated.
const maxLines = 20;

/** Formats the VM backup status: a count, then one line for each VM that needs attention. */
export function formatVmBackupStatus(status: VmBackupStatus, now: number): (string | undefined)[] {
  const { machines, trial, unknown } = status;
  if (unknown !== undefined) return [`unknown: ${unknown}`];
  const included = machines.filter(({ leftOut }) => leftOut === undefined);
  const saved = included.filter(({ backup }) => backup !== undefined);
  const oldest = saved.map(({ backup = "" }) => backup).sort()[0];
  const unprotected = included.filter(({ backup, failed }) => backup === undefined || failed);
  const excluded = machines
    .filter(({ leftOut }) => leftOut !== undefined)
    .map(({ id, name, leftOut }) => `${name} (${id}) is excluded: ${leftOut}`);
  const problems = unprotected.map((vm) => formatUnprotectedVm(vm, now));
  return [
    `${saved.length} of ${included.length} VMs backed up${oldest === undefined ? "" : `, oldest backup ${formatTimeAgo(oldest, now)}`}`,
    ...truncateLines(problems, maxLines),
    ...truncateLines(excluded, maxLines),
    trial &&
      (trial.error === undefined
        ? `restore test of VM ${trial.machine} passed ${formatTimeAgo(trial.time, now)}`
        : `restore test failed ${formatTimeAgo(trial.time, now)}: ${trial.error}`),
  ];
}

function formatUnprotectedVm({ id, name, backup, failed }: VmBackupEntry, now: number): string {
  const last = backup === undefined ? "none yet" : `last ${formatTimeAgo(backup, now)}`;
  return `${name} (${id}): ${last}${failed ? ", the last backup failed" : ""}`;
}

/** Status of backup replication to a secondary repository. */
export interface BackupCopyStatus {
  /** The component input whose backups are replicated. */
  readonly copied: "backup" | "vmBackup";
  /** Time of the last copy (ISO 8601, UTC). Undefined before the first copy. */
  readonly time: string | undefined;
  /** Time until which the copy is immutable (ISO 8601, UTC). Undefined without Object Lock. */
  readonly lockedUntil: string | undefined;
  /** Why the latest replication attempt failed, if it failed after the last successful copy. */
  readonly error: string | undefined;
}

const copyShape = v.object({ time: maybeString, lockedUntil: maybeString, error: maybeString });

/** Parses the result ConfigMap of the copy Jobs. `resources` lists the names of the stack's resources. */
export function parseBackupCopyStatuses(
  frontEnd: string,
  resources: readonly string[],
  result: ConfigMap | undefined,
): BackupCopyStatus[] {
  const jobs = { backup: "backup-copy", vmBackup: "vm-backup-copy" } as const;
  return (["backup", "vmBackup"] as const)
    .filter((copied) => resources.includes(`${frontEnd}-${jobs[copied]}`))
    .map((copied) => {
      const entry = result?.data?.[copied] || "{}";
      const { time, lockedUntil, error } = parseShape(copyShape, entry, "the copy Job's result");
      return { copied, time, lockedUntil, error };
    });
}

export function formatBackupCopyStatus(
  status: BackupCopyStatus,
  now: number,
): (string | undefined)[] {
  const { copied, time, lockedUntil, error } = status;
  const name = copied === "backup" ? "front-end" : "VMs";
  const lock =
    lockedUntil === undefined
      ? "not immutable: anyone with the access key can delete it"
      : `immutable until ${lockedUntil}`;
  return [
    time === undefined ? `${name}: none yet` : `${name}: ${formatTimeAgo(time, now)}, ${lock}`,
    error && `${name}: the last copy failed: ${error}`,
  ];
}
