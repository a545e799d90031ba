import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { buildAutonamedMetadata, getCommonLabels, type Scope } from "../kubernetes";
import { mergeHooks, onFailure } from "../validation";
import { noSidecarLabels, type Runtime } from "../workload";
import { describeOtherVersion, otherVersionToken } from "./imageVersion";
import { noPodStopped } from "./outcome";
import {
  type PreflightPodSettings,
  buildPreflightPodSpec,
  preflightComponent,
  type ObjectCheck,
} from "./podSpec";

/**
 * Runs the preflight check as a Job, for clusters that reject bare pods. Elsewhere a pod is preferable: Pulumi sees
 * only whether a Job finishes, so the CLI's `up` has to abort a Job whose image can't be pulled.
 */
export function createPreflightJob(
  scope: Scope,
  runtime: Runtime,
  settings: PreflightPodSettings,
  check: ObjectCheck,
  podAnnotations: Scope["annotations"],
): k8s.batch.v1.Job {
  const spec = buildPreflightPodSpec(scope, runtime, settings, check);
  const seconds = settings.startTimeoutSeconds;
  const annotations = {
    ...scope.annotations,
    "pulumi.com/replaceUnready": "true",
    "pulumi.com/timeoutSeconds": String(seconds + 90),
  };
  const labels = { ...noSidecarLabels, ...getCommonLabels(scope, preflightComponent) };
  const template = { metadata: { labels, annotations: podAnnotations }, spec };
  const metadata = { ...buildAutonamedMetadata(scope, preflightComponent), annotations };
  const jobSpec = { backoffLimit: 0, activeDeadlineSeconds: seconds + 60, template };
  const opts = { ...scope.opts, hooks: createFailureHooks(scope, runtime, check) };
  return new k8s.batch.v1.Job(`${scope.name}-trial`, { metadata, spec: jobSpec }, opts);
}

/** Returns hooks that log why the check failed. The provider's error buries the reason behind the Job's state. */
function createFailureHooks(
  { name, version, opts: { hooks } }: Scope,
  { image, roles }: Runtime,
  { sidecars = [] }: Pick<ObjectCheck, "sidecars">,
) {
  const otherImages =
    sidecars.length === 0 ? undefined : "pod.sidecars or database.bundled.reference";
  let reference = "";
  image.apply((resolved) => {
    reference = resolved;
  });
  const explain = onFailure(`${name}-tells-why-its-test-failed`, ({ errors }) => {
    const reason = errors.some((error) => error.includes(`] ${otherVersionToken}`))
      ? `${describeOtherVersion(reference, version, roles)} ${noPodStopped}`
      : findJobFailureReason(errors, reference, otherImages);
    if (reason !== undefined) void pulumi.log.error(reason);
  });
  return mergeHooks(hooks, explain);
}

const containerError =
  /\[Pod [^\]]+\]: (?:containers with unready status: \[[^\]]*\])?\[(\w+)\] ([^\n]+)/g;

/** Extracts the reason of a container's failure from the provider's errors. Returns undefined if there is none. */
export function findJobFailureReason(
  errors: readonly string[],
  image: string,
  otherImages = "database.bundled.reference",
): string | undefined {
  const matches = [...errors.join("\n").matchAll(containerError)];
  const [, state, text = ""] =
    matches.find(([, reason]) => reason !== "ContainerStatusUnknown") ?? [];
  if (state === undefined) return undefined;
  // Pass our own error messages on unchanged. They are recognized by the input path with which they start.
  const isComplete = /^(tls\.certificateSecret|packageLogin|remotes|configFiles|preflight): /.test(
    text,
  );
  if (isComplete) return `${text.trim()} ${noPodStopped}`;
  const property = text.includes(image) ? "image" : otherImages;
  return `${property}: the image can't run in this cluster: ${text.trim().replace(/\.$/, "")}. ${noPodStopped}`;
}
