import type { ExecOptions } from "../../../lib/pulumi/cli/runner";
import type { CommandContext } from "../../../lib/pulumi/commandContext";
import type { DesiredState } from "../../../lib/pulumi/desiredState";
import { readUnfinished, readRestarts } from "../../../lib/pulumi/state/stackTags";
import { withTimeoutFallback } from "../../../lib/util/async";
import { readProject } from "../../../lib/yaml/projectFile";
import type { UpContext } from "../context";
import { EngineEventCollector } from "../progress/engineEvents";
import { needsPassphrase, runWithProgress } from "../progress/runWithProgress";
import { getPreviewArgs } from "../pulumiFlags";
import { listUnboundPvcs } from "../unboundPvcs";
import { canPrompt, promptSecret } from "./confirm";
import { getDesiredStateFromPreview } from "./desiredFromPreview";
import { areStepsNoOps } from "./noOpSteps";
import { type UpdatePlan, buildUpdatePlan } from "./plan";

export interface PreviewResult {
  /** Pulumi's exit code. */
  readonly code: number;
  readonly plan: UpdatePlan;
  /** Undefined if the desired state requires an offline evaluation. */
  readonly desired: DesiredState | undefined;
  /** The options that Pulumi ran with, including the passphrase if the user entered one. */
  readonly execOptions: ExecOptions;
}

/** Runs `pulumi preview` and builds the plan. Prompts for the passphrase and retries if Pulumi needs one. */
export async function previewUpdate(
  {
    upOptions,
    backend,
    printed,
    cluster,
  }: Pick<UpContext, "upOptions" | "backend" | "printed" | "cluster">,
  context: CommandContext,
): Promise<PreviewResult> {
  const { stack } = backend;
  const run = async (
    execOptions: ExecOptions,
  ): Promise<PreviewResult & { readonly isLocked: boolean }> => {
    const events = new EngineEventCollector();
    const options =
      upOptions.command === "preview" ? upOptions.options : getPreviewArgs(upOptions.options);
    const args = ["preview", "--stack", stack, ...options];
    const display = upOptions.display === "details" ? "details" : "summary";
    const heading = "Previewing changes";
    const run_ = {
      args,
      execOptions: execOptions,
      display,
      heading: heading,
      printed: printed,
      isUpdate: false,
    } as const;
    const result = await runWithProgress(run_, events, context);
    const desired = getDesiredStateFromPreview(events);
    const changesState = events.isRefreshed || events.outputs.length > 0;
    const isNoOp =
      cluster &&
      !changesState &&
      withTimeoutFallback(areStepsNoOps(cluster.api, events.steps), 5, false);
    if ((await isNoOp) === true) events.steps.length = 0;
    const isUnchanged = events.steps.every(({ op }) => op === "same" || op === "read");
    const unlocked = backend.withExecOptions(execOptions);
    const [unfinished, restarts] = isUnchanged
      ? []
      : await Promise.all([readUnfinished(unlocked), readRestarts(unlocked)]);
    const unbound =
      cluster && withTimeoutFallback(listUnboundPvcs(cluster.api, events.steps), 5, []);
    const clusterFacts = { restarts, unusedClaims: await unbound };
    const plan = buildUpdatePlan(
      readProject(execOptions.cwd).name,
      stack,
      events,
      unfinished,
      clusterFacts,
    );
    return {
      code: result.code,
      plan,
      desired,
      execOptions,
      isLocked: needsPassphrase(result),
    };
  };
  const first = await run(backend.execOptions);
  if (!first.isLocked || !canPrompt()) return first;
  const passphrase = await promptSecret(`Passphrase for stack "${stack}": `);
  if (passphrase === undefined) return first;
  const { cwd, env } = backend.execOptions;
  return run({ cwd, env: { ...env, PULUMI_CONFIG_PASSPHRASE: passphrase } });
}
