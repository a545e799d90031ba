import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { createReplicationJobs, type ReplicationDependencies } from "../backupReplication";
import { getCurrentGeneration } from "../credentials";
import {
  buildAutonamedMetadata,
  buildClaimVolume,
  buildMemoryVolume,
  buildRule,
  createServiceAccount,
  eventsRule,
  getLookupOptions,
  listResultRules,
  type Scope,
  spreadSchedule,
  tmpMount,
} from "../kubernetes";
import { buildSshClient, type FrontEnd } from "../pod";
import { buildFrontEndAffinity, createCronJob, type JobArgs, type Runtime } from "../workload";
import { withRetainedPasswords } from "./passwords";
import {
  createRepositoryAccess,
  getSnapshotHost,
  type RepositoryAccess,
  repositoryMountPath,
} from "./repository";
import { type LastBackup, parseLastBackup } from "./result";
import { type BackupSettings, datastores, formatRetentionFlags } from "./settings";
import type { BackupVolume } from "./volume";

/** Component label of the backup resources. The label keeps Job pods out of the Services. */
const component = "backup";

/** The backup passwords and the result of the last backup. */
export interface BackupOutputs {
  /** Repository password. Empty if backups are disabled. */
  readonly password: pulumi.Output<string>;
  /** Previous repository password, during a rotation. */
  readonly previousPassword?: pulumi.Output<string>;
  readonly last: pulumi.Output<LastBackup>;
}

/** Creates the ConfigMap that records the last backup's result. Returns undefined if backups are disabled. */
export function createBackupResult(
  scope: Scope,
  backup: BackupSettings | undefined,
): k8s.core.v1.ConfigMap | undefined {
  if (backup === undefined) return undefined;
  const metadata = buildAutonamedMetadata(scope, component);
  return new k8s.core.v1.ConfigMap(`${scope.name}-backup-result`, { metadata }, scope.opts);
}

interface BackupDependencies extends Pick<FrontEnd, "statefulSet">, ReplicationDependencies {
  /** Repository passwords, the current one first. */
  readonly backupPasswords: readonly pulumi.Output<string>[];
  readonly backupResult: k8s.core.v1.ConfigMap | undefined;
  readonly backupVolume: BackupVolume;
}

/** Creates the backup CronJobs and their supporting resources. */
export function createBackups(
  scope: Scope,
  runtime: Runtime,
  backup: BackupSettings | undefined,
  frontEnd: BackupDependencies,
): BackupOutputs {
  const { backupResult, statefulSet, backupPasswords } = frontEnd;
  if (backup === undefined || backupResult === undefined) {
    return { password: pulumi.output(""), last: pulumi.output({}) };
  }
  const { repository } = backup;
  const resource = `${scope.name}-backup`;
  const { claim } = frontEnd.backupVolume;
  const host = getSnapshotHost(scope, backup);
  const repositoryAccess = { repository, passwords: backupPasswords, claim, host };
  const access = createRepositoryAccess(scope, resource, component, repositoryAccess);
  const result = backupResult.metadata.name;
  const metadata = buildAutonamedMetadata(scope, component);
  const rules = listResultRules(result, statefulSet.metadata.name);
  const existingAccount = repository.s3?.existingServiceAccount;
  createCronJobs(scope, runtime, backup, {
    component,
    account: createServiceAccount(scope, resource, metadata, rules, existingAccount),
    ...(claim === undefined ? {} : { affinity: buildFrontEndAffinity(scope, runtime) }),
    requests: { cpu: "50m", memory: "128Mi" },
    ...buildSshClient(scope, frontEnd, {
      result,
      env: [
        { name: "OPENNEBULA_BACKUP_RETENTION", value: formatRetentionFlags(backup.retention) },
        ...access.env,
        ...runtime.bucketProxyEnv,
      ],
      ...withRetainedPasswords(scope, access),
    }),
  });
  createBackupWatchdog(scope, runtime, spreadSchedule(backup.schedule, host), result);
  replicateBackups(scope, runtime, backup, frontEnd, repositoryAccess);
  // Read the live ConfigMap, because the managed resource's outputs lack the data that Jobs write later.
  const last = `${scope.name}-last-backup`;
  const { data } = k8s.core.v1.ConfigMap.get(last, backupResult.id, getLookupOptions(scope));
  return {
    password: getCurrentGeneration(backupPasswords),
    previousPassword: backupPasswords[1],
    last: data.apply(parseLastBackup),
  };
}

