import * as pulumi from "@pulumi/pulumi";
import type { OpenNebulaArgs } from "./args";
import {
  createBackupResult,
  createBackups,
  createMachinesPassword,
  createPasswords,
  keptPasswords,
  createRestore,
  type LastBackup,
  withPodAccount,
} from "./backup";
import { createCopyResult } from "./backupReplication";
import { createConfiguration } from "./configuration";
import { createCredentials } from "./credentials";
import type { Endpoints } from "./daemons";
import { createDatabase, createDatabaseCheck, reportMigration } from "./database";
import { externalServers } from "./externalServers";
import { createFederation } from "./federation";
import { createRecovery, enrolHypervisors, type HypervisorState, powerRoles } from "./hypervisors";
import { createRuntime } from "./image";
import { createInternetProxy } from "./internetProxy";
import { after, createScope, labelNamespace } from "./kubernetes";
import { createLogin } from "./login";
import { createMetrics } from "./metrics";
import { createNetwork } from "./network";
import { outputsOf, type ProviderConfig } from "./outputs";
import { createStartJob, createStatefulSet, timeZonePart } from "./pod";
import { createTestPod } from "./preflight";
import { showProgress } from "./progress";
import { createRemotes } from "./remotes";
import { createReplicas } from "./replicas";
import { resolveSettings } from "./resolve";
import { secretArgs } from "./secretArgs";
import { costChanges, createShowback } from "./showback";
import { createVolumes, startedMarkerPart } from "./storage";
import { createSunstone } from "./sunstone";
import { createTls } from "./tls";
import { Guards } from "./updateGuards";
import { componentType, keepStacksReadable } from "./util";
import { createVmBackup, createVmBackupVolume } from "./vmBackup";
import { warningsFor } from "./warnings";

// Before the first error, which may be in the arguments.
keepStacksReadable();

/** The front-end of an OpenNebula cloud on Kubernetes, for KVM hypervisors outside the cluster. */
export class OpenNebula extends pulumi.ComponentResource {
  /** HOSTNAME of OpenNebula, by which hypervisors reach it to copy images, or "auto". */
  declare public readonly hostname: pulumi.Output<string>;
  /** MONITOR_ADDRESS of OpenNebula, to which hypervisors send monitoring data, or "auto". */
  declare public readonly monitorAddress: pulumi.Output<string>;
  /** Addresses of the roles, for clients of the external Service. */
  declare public readonly endpoints: pulumi.Output<Endpoints>;
  /** Public key of oneadmin: belongs in ~oneadmin/.ssh/authorized_keys of every hypervisor. */
  declare public readonly sshPublicKey: pulumi.Output<string>;
  /** Public host key of the front-end's SSH server: belongs in known_hosts of every hypervisor. */
  declare public readonly sshHostKey: pulumi.Output<string>;
  /** One line of shell for a prepared KVM host, as root: lets the front-end's oneadmin in and pins its host key. */
  declare public readonly enrolCommand: pulumi.Output<string>;
  /** One line of shell for a new machine, as root: makes it a KVM host of this front-end. It may run again. */
  declare public readonly prepareCommand: pulumi.Output<string>;
  /** The shell script in `prepareCommand`, to read, or as user data of cloud-init for machines that install themselves. */
  declare public readonly hostScript: pulumi.Output<string>;
  /** State of each of `hypervisors` in OpenNebula when they were enrolled last. */
  declare public readonly hypervisorStates: pulumi.Output<HypervisorState[]>;
  /** Result of the last backup, as of the last `up` that changed something, or refresh. */
  declare public readonly lastBackup: pulumi.Output<LastBackup>;
  /**
   * Password of the repositories of backups, a secret: no backup of the front-end or of virtual machines opens without it.
   * Empty without `backup` and `vmBackup`.
   */
  declare public readonly backupPassword: pulumi.Output<string>;
  /** Password of oneadmin, a secret. */
  declare public readonly oneadminPassword: pulumi.Output<string>;
  /**
   * Arguments for the provider of OpenNebula's own package, which declares networks, images and virtual machines. A
   * secret, and known only when the front-end answers.
   */
  declare public readonly providerConfig: pulumi.Output<ProviderConfig>;
  /** Certificate of the authority of `tls.selfSigned`, in PEM: clients trust it. Empty without `tls.selfSigned`. */
  declare public readonly caCertificate: pulumi.Output<string>;
  /** Image of the containers, by digest where it has one. */
  declare public readonly imageReference: pulumi.Output<string>;
  /** Namespace of everything that was deployed. */
  declare public readonly namespace: pulumi.Output<string>;

