import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import {
  buildAutonamedMetadata,
  createBarePodOrJob,
  getCommonLabels,
  isBarePodRejection,
  noBarePodsVariable,
  type Scope,
  withDependencies,
  withHooks,
} from "../kubernetes";
import { getPodAnnotations, type PodPart } from "../pod";
import { GuardError } from "../util";
import { beforeChange, mergeHooks, onFailure } from "../validation";
import { noEvictionAnnotations, noSidecarLabels, type Runtime } from "../workload";
import { buildConfigurationCheck } from "./configuration";
import { describeOtherVersion } from "./imageVersion";
import { createPreflightJob } from "./job";
import {
  findContainerFailure,
  findMigratorsFailure,
  findSidecarFailure,
  listReportedWarnings,
  type PreflightPodState,
  waitForOutcome,
} from "./outcome";
import {
  buildPreflightPodSpec,
  type PreflightPodSettings,
  buildObjectCheck,
  type ObjectCheck,
  preflightComponent,
} from "./podSpec";

/** What the preflight tests besides the resolved settings. */
interface Subject {
  /** The parts of the front-end's pod that configure it. */
  readonly parts: readonly PodPart[];
  /** Hooks that run before the preflight pod starts. */
  readonly hooks: pulumi.ResourceHookBinding;
}

/**
 * Runs a preflight pod that verifies the images, the configuration and user-supplied objects before any running pod is
 * stopped. Returns a scope whose resources change only if it succeeded.
 */
export function createPreflight(
  scope: Scope,
  runtime: Runtime,
  settings: PreflightPodSettings,
  { parts, hooks }: Subject,
): Scope {
  const configuration = buildConfigurationCheck(settings, parts);
  const objectCheck = buildObjectCheck(settings, runtime, configuration);
  const annotations = { ...noEvictionAnnotations, ...getPodAnnotations(scope, parts) };
  const ownScope = withHooks(scope, hooks);
  const inputPaths = {
    "front-end": settings.image.build === undefined ? "image.reference" : "image.build",
    database: "database.bundled.reference",
  };
  // The preflight pod's result. It stays empty if a Job runs the check, because a failed Job fails the update by
  // itself.
  let result: PreflightPodState = {};
  const steps = createBarePodOrJob(scope, (acceptsBarePods) => {
    if (!acceptsBarePods) {
      const job = createPreflightJob(ownScope, runtime, settings, objectCheck, annotations);
      return [job, ...readExistingObjects(scope, job, settings)];
    }
    const pod = createPod({ ...ownScope, annotations }, runtime, settings, objectCheck);
    pulumi.all([pod.spec, pod.status]).apply(([spec, status]) => {
      result = { spec, status };
      for (const warning of listReportedWarnings(result)) {
        void pulumi.log.warn(warning, scope.opts.parent);
      }
    });
    return [pod, ...readExistingObjects(scope, pod, settings)];
  });
  const check = beforeChange(`${scope.name}-needs-its-test-pod`, ({ oldInputs, newInputs }) => {
    const violation =
      findContainerFailure(result, inputPaths, (image) =>
        describeOtherVersion(image, scope.version, runtime.roles),
      ) ??
      findSidecarFailure(result) ??
      findMigratorsFailure(result, oldInputs, newInputs);
    if (violation !== undefined) throw new GuardError("PreflightFailed", violation);
  });
  return withHooks(withDependencies(scope, ...steps), check);
}

/**
 * Reads the user-supplied PVCs and ServiceAccounts, because a Job without its ServiceAccount hangs without an error. The
 * preflight pod doesn't mount these PVCs: the first pod that mounts a volume may determine its node or zone.
 */
function readExistingObjects(
  { name, namespace, opts }: Scope,
  preflight: k8s.core.v1.Pod | k8s.batch.v1.Job,
  { storage, backup, restore }: PreflightPodSettings,
): pulumi.Resource[] {
  // Depend on the preflight UID, so that a preview doesn't read objects that the program may be about to create.
  const getId = (object: pulumi.Input<string>): pulumi.Output<string> =>
    pulumi.all([namespace, object, preflight.metadata.uid]).apply((id) => `${id[0]}/${id[1]}`);
  const { PersistentVolumeClaim, ServiceAccount } = k8s.core.v1;
  // The component creates its own backup PVC after the preflight.
  const source = restore?.usesBackupRepository === true ? backup : restore;
  const objects = [
    ["data-claim", PersistentVolumeClaim, storage.existingClaim],
    ["datastores-claim", PersistentVolumeClaim, storage.datastores?.existingClaim],
    ["restore-claim", PersistentVolumeClaim, source?.repository.volume?.existingClaim],
    ["backup-account", ServiceAccount, backup?.repository.s3?.existingServiceAccount],
    ["restore-account", ServiceAccount, restore?.repository.s3?.existingServiceAccount],
  ] as const;
  return objects.flatMap(([suffix, type, object]) =>
    object === undefined ? [] : [type.get(`${name}-${suffix}`, getId(object), opts)],
  );
}

// Options that rerun the preflight pod if its spec changes, or if its last run didn't reach the phase "Succeeded".
const rerunOptions: pulumi.CustomResourceOptions = {
  replaceOnChanges: ["spec", "status"],
  transformations: [
    ({ props, opts }) => ({ props: { ...props, status: { phase: "Succeeded" } }, opts }),
  ],
};

/** Returns true if an error reports that a ResourceQuota rejected a pod without limits. */
export function isMissingLimitsError(error: string): boolean {
  return /failed quota: .*must specify/.test(error);
}

const barePodHint = `A cluster policy rejects the preflight pod because it has no controller. Set ${noBarePodsVariable}=true to run the preflight check as a Job.`;

const missingLimitsHint =
  'containerLimits: the namespace\'s ResourceQuota rejects containers without limits. Set default limits, such as { cpu: "2", memory: "2Gi" }.';

function createPod(
  scope: Scope,
  runtime: Runtime,
  settings: PreflightPodSettings,
  check: ObjectCheck,
): k8s.core.v1.Pod {
  const metadata = buildAutonamedMetadata(scope, preflightComponent);
  const labels = { ...noSidecarLabels, ...getCommonLabels(scope, preflightComponent) };
  const { startTimeoutSeconds } = settings;
  const annotations = {
    ...scope.annotations,
    ...waitForOutcome,
    "pulumi.com/timeoutSeconds": String(startTimeoutSeconds),
  };
  const spec = buildPreflightPodSpec(scope, runtime, settings, check);
  const explain = onFailure(`${scope.name}-tells-of-quota`, ({ errors }) => {
    if (errors.some(isMissingLimitsError)) void pulumi.log.error(missingLimitsHint);
    if (errors.some(isBarePodRejection)) void pulumi.log.error(barePodHint);
  });
  const opts = { ...scope.opts, ...rerunOptions, hooks: mergeHooks(scope.opts.hooks, explain) };
  const args = { metadata: { ...metadata, labels, annotations }, spec };
  return new k8s.core.v1.Pod(`${scope.name}-trial`, args, opts);
}
