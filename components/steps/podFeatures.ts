import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { createBackupResult } from "../backup";
import { createReplicationResult } from "../backupReplication";
import { type DaemonSettings, listOptInDaemons } from "../daemons";
import { buildExtrasPart } from "../extras";
import { createFederation } from "../federation";
import { createMigratorsLogin } from "../image";
import { buildImportPart } from "../imports";
import { createInternetProxy } from "../internetProxy";
import { createLdapCaVolume } from "../login";
import { createMetrics } from "../metrics";
import type { Network } from "../network";
import {
  buildDrainPart,
  buildTimeZonePart,
  type HostAddressesPart,
  type PodPart,
  stageHostAddresses,
} from "../pod";
import type { FilesPart } from "../remotes";
import { buildStartedMarkerPart, type PodVolumes } from "../storage";
import { buildRoutingPart } from "../sunstone";
import { type Certificate, createTls } from "../tls";
import { createConfigurationFiles } from "./configuration";
import type { StepContext } from "./context";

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
  { scope, afterPreflight, runtime, settings }: StepContext,
  volumes: PodVolumes,
  network: Network,
  { replicas, restore, vmBackupVolume }: Record<"replicas" | "restore" | "vmBackupVolume", PodPart>,
): PodFeatures {
  const { patch, remotes, configFiles } = createConfigurationFiles(afterPreflight, settings);
  const hostAddresses = stageHostAddresses(afterPreflight, settings, network);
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
    buildImportPart(settings),
    createFederation(settings, network),
    createMetrics(scope, runtime, settings, { volumes, tls, backupResult, copyResult }),
    createLdapCaVolume(scope, settings.login),
    vmBackupVolume,
    buildTimeZonePart(settings),
    buildRoutingPart(settings),
    buildViewsPart(settings),
    buildDrainPart(settings),
    buildStartedMarkerPart(settings),
    migratorsLogin.podPart,
    buildExtrasPart(settings.pod, runtime),
  ];
  const prerequisites = [...(tls.resources ?? []), migratorsLogin.secret, hostAddresses.staged];
  return { podParts, prerequisites, hostAddresses, remotes, tls, backupResult, copyResult };
}

/** Names the opt-in services, because Sunstone's views have tabs only for those that run. */
function buildViewsPart(settings: DaemonSettings): PodPart {
  const value = listOptInDaemons(settings)
    .map(({ key }) => key)
    .join(" ");
  return value === ""
    ? {}
    : { prepare: { env: [{ name: "OPENNEBULA_OPTIONAL_SERVICES", value }] } };
}
