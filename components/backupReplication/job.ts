import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { Configuration } from "../configuration";
import {
  createCronJob,
  createJob,
  cronJobName,
  cronJobSpec,
  type JobArgs,
  jobSpec,
  type Runtime,
} from "../image";
import {
  autonamedMetadata,
  createResultAccount,
  createSecret,
  type Scope,
  secretVolume,
  spread,
} from "../kubernetes";
import type { Network } from "../network";
import { sshClientEnvironment, sshClientMounts, sshClientVolumes } from "../pod";
import type { BackedUp } from "./buckets";
import type { CopySettings } from "./settings";
import { folderAt } from "./target";

/** Creates the ConfigMap for the result of the last copies; undefined without copies. */
export function createCopyResult(
  scope: Scope,
  { backup, vmBackup }: BackedUp,
): k8s.core.v1.ConfigMap | undefined {
  if (backup?.copy === undefined && vmBackup?.copy === undefined) return undefined;
  const metadata = autonamedMetadata(scope, "backup-copy");
  return new k8s.core.v1.ConfigMap(`${scope.name}-copy-result`, { metadata }, scope.opts);
}

/** Parts of the front-end that the Jobs need. */
export interface CopiedFrontEnd {
  readonly configuration: Configuration;
  readonly network: Pick<Network, "pod">;
  readonly copyResult: k8s.core.v1.ConfigMap | undefined;
}

/** Backups to copy, and the access that a Job needs to them. */
export interface CopySource extends Partial<Pick<JobArgs, "affinity">> {
  /** Role of the image that copies. It is also the component in the labels, and the end of the CronJob's name. */
  readonly role: "backup-copy" | "vm-backup-copy";
  /** Password of both repositories, and the former one while it changes. */
  readonly passwords: readonly pulumi.Output<string>[];
  /** The first place, as the role reads it. */
  readonly first: object;
  /** Folder of the copy's place, so that copies of several kinds can share one. */
  readonly folder?: string;
  /** Name of the backups in the first repository, if other front-ends may share it. */
  readonly host?: pulumi.Input<string>;
  /** The user's ServiceAccount that may read the first repository, if that is how it is opened. */
  readonly account?: pulumi.Input<string>;
  readonly volumes?: JobArgs["volumes"];
  readonly volumeMounts?: JobArgs["volumeMounts"];
}

/** Seconds after which a Job is given up. The first copy takes long, and the next Job goes on with it. */
const deadline = 7 * 24 * 3600;

/** Creates the Job that tests whether copies can be made, and the CronJob that makes them. */
export function createCopy(
  scope: Scope,
  runtime: Runtime,
  copy: CopySettings | undefined,
  { configuration, network, copyResult }: CopiedFrontEnd,
  source: CopySource,
): void {
  if (copy === undefined || copyResult === undefined) return;
  const { role, volumes = [], volumeMounts = [], affinity } = source;
  const resource = `${scope.name}-${role}`;
  const metadata = autonamedMetadata(scope, role);
  const result = copyResult.metadata.name;
  const job: JobArgs = {
    role,
    component: role,
    deadline,
    account: createResultAccount(scope, resource, metadata, result, scope.name, source.account),
    env: sshClientEnvironment(scope, network, result),
    requests: { cpu: "50m", memory: "256Mi" },
    volumes: [
      ...sshClientVolumes(configuration),
      secretVolume("copy", createSettings(scope, resource, copy, source)),
      ...volumes,
    ],
    volumeMounts: [
      ...sshClientMounts,
      { name: "copy", mountPath: "/etc/opennebula/copy", readOnly: true },
      ...volumeMounts,
    ],
    ...(affinity === undefined ? {} : { affinity }),
  };
  const check = { name: "OPENNEBULA_TASK", value: "check" };
  createJob(scope, resource, runtime, { ...job, deadline: 570, env: [...job.env, check] });
  const when = spread(copy.schedule, pulumi.interpolate`${scope.namespace}/${resource}`);
  const spec = cronJobSpec(scope, when, jobSpec(scope, runtime, job));
  createCronJob(scope, cronJobName(scope, role), role, spec);
}

/** The settings as the role reads them, and a restore from the copy. */
function createSettings(
  scope: Scope,
  resource: string,
  { days, locked, s3, sftp }: CopySettings,
  { role, passwords: [password, former], first, folder, host }: CopySource,
): pulumi.Output<string> {
  const settings = pulumi.jsonStringify({
    password,
    former,
    days,
    locked,
    host,
    first,
    copy: folderAt({ s3, sftp }, folder),
  });
  return createSecret(scope, resource, { "settings.json": pulumi.secret(settings) }, role);
}
