// The steps of the `OpenNebula` constructor that combine several directories.

import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import type { OpenNebulaArgs } from "./args";
import { createBackupResult, createBackups, withRetainedPasswords } from "./backup";
import { createReplicationResult } from "./backupReplication";
import { createPatch, type CredentialSecrets, listLogSettings } from "./configuration";
import type { FrontEndSecrets } from "./credentials";
import { createDatabaseCheck, type DeployedDatabase, reportMigration } from "./database";
import {
  buildExtrasPart,
  buildPreflightExtras,
  createDatastoreCheck,
  guardDatastoreRemoval,
  guardVolumeSources,
} from "./extras";
import { createFederation } from "./federation";
import { createRecovery, enrollHypervisors } from "./hypervisors";
import { createMigratorsLogin, isOwnImage } from "./image";
import { createInternetProxy } from "./internetProxy";
import { labelNamespace, type Scope, withDependencies, withHooks } from "./kubernetes";
import { createLdapCaVolume, listLoginChanges } from "./login";
import { createMetrics } from "./metrics";
import type { Network } from "./network";
import {
  buildDrainPart,
  buildTimeZonePart,
  commitHostAddresses,
  createStartJob,
  createStatefulSet,
  type HostAddressesPart,
  type PodCore,
  type PodPart,
  stageHostAddresses,
} from "./pod";
import { createPreflight, type Preflight, preflightComponent } from "./preflight";
import { createFiles, type FilesPart } from "./remotes";
import type { Settings } from "./resolve";
import { buildCostChanges, createShowback } from "./showback";
import { buildStartedMarkerPart, type PodVolumes } from "./storage";
import { type Certificate, createTls } from "./tls";
import type { Guards } from "./updateGuards";
import { createVmBackup, createVmBackupVolume } from "./vmBackup";
import type { Runtime } from "./workload";

export interface PhaseContext extends Preflight {
  /** Scope of resources that only need the namespace. */
  readonly scope: Scope;
  readonly runtime: Runtime;
  readonly settings: Settings;
}

/** Creates the preflight pod and its copies of the configuration. */
export function createPreflightCheck(
  scope: Scope,
  runtime: Runtime,
  settings: Settings,
  args: OpenNebulaArgs,
): Preflight {
  const parts = [
    ...Object.values(createConfigurationFiles(scope, settings, preflightComponent)),
    buildTimeZonePart(settings),
    buildPreflightExtras(settings.pod, runtime),
  ];
  const hooks = guardVolumeSources(scope, settings);
  return createPreflight(scope, runtime, settings, { args, parts, hooks });
}

/**
 * Creates the objects with OpenNebula's settings and files. The preflight pod tests copies, so that the front-end's own
 * objects never change in a failed update, and reverting the input restarts nothing.
 */
function createConfigurationFiles(scope: Scope, settings: Settings, component?: string) {
  const changes = [
    ...listLoginChanges(settings.login),
    ...buildCostChanges(settings.showback.costs),
    ...settings.configurationChanges,
    ...listLogSettings(settings),
  ];
  return {
    patch: createPatch(scope, changes, component),
    remotes: createFiles(scope, "remotes", settings.remotes, component),
    configFiles: createFiles(scope, "configFiles", settings.configFiles, component),
  };
}

/** What the configuration files and the optional features contribute to the front-end. */
export interface PodFeatures {
  readonly podParts: readonly PodPart[];
  /** Resources that must exist before the pods start. */
  readonly prerequisites: readonly (pulumi.Resource | undefined)[];
  readonly hostAddresses: HostAddressesPart;
  readonly remotes: FilesPart;
  readonly tls: Certificate;
  /** The ConfigMap with the result of the last backup; undefined without backups. */
  readonly backupResult: k8s.core.v1.ConfigMap | undefined;
  /** The ConfigMap with the result of the last copy; undefined without a secondary repository. */
  readonly copyResult: k8s.core.v1.ConfigMap | undefined;
}

