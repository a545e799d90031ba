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

/** Component in the labels of the Jobs' objects, by which the Services leave them out. */
const component = "backup";

/** Password of the backups, and the result of the last one. */
export interface Backups {
  /** Password of the repository; empty without backups. */
  readonly password: pulumi.Output<string>;
  /** Former password, while it changes. */
  readonly formerPassword?: pulumi.Output<string>;
  readonly last: pulumi.Output<LastBackup>;
}

/** Creates the ConfigMap for the result of the last backup; undefined without backups. */
export function createBackupResult(
  scope: Scope,
  backup: BackupSettings | undefined,
): k8s.core.v1.ConfigMap | undefined {
  if (backup === undefined) return undefined;
  const metadata = autonamedMetadata(scope, component);
  return new k8s.core.v1.ConfigMap(`${scope.name}-backup-result`, { metadata }, scope.opts);
}

/** Parts of the front-end that the Jobs log in to and back up, and the object for their result. */
interface BackedUp extends Pick<FrontEnd, "statefulSet">, CopiedFrontEnd {
  readonly network: Network;
  /** Passwords of the repository, the one in use first. */
  readonly backupPasswords: readonly pulumi.Output<string>[];
  readonly backupResult: k8s.core.v1.ConfigMap | undefined;
}

/** Creates the CronJobs and what their Jobs need. */
export function createBackups(
  scope: Scope,
  runtime: Runtime,
  backup: BackupSettings | undefined,
  frontEnd: BackedUp,
): Backups {
  const { backupResult, statefulSet, backupPasswords: passwords } = frontEnd;
  if (backup === undefined || backupResult === undefined) {
    return { password: pulumi.output(""), last: pulumi.output({}) };
  }
  const { repository } = backup;
  const resource = `${scope.name}-backup`;
  const claim = repository.volume && createRepositoryClaim(scope, repository.volume);
  const opened = { repository, passwords, claim, host: snapshotHost(scope, backup) };
  const access = createAccess(scope, resource, component, opened);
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
    ...jobParts(scope, backup, frontEnd, result, access),
  });
  createWatchdog(scope, runtime, spread(backup.schedule, opened.host), result);
  createBackupCopy(scope, runtime, backup, frontEnd, opened);
  // The outputs of the resource in this program lack the data that the Jobs write later.
  const last = `${scope.name}-last-backup`;
  const { data } = k8s.core.v1.ConfigMap.get(last, backupResult.id, lookupOptions(scope));
  return {
    password: currentGeneration(passwords),
    formerPassword: passwords[1],
    last: data.apply(lastBackupOf),
  };
}

/** What each Job has to know, and the files that it needs. */
function jobParts(
  scope: Scope,
  { retention }: BackupSettings,
  { configuration, network }: BackedUp,
  result: pulumi.Input<string>,
  access: ReturnType<typeof createAccess>,
): Pick<JobArgs, "env" | "requests" | "volumes" | "volumeMounts"> {
  return {
    env: [
      ...sshClientEnvironment(scope, network, result),
      { name: "OPENNEBULA_BACKUP_RETENTION", value: retentionOptions(retention) },
      ...access.env,
    ],
    requests: { cpu: "50m", memory: "128Mi" },
    volumes: [...sshClientVolumes(configuration), ...access.volumes, keptPasswordsVolume(scope)],
    volumeMounts: [...sshClientMounts, ...access.volumeMounts, keptPasswordsMount],
  };
}

/** Creates the CronJobs whose Jobs make backups, and prove that they can be restored. */
function createCronJobs(
  scope: Scope,
  runtime: Runtime,
  backup: BackupSettings,
  common: Omit<JobArgs, "role" | "deadline">,
): void {
  const { schedule, verify, include, datastoresSchedule } = backup;
  // `onedb fsck` gives up where it can't write its log.
  const log = { name: "log", mountPath: "/var/log/one" };
  const verification = {
    volumes: [...common.volumes, { name: log.name, emptyDir: {} }],
    volumeMounts: [...common.volumeMounts, log],
  };
  const images = { role: `backup-${datastores}`, when: datastoresSchedule, hours: 48, more: {} };
  for (const { role, when, hours, more } of [
    { role: "backup", when: schedule, hours: 6, more: {} },
    { role: "backup-verify", when: verify.schedule, hours: 6, more: verification },
    ...(include.includes(datastores) ? [images] : []),
  ]) {
    const job = jobSpec(scope, runtime, { ...common, ...more, role, deadline: hours * 3600 });
    const spec = cronJobSpec(scope, spread(when, snapshotHost(scope, backup)), job, {
      // After a pause of the cluster, only the backup that is due now is made, not the missed ones.
      startingDeadlineSeconds: 200,
    });
    // By this name, `kubectl create job --from=cronjob/...` finds it.
    const metadata = { ...autonamedMetadata(scope, component), name: cronJobName(scope, role) };
    new k8s.batch.v1.CronJob(`${scope.name}-${role}`, { metadata, spec }, scope.opts);
  }
}

/** Creates the Jobs that copy the backups to a second place, if there is one. */
function createBackupCopy(
  scope: Scope,
  runtime: Runtime,
  { copy }: BackupSettings,
  frontEnd: CopiedFrontEnd,
  { repository, passwords, claim, host }: OpenedRepository,
): void {
  createCopy(scope, runtime, copy, frontEnd, {
    role: "backup-copy",
    passwords,
    first: claim === undefined ? repository : { folder: repositoryFolder },
    host,
    account: repository.s3?.existingServiceAccount,
    // The pod keeps the volume mounted.
    ...(claim !== undefined && { affinity: frontEndAffinity(scope, runtime) }),
    volumes: [
      ...(claim === undefined ? [] : [claimVolume("repository", claim)]),
      keptPasswordsVolume(scope),
    ],
    volumeMounts: [
      ...(claim === undefined
        ? []
        : [{ name: "repository", mountPath: repositoryFolder, readOnly: true }]),
      keptPasswordsMount,
    ],
  });
}
