import type { OpenNebulaArgs } from "./args";
import { checkPodServiceAccount, resolveBackup, resolveRestore } from "./backup";
import { checkReplicationIsolation } from "./backupReplication";
import {
  checkConnectionPool,
  checkLogLevels,
  findDeclaredDrivers,
  resolveSettingList,
} from "./configuration";
import { resolveCredentialArgs } from "./credentials";
import { checkDaemonVersions, resolveDaemons } from "./daemons";
import { resolveDatabase } from "./database";
import { checkExtras, resolveExtras } from "./extras";
import { checkFederation, resolveFederation } from "./federation";
import { resolveEnrollment, resolveHypervisors, resolveRecovery } from "./hypervisors";
import { resolveImage, resolvePackageLogin, versionRule } from "./image";
import { resolveImportRanges } from "./imports";
import { resolveInternetProxy } from "./internetProxy";
import { checkAnnotations, checkLabels, resolveScopeArgs } from "./kubernetes";
import { checkLogin, resolveLogin } from "./login";
import { resolveMetrics } from "./metrics";
import {
  checkProxiedDaemons,
  checkProxyTarget,
  checkTrustedProxy,
  isExternal,
  resolveAddressArgs,
  resolveNetworkArgs,
} from "./network";
import { resolvePodArgs } from "./pod";
import { resolveFiles } from "./remotes";
import { checkReplicas, resolveReplicaArgs } from "./replicas";
import { checkShowbackCosts, resolveRetention, resolveShowback } from "./showback";
import { resolveStorage } from "./storage";
import { checkSunstone, resolvePublicUrl } from "./sunstone";
import { checkPublicNames, resolveTls } from "./tls";
import {
  componentNameRule,
  dnsDomainRule,
  Problems,
  replaceUnknownInputs,
  validateSchema,
} from "./validation";
import { buildVmBackupCaFiles, resolveVmBackup } from "./vmBackup";
import { resolveWorkloadArgs } from "./workload";

/** The component's name and validated inputs, with defaults applied. */
export type Settings = ReturnType<typeof resolveArguments>;

/** Validates the inputs and applies defaults. Throws a `ValidationError` that lists all problems. */
export function resolveSettings(name: string, rawArgs: OpenNebulaArgs): Settings {
  const problems = new Problems();
  const args = validateSchema(problems, replaceUnknownInputs(problems, name, rawArgs));
  problems.throwIfAny(name, args);

  problems.check("name", name, componentNameRule);
  problems.check("version", args.version, versionRule);
  const settings = resolveArguments(problems, name, args);
  checkNames(problems, settings);
  checkProxyTarget(problems, settings);
  checkProxiedDaemons(problems, settings);
  checkSunstone(problems, settings);
  checkTrustedProxy(problems, settings);
  checkPublicNames(problems, settings);
  checkReplicas(problems, settings);
  checkPodServiceAccount(problems, settings);
  checkReplicationIsolation(problems, args);
  checkFederation(problems, settings);
  checkLogLevels(problems, settings);
  checkConnectionPool(problems, settings);
  checkDaemonVersions(problems, settings);
  checkLogin(problems, settings);
  checkShowbackCosts(problems, settings);
  checkExtras(problems, settings);
  problems.throwIfAny(name, args);
  return settings;
}

type SettingName = "name" | "configurationChanges" | Exclude<keyof OpenNebulaArgs, "settings">;

/** Resolves each input in the directory that owns it. The `satisfies` clause makes a missing input a compile error. */
function resolveArguments(problems: Problems, name: string, args: OpenNebulaArgs) {
  const hasReplicas = (args.replicas ?? 1) > 1;
  const vmBackup = resolveVmBackup(problems, args.vmBackup, args);
  const packageLogin = resolvePackageLogin(problems, args.packageLogin);
  const image = resolveImage(problems, args.image, args.version, packageLogin?.repository);
  const storage = resolveStorage(problems, args.storage);
  return {
    name,
    version: args.version,
    image,
    packageLogin,
    ...resolveWorkloadArgs(problems, args),
    services: resolveDaemons(problems, args.services),
    storage,
    database: resolveDatabase(problems, args.database, args.expose?.hostNetwork),
    ...resolveCredentialArgs(problems, args),
    configurationChanges: resolveSettingList(problems, args.settings, hasReplicas),
    configFiles: resolveFiles(problems, "configFiles", args.configFiles),
    pod: resolveExtras(problems, args.pod),
    remotes: [
      ...resolveFiles(problems, "remotes", args.remotes),
      ...buildVmBackupCaFiles(vmBackup),
    ],
    hypervisors: resolveHypervisors(problems, args.hypervisors, findDeclaredDrivers(args.settings)),
    enrolment: resolveEnrollment(problems, args.enrolment, image.build, packageLogin),
    recovery: resolveRecovery(problems, args.recovery),
    login: resolveLogin(problems, args.login, args),
    federation: resolveFederation(problems, args.federation),
    backup: resolveBackup(problems, args.backup, storage),
    restore: resolveRestore(problems, args.restore, args.backup, name),
    vmBackup,
    showback: resolveShowback(problems, args.showback),
    terminatedVmRetentionDays: resolveRetention(problems, args),
    metrics: resolveMetrics(problems, args.metrics),
    internetProxy: resolveInternetProxy(problems, args.internetProxy),
    importRanges: resolveImportRanges(problems, args),
    ...resolveNetwork(problems, args),
    ...resolveScopeArgs(problems, name, args),
    ...resolveReplicaArgs(problems, args),
    ...resolvePodArgs(problems, args),
  } satisfies Record<SettingName, unknown>;
}

function resolveNetwork(problems: Problems, args: OpenNebulaArgs) {
  const network = resolveNetworkArgs(problems, args);
  const { publicUrl, ingress, gateway } = resolvePublicUrl(problems, args);
  const tls = resolveTls(problems, args.tls, isExternal(network.expose));
  const addresses = resolveAddressArgs(problems, args, network);
  return { ...network, publicUrl, ingress, gateway, tls, ...addresses };
}

function checkNames(problems: Problems, settings: Settings): void {
  const { clusterDomain, labels, annotations, expose } = settings;
  problems.check("clusterDomain", clusterDomain, dnsDomainRule);
  checkLabels(problems, "labels", labels);
  checkAnnotations(problems, "annotations", annotations);
  checkAnnotations(problems, "expose.annotations", expose.annotations, annotations);
}