/** Creates the configuration files and the pod's optional features. A disabled feature adds nothing to the pod. */
export function createPodFeatures(
  { scope, afterPreflight, imageApiVersion, runtime, settings }: PhaseContext,
  volumes: PodVolumes,
  network: Network,
  { replicas, restore }: Record<"replicas" | "restore", PodPart>,
): PodFeatures {
  const { patch, remotes, configFiles } = createConfigurationFiles(afterPreflight, settings);
  const hostAddresses = stageHostAddresses(afterPreflight, settings, network, {
    reference: runtime.image,
    isOwn: isOwnImage(settings.image, settings.version),
    apiVersion: imageApiVersion,
  });
  const tls = createTls(scope, runtime, settings, network);
  const backupResult = createBackupResult(scope, settings.backup);
  const copyResult = createReplicationResult(scope, settings);
  const migratorsLogin = createMigratorsLogin(scope, settings);
  // This order determines the order of containers and volumes, so changing it restarts the pods.
  const podParts = [
    hostAddresses,
    patch,
    tls,
    remotes,
    configFiles,
    replicas,
    restore,
    createInternetProxy(settings, network),
    createFederation(settings, network),
    createMetrics(scope, runtime, settings, { volumes, tls, backupResult, copyResult }),
    createLdapCaVolume(scope, settings.login),
    createVmBackupVolume(scope, settings),
    buildTimeZonePart(settings),
    buildDrainPart(settings),
    buildStartedMarkerPart(settings),
    migratorsLogin.podPart,
    buildExtrasPart(settings.pod, runtime),
  ];
  const prerequisites = [tls.certificate, migratorsLogin.secret, hostAddresses.staged];
  return { podParts, prerequisites, hostAddresses, remotes, tls, backupResult, copyResult };
}

/** The resources that every front-end has, whichever features are enabled. */
export interface CoreResources extends PodCore {
  readonly network: Network;
  readonly database: DeployedDatabase;
}

export interface Workload {
  readonly statefulSet: k8s.apps.v1.StatefulSet;
  /** The ConfigMap with the values of `monitorAddress` and `tproxy` that are in effect. */
  readonly addresses: k8s.core.v1.ConfigMap;
  /** The Job that completes when the pods are ready. */
  readonly start: k8s.batch.v1.Job;
}

/** Creates the StatefulSet, the checks that it waits for, and the Job that waits for its pods to become ready. */
export function createWorkload(
  { scope, afterPreflight, runtime, settings }: PhaseContext,
  guards: Guards,
  core: CoreResources,
  { podParts, prerequisites, hostAddresses }: PodFeatures,
): Workload {
  const { headlessService } = core.network;
  const afterChecks = withDependencies(
    afterPreflight,
    labelNamespace(scope, settings, headlessService),
    ...prerequisites,
    guards.checkVolumes(scope),
    createDatabaseCheck(afterPreflight, runtime, settings, core.database),
    createDatastoreCheck(afterPreflight, runtime, settings, core),
  );
  const guarded = withHooks(afterChecks, guardDatastoreRemoval(afterChecks));
  const pods = createStatefulSet(
    guards.guardStatefulSet(guarded, headlessService),
    core,
    settings,
    podParts,
  );
  return {
    statefulSet: pods.statefulSet,
    addresses: commitHostAddresses(scope, hostAddresses, pods.statefulSet),
    start: createStartJob(afterChecks, runtime, pods, settings),
  };
}

/** What the maintenance Jobs need from the front-end. */
export interface RunningFrontEnd extends Workload, PodFeatures {
  readonly network: Network;
  readonly credentials: FrontEndSecrets;
  readonly secrets: CredentialSecrets;
  /** Passwords of the backup repository, the current one first. */
  readonly backupPasswords: readonly pulumi.Output<string>[];
  /** Password of the VM backup repository if front-end backups are disabled. */
  readonly generatedVmPassword: pulumi.Output<string> | undefined;
}

/** Creates what needs a running front-end: host enrollment, VM high availability, backups and showback. */
export function createMaintenanceJobs(
  { afterPreflight, runtime, settings }: Omit<PhaseContext, "scope">,
  frontEnd: RunningFrontEnd,
) {
  const afterStart = withDependencies(afterPreflight, frontEnd.start);
  reportMigration(afterStart, settings.database, frontEnd.statefulSet);
  const hypervisorStates = enrollHypervisors(afterStart, runtime, settings, frontEnd);
  createRecovery(afterStart, runtime, settings, frontEnd);
  const backups = createBackups(afterStart, runtime, settings.backup, frontEnd);
  const backupPassword = createVmBackup(afterStart, runtime, settings, {
    ...frontEnd,
    backups,
    keptPasswords: withRetainedPasswords(afterStart),
  });
  createShowback(afterStart, runtime, settings, frontEnd);
  return { hypervisorStates, lastBackup: backups.last, backupPassword };
}
