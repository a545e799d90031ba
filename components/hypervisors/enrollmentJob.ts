import { createHash } from "node:crypto";
import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { CredentialSecrets } from "../configuration";
import type { FrontEndSecrets, KeyRotationSettings } from "../credentials";
import {
  buildAutonamedMetadata,
  buildRule,
  createServiceAccount,
  listResultRules,
  type Scope,
} from "../kubernetes";
import {
  buildHostAddresses,
  buildPathFacts,
  type ExposeSettings,
  type Network,
  omitAutoAddress,
  serializeProxyEntries,
  type TransparentProxySettings,
} from "../network";
import { buildSshClient, type FrontEnd } from "../pod";
import { getIfKnown, mapInput, withDefault } from "../validation";
import { createJob, type Runtime } from "../workload";
import type { EnrollmentSettings } from "./enrollmentSettings";
import type { RecoverySettings } from "./fencing/settings";
import { buildHostSetupScript, buildPackageSourceVariables } from "./hostSetup";
import { buildKeysMount } from "./patching";
import { defaultSshPort, type HypervisorSettings } from "./settings";

/** Component label of the enrollment resources. The label keeps the Job's pod out of the Services. */
export const enrollmentComponent = "enrolment";

export interface EnrollmentDependencies extends Pick<FrontEnd, "statefulSet"> {
  readonly network: Network;
  readonly addresses: k8s.core.v1.ConfigMap;
  readonly secrets: CredentialSecrets;
  /** Names of the objects that hold the custom remote scripts. A name changes with its object's content. */
  readonly remotes: { readonly names: readonly pulumi.Input<string>[] };
  readonly credentials: FrontEndSecrets;
}

/** Settings that determine which hypervisors are enrolled and how they are configured. */
export interface EnrollmentJobSettings {
  readonly version: string;
  readonly replicas: number;
  readonly hypervisors?: pulumi.Input<readonly HypervisorSettings[]>;
  readonly enrolment: EnrollmentSettings;
  readonly recovery?: Pick<RecoverySettings, "lease">;
  readonly expose: ExposeSettings;
  readonly monitorPort: number;
  readonly tproxy: TransparentProxySettings;
  readonly keyRotation: Pick<KeyRotationSettings, "monitorKeyGeneration">;
}

/** Builds the JSON plan that docker/library/roles/enrol reads. */
export function buildEnrollmentPlan(
  settings: Omit<EnrollmentJobSettings, "keyRotation" | "replicas">,
  { network, credentials }: Pick<EnrollmentDependencies, "network" | "credentials">,
  packageLoginSecret?: pulumi.Output<string>,
): pulumi.Output<string> {
  const { version, hypervisors, enrolment, recovery, monitorPort } = settings;
  const { ssh, host } = credentials;
  const { onFailure, timeoutSeconds, preflight, updatesAtOnce, login } = enrolment;
  const { lease = false } = recovery ?? {};
  return pulumi.jsonStringify({
    manage: hypervisors !== undefined,
    hosts: mapInput(hypervisors ?? [], toPlanHosts),
    onFailure,
    timeoutSeconds,
    preflight: preflight === true,
    paths: { test: preflight !== false, ...buildPathFacts(settings, network) },
    // Without VM failover, the Job undoes what it has left in OpenNebula.
    recovery: recovery !== undefined,
    ...(lease && { lease }),
    // The hosts' SSH login. Its private key is passed separately, in a Secret.
    ...(login && {
      login: {
        user: login.user,
        updatesAtOnce,
        version,
        ...(lease && { lease }),
        script: buildHostSetupScript({ version, ...enrolment, lease }, network, credentials),
        packageSource: {
          variables: buildPackageSourceVariables({ version, ...enrolment }),
          // The Secret's name changes with the login, so the Job can tell which hosts have an outdated login.
          ...(packageLoginSecret && { revision: packageLoginSecret }),
        },
      },
    }),
    hostname: omitAutoAddress(network.hostname),
    // The enrollment begins when the pods have applied these.
    addresses: buildHostAddresses(settings, network),
    // Pass only the additional keys of a rotation. The front-end reads the active keys from its Secrets.
    furtherKeys: { ssh: ssh.valid.slice(1), host: host.valid.slice(1) },
    // The image reads these from its files. A change reruns the Job, and `diff` names it.
    monitor: { address: omitAutoAddress(network.monitorAddress), port: monitorPort },
    // A change reruns the Job even if the hosts know the Service only by a DNS name.
    serviceAddress: network.clientAddress,
  });
}

