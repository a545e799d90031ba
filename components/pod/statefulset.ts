import { createHash } from "node:crypto";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import {
  getUserAnnotations,
  resolveClaimTemplates,
  getCommonLabels,
  getHeadlessName,
  getObjectAnnotations,
  buildObjectMetadata,
  buildStopTimeouts,
  omitIfEmpty,
  type Scope,
  getSelectorLabels,
  waitForExistence,
} from "../kubernetes";
import { mergeHooks } from "../validation";
import type { DrainSettings } from "./drain";
import { getPodAnnotations, mergeDisjoint, type PodPart, type RolloutGuard } from "./parts";
import { type PodCore, type PodSettings, buildFrontEndPodSpec } from "./podSpec";

const claimOptions: pulumi.CustomResourceOptions = {
  // `volumeClaimTemplates` is immutable. The PVCs are expanded directly, and the template applies only to new ones.
  ignoreChanges: ["spec.volumeClaimTemplates"],
  // Replace the StatefulSet when switching to `existingClaim`, or its old claim template would override that volume.
  replaceOnChanges: ["spec.template.spec.volumes[0].persistentVolumeClaim.claimName"],
  deleteBeforeReplace: true,
};

/** The front-end's StatefulSet, and a digest that changes with each rollout of its pods. */
export interface FrontEnd {
  readonly statefulSet: k8s.apps.v1.StatefulSet;
  /** A digest that changes whenever the pods restart. */
  readonly rollout: pulumi.Output<string>;
  readonly rolloutGuard?: RolloutGuard | undefined;
}

/** Creates the front-end's StatefulSet from the core and the features' pod parts. */
export function createStatefulSet(
  scope: Scope,
  core: PodCore,
  settings: PodSettings & DrainSettings,
  parts: readonly PodPart[],
  ownAnnotations: Readonly<Record<string, string>>,
): FrontEnd {
  const { name } = scope;
  const { replicas } = settings;
  const labels = mergeDisjoint(getCommonLabels(scope), ...parts.map((part) => part.labels ?? {}));
  const template = {
    metadata: { labels, ...getUserAnnotations({ annotations: getPodAnnotations(scope, parts) }) },
    spec: buildFrontEndPodSpec(core, settings, parts),
  };
  const spec = {
    replicas,
    serviceName: getHeadlessName(name),
    podManagementPolicy: "Parallel",
    selector: { matchLabels: getSelectorLabels(scope) },
    template,
    volumeClaimTemplates: resolveClaimTemplates(scope, omitIfEmpty(core.volumes.claimTemplates)),
  };
  // The start Job waits for the pods instead, because Pulumi would wait 10 minutes for a pod that can't start.
  const annotations = { ...getObjectAnnotations(scope), ...ownAnnotations, ...waitForExistence };
  const metadata = { ...buildObjectMetadata(name, scope), annotations };
  const rolloutGuard = parts.find((part) => part.rolloutGuard !== undefined)?.rolloutGuard;
  // Run the rollout hook last, because it may pause the rollout, and an earlier hook may still reject the update.
  const hooks = mergeHooks(scope.opts.hooks, rolloutGuard?.statefulSetHooks);
  const customTimeouts = buildStopTimeouts(settings.drainTimeoutSeconds);
  const opts = { ...scope.opts, ...claimOptions, customTimeouts, hooks };
  const statefulSet = new k8s.apps.v1.StatefulSet(name, { metadata, spec }, opts);
  // Hashes the outputs rather than the inputs, because `transforms` may change the StatefulSet.
  const { spec: deployed, metadata: liveMetadata } = statefulSet;
  const rollout = pulumi
    .all([deployed.replicas, deployed.template, liveMetadata.uid])
    .apply(hashCanonical);
  return { statefulSet, rollout, rolloutGuard };
}

/** Returns a stable hash. The engine returns fields in any order, and includes null fields only sometimes. */
export function hashCanonical(deployed: unknown): string {
  const json = JSON.stringify(deployed, sortFields);
  return createHash("sha256").update(json).digest("hex").slice(0, 16);
}

function sortFields(_key: string, value: unknown): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  const entries = Object.entries(value).filter(
    ([, field]) => field !== null && field !== undefined,
  );
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)));
}
