import { setTimeout } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { connectToNamespace, type Scope } from "../kubernetes";
import { getRolloutDrainSeconds, type RolloutGuard } from "../pod";
import { getErrorMessage, getValue, GuardError } from "../util";
import {
  beforeCreate,
  beforeUpdate,
  type HookInputs,
  isSameAt,
  mergeHooks,
  onFailure,
} from "../validation";
import { describeOutage } from "./availability";
import { describeCriticalDomains } from "./quorum";
import { buildRejection, planRollout, RolloutSupervisor } from "./rollout";
import { LiveStatefulSet } from "./statefulSet";

/** Settings of the rollout guard. */
export interface RolloutSettings {
  readonly replicas: number;
  readonly startTimeoutSeconds: number;
  readonly drainTimeoutSeconds: number;
}

/**
 * Creates the hooks that keep an update from costing quorum. A single replica has them too, because the update may
 * scale the StatefulSet down from several.
 */
export function createRolloutGuard(scope: Scope, settings: RolloutSettings): RolloutGuard {
  const statefulSetHooks = beforeUpdate(`${scope.name}-keeps-quorum`, async (inputs) => {
    if (!restartsPods(inputs)) return;
    const statefulSet = await connect(scope);
    const warning = statefulSet && (await guardRestart(statefulSet, inputs, settings.replicas));
    if (warning !== undefined) await pulumi.log.warn(warning);
  });
  if (settings.replicas === 1) return { statefulSetHooks };
  const seconds = settings.startTimeoutSeconds + getRolloutDrainSeconds(settings);
  const failed = new AbortController();
  const startHooks = mergeHooks(
    beforeCreate(`${scope.name}-supervises-rollout`, async () => {
      const statefulSet = pulumi.runtime.isDryRun() ? undefined : await connect(scope);
      // Repair unavailable replicas in the background. Only the Job that waits for the pods can fail the update.
      if (statefulSet) void supervise(statefulSet, seconds, failed.signal);
    }),
    onFailure(`${scope.name}-stops-supervising`, () => {
      failed.abort();
    }),
  );
  return { statefulSetHooks, startHooks, afterStart: () => warnAboutAvailability(scope) };
}

/** Rejects a restart that could cost quorum, or pauses the rollout for a repair and returns a warning. */
export async function guardRestart(
  statefulSet: Pick<LiveStatefulSet, "read" | "pause" | "resume">,
  inputs: HookInputs,
  replicas: number,
): Promise<string | undefined> {
  const state = await statefulSet.read();
  if (state === undefined || state.mode === "manual") return undefined;
  const plan = planRollout(state.replicas, {
    replicas,
    mayAffectScheduling: mayAffectScheduling(inputs),
  });
  if (plan.action === "reject") throw new GuardError("QuorumAtRisk", plan.message);
  const isPreview = pulumi.runtime.isDryRun();
  if (plan.action === "roll") {
    // When scaling down to one replica, resume a paused rollout here, because nothing else would resume it.
    if (state.mode === "paused" && replicas === 1 && !isPreview) await statefulSet.resume();
    return undefined;
  }
  // The rollout can't be paused if a transform sets `updateStrategy`, because the update would overwrite the pause.
  if (typeof getValue(inputs.newInputs, "spec", "updateStrategy", "type") === "string") {
    throw new GuardError("QuorumAtRisk", buildRejection(state.replicas).message);
  }
  if (!isPreview) await statefulSet.pause();
  return plan.message;
}

async function connect(scope: Scope): Promise<LiveStatefulSet | undefined> {
  const live = await connectToNamespace(scope);
  return live && new LiveStatefulSet(live.cluster, scope.name, live.namespace);
}

/** Returns true if the pod template changes, or may change once its unknown values are resolved. */
function restartsPods({ oldInputs, newInputs }: HookInputs): boolean {
  return isSameAt(["spec", "template"], oldInputs, newInputs) !== true;
}

const schedulingFields = [
  "nodeSelector",
  "affinity",
  "tolerations",
  "priorityClassName",
  "topologySpreadConstraints",
];

function mayAffectScheduling({ oldInputs, newInputs }: HookInputs): boolean {
  const [before, after] = [oldInputs, newInputs].map((inputs) =>
    getValue(inputs, "spec", "template", "spec"),
  );
  return (
    schedulingFields.some((field) => isSameAt([field], before, after) !== true) ||
    isSameAt([], listDemands(before), listDemands(after)) !== true
  );
}

/** Lists the resources and PVCs that a pod needs from its node. */
function listDemands(podSpec: unknown): unknown[] {
  const fields = {
    initContainers: "resources",
    containers: "resources",
    volumes: "persistentVolumeClaim",
  };
  return Object.entries(fields).flatMap(([list, field]) => {
    const items = getValue(podSpec, list);
    return Array.isArray(items) ? items.flatMap((item) => getValue(item, field) ?? []) : [items];
  });
}

async function supervise(
  statefulSet: LiveStatefulSet,
  seconds: number,
  signal: AbortSignal,
): Promise<void> {
  const reported = new Set<string>();
  const report = (message: string): void => {
    if (!reported.has(message)) void pulumi.log.warn(message);
    reported.add(message);
  };
  const supervisor = new RolloutSupervisor(statefulSet, report);
  const getSeconds = (): number => performance.now() / 1000;
  const deadline = getSeconds() + seconds;
  while (!signal.aborted && getSeconds() < deadline) {
    try {
      if (await supervisor.step(getSeconds())) return;
    } catch (error) {
      report(`Failed to supervise the rollout, retrying: ${getErrorMessage(error)}`);
    }
    await setTimeout(2000, undefined, { ref: false });
  }
}

/** Warns about unavailable replicas, and about nodes whose failure would stop the API. */
async function warnAboutAvailability(scope: Scope): Promise<void> {
  let warnings: string[];
  try {
    const { replicas = [] } = (await (await connect(scope))?.read()) ?? {};
    const outages = replicas.flatMap((replica) => describeOutage(replica) ?? []);
    warnings = [...outages, ...describeCriticalDomains(replicas)];
  } catch (error) {
    warnings = [`Failed to check the replicas of ${scope.name}: ${getErrorMessage(error)}`];
  }
  for (const warning of warnings) await pulumi.log.warn(warning, scope.opts.parent);
}