/** Creates the CronJobs that take backups and run restore tests. */
function createCronJobs(
  scope: Scope,
  runtime: Runtime,
  backup: BackupSettings,
  common: Omit<JobArgs, "role" | "deadline">,
): void {
  const { schedule, verify, include, datastoresSchedule } = backup;
  // Mount a writable log directory, because `onedb fsck` exits if it cannot write its log.
  const log = { name: "log", mountPath: "/var/log/one" };
  const verification = {
    volumes: [...common.volumes, { name: log.name, emptyDir: {} }],
    volumeMounts: [...common.volumeMounts, log],
  };
  const host = getSnapshotHost(scope, backup);
  const images = { role: `backup-${datastores}`, cron: datastoresSchedule, hours: 48, extra: {} };
  for (const { role, cron, hours, extra } of [
    { role: "backup", cron: schedule, hours: 6, extra: {} },
    { role: "backup-verify", cron: verify.schedule, hours: 6, extra: verification },
    ...(include.includes(datastores) ? [images] : []),
  ]) {
    const job = { ...common, ...extra, role, deadline: hours * 3600 };
    // After a cluster outage, run only the backup that is due now and skip the missed ones.
    const timing = { schedule: spreadSchedule(cron, host), startingDeadlineSeconds: 200 };
    createCronJob(scope, runtime, job, { suffix: role, ...timing });
  }
}

/** Creates the Jobs that replicate backups to the secondary repository, if one is configured. */
function replicateBackups(
  scope: Scope,
  runtime: Runtime,
  { copy }: BackupSettings,
  frontEnd: ReplicationDependencies,
  { repository, passwords, claim, host }: RepositoryAccess,
): void {
  const mount = { name: "repository", mountPath: repositoryMountPath, readOnly: true };
  createReplicationJobs(scope, runtime, copy, frontEnd, {
    role: "backup-copy",
    passwords,
    primary: claim === undefined ? repository : { folder: repositoryMountPath },
    host,
    account: repository.s3?.existingServiceAccount,
    // The front-end pod keeps the volume mounted, so the Job must run on the same node.
    ...(claim !== undefined && { affinity: buildFrontEndAffinity(scope, runtime) }),
    ...withRetainedPasswords(
      scope,
      claim === undefined
        ? {}
        : { volumes: [buildClaimVolume("repository", claim)], volumeMounts: [mount] },
    ),
  });
}

const watchdog = "backup-watchdog";

/**
 * Creates the CronJob that fails backup Jobs whose pods can't run, and records the reason in the result ConfigMap. It has
 * no persistent volume, so it runs while the node of the backup volume is down.
 */
function createBackupWatchdog(
  scope: Scope,
  runtime: Runtime,
  schedule: pulumi.Input<string>,
  result: pulumi.Input<string>,
): void {
  const resource = `${scope.name}-${watchdog}`;
  const metadata = buildAutonamedMetadata(scope, watchdog);
  const job = {
    role: watchdog,
    component: watchdog,
    deadline: 600,
    // Pod and Job names are generated, so `resourceNames` cannot restrict these rules.
    account: createServiceAccount(scope, resource, metadata, [
      buildRule("pods", ["list"]),
      buildRule("jobs.batch", ["get", "patch", "delete"]),
      buildRule("configmaps", ["get", "patch"], result),
      eventsRule,
    ]),
    env: [
      { name: "OPENNEBULA_NAMESPACE", value: scope.namespace },
      { name: "OPENNEBULA_STATEFULSET", value: scope.name },
      { name: "OPENNEBULA_RESULT_CONFIGMAP", value: result },
    ],
    requests: { cpu: "10m", memory: "32Mi" },
    volumes: [buildMemoryVolume(tmpMount.name)],
    volumeMounts: [tmpMount],
  };
  createCronJob(scope, runtime, job, {
    suffix: watchdog,
    schedule,
    // A watchdog that is stuck on a failed node must not block the next one.
    concurrencyPolicy: "Replace",
    startingDeadlineSeconds: 200,
    failedJobsHistoryLimit: 1,
  });
}
