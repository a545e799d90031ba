import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import {
  buildAutonamedMetadata,
  buildObjectMetadata,
  type ContainerAccess,
  defaultServiceAccount,
  getCommonLabels,
  getUserAnnotations,
  type Scope,
} from "../kubernetes";
import { buildTruncatedName } from "../validation";
import { applyContainerResources } from "./resources";
import { buildBasePodSpec, buildContainerSpec, type Runtime } from "./runtime";

type Affinity = k8s.types.input.core.v1.Affinity;
type CronJobSpec = k8s.types.input.batch.v1.CronJobSpec;
type JobSpec = k8s.types.input.batch.v1.JobSpec;
type PodSpec = k8s.types.input.core.v1.PodSpec;

/** Settings of a Job that runs the front-end image. */
export interface JobArgs extends ContainerAccess {
  /** Entrypoint command that the container runs. */
  readonly role: string;
  /** Overrides the image's entrypoint. `role` is then not passed as an argument. */
  readonly command?: string[];
  /** Value of the pod's component label, which keeps the front-end's Services from selecting the pod. */
  readonly component: string;
  /** The Job's `activeDeadlineSeconds`. */
  readonly deadline: number;
  /** True for a long-running Job. Pulumi waits until its deadline, and a node drain restarts its pod. */
  readonly isLongRunning?: boolean;

  readonly requests: { readonly cpu: string; readonly memory: string };
  /** ServiceAccount of the pod. If omitted, no ServiceAccount token is mounted. */
  readonly account?: pulumi.Input<string>;
  /** Replaces `scheduling.affinity` for this Job. */
  readonly affinity?: pulumi.Input<Affinity>;
}

/** Creates a Job that runs once. The next `up` replaces a failed Job. */
export function createJob(
  scope: Scope,
  resource: string,
  runtime: Runtime,
  job: JobArgs,
): k8s.batch.v1.Job {
  const annotations = {
    ...scope.annotations,
    "pulumi.com/replaceUnready": "true",
    ...(job.isLongRunning === true
      ? { "pulumi.com/timeoutSeconds": String(job.deadline + 30) }
      : {}),
  };
  const metadata = { ...buildAutonamedMetadata(scope, job.component), annotations };
  const spec = buildJobSpec(scope, runtime, job);
  return new k8s.batch.v1.Job(resource, { metadata, spec }, scope.opts);
}

/** Disables Istio's sidecar, which would keep running and prevent the Job from completing. */
export const noSidecarLabels = { "sidecar.istio.io/inject": "false" };

/** Asks the Cluster Autoscaler and Karpenter not to evict a pod that wouldn't be repeated. */
export const noEvictionAnnotations = {
  "cluster-autoscaler.kubernetes.io/safe-to-evict": "false",
  "karpenter.sh/do-not-disrupt": "true",
};

/** Builds the spec of a Job. `podDefaults` are fields of its pod that apply unless `job` sets them. */
export function buildJobSpec(
  scope: Scope,
  runtime: Runtime,
  job: JobArgs,
  podDefaults: Partial<PodSpec> = {},
): JobSpec {
  return {
    // Don't retry the Job: it would fail the same way, and Pulumi reports a failure only after the last retry.
    backoffLimit: 0,
    ...(job.isLongRunning === true ? { podFailurePolicy: drainPolicy } : {}),
    activeDeadlineSeconds: job.deadline,
    template: {
      metadata: {
        labels: { ...noSidecarLabels, ...getCommonLabels(scope, job.component) },
        ...getUserAnnotations({
          annotations: { ...(!job.isLongRunning && noEvictionAnnotations), ...scope.annotations },
        }),
      },
      spec: { ...podDefaults, ...buildJobPodSpec(runtime, job) },
    },
  };
}

/** Returns a Job's name, which is limited to 54 characters because Pulumi appends 9, and the result must fit a label. */
export function getJobName({ name }: Pick<Scope, "name">, suffix: string): string {
  return buildTruncatedName(54, name, suffix);
}

/** Returns a CronJob's name, which is limited to 52 characters because Kubernetes appends 11 for each Job. */
export function getCronJobName({ name }: Pick<Scope, "name">, suffix: string): string {
  return buildTruncatedName(52, name, suffix);
}

/** Settings of a CronJob, which override the defaults of its spec. */
interface CronJobArgs extends Partial<CronJobSpec> {
  readonly schedule: pulumi.Input<string>;
  /** Suffix of the name, which is fixed so that users can run `kubectl create job --from=cronjob/...`. */
  readonly suffix: string;
  /** Name of the Pulumi resource. Default: the full name, even if the CronJob's name is truncated. */
  readonly resource?: string;
}

/** Creates a CronJob whose Jobs never overlap. */
export function createCronJob(
  scope: Scope,
  runtime: Runtime,
  job: JobArgs,
  { schedule, suffix, resource = `${scope.name}-${suffix}`, ...overrides }: CronJobArgs,
): void {
  const metadata = buildObjectMetadata(getCronJobName(scope, suffix), scope, job.component);
  const spec = {
    schedule,
    timeZone: scope.timeZone,
    concurrencyPolicy: "Forbid",
    // A missed run still starts if it is at most 1 hour late.
    startingDeadlineSeconds: 3600,
    successfulJobsHistoryLimit: 1,
    failedJobsHistoryLimit: 3,
    ...overrides,
    jobTemplate: {
      spec: buildJobSpec(scope, runtime, job, { serviceAccountName: defaultServiceAccount }),
    },
  };
  new k8s.batch.v1.CronJob(resource, { metadata, spec }, scope.opts);
}

const drainPolicy = {
  rules: [{ action: "Ignore", onPodConditions: [{ type: "DisruptionTarget", status: "True" }] }],
};

function buildJobPodSpec(
  runtime: Runtime,
  { role, command, env, volumes, volumeMounts, requests, account, affinity }: JobArgs,
): PodSpec {
  return {
    ...buildBasePodSpec(runtime),
    ...(affinity === undefined ? {} : { affinity }),
    ...(account === undefined
      ? { automountServiceAccountToken: false }
      : { serviceAccountName: account }),
    restartPolicy: "Never",
    containers: applyContainerResources(runtime, [
      {
        ...buildContainerSpec(role, runtime),
        ...(command && { command, args: undefined }),
        env,
        resources: { requests },
        volumeMounts,
      },
    ]),
    volumes,
  };
}
