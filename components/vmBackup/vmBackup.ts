import type * as pulumi from "@pulumi/pulumi";
import {
  type BackupCopy,
  type CopySettings,
  resolveCopy,
  resolvePlace,
} from "../backupReplication";
import { scheduleRule } from "../kubernetes";
import type { S3Bucket } from "../network";
import { AccessMode, resolveOwnVolume, type VolumeSettings } from "../storage";
import {
  checkFields,
  isAtLeast,
  type Problems,
  wholeNumberRule,
  type WithDefaults,
} from "../validation";

/**
 * Backups of virtual machines: OpenNebula's restic datastore and a backup job, which are made and kept as declared.
 * Without `vmBackup`, both stay with all backups, and no new backups are made.
 */
export interface VmBackup {
  /** Place of the backups, which are encrypted. Default: a volume of the front-end, which is lost with the cluster. */
  repository?: VmBackupRepository;
  /**
   * A second copy that nobody can delete. Each hypervisor has the key of the first repository, and could delete
   * everything in it. Default: none.
   */
  copy?: BackupCopy;
  /**
   * Schedule: the five fields of cron, in `timeZone`. Default: each day between one and two o'clock.
   */
  schedule?: string;
  /**
   * Number of backups to keep for each machine, from 1 to 10000. Older ones are deleted after each round. Default: 7.
   */
  keepLast?: number;
  /**
   * Seconds after which the backup of a machine is ended, so that others get their turn, from 600 to 80000. Default: 43200,
   * which is twelve hours.
   */
  timeoutSeconds?: number;
  /**
   * Back up only machines whose template has BACKUP = "YES". Default: false, which backs up all machines but those whose
   * template has BACKUP = "NO".
   */
  onlyMarked?: boolean;
  /** Proves that backups can be restored. Default: once a day. */
  trial?: VmBackupTrial;
}

/**
 * Place of the backups of virtual machines: give one of these. Backups in a former place stay there and can be
 * restored.
 */
export interface VmBackupRepository {
  /** A volume of the front-end's, which hypervisors reach by its SSH server: it is lost with the cluster. */
  volume?: VmBackupVolume;
  /** A bucket of S3 or of a compatible store, which front-end and hypervisors reach. Needs OpenNebula 7.4. */
  s3?: S3Bucket;
}

/** The volume of these backups. A new claim outlives `pulumi destroy`. */
export interface VmBackupVolume {
  /** Size, a Kubernetes quantity of bytes. It can grow where the storage class allows it, never shrink. Default: "100Gi". */
  size?: pulumi.Input<string>;
  /** StorageClass of a new claim. Default: the cluster's own. */
  storageClass?: pulumi.Input<string>;
  /** Access mode of the volume. Several `replicas` need "ReadWriteMany", which NFS has. Default: "ReadWriteOnce". */
  accessMode?: AccessMode;
  /**
   * Name of an existing PersistentVolumeClaim to use instead, which user 9869 can write. `size` and `accessMode` have no
   * effect then, and `storageClass` is refused.
   */
  existingClaim?: pulumi.Input<string>;
}

/**
 * The repository is checked, and one machine is started from its newest backup in a network of its own, where it must answer:
 * by its guest agent, or to a ping over IPv6. Each machine gets its turn. The copy is then deleted.
 */
export interface VmBackupTrial {
  /** Try backups out. Default: true. */
  enabled?: boolean;
  /** Schedule: as `schedule` of the backups. Default: each day between five and six o'clock. */
  schedule?: string;
  /** Seconds within which the machine must answer, from 60 to 7200. Default: 600. */
  timeoutSeconds?: number;
}

export interface VmBackupSettings extends WithDefaults<
  VmBackup,
  "schedule" | "keepLast" | "timeoutSeconds" | "onlyMarked"
> {
  readonly repository: { readonly volume?: VolumeSettings; readonly s3?: S3Bucket };
  readonly copy?: CopySettings;
  readonly trial: Required<VmBackupTrial>;
}

/** Other settings on which backups depend. */
interface Circumstances {
  readonly version: string;
  readonly replicas?: number;
  readonly backup?: { readonly password?: pulumi.Input<string> };
}

/** Checks `vmBackup` and fills in what was left out. Without `vmBackup`, virtual machines aren't backed up. */
export function resolveVmBackup(
  problems: Problems,
  vmBackup: VmBackup | undefined,
  circumstances: Circumstances,
): VmBackupSettings | undefined {
  if (vmBackup === undefined) return undefined;
  checkPassword(problems, circumstances.backup?.password);
  const { repository = { volume: {} }, trial = {} } = vmBackup;
  return {
    schedule: "H 1 * * *",
    keepLast: 7,
    timeoutSeconds: 43_200,
    onlyMarked: false,
    ...checkFields(problems, "vmBackup", vmBackup, {
      schedule: scheduleRule,
      keepLast: wholeNumberRule("a number of backups", 1, 10_000),
      timeoutSeconds: wholeNumberRule("a time-out", 600, 80_000, "seconds"),
    }),
    repository: resolveVmRepository(problems, repository, circumstances),
    copy: resolveCopy(problems, "vmBackup.copy", vmBackup.copy),
    trial: {
      enabled: true,
      schedule: "H 5 * * *",
      timeoutSeconds: 600,
      ...checkFields(problems, "vmBackup.trial", trial, {
        schedule: scheduleRule,
        timeoutSeconds: wholeNumberRule("a time-out", 60, 7200, "seconds"),
      }),
    },
  };
}

// OpenNebula writes it into a line of shell.
function checkPassword(problems: Problems, password: pulumi.Input<string> | undefined): void {
  if (typeof password !== "string" || !password.includes("'")) return;
  const violation =
    "has a ' in it, which OpenNebula can't take for `vmBackup`; choose one without.";
  problems.addWithoutValue("backup.password", violation);
}

function resolveVmRepository(
  problems: Problems,
  { volume, s3 }: VmBackupRepository,
  { version, replicas = 1 }: Circumstances,
): VmBackupSettings["repository"] {
  const path = "vmBackup.repository";
  if (s3 !== undefined && !isAtLeast(version, "7.4")) {
    problems.addWithoutValue(
      `${path}.s3`,
      `needs OpenNebula 7.4 or later, and \`version\` is ${version}; use a volume until then.`,
    );
  }
  if (s3?.existingServiceAccount !== undefined) {
    problems.addWithoutValue(
      `${path}.s3.existingServiceAccount`,
      "has no effect on hypervisors, which write to the bucket themselves; give accessKeyId and secretAccessKey, or use a volume.",
    );
  }
  const settings =
    volume && resolveOwnVolume(problems, `${path}.volume`, { size: "100Gi", ...volume });
  const isShared =
    settings?.existingClaim !== undefined || settings?.accessMode === AccessMode.ReadWriteMany;
  if (settings !== undefined && replicas > 1 && !isShared) {
    problems.add(
      `${path}.volume.accessMode`,
      settings.accessMode,
      `can't be mounted by ${replicas} replicas; give "ReadWriteMany" and a storage class that has it, or use s3.`,
    );
  }
  return { volume: settings, ...resolvePlace(problems, path, { volume, s3 }) };
}
