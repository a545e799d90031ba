import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { credentialsMount } from "../configuration";
import {
  type Credentials,
  readRestoredCredentials,
  type RestoredCredentials,
} from "../credentials";
import {
  buildAutonamedMetadata,
  buildMemoryVolume,
  buildObjectMetadata,
  buildRule,
  type ContainerAccess,
  createServiceAccount,
  getLookupOptions,
  type Replicated,
  runMount,
  getReplaceableOptions,
  type Scope,
  tmpMount,
} from "../kubernetes";
import { podNameVariable, type PodPart } from "../pod";
import { buildStartedMarkerPart, type PodVolumes } from "../storage";
import {
  buildContainerSpec,
  buildFrontEndAffinity,
  createJob,
  type JobArgs,
  type Runtime,
} from "../workload";
import { withRetainedPasswords } from "./passwords";
import { createRepositoryAccess, getSnapshotHost } from "./repository";
import { formatRestoreRequest, type RestoreSettings } from "./restoreSettings";

// A restore has two steps. A Job copies the backup's credentials into a Secret, because other Pulumi resources need
// them. An init container then restores the database and files before any other container uses the volume.

/** The pod's restore container and volumes, and the credentials from the backup. */
export interface RestorePart extends PodPart {
  /** Credentials from the backup, which take precedence over generated ones. */
  readonly credentials?: RestoredCredentials;
}

/** Parts of the pod that a restore depends on. */
interface RestoreDependencies {
  /** `migrate` tests the upgrade of the database in the restore container. */
  readonly migratorsMounts: readonly k8s.types.input.core.v1.VolumeMount[];
  readonly volumes: PodVolumes;
  readonly database: ContainerAccess;
  readonly replicas: PodPart;
  /** Passwords of this front-end's backup repository. */
  readonly backupPasswords: readonly pulumi.Output<string>[];
}

interface DeclaredHost {
  readonly name: string;
  readonly address?: pulumi.Input<string> | undefined;
}

/** The restore settings, and the user-supplied credentials that must match the backup. */
interface RestoreInputs extends Replicated {
  readonly restore?: RestoreSettings;
  readonly credentials: Credentials;
  readonly hypervisors?: pulumi.Input<readonly DeclaredHost[]>;
}

const restoreComponent = "restore";
export const restoreContainerName = "restore";

/** Creates the Job that reads the backup's credentials. Returns them with the init container that restores the data. */
export function createRestore(
  scope: Scope,
  runtime: Runtime,
  { restore, credentials, hypervisors, replicas }: RestoreInputs,
  dependencies: RestoreDependencies,
): RestorePart {
  if (restore === undefined) return {};
  const { name, opts } = scope;
  const metadata = buildAutonamedMetadata(scope, restoreComponent);
  const secret = new k8s.core.v1.Secret(`${name}-restored`, { metadata }, opts);
  const host = getSnapshotHost(scope, restore);
  const request = formatRestoreRequest(restore, host);
  const { asOf } = restore;
  const access = createSourceAccess(scope, restore, host, dependencies.backupPasswords);
  const source = {
    ...access,
    secretName: secret.metadata.name,
    env: [
      { name: "OPENNEBULA_RESTORE_REQUEST", value: request },
      ...(asOf === undefined ? [] : [{ name: "OPENNEBULA_RESTORE_AS_OF", value: asOf }]),
      ...access.env,
      ...runtime.bucketProxyEnv,
    ],
  };
  const job = createRestoreJob(scope, runtime, restore, source);
  // Read the Secret only after the Job has filled it, by making the ID depend on the Job's UID.
  const id = pulumi.all([secret.id, job.metadata.uid]).apply(([secretId]) => secretId);
  const { data } = k8s.core.v1.Secret.get(
    `${name}-restored-credentials`,
    id,
    getLookupOptions(scope),
  );
  pulumi.all([data, request]).apply(reportRestore);
  // The marker keeps a second site that has lost its volume from going back to the first site's backup.
  const marker = buildStartedMarkerPart({ name, replicas }).oned?.env ?? [];
  const env = [...source.env, ...createDeclaredHostsEnv(scope, hypervisors), ...marker];
  return {
    credentials: readRestoredCredentials(credentials, data),
    volumes: source.volumes,
    initContainers: [buildRestoreContainer(runtime, restore, { ...source, env }, dependencies)],
  };
}

/** Creates access to the source repository, with the user-supplied password or else all retained passwords. */
function createSourceAccess(
  scope: Scope,
  { repository, password }: RestoreSettings,
  host: pulumi.Output<string>,
  backupPasswords: readonly pulumi.Output<string>[],
): ContainerAccess {
  const access = createRepositoryAccess(scope, `${scope.name}-restore`, restoreComponent, {
    repository,
    host,
    passwords: password === undefined ? backupPasswords : [pulumi.output(password)],
    claim: repository.volume?.existingClaim,
  });
  return password === undefined ? { ...access, ...withRetainedPasswords(scope, access) } : access;
}

