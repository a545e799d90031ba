import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { type CopiedFrontEnd, createCopy } from "../backupReplication";
import { currentGeneration } from "../credentials";
import {
  cronJobName,
  cronJobSpec,
  frontEndAffinity,
  type JobArgs,
  jobSpec,
  type Runtime,
} from "../image";
import {
  autonamedMetadata,
  claimVolume,
  createResultAccount,
  lookupOptions,
  type Scope,
  spread,
} from "../kubernetes";
import type { Network } from "../network";
import { type FrontEnd, sshClientEnvironment, sshClientMounts, sshClientVolumes } from "../pod";
import { createAccess, type OpenedRepository, snapshotHost } from "./access";
import { type LastBackup, lastBackupOf } from "./lastBackup";
import { keptPasswordsMount, keptPasswordsVolume } from "./passwords";
import { createRepositoryClaim, repositoryFolder } from "./repository";
import { retentionOptions } from "./retention";
import { type BackupSettings, datastores } from "./settings";
import { createWatchdog } from "./watchdog";

/** Component label of the backup resources. The label keeps Job pods out of the Services. */
const component = "backup";

/** The backup passwords and the result of the last backup. */
export interface Backups {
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
  const metadata = autonamedMetadata(scope, component);
  return new k8s.core.v1.ConfigMap(`${scope.name}-backup-result`, { metadata }, scope.opts);
}

/** Resources that the backup Jobs depend on. */
interface BackupDependencies extends Pick<FrontEnd, "statefulSet">, CopiedFrontEnd {
  readonly network: Network;
  /** Repository passwords, the current one first. */
  readonly backupPasswords: readonly pulumi.Output<string>[];
  readonly backupResult: k8s.core.v1.ConfigMap | undefined;
}

/** Creates the backup CronJobs and their supporting resources. */
export function createBackups(
  scope: Scope,
  runtime: Runtime,
  backup: BackupSettings | undefined,
  frontEnd: BackupDependencies,
): Backups {
  const { backupResult, statefulSet, configuration, network, backupPasswords } = frontEnd;
  if (backup === undefined || backupResult === undefined) {
    return { password: pulumi.output(""), last: pulumi.output({}) };
  }
  const { repository } = backup;
  const resource = `${scope.name}-backup`;
  const claim = repository.volume && createRepositoryClaim(scope, repository.volume);
  const host = snapshotHost(scope, backup);
  const repositoryAccess = { repository, passwords: backupPasswords, claim, host };
  const access = createAccess(scope, resource, component, repositoryAccess);
  const result = backupResult.metadata.name;
  createCronJobs(scope, runtime, backup, {
    component,
    account: createResultAccount(
      scope,
      resource,
      autonamedMetadata(scope, component),
      result,
      statefulSet.metadata.name,
      repository.s3?.existingServiceAccount,
    ),
    ...(claim === undefined ? {} : { affinity: frontEndAffinity(scope, runtime) }),
    env: [
      ...sshClientEnvironment(scope, network, result),
      { name: "OPENNEBULA_BACKUP_RETENTION", value: retentionOptions(backup.retention) },
      ...access.env,
    ],
    requests: { cpu: "50m", memory: "128Mi" },
    volumes: [...sshClientVolumes(configuration), ...access.volumes, keptPasswordsVolume(scope)],
    volumeMounts: [...sshClientMounts, ...access.volumeMounts, keptPasswordsMount],
  });
  createWatchdog(scope, runtime, spread(backup.schedule, host), result);
  replicateBackups(scope, runtime, backup, frontEnd, repositoryAccess);
  // Read the live ConfigMap, because the managed resource's outputs lack the data that Jobs write later.
  const last = `${scope.name}-last-backup`;
  const { data } = k8s.core.v1.ConfigMap.get(last, backupResult.id, lookupOptions(scope));
  return {
    password: currentGeneration(backupPasswords),
    previousPassword: backupPasswords[1],
    last: data.apply(lastBackupOf),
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
  // `onedb fsck` exits if it cannot write its log.
  const log = { name: "log", mountPath: "/var/log/one" };
  const verification = {
    volumes: [...common.volumes, { name: log.name, emptyDir: {} }],
    volumeMounts: [...common.volumeMounts, log],
  };
  const images = { role: `backup-${datastores}`, cron: datastoresSchedule, hours: 48, extra: {} };
  for (const { role, cron, hours, extra } of [
    { role: "backup", cron: schedule, hours: 6, extra: {} },
    { role: "backup-verify", cron: verify.schedule, hours: 6, extra: verification },
    ...(include.includes(datastores) ? [images] : []),
  ]) {
    const job = jobSpec(scope, runtime, { ...common, ...extra, role, deadline: hours * 3600 });
    const spec = cronJobSpec(scope, spread(cron, snapshotHost(scope, backup)), job, {
      // After a cluster outage, run only the backup that is due now and skip the missed ones.
      startingDeadlineSeconds: 200,
    });
    // A fixed name lets users run `kubectl create job --from=cronjob/...`.
    const metadata = { ...autonamedMetadata(scope, component), name: cronJobName(scope, role) };
    new k8s.batch.v1.CronJob(`${scope.name}-${role}`, { metadata, spec }, scope.opts);
  }
}

/** Creates the Jobs that replicate backups to the secondary repository, if one is configured. */
function replicateBackups(
  scope: Scope,
  runtime: Runtime,
  { copy }: BackupSettings,
  frontEnd: CopiedFrontEnd,
  { repository, passwords, claim, host }: OpenedRepository,
): void {
  const mount = { name: "repository", mountPath: repositoryFolder, readOnly: true };
  createCopy(scope, runtime, copy, frontEnd, {
    role: "backup-copy",
    passwords,
    primary: claim === undefined ? repository : { folder: repositoryFolder },
    host,
    account: repository.s3?.existingServiceAccount,
    // The front-end pod keeps the volume mounted, so the Job must run on the same node.
    ...(claim !== undefined && { affinity: frontEndAffinity(scope, runtime) }),
    volumes: [
      ...(claim === undefined ? [] : [claimVolume("repository", claim)]),
      keptPasswordsVolume(scope),
    ],
    volumeMounts: [...(claim === undefined ? [] : [mount]), keptPasswordsMount],
  });
}
