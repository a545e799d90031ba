import { createHash } from "node:crypto";
import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { Configuration } from "../configuration";
import type { Secrets } from "../credentials";
import { createJob, type Runtime } from "../image";
import { autonamedMetadata, createResultAccount, type Scope } from "../kubernetes";
import {
  emptyIfAuto,
  type Network,
  onegateServicePort,
  proxyEnvironment,
  type TransparentProxySettings,
} from "../network";
import { type FrontEnd, sshClientEnvironment, sshClientMounts, sshClientVolumes } from "../pod";
import { getIfKnown, mapInput } from "../validation";
import type { EnrolmentSettings } from "./enrolmentSettings";
import type { RecoverySettings } from "./fencing/settings";
import { keysMount } from "./hostLogin";
import { hostScript } from "./hostScript";
import { type HypervisorSettings, usualSshPort } from "./hypervisors";

/** Component in the labels of the Job's objects, by which the Services leave them out. */
export const enrolmentComponent = "enrolment";

/** Parts of the front-end that hypervisors have to know. */
export interface EnrolledFrontEnd extends Pick<FrontEnd, "statefulSet"> {
  readonly network: Network;
  readonly configuration: Configuration;
  /** Names of the objects with the files: changed content has a new name. */
  readonly remotes: { readonly names: readonly pulumi.Input<string>[] };
  readonly credentials: Secrets;
}

/** Settings that decide which hypervisors are enrolled, and what they receive. */
export interface EnrolledSettings {
  readonly version: string;
  readonly hypervisors?: pulumi.Input<readonly HypervisorSettings[]>;
  readonly enrolment: EnrolmentSettings;
  readonly recovery?: Pick<RecoverySettings, "lease">;
  readonly monitorPort: number;
  readonly tproxy: TransparentProxySettings;
}

/** Plan of the Job, which docker/library/roles/enrol reads. */
export function enrolmentPlan(
  { version, hypervisors, enrolment, recovery, monitorPort }: Omit<EnrolledSettings, "tproxy">,
  { network, credentials }: Pick<EnrolledFrontEnd, "network" | "credentials">,
): pulumi.Output<string> {
  const { ssh, host } = credentials;
  const { onFailure, timeoutSeconds, preflight, updatesAtOnce, login } = enrolment;
  const { lease = false } = recovery ?? {};
  return pulumi.jsonStringify({
    manage: hypervisors !== undefined,
    hosts: mapInput(hypervisors ?? [], plannedHosts),
    // Images of earlier releases need the key.
    onFailure: onFailure ?? null,
    timeoutSeconds,
    preflight,
    ...(lease && { lease }),
    // The login's key is in a Secret.
    ...(login && {
      login: {
        user: login.user,
        updatesAtOnce,
        version,
        ...(lease && { lease }),
        script: hostScript({ version, ...enrolment, lease }, network, credentials),
      },
    }),
    hostname: emptyIfAuto(network.hostname),
    // The front-end knows those in use by itself, also where other tools wrote its Secrets.
    furtherKeys: { ssh: ssh.valid.slice(1), host: host.valid.slice(1) },
    monitor: { address: emptyIfAuto(network.monitorAddress), port: monitorPort },
    onegate: { address: network.onegateRemoteAddr, port: onegateServicePort },
  });
}

function plannedHosts(hypervisors: readonly HypervisorSettings[]) {
  return hypervisors.map(
    ({ name, imDriver, vmDriver, cluster, address = null, sshPort, sshHostKey = null }) => ({
      name,
      imDriver,
      vmDriver,
      cluster,
      address,
      ...(sshPort !== usualSshPort && { sshPort }),
      sshHostKey,
    }),
  );
}

/** Sizes the Job's deadline when the host list is an Output, since Pulumi's timeouts must be plain values. */
const assumedHostCount = 500;

const planMount = { name: "plan", mountPath: "/etc/opennebula/hypervisors" };

/** Objects that the Job reads and writes, and the number of Jobs that ended while hosts were waiting. */
interface JobObjects {
  readonly plan: k8s.core.v1.ConfigMap;
  readonly result: k8s.core.v1.ConfigMap;
  readonly attempt: pulumi.Output<number>;
  /** With the key of the login, and with keys that hypervisors may know after a restore. */
  readonly keys: readonly k8s.types.input.core.v1.Volume[];
}

/** Creates the Job that adds hypervisors to OpenNebula, and gives them what they must know. */
export function createEnrolmentJob(
  scope: Scope,
  runtime: Runtime,
  settings: EnrolledSettings,
  frontEnd: EnrolledFrontEnd,
  { plan, result, attempt, keys }: JobObjects,
): k8s.batch.v1.Job {
  const resource = `${scope.name}-hypervisors`;
  const { enrolment, hypervisors = [] } = settings;
  const resultName = result.metadata.name;
  const statefulSetName = frontEnd.statefulSet.metadata.name;
  // A Job runs once. With another digest it is another Job, which runs again.
  const digest = pulumi
    .all([receivedDigest(settings, frontEnd), attempt])
    .apply(([received, count]) => (count === 0 ? received : `${received}-${count}`));
  return createJob(scope, resource, runtime, {
    role: "hypervisors",
    component: enrolmentComponent,
    deadline: deadlineOf(enrolment, getIfKnown(hypervisors)?.length ?? assumedHostCount),
    waits: true,
    account: createResultAccount(
      scope,
      resource,
      autonamedMetadata(scope, enrolmentComponent),
      resultName,
      statefulSetName,
    ),
    env: [
      ...sshClientEnvironment(scope, frontEnd.network, resultName),
      { name: "OPENNEBULA_SETTINGS_DIGEST", value: digest },
    ],
    requests: { cpu: "25m", memory: "32Mi" },
    volumes: [
      ...sshClientVolumes(frontEnd.configuration),
      { name: planMount.name, configMap: { name: plan.metadata.name } },
      ...keys,
    ],
    volumeMounts: [...sshClientMounts, planMount, ...keys.map(keysMount)],
  });
}

/** Seconds for the Job. The start of the front-end and a few seconds for each host come on top of its time-out. */
function deadlineOf({ timeoutSeconds, login, updatesAtOnce }: EnrolmentSettings, hosts: number) {
  const base = timeoutSeconds + 300 + 10 * hosts;
  // Packages take some minutes, and up to ten more where the machine updates itself: on new machines at the same time, and
  // then on all that get a newer version.
  return login ? base + (1 + Math.ceil(hosts / updatesAtOnce)) * (timeoutSeconds + 1200) : base;
}

/** Changes with everything that hypervisors receive. */
function receivedDigest(
  settings: EnrolledSettings,
  { network, credentials, remotes }: EnrolledFrontEnd,
): pulumi.Output<string> {
  const proxy = proxyEnvironment(settings, network);
  return pulumi
    .all([proxy, credentials.monitor?.publicKey ?? "", ...remotes.names])
    .apply((received) => createHash("sha256").update(JSON.stringify(received)).digest("hex"))
    .apply((digest) => digest.slice(0, 16));
}
