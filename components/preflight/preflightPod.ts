import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { outsideMeshes, type Runtime } from "../image";
import {
  after,
  asksForController,
  autonamedMetadata,
  commonLabels,
  createBarePodOrJob,
  noBarePods,
  type Scope,
  withHooks,
} from "../kubernetes";
import { beforeChange, onFailure } from "../validation";
import type { TestPodState } from "./containerState";
import { migratorsViolation } from "./migrators";
import { ageViolation, imagesIn, violationFor, waitForOutcome } from "./podResult";
import { type TestPodSettings, trialSpec } from "./podSpec";
import { createTestJob } from "./preflightJob";
import { searchFor } from "./requiredObjects";

/**
 * Tries in a separate pod what new pods need, before an old one is stopped: the images, and the user's own objects.
 * Returns the scope for everything that needs them: nothing in it changes until the test pod has succeeded, and the image
 * knows the arguments.
 */
export function createTestPod(
  scope: Scope,
  runtime: Runtime,
  settings: TestPodSettings,
  args: object,
): Scope {
  const argumentsOf = {
    "front-end": settings.image.build === undefined ? "image.reference" : "image.build",
    database: "database.bundled.reference",
  };
  // Stays empty with a Job, which fails by itself.
  let tried: TestPodState = {};
  const steps = createBarePodOrJob(scope, (acceptsBarePods) => {
    if (!acceptsBarePods) {
      const job = createTestJob(scope, runtime, settings, args);
      return [job, ...findObjects(scope, job, settings)];
    }
    const pod = createPod(scope, runtime, settings);
    pulumi.all([pod.spec, pod.status]).apply(([spec, status]) => {
      tried = { spec, status };
    });
    return [pod, ...findObjects(scope, pod, settings)];
  });
  const check = beforeChange(`${scope.name}-needs-its-test-pod`, ({ oldInputs, newInputs }) => {
    const images = imagesIn(newInputs);
    const violation =
      violationFor(images, tried, argumentsOf) ??
      ageViolation(images, tried, args) ??
      migratorsViolation(tried, oldInputs, newInputs);
    if (violation !== undefined) throw new Error(violation);
  });
  return withHooks(after(scope, ...steps), check);
}

/**
 * Reads the user's claims and accounts: without its account, a Job waits for its pod in silence. The pod mounts no claim,
 * since a volume may get its node or zone by the first pod that does.
 */
function findObjects(
  { name, namespace, opts }: Scope,
  tester: k8s.core.v1.Pod | k8s.batch.v1.Job,
  { storage, backup, restore }: TestPodSettings,
): pulumi.Resource[] {
  // A preview that doesn't know the tester yet reads nothing: the program may be about to make the object.
  const idOf = (object: pulumi.Input<string>): pulumi.Output<string> =>
    pulumi.all([namespace, object, tester.metadata.uid]).apply(([place, own]) => `${place}/${own}`);
  const claims = Object.entries({
    data: storage,
    datastores: storage.datastores,
    restore: restore?.repository.volume,
  });
  const accounts = Object.entries({ backup, restore });
  return [
    ...claims.flatMap(([part, { existingClaim: claim } = {}]) =>
      claim === undefined
        ? []
        : [k8s.core.v1.PersistentVolumeClaim.get(`${name}-${part}-claim`, idOf(claim), opts)],
    ),
    ...accounts.flatMap(([part, { repository: { s3 } } = { repository: {} }]) =>
      s3?.existingServiceAccount === undefined
        ? []
        : [
            k8s.core.v1.ServiceAccount.get(
              `${name}-${part}-account`,
              idOf(s3.existingServiceAccount),
              opts,
            ),
          ],
    ),
  ];
}

// A changed need makes a new pod, and so does a failed test: its status in the cluster isn't the declared one.
const again: pulumi.CustomResourceOptions = {
  replaceOnChanges: ["spec", "status"],
  transformations: [
    ({ props, opts }) => ({ props: { ...props, status: { phase: "Succeeded" } }, opts }),
  ],
};

/** True if a quota refuses a pod without limits. */
export function asksForLimits(error: string): boolean {
  return /failed quota: .*must specify/.test(error);
}

const bareAdvice = `A cluster policy rejects the preflight pod because it has no controller. Set ${noBarePods}=true to run the preflight check as a Job.`;

const missingLimits =
  'containerLimits: the quota of the namespace takes no container without limits; give some for all that have none, such as { cpu: "2", memory: "2Gi" }.';

function createPod(scope: Scope, runtime: Runtime, settings: TestPodSettings): k8s.core.v1.Pod {
  const metadata = autonamedMetadata(scope, "trial");
  const labels = { ...outsideMeshes, ...commonLabels(scope, "trial") };
  const { startTimeoutSeconds } = settings;
  const annotations = {
    ...scope.annotations,
    ...waitForOutcome,
    "pulumi.com/timeoutSeconds": String(startTimeoutSeconds),
  };
  const spec = trialSpec(scope, runtime, settings, searchFor(settings));
  const { hooks } = scope.opts;
  const { onError = [] } = onFailure(`${scope.name}-tells-of-quota`, ({ errors }) => {
    if (errors.some(asksForLimits)) void pulumi.log.error(missingLimits);
    if (errors.some(asksForController)) void pulumi.log.error(bareAdvice);
  });
  const told = { ...hooks, onError: [...(hooks?.onError ?? []), ...onError] };
  const opts = { ...scope.opts, ...again, hooks: told };
  return new k8s.core.v1.Pod(
    `${scope.name}-trial`,
    { metadata: { ...metadata, labels, annotations }, spec },
    opts,
  );
}
