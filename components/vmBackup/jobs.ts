import * as pulumi from "@pulumi/pulumi";
import {
  createReplicationJobs,
  type ReplicationDependencies,
  type ReplicationSource,
} from "../backupReplication";
import {
  buildMount,
  buildSecretVolume,
  createSecret,
  type Scope,
  spreadSchedule,
} from "../kubernetes";
import { type Network, omitAutoAddress } from "../network";
import { buildSshClient } from "../pod";
import { createCronJob, createJob, type JobArgs, type Runtime } from "../workload";
import { type DriverLocation, getCertificatePath } from "./repository";
import type { VmBackupSettings } from "./settings";

interface VmBackupDependencies extends ReplicationDependencies {
  readonly network: Pick<Network, "pod" | "hostname">;
  /** Passwords of the front-end's backups. `password` is empty if those backups are disabled. */
  readonly backups: {
    readonly password: pulumi.Output<string>;
    readonly previousPassword?: pulumi.Output<string>;
  };
  /** Repository password to use if front-end backups are disabled. */
  readonly generatedVmPassword: pulumi.Output<string> | undefined;
  /** Volume with all generated passwords, because a secondary repository may use an earlier one. */
  readonly keptPasswords: Pick<ReplicationSource, "volumes" | "volumeMounts">;
}

const component = "vm-backup";

/** Timeout of the VM backup Job. After it, OpenNebula still finishes the backups that have already started. */
const timeoutHours = 23;

/**
 * Creates the Job that sets up the datastore and backup job in OpenNebula, and the CronJobs that run backups and
 * restore tests. Returns the backup password, from which the image derives that of the VMs' repositories.
 */
export function createVmBackup(
  scope: Scope,
  runtime: Runtime,
  settings: DriverLocation & { readonly vmBackup?: VmBackupSettings; readonly backup?: object },
  frontEnd: VmBackupDependencies,
): pulumi.Output<string> {
  const { vmBackup, backup } = settings;
  const { generatedVmPassword } = frontEnd;
  if (vmBackup === undefined || generatedVmPassword === undefined) return frontEnd.backups.password;
  const { name } = scope;
  const password = backup === undefined ? generatedVmPassword : frontEnd.backups.password;
  const certificatePath = getCertificatePath(settings);
  const secret = createSettingsSecret(scope, vmBackup, frontEnd, password, certificatePath);
  // Each Job runs a task in the front-end pod.
  const buildJob = (task: string): JobArgs => ({
    role: "vm-backup-job",
    component,
    deadline: timeoutHours * 3600,
    requests: { cpu: "10m", memory: "32Mi" },
    ...buildSshClient(scope, frontEnd, {
      env: [{ name: "OPENNEBULA_TASK", value: task }],
      volumes: [buildSecretVolume("settings", secret)],
      volumeMounts: [buildMount("settings", "vm-backup")],
    }),
  });
  createJob(scope, `${name}-vm-backup`, runtime, { ...buildJob("settings"), deadline: 570 });
  const scheduleTask = (suffix: string, cron: string, task: string): void => {
    const schedule = spreadSchedule(cron, pulumi.interpolate`${scope.namespace}/${name}`);
    createCronJob(scope, runtime, buildJob(task), { suffix, schedule });
  };
  const { trial, copy } = vmBackup;
  const { s3 } = vmBackup.repository;
  scheduleTask("vm-backup", vmBackup.schedule, "run");
  if (trial.enabled) {
    scheduleTask("vm-trial", trial.schedule, `trial ${trial.timeoutSeconds}`);
  }
  const { previousPassword } = frontEnd.backups;
  createReplicationJobs(scope, runtime, copy, frontEnd, {
    role: "vm-backup-copy",
    passwords: [password, previousPassword].filter((value) => value !== undefined),
    primary: s3 === undefined ? { frontEnd: "/var/lib/one/vm-backup/repositories" } : { s3 },
    subdirectory: "machines",
    ...frontEnd.keptPasswords,
  });
  return password;
}

/** Creates the settings for the vm-backup command. They contain keys and the password, so they go in a Secret. */
function createSettingsSecret(
  scope: Scope,
  vmBackup: VmBackupSettings,
  { network }: VmBackupDependencies,
  password: pulumi.Output<string>,
  certificatePath: pulumi.Output<string>,
): pulumi.Output<string> {
  const { keepLast, terminatedVmRetentionDays, timeoutSeconds, onlyMarked, trial } = vmBackup;
  const { s3 } = vmBackup.repository;
  const settings = pulumi.jsonStringify({
    password,
    keepLast,
    terminatedVmRetentionDays,
    machines: onlyMarked ? "marked" : "all",
    timeoutSeconds,
    ...(!trial.enabled && { trial: false }),
    ...(s3 === undefined
      ? { server: omitAutoAddress(network.hostname) }
      : { s3: { ...s3, ...(s3.caCertificate && { caCertificate: certificatePath }) } }),
  });
  const data = { "settings.json": pulumi.secret(settings) };
  return createSecret(scope, `${scope.name}-vm-backup`, data, component);
}
