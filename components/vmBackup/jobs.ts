import * as pulumi from "@pulumi/pulumi";
import { type CopiedFrontEnd, type CopySource, createCopy } from "../backupReplication";
import {
  createCronJob,
  createJob,
  cronJobSpec,
  type JobArgs,
  jobSpec,
  type Runtime,
} from "../image";
import { createSecret, type Scope, secretVolume, spread } from "../kubernetes";
import { emptyIfAuto, type Network } from "../network";
import { sshClientMounts, sshClientVolumes } from "../pod";
import { type DriverLocation, getCertificatePath } from "./certificateFile";
import type { VmBackupSettings } from "./vmBackup";

/** Parts of the front-end that the Jobs need to log in. */
interface FrontEnd extends CopiedFrontEnd {
  readonly network: Pick<Network, "pod" | "hostname">;
  /** The front-end's own backups; their password is empty without them. */
  readonly backups: {
    readonly password: pulumi.Output<string>;
    readonly formerPassword?: pulumi.Output<string>;
  };
  /** Password of the repositories where there are none of those. */
  readonly machinesPassword: pulumi.Output<string> | undefined;
  /** Every password that was made: copies may have an earlier one. */
  readonly keptPasswords: Pick<CopySource, "volumes" | "volumeMounts">;
}

const component = "vm-backup";

/** Hours after which a Job is given up. OpenNebula goes on with backups that have begun. */
const hours = 23;

/**
 * Creates the Job that makes datastore and backup job in OpenNebula, and the CronJobs that run them. Returns the password of
 * the repositories: that of the front-end's own backups, where there are some.
 */
export function createVmBackup(
  scope: Scope,
  runtime: Runtime,
  settings: DriverLocation & { readonly vmBackup?: VmBackupSettings; readonly backup?: object },
  frontEnd: FrontEnd,
): pulumi.Output<string> {
  const { vmBackup, backup } = settings;
  const { machinesPassword } = frontEnd;
  if (vmBackup === undefined || machinesPassword === undefined) return frontEnd.backups.password;
  const { name } = scope;
  const password = backup === undefined ? machinesPassword : frontEnd.backups.password;
  const secret = createSettings(scope, vmBackup, frontEnd, password, getCertificatePath(settings));
  const job = (task: string): JobArgs => jobFor(task, secret, frontEnd);
  createJob(scope, `${name}-vm-backup`, runtime, { ...job("settings"), deadline: 570 });
  const create = (resource: string, schedule: string, task: string): void => {
    const when = spread(schedule, pulumi.interpolate`${scope.namespace}/${name}`);
    const spec = cronJobSpec(scope, when, jobSpec(scope, runtime, job(task)));
    createCronJob(scope, resource, component, spec);
  };
  const { trial, copy } = vmBackup;
  const { s3 } = vmBackup.repository;
  create(`${name}-vm-backup`, vmBackup.schedule, "run");
  if (trial.enabled) create(`${name}-vm-trial`, trial.schedule, `trial ${trial.timeoutSeconds}`);
  const { formerPassword } = frontEnd.backups;
  createCopy(scope, runtime, copy, frontEnd, {
    role: "vm-backup-copy",
    passwords: [password, ...(formerPassword === undefined ? [] : [formerPassword])],
    first: s3 === undefined ? { frontEnd: "/var/lib/one/vm-backup/repositories" } : { s3 },
    folder: "machines",
    ...frontEnd.keptPasswords,
  });
  return password;
}

/** Arguments of a Job that runs a task in the front-end's pod. */
function jobFor(
  task: string,
  secret: pulumi.Output<string>,
  { network, configuration }: FrontEnd,
): JobArgs {
  return {
    role: "vm-backup-job",
    component,
    deadline: hours * 3600,
    env: [
      { name: "OPENNEBULA_FRONT_END", value: network.pod },
      { name: "OPENNEBULA_TASK", value: task },
    ],
    requests: { cpu: "10m", memory: "32Mi" },
    volumes: [...sshClientVolumes(configuration), secretVolume("settings", secret)],
    volumeMounts: [
      ...sshClientMounts,
      { name: "settings", mountPath: "/etc/opennebula/vm-backup", readOnly: true },
    ],
  };
}

/** The settings as the role vm-backup reads them, in a Secret: keys and password are among them. */
function createSettings(
  scope: Scope,
  { repository: { s3 }, keepLast, timeoutSeconds, onlyMarked }: VmBackupSettings,
  { network }: FrontEnd,
  password: pulumi.Output<string>,
  certificatePath: pulumi.Output<string>,
): pulumi.Output<string> {
  const settings = pulumi.jsonStringify({
    password,
    keepLast,
    machines: onlyMarked ? "marked" : "all",
    timeoutSeconds,
    ...(s3 === undefined
      ? { server: emptyIfAuto(network.hostname) }
      : { s3: { ...s3, ...(s3.caCertificate && { caCertificate: certificatePath }) } }),
  });
  const data = { "settings.json": pulumi.secret(settings) };
  return createSecret(scope, `${scope.name}-vm-backup`, data, component);
}