  /**
   * Deploys a front-end.
   *
   * @throws one error that lists every problem of the arguments, before anything is registered
   */
  constructor(name: string, args: OpenNebulaArgs, opts?: pulumi.ComponentResourceOptions) {
    const settings = resolveSettings(name, args);
    const guards = new Guards(settings);
    super(componentType, name, secretArgs(args), guards.addToOptions(opts));
    for (const warning of warningsFor(settings)) void pulumi.log.warn(warning, this);
    showProgress(this);

    // Every front-end has these.
    const scope = guards.attach(this, createScope(this, settings, guards.cluster));
    const runtime = createRuntime(scope, settings, powerRoles(settings));
    const afterTestPod = createTestPod(scope, runtime, settings, args);
    const volumes = createVolumes(scope, settings);
    const database = createDatabase(afterTestPod, runtime, settings);
    const network = createNetwork(afterTestPod, runtime, settings, externalServers(settings));

    // Features. Each returns what it adds to the pod: nothing while it is off.
    const replicas = createReplicas(scope, runtime, volumes, withPodAccount(settings));
    const backupPasswords = createPasswords(scope, settings.backup, settings.keyRotation);
    const machinesPassword = createMachinesPassword(scope, settings.vmBackup);
    const restored = { volumes, database, replicas, backupPasswords };
    const restore = createRestore(afterTestPod, runtime, settings, restored);
    const credentials = createCredentials(scope, settings, restore.credentials);
    const login = createLogin(scope, settings.login);
    const changes = [...login.changes, ...costChanges(settings.showback.costs)];
    const configuration = createConfiguration(scope, settings, credentials, changes);
    const remotes = createRemotes(scope, settings.remotes);
    const tls = createTls(scope, runtime, settings, network);
    const backupResult = createBackupResult(scope, settings.backup);
    const copyResult = createCopyResult(scope, settings);
    const results = { backupResult, copyResult, backupPasswords };
    const internetProxy = createInternetProxy(settings, network);
    const federation = createFederation(settings, network);
    const metrics = createMetrics(scope, runtime, settings, { volumes, tls, ...results });
    const vmBackupVolume = createVmBackupVolume(scope, settings);
    createSunstone(scope, settings);

    // Steps: a resource made in `after(scope, x)` waits for x.
    const labels = labelNamespace(scope, settings, network.headlessService);
    const databaseCheck = createDatabaseCheck(afterTestPod, runtime, settings, database);
    const volumeCheck = guards.checkVolumes(scope);
    const afterChecks = after(afterTestPod, labels, tls.certificate, databaseCheck, volumeCheck);
    const core = { runtime, volumes, database, configuration, network };
    const added = [restore, internetProxy, federation, metrics, login, vmBackupVolume];
    const fixed = [timeZonePart(settings), startedMarkerPart(settings)];
    const features = [tls, remotes, replicas, ...added, ...fixed];
    const forPods = guards.guardStatefulSet(afterChecks, network.headlessService);
    const pods = createStatefulSet(forPods, core, settings, features);
    const start = createStartJob(afterChecks, runtime, pods, settings.startTimeoutSeconds);
    const afterStart = after(afterTestPod, start);
    reportMigration(afterStart, settings.database, pods.statefulSet);
    const frontEnd = { ...pods, network, configuration, remotes, credentials, ...results };
    const hypervisorStates = enrolHypervisors(afterStart, runtime, settings, frontEnd);
    createRecovery(afterStart, runtime, settings, frontEnd);
    const backups = createBackups(afterStart, runtime, settings.backup, frontEnd);
    const backupPassword = createVmBackup(afterStart, runtime, settings, {
      ...frontEnd,
      ...{ backups, machinesPassword, keptPasswords: keptPasswords(scope) },
    });
    createShowback(afterStart, runtime, settings.showback, frontEnd);
    guards.finish(scope, start);

    const parts = { ...frontEnd, runtime, tls, hypervisorStates, backups, start, backupPassword };
    const outputs: Outputs = outputsOf(scope, settings, parts);
    Object.assign(this, outputs);
    this.registerOutputs(outputs);
  }
}

type Outputs = Omit<OpenNebula, keyof pulumi.ComponentResource>;
