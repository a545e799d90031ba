import { isDeepStrictEqual } from "node:util";
import type { StepEventMetadata } from "@pulumi/pulumi/automation";
import { toObjectRef, type KubeApi } from "../../lib/kubernetes/client";
import type { KubeObject } from "../../lib/kubernetes/kinds";
import type { ExecOptions } from "../../lib/pulumi/cli/runner";
import type { CommandContext } from "../../lib/pulumi/commandContext";
import type { DesiredState } from "../../lib/pulumi/desiredState";
import { readUnfinished, readRestarts } from "../../lib/pulumi/state/history";
import { isObject, type Json } from "../../lib/util/json";
import { withTimeoutFallback } from "../../lib/util/timeouts";
import { readProject } from "../../lib/yaml/project";
import type { UpContext } from "./context";
import { getPreviewArgs } from "./options";
import { type UpdatePlan, buildUpdatePlan } from "./plan";
import { EngineEventCollector } from "./progress/events";
import { needsPassphrase, runWithProgress } from "./progress/progress";
import { canPrompt, promptSecret } from "./prompts";
import { listUnboundPvcs } from "./unboundPvcs";

type PreviewContext = Pick<UpContext, "upOptions" | "backend" | "printed" | "cluster">;

export interface PreviewResult {
  /** Pulumi's exit code. */
  readonly code: number;
  readonly plan: UpdatePlan;
  /** The desired state according to the preview. Undefined if the program must be evaluated offline to get it. */
  readonly desired: DesiredState | undefined;
  /** The options that Pulumi ran with, including the passphrase if the user entered one. */
  readonly execOptions: ExecOptions;
}

/** Runs `pulumi preview` and builds the plan. Prompts for the passphrase and retries if Pulumi needs one. */
export async function previewUpdate(
  upContext: PreviewContext,
  context: CommandContext,
): Promise<PreviewResult> {
  const { stack, execOptions } = upContext.backend;
  const first = await previewOnce(upContext, execOptions, context);
  if (!first.isLocked || !canPrompt()) return first;
  const passphrase = await promptSecret(`Passphrase for stack "${stack}": `);
  if (passphrase === undefined) return first;
  const env = { ...execOptions.env, PULUMI_CONFIG_PASSPHRASE: passphrase };
  return previewOnce(upContext, { ...execOptions, env }, context);
}

async function previewOnce(
  { upOptions, backend, printed, cluster }: PreviewContext,
  execOptions: ExecOptions,
  context: CommandContext,
): Promise<PreviewResult & { readonly isLocked: boolean }> {
  const { command, options } = upOptions;
  const events = new EngineEventCollector();
  const flags = command === "preview" ? options : getPreviewArgs(options);
  const args = ["preview", "--stack", backend.stack, ...flags];
  const display = upOptions.display === "details" ? "details" : "summary";
  const heading = "Previewing changes";
  const run = { args, execOptions, display, heading, printed, isUpdate: false } as const;
  const result = await runWithProgress(run, events, context);
  const desired = getDesiredStateFromPreview(events);
  if (cluster && !events.isRefreshed && events.outputs.length === 0) {
    const isNoOp = await withTimeoutFallback(areStepsNoOps(cluster.api, events.steps), 5, false);
    if (isNoOp) events.steps.length = 0;
  }
  const isUnchanged = events.steps.every(({ op }) => op === "same" || op === "read");
  const unlocked = backend.withExecOptions(execOptions);
  const [unfinished, restarts] = isUnchanged
    ? []
    : await Promise.all([readUnfinished(unlocked), readRestarts(unlocked)]);
  const unbound = cluster && withTimeoutFallback(listUnboundPvcs(cluster.api, events.steps), 5, []);
  const clusterFacts = { restarts, unusedClaims: await unbound };
  const project = readProject(execOptions.cwd).name;
  const plan = buildUpdatePlan(project, backend.stack, events, unfinished, clusterFacts);
  return { code: result.code, plan, desired, execOptions, isLocked: needsPassphrase(result) };
}

/**
 * Derives the desired state from the engine's preview, which saves evaluating the program again. Returns undefined if
 * the program builds images, because the events don't include the build directory.
 */
function getDesiredStateFromPreview(events: EngineEventCollector): DesiredState | undefined {
  const desired = events.steps.flatMap((step) => (step.op === "read" ? [] : (step.new ?? [])));
  if (desired.some(({ type }) => /^docker(-build)?:/.test(type))) return undefined;
  // Deduplicate by URN: a replacement has several steps.
  const objects = new Map(desired.map((resource) => [resource.urn, resource]));
  const resources = [...objects.values()]
    .filter(({ type }) => type.startsWith("kubernetes:") && !type.endsWith("Patch"))
    .map(({ type, urn, inputs }) => ({
      type,
      urn,
      existing: false,
      isUnnamed: false,
      ignored: [],
      name: urn.split("::").at(-1) ?? "",
      object: inputs,
    }));
  return { provider: {}, resources, images: [] };
}

/**
 * Returns true if the steps would only write values that the cluster already has. Right after a change, the provider
 * sometimes records an object's previous state, and then plans to write the object again.
 */
export async function areStepsNoOps(
  api: Pick<KubeApi, "find">,
  steps: readonly StepEventMetadata[],
): Promise<boolean> {
  const changing = steps.filter(({ op }) => op !== "same" && op !== "read");
  if (changing.length === 0 || !changing.every(hasUnchangedInputs)) return false;
  const results = changing.map(async ({ new: state }) => {
    const desired: KubeObject = state?.inputs ?? {};
    return containsAll(await api.find(toObjectRef(desired)), desired);
  });
  return (await Promise.all(results)).every(Boolean);
}

function hasUnchangedInputs({ op, type, old, new: state }: StepEventMetadata): boolean {
  const isKubernetesObject = type.startsWith("kubernetes:") && state !== undefined;
  return op === "update" && isKubernetesObject && isDeepStrictEqual(old?.inputs, state.inputs);
}

/** Returns true if `live` has every field of `desired`, with the same value. */
function containsAll(live: Json | undefined, desired: Json): boolean {
  if (Array.isArray(desired)) {
    const items = Array.isArray(live) ? live : [];
    return (
      items.length === desired.length &&
      desired.every((item, index) => containsAll(items[index], item))
    );
  }
  if (!isObject(desired)) return live === desired;
  return (
    isObject(live) &&
    Object.entries(desired).every(([name, value]) => containsAll(live[name], value))
  );
}
