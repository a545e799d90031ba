// The `OpenNebula` constructor declares its resources in three stages: at once, after the preflight check, and after
// the front-end is ready. Each stage has a context type that carries the matching `dependsOn`, so the compiler catches
// a resource that is declared in the wrong stage.

import type * as pulumi from "@pulumi/pulumi";
import type { OpenNebulaArgs } from "./args";
import {
  createBackupPasswords,
  createBackupResult,
  createBackups,
  createRestore,
  createVmBackupPassword,
  withPodServiceAccount,
  withRetainedPasswords,
} from "./backup";
import { createReplicationResult } from "./backupReplication";
import { createConfiguration, createPatch, listLogSettings } from "./configuration";
import { createCredentials } from "./credentials";
import { createDatabase, createDatabaseCheck, reportMigration } from "./database";
import { listExternalServers } from "./externalServers";
import {
  buildDatastoreAccess,
  buildExtrasPart,
  buildPreflightExtras,
  createDatastoreCheck,
  guardDatastoreRemoval,
  guardVolumeSources,
} from "./extras";
import { createFederation } from "./federation";
import { createRecovery, enrollHypervisors, listFencingRoles } from "./hypervisors";
import { createMigratorsLogin } from "./image";
import { createInternetProxy } from "./internetProxy";
import { createScope, labelNamespace, type Scope, withDependencies, withHooks } from "./kubernetes";
import { createLdapCaVolume, listLoginChanges } from "./login";
import { createMetrics } from "./metrics";
import { createNetwork } from "./network";
import { buildDrainPart, buildTimeZonePart, createStartJob, createStatefulSet } from "./pod";
import { createPreflight, preflightComponent } from "./preflight";
import { createFiles } from "./remotes";
import { createReplicas } from "./replicas";
import type { Settings } from "./resolve";
import { buildCostChanges, createShowback } from "./showback";
import { buildStartedMarkerPart, createVolumes } from "./storage";
import { createSunstoneRouting } from "./sunstone";
import { createTls } from "./tls";
import type { Guards } from "./updateGuards";
import { createVmBackup, createVmBackupVolume } from "./vmBackup";
import { createRuntime, type Runtime } from "./workload";

interface PhaseContext {
  readonly settings: Settings;
  readonly guards: Guards;
  readonly runtime: Runtime;
  readonly volumes: ReturnType<typeof createVolumes>;
}

/** Context for resources that only need the namespace. */
export interface BaseContext extends PhaseContext {
  readonly scope: Scope;
}

/** Context for resources that wait until the preflight pod has succeeded. */
interface PreflightContext extends PhaseContext {
  readonly afterPreflight: Scope;
}

/** Context for resources that wait until the front-end is ready. */
interface ReadyContext extends PhaseContext {
  readonly afterStart: Scope;
}

// Each phase of the constructor returns its own resources together with those of the earlier phases.
type Core = ReturnType<typeof createCore>;
type Identity = ReturnType<typeof createIdentity>;
type RestoreSource = ReturnType<typeof createRestoreSource>;
type Features = ReturnType<typeof createFeatures>;
type Workload = ReturnType<typeof createWorkload>["workload"];
export type DeployedFrontEnd = ReturnType<typeof createMaintenanceJobs>;

