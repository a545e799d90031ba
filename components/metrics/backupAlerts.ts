import { getMaxIntervalSeconds } from "../kubernetes";
import { shell } from "../util";
import type { Alert } from "./alert";

/** Schedules of a backup and of its replication to a secondary repository. */
export interface BackupSchedules {
  readonly schedule: string;
  readonly copy?: { readonly schedule: string };
}

export function buildBackupAlerts(
  settings: BackupSchedules | undefined,
  namespace: string,
  name: string,
): Alert[] {
  const seconds = settings && getMaxIntervalSeconds(settings.schedule);
  if (seconds === undefined) return [];
  const backupCommand = shell`kubectl -n ${namespace} create job --from=cronjob/${name}-backup ${name}-backup-now`;
  return [
    {
      severity: "critical",
      name: "BackupLate",
      expr: `time() - opennebula_backup_timestamp_seconds{MINE} > ${2 * seconds}`,
      for: `${seconds}s`,
      summary: "The latest front-end backup is {{ $value | humanizeDuration }} old.",
      description:
        "Changes since then would be lost with the data volume. Check the output `lastBackup` and the log of the latest backup Job.",
    },
    {
      severity: "critical",
      name: "BackupBroken",
      expr: "opennebula_backup_verify_failed{MINE} == 1",
      summary: "The restore test of the latest front-end backup failed.",
      description: `The reason is in \`verifyError\` of the output \`lastBackup\`. Check the repository, and create a new backup with \`${backupCommand}\`.`,
    },
  ];
}

export function buildVmBackupAlerts(settings: BackupSchedules | undefined, name: string): Alert[] {
  const seconds = settings && getMaxIntervalSeconds(settings.schedule);
  if (seconds === undefined) return [];
  const vm = "{{ $labels.one_vm_name }} ({{ $labels.one_vm_id }})";
  return [
    {
      severity: "critical",
      name: "VmBackupLate",
      expr: `time() - opennebula_vm_backup_timestamp_seconds{MINE} > ${2 * seconds}`,
      for: "15m",
      summary: `The latest backup of VM ${vm} is {{ $value | humanizeDuration }} old, or there is none.`,
      description: `Check the log of the latest ${name}-vm-backup Job.`,
    },
    {
      severity: "warning",
      name: "VmBackupFailed",
      expr: "opennebula_vm_backup_failed{MINE} == 1",
      for: "15m",
      summary: `The last backup of VM ${vm} failed.`,
      description: "`onevm show` has the reason. The next run tries again.",
    },
    {
      severity: "critical",
      name: "VmBackupBroken",
      expr: "opennebula_vm_trial_failed{MINE} == 1",
      summary: "The restore test of a VM backup failed.",
      description: `The log of the latest ${name}-vm-trial Job has the VM and the reason. Check the repository, and back the VM up again.`,
    },
    {
      severity: "critical",
      name: "SiteFailedOver",
      expr: "opennebula_site_failed_over{MINE} == 1",
      summary: "This site's VMs are stopped or locked for a failover to a second site.",
      description:
        "Don't start the VMs here, because they may be running at the second site. Their backups are paused. If the second site runs none of them, run `npx opennebula-kubernetes failover --cancel`.",
    },
  ];
}

const day = 24 * 3600;

/** Builds the alerts for `backup.copy` or `vmBackup.copy`. */
export function buildBackupCopyAlerts(
  kind: "backup" | "vmBackup",
  settings: BackupSchedules | undefined,
  name: string,
): Alert[] {
  if (settings?.copy === undefined) return [];
  const seconds = getMaxIntervalSeconds(settings.copy.schedule) ?? day;
  const [cronJob, subject] =
    kind === "backup"
      ? [`${name}-backup-copy`, "the front-end's backups"]
      : [`${name}-vm-backup-copy`, "VM backups"];
  return [
    {
      severity: "critical",
      name: "BackupCopyLate",
      expr: `time() - opennebula_backup_copy_timestamp_seconds{MINE,copied="${kind}"} > ${day + 2 * seconds}`,
      for: "6h",
      summary: `The last copy of ${subject} is {{ $value | humanizeDuration }} old, or there is none.`,
      description: `Backups aren't protected from deletion until they are copied. Check the log of the latest ${cronJob} Job.`,
    },
    {
      severity: "critical",
      name: "BackupCopyFailed",
      expr: `opennebula_backup_copy_failed{MINE,copied="${kind}"} == 1`,
      for: `${2 * seconds}s`,
      summary: `Copying ${subject} is failing.`,
      description: `Check \`npx opennebula-kubernetes status\` and the log of the latest ${cronJob} Job. If copies were deleted, find out who has the bucket's key.`,
    },
  ];
}
