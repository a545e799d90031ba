import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import {
  buildAutonamedMetadata,
  buildMount,
  buildSecretVolume,
  createSecret,
  createServiceAccount,
  listResultRules,
  type Scope,
  spreadSchedule,
} from "../kubernetes";
import { buildSshClient, type SshServer } from "../pod";
import { withSubdirectory } from "../repository";
import { createCronJob, createJob, getCronJobName, type JobArgs, type Runtime } from "../workload";
import type { BackupInputs } from "./isolation";
import type { ReplicationSettings } from "./settings";

/** Creates the ConfigMap that records replication results. Returns undefined if replication is disabled. */
export function createReplicationResult(
  scope: Scope,
  { backup, vmBackup }: BackupInputs,
): k8s.core.v1.ConfigMap | undefined {
  if (backup?.copy === undefined && vmBackup?.copy === undefined) return undefined;
  const metadata = buildAutonamedMetadata(scope, "backup-copy");
  return new k8s.core.v1.ConfigMap(`${scope.name}-copy-result`, { metadata }, scope.opts);
}

export interface ReplicationDependencies extends SshServer {
  readonly copyResult: k8s.core.v1.ConfigMap | undefined;
}

/** The primary repository, and what a replication Job needs to read it. */
export interface ReplicationSource extends Partial<
  Pick<JobArgs, "affinity" | "volumes" | "volumeMounts">
> {
  /** Entrypoint command of the image. Also used as the component label and as the suffix of the CronJob's name. */
  readonly role: "backup-copy" | "vm-backup-copy";
  /** The password of both repositories, followed by the previous password during a rotation. */
  readonly passwords: readonly pulumi.Output<string>[];
  /** Location of the primary repository, in the format that the entrypoint command reads. */
  readonly primary: object;
  /** Subdirectory in the secondary location, so that front-end and VM backups can share that location. */
  readonly subdirectory?: string;
  /** The restic host name of the snapshots to copy, if other front-ends can share the primary repository. */
  readonly host?: pulumi.Input<string>;
  /** User-supplied ServiceAccount with read access to the primary repository, if access requires one. */
  readonly account?: pulumi.Input<string>;
}

/** Job timeout in seconds. The initial copy is slow, and the next Job resumes it. */
const deadline = 7 * 24 * 3600;

/** Creates a Job that tests access to the secondary repository, and the CronJob that replicates backups. */
export function createReplicationJobs(
  scope: Scope,
  runtime: Runtime,
  copy: ReplicationSettings | undefined,
  frontEnd: ReplicationDependencies,
  source: ReplicationSource,
): void {
  const { copyResult } = frontEnd;
  if (copy === undefined || copyResult === undefined) return;
  const { role, volumes = [], volumeMounts = [], affinity } = source;
  const resource = `${scope.name}-${role}`;
  const metadata = buildAutonamedMetadata(scope, role);
  const result = copyResult.metadata.name;
  const rules = listResultRules(result, scope.name);
  const secret = createSettingsSecret(scope, resource, copy, source);
  const job: JobArgs = {
    role,
    component: role,
    deadline,
    account: createServiceAccount(scope, resource, metadata, rules, source.account),
    requests: { cpu: "50m", memory: "256Mi" },
    ...buildSshClient(scope, frontEnd, {
      result,
      env: runtime.bucketProxyEnv,
      volumes: [buildSecretVolume("copy", secret), ...volumes],
      volumeMounts: [buildMount("copy"), ...volumeMounts],
    }),
    ...(affinity === undefined ? {} : { affinity }),
  };
  const check = { name: "OPENNEBULA_TASK", value: "check" };
  createJob(scope, resource, runtime, { ...job, deadline: 570, env: [...job.env, check] });
  const seed = pulumi.interpolate`${scope.namespace}/${resource}`;
  const names = { suffix: role, resource: getCronJobName(scope, role) };
  createCronJob(scope, runtime, job, { ...names, schedule: spreadSchedule(copy.schedule, seed) });
}

/** Creates the settings Secret, which is read by replication Jobs and by restores from the secondary repository. */
function createSettingsSecret(
  scope: Scope,
  resource: string,
  { days, locked, s3, sftp }: ReplicationSettings,
  { role, passwords: [password, previous], primary, subdirectory, host }: ReplicationSource,
): pulumi.Output<string> {
  const settings = pulumi.jsonStringify({
    password,
    former: previous,
    days,
    locked,
    host,
    first: primary,
    copy: withSubdirectory({ s3, sftp }, subdirectory),
  });
  return createSecret(scope, resource, { "settings.json": pulumi.secret(settings) }, role);
}
