import type * as k8s from "@pulumi/kubernetes";
import {
  buildAutonamedMetadata,
  buildMemoryVolume,
  buildRule,
  createServiceAccount,
  type Scope,
  tmpMount,
} from "../kubernetes";
import { getStartedMarkerAccess } from "../storage";
import { mergeHooks } from "../validation";
import { createJob, type Runtime } from "../workload";
import { type DrainSettings, getRolloutDrainSeconds } from "./drain";
import { createDrainProgress } from "./drainProgress";
import type { FrontEnd } from "./statefulset";

/** Component label of the Job that waits for the pods. It keeps the Job's pod out of the Services' selectors. */
export const startComponent = "start";

// Time for pulling the Job's image, on top of the timeout that the Job enforces itself.
const pullSeconds = 120;

/** Creates the Job that waits for the pods to become ready. If it fails, its log reports why a pod stopped. */
export function createStartJob(
  scope: Scope,
  runtime: Runtime,
  { rollout, rolloutGuard }: FrontEnd,
  settings: DrainSettings & { readonly startTimeoutSeconds: number },
): k8s.batch.v1.Job {
  const { name, namespace } = scope;
  const resource = `${name}-start`;
  const metadata = buildAutonamedMetadata(scope, startComponent);
  const marker = getStartedMarkerAccess(name);
  const { startTimeoutSeconds } = settings;
  const deadline = startTimeoutSeconds + getRolloutDrainSeconds(settings) + pullSeconds;
  const progress = createDrainProgress(scope, deadline);
  const hooks = mergeHooks(scope.opts.hooks, rolloutGuard?.startHooks, progress.hooks);
  const job = createJob({ ...scope, opts: { ...scope.opts, hooks } }, resource, runtime, {
    role: "start",
    component: startComponent,
    deadline,
    isLongRunning: true,
    // Pod and event names aren't known in advance, so `list` can't be restricted by name.
    account: createServiceAccount(scope, resource, metadata, [
      buildRule("statefulsets.apps", ["get"], name),
      { apiGroups: [""], resources: ["pods", "events"], verbs: ["list"] },
      marker.rule,
    ]),
    env: [
      { name: "OPENNEBULA_NAMESPACE", value: namespace },
      { name: "OPENNEBULA_STATEFULSET", value: name },
      { name: "OPENNEBULA_START_SECONDS", value: String(startTimeoutSeconds) },
      marker.variable,
      // A Job runs only once, so pass the rollout's digest: a new rollout replaces the Job, which then waits again.
      { name: "OPENNEBULA_ROLLOUT", value: rollout },
    ],
    requests: { cpu: "25m", memory: "32Mi" },
    volumes: [buildMemoryVolume(tmpMount.name)],
    volumeMounts: [tmpMount],
  });
  job.metadata.uid.apply(progress.stop);
  job.metadata.uid.apply(() => rolloutGuard?.afterStart?.());
  return job;
}