function toPlanHosts(hypervisors: readonly HypervisorSettings[]) {
  return hypervisors.map(
    ({ name, imDriver, vmDriver, cluster, address = null, sshPort, sshHostKey = null }) => ({
      name,
      imDriver,
      vmDriver,
      cluster,
      address,
      ...(sshPort !== defaultSshPort && { sshPort }),
      sshHostKey,
    }),
  );
}

/** Sizes the Job's deadline when the host list is an Output, since Pulumi's timeouts must be plain values. */
const assumedHostCount = 500;

const planMount = { name: "plan", mountPath: "/etc/opennebula/hypervisors" };

/** Objects that the Job reads and writes, and the number of Jobs that finished while hosts were waiting. */
interface JobObjects {
  readonly plan: k8s.core.v1.ConfigMap;
  readonly result: k8s.core.v1.ConfigMap;
  readonly attempt: pulumi.Output<number>;
  /** Volumes with the host login key, the package login, and keys that hypervisors may trust after a restore. */
  readonly keys: readonly k8s.types.input.core.v1.Volume[];
}

/** Creates the Job that adds hypervisors to OpenNebula and configures them. */
export function createEnrollmentJob(
  scope: Scope,
  runtime: Runtime,
  settings: EnrollmentJobSettings,
  frontEnd: EnrollmentDependencies,
  { plan, result, attempt, keys }: JobObjects,
): k8s.batch.v1.Job {
  const resource = `${scope.name}-hypervisors`;
  const { enrolment, hypervisors = [] } = settings;
  const resultName = result.metadata.name;
  const metadata = buildAutonamedMetadata(scope, enrollmentComponent);
  const pods = Array.from({ length: settings.replicas }, (_, index) => `${scope.name}-${index}`);
  const rules = [
    ...listResultRules(resultName, frontEnd.statefulSet.metadata.name),
    // An annotation makes the kubelet refresh the pod's mounted addresses.
    buildRule("pods", ["patch"], ...pods),
  ];
  // A Job runs only once, so include a digest of its inputs: a change replaces the Job, which then runs again.
  const digest = pulumi
    .all([getHostConfigDigest(settings, frontEnd), attempt])
    .apply(([hostConfig, count]) => (count === 0 ? hostConfig : `${hostConfig}-${count}`));
  return createJob(scope, resource, runtime, {
    role: "hypervisors",
    component: enrollmentComponent,
    deadline: getDeadlineSeconds(enrolment, getIfKnown(hypervisors)?.length ?? assumedHostCount),
    isLongRunning: true,
    account: createServiceAccount(scope, resource, metadata, rules),
    requests: { cpu: "25m", memory: "32Mi" },
    ...buildSshClient(scope, frontEnd, {
      result: resultName,
      env: [
        { name: "OPENNEBULA_SETTINGS_DIGEST", value: digest },
        { name: "OPENNEBULA_PODS", value: pods.join(" ") },
        // After a killed update and a revert, only the UID shows that the hosts may have had other addresses.
        {
          name: "OPENNEBULA_ROLLOUT",
          value: withDefault(frontEnd.addresses.metadata.uid, ""),
        },
      ],
      volumes: [{ name: planMount.name, configMap: { name: plan.metadata.name } }, ...keys],
      volumeMounts: [planMount, ...keys.map(buildKeysMount)],
    }),
  });
}

/** Returns the Job's deadline in seconds: the timeout, plus time for the front-end to start and for each host. */
function getDeadlineSeconds(
  { timeoutSeconds, login, updatesAtOnce }: EnrollmentSettings,
  hostCount: number,
) {
  const base = timeoutSeconds + 300 + 10 * hostCount;
  // Installing packages takes a few minutes, plus up to 10 if the host is running automatic updates. New hosts are
  // installed in parallel, and then upgrades run in batches.
  return login ? base + (1 + Math.ceil(hostCount / updatesAtOnce)) * (timeoutSeconds + 1200) : base;
}

/** Returns a digest of the configuration that hypervisors receive. */
function getHostConfigDigest(
  settings: EnrollmentJobSettings,
  { network, credentials, remotes }: EnrollmentDependencies,
): pulumi.Output<string> {
  const proxy = serializeProxyEntries(settings, network);
  const { monitorKeyGeneration } = settings.keyRotation;
  const monitorKey =
    credentials.monitor?.publicKey ??
    (monitorKeyGeneration === 1 ? "" : String(monitorKeyGeneration));
  return pulumi
    .all([proxy, monitorKey, ...remotes.names])
    .apply((hostConfig) => createHash("sha256").update(JSON.stringify(hostConfig)).digest("hex"))
    .apply((digest) => digest.slice(0, 16));
}
