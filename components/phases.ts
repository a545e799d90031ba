// The steps of the `OpenNebula` constructor that combine several directories.

import type { OpenNebulaArgs } from "./args";
import { createBackupResult, createBackups, withRetainedPasswords } from "./backup";
import { createReplicationResult } from "./backupReplication";
import { createPatch, listLogSettings } from "./configuration";
import { type createDatabase, createDatabaseCheck, reportMigration } from "./database";
import {
  buildExtrasPart,
  buildPreflightExtras,
  createDatastoreCheck,
  guardDatastoreRemoval,
  guardVolumeSources,
} from "./extras";
import { createFederation } from "./federation";
import { createRecovery, enrollHypervisors } from "./hypervisors";
import { createMigratorsLogin } from "./image";
import { createInternetProxy } from "./internetProxy";
import { labelNamespace, type Scope, withDependencies, withHooks } from "./kubernetes";
import { createLdapCaVolume, listLoginChanges } from "./login";
import { createMetrics } from "./metrics";
import type { Network } from "./network";
import {
  buildDrainPart,
  buildTimeZonePart,
  createStartJob,
  createStatefulSet,
  type PodCore,
  type PodPart,
} from "./pod";
import { createPreflight, preflightComponent } from "./preflight";
import { createFiles } from "./remotes";
import type { Settings } from "./resolve";
import { buildCostChanges, createShowback } from "./showback";
import { buildStartedMarkerPart, type PodVolumes } from "./storage";
import { createTls } from "./tls";
import type { Guards } from "./updateGuards";
import { createVmBackup, createVmBackupVolume } from "./vmBackup";
import type { Runtime } from "./workload";

export interface PhaseContext {
  /** Scope of resources that only need the namespace. */
  readonly scope: Scope;
  /** Scope of resources that wait until the preflight pod has succeeded. */
  readonly afterPreflight: Scope;
  readonly runtime: Runtime;
  readonly settings: Settings;
}

/** Creates the preflight pod and its copies of the configuration. Returns a scope that waits for the pod. */
export function createPreflightCheck(
  scope: Scope,
  runtime: Runtime,
  settings: Settings,
  args: OpenNebulaArgs,
): Scope {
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

/** Creates the configuration files and the pod's optional features. A disabled feature adds nothing to the pod. */
export function createPodFeatures(
  { scope, afterPreflight, runtime, settings }: PhaseContext,
  volumes: PodVolumes,
  network: Network,
  { replicas, restore }: Record<"replicas" | "restore", PodPart>,
) {
  const { patch, remotes, configFiles } = createConfigurationFiles(afterPreflight, settings);
  const tls = createTls(scope, runtime, settings, network);
  const backupResult = createBackupResult(scope, settings.backup);
  const copyResult = createReplicationResult(scope, settings);
  const migratorsLogin = createMigratorsLogin(scope, settings);
  // This order determines the order of containers and volumes, so changing it restarts the pods.
  const podParts = [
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
  const prerequisites = [tls.certificate, migratorsLogin.secret];
  return { podParts, prerequisites, remotes, tls, backupResult, copyResult };
}

/** Creates the StatefulSet, the checks that it waits for, and the Job that waits for its pods to become ready. */
export function createWorkload(
  { scope, afterPreflight, runtime, settings }: PhaseContext,
  guards: Guards,
  core: PodCore & {
    readonly network: Network;
    readonly database: ReturnType<typeof createDatabase>;
  },
  {
    podParts,
    prerequisites,
  }: Pick<ReturnType<typeof createPodFeatures>, "podParts" | "prerequisites">,
) {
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
    start: createStartJob(afterChecks, runtime, pods, settings),
  };
}

/** What the maintenance Jobs need from the front-end. */
export type RunningFrontEnd = ReturnType<typeof createWorkload> &
  Parameters<typeof enrollHypervisors>[3] &
  Parameters<typeof createBackups>[3] &
  Pick<Parameters<typeof createVmBackup>[3], "generatedVmPassword">;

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
  createShowback(afterStart, runtime, settings.showback, frontEnd);
  return { hypervisorStates, lastBackup: backups.last, backupPassword };
}
