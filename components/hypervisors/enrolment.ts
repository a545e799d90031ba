import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { type KeyRotationSettings, rotates } from "../credentials";
import type { Runtime } from "../image";
import { autonamedMetadata, lookupOptions, type Scope } from "../kubernetes";
import { type ExposeSettings, isExternal } from "../network";
import { auto, isDeferred, mapInput } from "../validation";
import {
  createEnrolmentJob,
  type EnrolledFrontEnd,
  type EnrolledSettings,
  enrolmentComponent,
  enrolmentPlan,
} from "./enrolmentJob";
import { type RecoverySettings, recoveryWarnings } from "./fencing/settings";
import { createFormerKeysVolume, createLoginVolume, createPatchCronJob } from "./hostLogin";
import { enrolCommand } from "./hostScript";
import type { HypervisorSettings } from "./hypervisors";
import {
  attemptOf,
  hostsThat,
  type HypervisorState,
  type Result,
  statesOf,
} from "./hypervisorStates";

/** The settings that decide whether hypervisors have anything to receive. */
interface ReceivedSettings extends EnrolledSettings {
  readonly expose: ExposeSettings;
  readonly monitorAddress?: pulumi.Input<string>;
  readonly encryptMonitoring: boolean;
  readonly remotes: readonly object[];
  readonly keyRotation: KeyRotationSettings;
  readonly recovery?: RecoverySettings;
}

/**
 * True if hypervisors have to receive something after the front-end is up. Hypervisors outside the cluster do, whenever
 * they can reach it: its addresses and keys, and that a proxy is switched off.
 */
function needsEnrolment(settings: ReceivedSettings): boolean {
  const { hypervisors, expose, monitorAddress, tproxy } = settings;
  return (
    hypervisors !== undefined ||
    isExternal(expose) ||
    (monitorAddress !== undefined && monitorAddress !== auto) ||
    tproxy.enabled ||
    settings.encryptMonitoring ||
    settings.remotes.length > 0 ||
    rotates(settings.keyRotation)
  );
}

/** Enrols the hypervisors by a Job, and returns the state of each in OpenNebula. */
export function enrolHypervisors(
  scope: Scope,
  runtime: Runtime,
  settings: ReceivedSettings,
  frontEnd: EnrolledFrontEnd,
): pulumi.Output<HypervisorState[]> {
  if (!needsEnrolment(settings)) return pulumi.output([]);
  warnOfDeferredHosts(settings);
  const { name, opts } = scope;
  const metadata = autonamedMetadata(scope, enrolmentComponent);
  const data = { "hypervisors.json": enrolmentPlan(settings, frontEnd) };
  const plan = new k8s.core.v1.ConfigMap(`${name}-hypervisors`, { metadata, data }, opts);
  const result = new k8s.core.v1.ConfigMap(`${name}-hypervisors-result`, { metadata }, opts);
  const { login } = settings.enrolment;
  const volume = login && createLoginVolume(scope, enrolmentComponent, login);
  const former = frontEnd.credentials.formerSshKeys;
  const keys = [
    ...(volume ? [volume] : []),
    ...(former.length > 0 ? [createFormerKeysVolume(scope, enrolmentComponent, former)] : []),
  ];
  const objects = { plan, result, attempt: lastAttempt(scope, result), keys };
  const job = createEnrolmentJob(scope, runtime, settings, frontEnd, objects);
  if (login && volume) {
    createPatchCronJob(scope, runtime, frontEnd, enrolmentComponent, { user: login.user, volume });
  }
  const written = readResult(scope, result, job);
  const command = enrolCommand(frontEnd.network, frontEnd.credentials);
  reportAbsent(pulumi.all([written, command]));
  return settings.hypervisors === undefined ? pulumi.output([]) : written.apply(statesOf);
}

// The constructor can only warn about a plain list.
function warnOfDeferredHosts({ recovery, hypervisors }: ReceivedSettings): void {
  if (hypervisors === undefined || !isDeferred(hypervisors)) return;
  mapInput<readonly HypervisorSettings[], undefined>(hypervisors, (known) => {
    const warnings = recoveryWarnings({ recovery, hypervisors: known });
    for (const warning of warnings) void pulumi.log.warn(warning);
  });
}

// Number of attempts after the last `up`. While hosts wait or miss something, each `up` begins another Job.
function lastAttempt(scope: Scope, result: k8s.core.v1.ConfigMap): pulumi.Output<number> {
  const name = `${scope.name}-hypervisors-last`;
  return k8s.core.v1.ConfigMap.get(name, result.id, lookupOptions(scope)).data.apply(attemptOf);
}

function reportAbsent(known: pulumi.Output<[Result, string]>): void {
  known.apply(([data, command]) => {
    if (pulumi.runtime.isDryRun()) return;
    const waiting = hostsThat(data, "waiting").map(({ name }) => name);
    if (waiting.length > 0) {
      void pulumi.log.warn(
        `${waiting.join(", ")}: waiting to be enrolled. Run the output \`prepareCommand\` there as root, which installs what is missing, and \`up\` once more. With opennebula-node-kvm installed, this line is enough:\n${command}`,
      );
    }
    const missed = hostsThat(data, "missed").map(({ name, error = "" }) => `${name}: ${error}`);
    if (missed.length > 0) {
      void pulumi.log.warn(
        `${missed.join("\n")}\nThey get what they miss within minutes of being back, and a newer version by the next \`up\`.`,
      );
    }
  });
}

// The Job's uid is part of the id, so that the result is read when the Job is done: a preview that doesn't know the uid
// reads nothing.
function readResult(
  scope: Scope,
  result: k8s.core.v1.ConfigMap,
  job: k8s.batch.v1.Job,
): pulumi.Output<Result> {
  const id = pulumi.all([result.id, job.metadata.uid]).apply(([resultId]) => resultId);
  return k8s.core.v1.ConfigMap.get(`${scope.name}-hypervisor-states`, id, lookupOptions(scope))
    .data;
}