/** Creates the namespace, the container image, the preflight pod and the volumes. */
export function createBase(
  component: pulumi.ComponentResource,
  settings: Settings,
  guards: Guards,
  args: OpenNebulaArgs,
): { base: BaseContext; preflight: PreflightContext } {
  const scope = guards.attach(component, createScope(component, settings, guards.cluster));
  const runtime = createRuntime(scope, settings, listFencingRoles(settings));
  const parts = [
    ...Object.values(createConfigurationFiles(scope, settings, preflightComponent)),
    buildTimeZonePart(settings),
    buildPreflightExtras(settings.pod, runtime),
  ];
  const hooks = guardVolumeSources(scope, settings);
  const afterPreflight = createPreflight(scope, runtime, settings, { args, parts, hooks });
  const volumes = createVolumes(scope, settings, buildDatastoreAccess(settings.pod).volumeMounts);
  const context = { settings, guards, runtime, volumes };
  return { base: { ...context, scope }, preflight: { ...context, afterPreflight } };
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

/** Creates the database and the Services. */
export function createCore({ afterPreflight, settings, runtime, volumes }: PreflightContext) {
  const database = createDatabase(afterPreflight, runtime, settings);
  const network = createNetwork(afterPreflight, runtime, settings, listExternalServers(settings));
  return { runtime, volumes, database, network };
}

/** Creates the pods' ServiceAccount and the backup passwords, which a restore needs in order to read a backup. */
export function createIdentity({ scope, settings, runtime, volumes }: BaseContext, core: Core) {
  return {
    ...core,
    replicas: createReplicas(scope, runtime, volumes, withPodServiceAccount(settings)),
    backupPasswords: createBackupPasswords(scope, settings.backup, settings.keyRotation),
    generatedVmPassword: createVmBackupPassword(scope, settings.vmBackup),
  };
}

/** Creates the resources that restore a backup, if `restore` is set. */
export function createRestoreSource(context: PreflightContext, identity: Identity) {
  return createRestore(context.afterPreflight, context.runtime, context.settings, identity);
}

/** Creates the credentials, the configuration and the optional features. A disabled feature adds nothing to the pod. */
export function createFeatures(
  { scope, settings, guards, runtime, volumes }: BaseContext,
  { afterPreflight }: PreflightContext,
  identity: Identity,
  restore: RestoreSource,
) {
  const { network, replicas } = identity;
  const credentials = createCredentials(scope, settings, restore.credentials);
  const configuration = createConfiguration(scope, settings, credentials);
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
  createSunstoneRouting(scope, settings);
  const prerequisites = [
    labelNamespace(scope, settings, network.headlessService),
    tls.certificate,
    migratorsLogin.secret,
    guards.checkVolumes(scope),
  ];
  const created = { credentials, configuration, remotes, tls, backupResult, copyResult };
  return { ...identity, ...created, podParts, prerequisites };
}

/** Creates the StatefulSet, which waits for all checks, and the Job that waits for its pods to become ready. */
export function createWorkload(preflight: PreflightContext, features: Features) {
  const { afterPreflight, ...context } = preflight;
  const { settings, guards, runtime } = context;
  const databaseCheck = createDatabaseCheck(afterPreflight, runtime, settings, features.database);
  const checks = [databaseCheck, createDatastoreCheck(afterPreflight, runtime, settings, features)];
  const afterChecks = withDependencies(afterPreflight, ...features.prerequisites, ...checks);
  const guarded = withHooks(afterChecks, guardDatastoreRemoval(afterChecks));
  const pods = createStatefulSet(
    guards.guardStatefulSet(guarded, features.network.headlessService),
    features,
    settings,
    features.podParts,
  );
  const start = createStartJob(afterChecks, runtime, pods, settings);
  const ready: ReadyContext = { ...context, afterStart: withDependencies(afterPreflight, start) };
  return { ready, workload: { ...features, ...pods, start } };
}

/** Creates what needs a running front-end: host enrollment, VM high availability, backups and showback. */
export function createMaintenanceJobs(context: ReadyContext, workload: Workload) {
  const { afterStart, settings, runtime } = context;
  reportMigration(afterStart, settings.database, workload.statefulSet);
  const hypervisorStates = enrollHypervisors(afterStart, runtime, settings, workload);
  createRecovery(afterStart, runtime, settings, workload);
  const backups = createBackups(afterStart, runtime, settings.backup, workload);
  const backupPassword = createVmBackup(afterStart, runtime, settings, {
    ...workload,
    backups,
    keptPasswords: withRetainedPasswords(afterStart),
  });
  createShowback(afterStart, runtime, settings.showback, workload);
  return { ...workload, hypervisorStates, backups, backupPassword };
}