/** Access to the source repository, and the Secret that receives the backup's credentials. */
interface RestoreSource extends ContainerAccess {
  readonly secretName: pulumi.Output<string>;
}

function reportRestore([data, request]: [Record<string, string> | undefined, string]): void {
  const decode = (key: string): string => Buffer.from(data?.[key] ?? "", "base64").toString("utf8");
  if (decode("request") !== request) return;
  const snapshot = decode("snapshot").slice(0, 8);
  void pulumi.log.info(
    `restore: The front-end uses the passwords and keys from snapshot ${snapshot}. Its pod restores the data once.`,
  );
}

function createRestoreJob(
  scope: Scope,
  runtime: Runtime,
  { repository, snapshot }: RestoreSettings,
  { secretName, env, volumes, volumeMounts }: RestoreSource,
): k8s.batch.v1.Job {
  const resource = `${scope.name}-restore`;
  // RBAC rule that lets the restore Job write the restored credentials to this Secret and no other.
  const rule = buildRule("secrets", ["get", "patch"], secretName);
  const metadata = buildAutonamedMetadata(scope, restoreComponent);
  const existingAccount = repository.s3?.existingServiceAccount;
  return createJob(scope, resource, runtime, {
    role: "restore-credentials",
    component: restoreComponent,
    deadline: 570,
    account: createServiceAccount(scope, resource, metadata, [rule], existingAccount),
    // The front-end pod keeps the volume mounted, so the Job must run on the same node.
    ...(repository.volume === undefined ? {} : { affinity: buildFrontEndAffinity(scope, runtime) }),
    env: [
      ...env,
      { name: "OPENNEBULA_RESTORE_SNAPSHOT", value: snapshot },
      { name: "OPENNEBULA_RESTORED_SECRET", value: secretName },
      { name: "OPENNEBULA_NAMESPACE", value: scope.namespace },
    ],
    requests: { cpu: "50m", memory: "128Mi" },
    volumes: [buildMemoryVolume(tmpMount.name), ...volumes],
    volumeMounts: [tmpMount, ...volumeMounts],
  });
}

/** Builds the init container that restores the data volume. It runs before all other containers. */
function buildRestoreContainer(
  runtime: Runtime,
  { force }: RestoreSettings,
  { secretName, env, volumeMounts }: RestoreSource,
  { volumes, database, replicas, migratorsMounts }: RestoreDependencies,
): k8s.types.input.core.v1.Container {
  const snapshot = { secretKeyRef: { name: secretName, key: "snapshot" } };
  const replicaEnv = replicas.prepare?.env ?? [];
  return {
    ...buildContainerSpec(restoreContainerName, runtime),
    env: [
      ...env,
      { name: "OPENNEBULA_RESTORE_SNAPSHOT", valueFrom: snapshot },
      { name: "OPENNEBULA_RESTORE_FORCE", value: force ? "yes" : "" },
      ...database.env,
      ...(replicaEnv.length === 0 ? [] : [...replicaEnv, podNameVariable]),
    ],
    resources: { requests: { cpu: "100m", memory: "128Mi" } },
    volumeMounts: [
      ...volumes.rootMounts,
      runMount,
      tmpMount,
      credentialsMount,
      ...database.volumeMounts,
      ...migratorsMounts,
      ...volumeMounts,
    ],
  };
}

/**
 * Passes the names and addresses of the declared hosts to the restore container. If the backup has none of these hosts, the front-end
 * is at a second site, and must not contact the backup's hosts or write to its repositories.
 */
function createDeclaredHostsEnv(
  scope: Scope,
  hypervisors: pulumi.Input<readonly DeclaredHost[]> | undefined,
): JobArgs["env"] {
  if (hypervisors === undefined) return [];
  // The ConfigMap has a fixed name, so that adding or removing a host doesn't restart the front-end.
  const name = `${scope.name}-restore-hosts`;
  const names = pulumi
    .output(hypervisors)
    .apply((hosts) => hosts.flatMap((host) => [host.name, host.address ?? []].flat()));
  const metadata = buildObjectMetadata(name, scope, "restore");
  const data = { names: names.apply((list) => list.join(" ")) };
  new k8s.core.v1.ConfigMap(name, { metadata, data }, getReplaceableOptions(scope));
  const valueFrom = { configMapKeyRef: { name, key: "names" } };
  return [{ name: "OPENNEBULA_RESTORE_HOSTS", valueFrom }];
}
