import type * as pulumi from "@pulumi/pulumi";
import {
  type BackupCopy,
  type ReplicationSettings,
  resolveReplication,
} from "../backupReplication";
import { scheduleRule } from "../kubernetes";
import { resolveBackupTarget, type S3Bucket } from "../repository";
import { AccessMode, resolveVolumeStrictly, type VolumeSettings } from "../storage";
import { isAtLeast } from "../util";
import {
  checkFields,
  type Problems,
  retentionRule,
  wholeNumberRule,
  type WithDefaults,
} from "../validation";

/**
 * Scheduled VM backups. The component creates and manages a restic datastore and a backup job in OpenNebula. Removing
 * `vmBackup` stops new backups, but keeps the datastore, the job and all existing backups.
 */
export interface VmBackup {
  /** Repository for the encrypted backups. Default: a front-end volume, which is lost if the cluster is lost. */
  repository?: VmBackupRepository;
  /**
   * Replicates backups to an immutable secondary repository. Every hypervisor has the credentials of the primary
   * repository and could delete its contents. Default: none.
   */
  copy?: BackupCopy;
  /** Backup schedule, as a five-field cron expression in `timeZone`. Default: daily between 01:00 and 02:00. */
  schedule?: string;
  /** Number of backups to keep per VM, from 1 to 10000. Older backups are deleted after each run. Default: 7. */
  keepLast?: number;
  /**
   * Number of days to keep a VM's backups after its termination, from 1 to 36500. The next run then permanently deletes
   * all that aren't locked. Default: keep them. Pod restart: no.
   */
  terminatedVmRetentionDays?: number;
  /**
   * Timeout for one VM's backup, from 600 to 80000 seconds. The backup is then canceled so that other VMs can proceed.
   * Default: 43200, which is 12 hours.
   */
  timeoutSeconds?: number;
  /** Backs up only VMs with BACKUP = "YES" in their template, instead of all without "NO". Default: false. */
  onlyMarked?: boolean;
  /** Scheduled restore test. Default: once a day. */
  trial?: VmBackupTrial;
}

/**
 * Repository for VM backups. Set exactly one property. After a change, backups in a previous bucket remain restorable.
 * A previous volume is kept, but no longer mounted.
 */
export interface VmBackupRepository {
  /** A front-end volume, which hypervisors access over SSH. It does not survive the loss of the cluster. */
  volume?: VmBackupVolume;
  /** An S3-compatible bucket that the front-end and hypervisors can reach. Requires OpenNebula 7.4 or later. */
  s3?: S3Bucket;
}

/** The volume for VM backups. A PVC that the component creates survives `pulumi destroy`. */
export interface VmBackupVolume {
  /**
   * Size of the new PVC, as a Kubernetes quantity. It can be increased if the StorageClass allows volume expansion, but
   * never reduced. Default: "100Gi".
   */
  size?: pulumi.Input<string>;
  /** StorageClass of the new PVC. Default: the cluster's default StorageClass. */
  storageClass?: pulumi.Input<string>;
  /** Access mode of the new PVC. Several `replicas` require "ReadWriteMany", as on NFS. Default: "ReadWriteOnce". */
  accessMode?: AccessMode;
  /**
   * Name of an existing PersistentVolumeClaim to use, which must be writable by UID 9869. If set, `size` and
   * `accessMode` are ignored, and `storageClass` is not allowed.
   */
  existingClaim?: pulumi.Input<string>;
}

/**
 * A restore test: checks the repository, then boots one VM from its newest backup on an isolated network. The VM must
 * respond through its guest agent or to an IPv6 ping, and is then deleted. Successive tests rotate through all VMs.
 */
export interface VmBackupTrial {
  /** Enables restore tests. Default: true. */
  enabled?: boolean;
  /** Schedule of the restore test, in the format of `vmBackup.schedule`. Default: daily between 05:00 and 06:00. */
  schedule?: string;
  /** Time within which the restored VM must respond, from 60 to 7200 seconds. Default: 600. */
  timeoutSeconds?: number;
}

export interface VmBackupSettings extends WithDefaults<
  VmBackup,
  "schedule" | "keepLast" | "timeoutSeconds" | "onlyMarked"
> {
  readonly repository: { readonly volume?: VolumeSettings; readonly s3?: S3Bucket };
  readonly copy?: ReplicationSettings;
  readonly trial: Required<VmBackupTrial>;
}

/** Other settings that VM backups depend on. */
interface RelatedSettings {
  readonly version: string;
  readonly replicas?: number;
}

/** Validates `vmBackup` and applies its defaults. Without `vmBackup`, VMs are not backed up. */
export function resolveVmBackup(
  problems: Problems,
  vmBackup: VmBackup | undefined,
  related: RelatedSettings,
): VmBackupSettings | undefined {
  if (vmBackup === undefined) return undefined;
  const { repository = { volume: {} }, trial = {} } = vmBackup;
  return {
    schedule: "H 1 * * *",
    keepLast: 7,
    timeoutSeconds: 43_200,
    onlyMarked: false,
    ...checkFields(problems, "vmBackup", vmBackup, {
      schedule: scheduleRule,
      keepLast: wholeNumberRule("a number of backups", 1, 10_000),
      terminatedVmRetentionDays: retentionRule,
      timeoutSeconds: wholeNumberRule("a timeout", 600, 80_000, "seconds"),
    }),
    repository: resolveVmRepository(problems, repository, related),
    copy: resolveReplication(problems, "vmBackup.copy", vmBackup.copy),
    trial: {
      enabled: true,
      schedule: "H 5 * * *",
      timeoutSeconds: 600,
      ...checkFields(problems, "vmBackup.trial", trial, {
        schedule: scheduleRule,
        timeoutSeconds: wholeNumberRule("a timeout", 60, 7200, "seconds"),
      }),
    },
  };
}

function resolveVmRepository(
  problems: Problems,
  { volume, s3 }: VmBackupRepository,
  { version, replicas = 1 }: RelatedSettings,
): VmBackupSettings["repository"] {
  const path = "vmBackup.repository";
  if (s3 !== undefined && !isAtLeast(version, "7.4")) {
    const violation = `requires OpenNebula 7.4 or later, but \`version\` is ${version}. Upgrade, or use a volume.`;
    problems.addWithoutValue(`${path}.s3`, violation, "NotSupported");
  }
  if (s3?.existingServiceAccount !== undefined) {
    const violation =
      "is not supported, because hypervisors write to the bucket directly. Set `accessKeyId` and `secretAccessKey`, or use a volume.";
    problems.addWithoutValue(`${path}.s3.existingServiceAccount`, violation, "NotSupported");
  }
  const settings =
    volume && resolveVolumeStrictly(problems, `${path}.volume`, { size: "100Gi", ...volume });
  const isShared =
    settings?.existingClaim !== undefined || settings?.accessMode === AccessMode.ReadWriteMany;
  if (settings !== undefined && replicas > 1 && !isShared) {
    const violation = `cannot be mounted by ${replicas} replicas. For a new volume, use "ReadWriteMany" with a StorageClass that supports it, or use \`s3\`. If the volume exists, follow "Move VM backups to a shared volume" in docs/operations/change-storage-class.md.`;
    problems.add(`${path}.volume.accessMode`, settings.accessMode, violation, "Conflict");
  }
  return { volume: settings, ...resolveBackupTarget(problems, path, { volume, s3 }) };
}
