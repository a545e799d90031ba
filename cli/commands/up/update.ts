import { componentType } from "../../../components/util";
import { type Downtime, monitorDowntime } from "../../lib/frontend/downtime";
import { deliverImages } from "../../lib/images/delivery";
import { formatResourceDiffs } from "../../lib/plan/format";
import { ProcessRunner } from "../../lib/pulumi/cli/subprocess";
import type { CommandContext, CommandResult } from "../../lib/pulumi/commandContext";
import type { DesiredState } from "../../lib/pulumi/desiredState";
import { decryptBuildArguments } from "../../lib/pulumi/secrets";
import {
  addPlanTotals,
  recordRestarts,
  consumeDowntimeForecasts,
} from "../../lib/pulumi/state/history";
import { clearInterruptedJobs } from "../../lib/pulumi/state/state";
import { UsageError } from "../../lib/util/errors";
import { formatDuration } from "../../lib/util/format";
import { withTimeoutFallback } from "../../lib/util/timeouts";
import { readProject } from "../../lib/yaml/project";
import type { UpContext } from "./context";
import { checkFrontEndDeletion, detectConcurrentUpdate } from "./guards";
import { getUpdateArgs, hasEventLog } from "./options";
import { formatUpdatePlan, type UpdatePlan } from "./plan";
import { previewUpdate } from "./preview";
import { EngineEventCollector } from "./progress/events";
import { runWithProgress } from "./progress/progress";
import { canPrompt, confirmPlan } from "./prompts";
import {
  describeRemainingWork,
  formatDowntimeReport,
  formatFrontEndSummary,
  formatPlanAccuracy,
  getPlainRestartTimes,
  measurePlanAccuracy,
} from "./report";
import { trackPendingChanges } from "./stack/pendingChanges";
import { deleteUnboundPvcs } from "./unboundPvcs";
import { printWarnings } from "./warnings";

/** Runs `preview`: prints what `up` would change. */
export async function runPreview(
  upContext: UpContext,
  context: CommandContext,
): Promise<CommandResult> {
  if (upContext.upOptions.display === "native") return runNative(upContext, context);
  const { code, plan, desired } = await previewUpdate(upContext, context);
  if (code !== 0 && plan.steps.length === 0) return { text: "", code };
  const rejection = await checkFrontEndDeletion(upContext, plan);
  if (rejection !== undefined) context.log(`\`up\` will reject this change: ${rejection}`);
  else if (code === 0) {
    await printWarnings(upContext, desired ?? (await upContext.getDesiredState(30)), context.log);
  }
  // A failed preview has only part of the plan, but with --expect-no-changes, Pulumi also fails if there are changes.
  const isComplete =
    code === 0 ||
    upContext.upOptions.options.some((flag) => flag.startsWith("--expect-no-changes"));
  return { text: isComplete ? `${formatUpdatePlan(plan)}\n` : "", code };
}

/** Runs `up`: prints the plan, asks for confirmation, and updates the stack. */
export async function runUp(upContext: UpContext, context: CommandContext): Promise<CommandResult> {
  const { upOptions } = upContext;
  const isApproved = upOptions.isApproved || upOptions.skipsPreview;
  // Without a terminal or --yes, let Pulumi report that it can't prompt.
  if (!isApproved && !canPrompt()) return runNative(upContext, context);
  if (upOptions.display === "native" || upOptions.skipsPreview) {
    return deployWithoutPlan(upContext, context);
  }
  const { code, plan, execOptions, ...preview } = await previewUpdate(upContext, context);
  if (code !== 0) return { text: "", code };
  context.log(formatUpdatePlan(plan));
  if (!isUpdateNeeded(upContext, plan)) return { text: "", code: 0 };
  await checkDeletions(upContext, plan);
  const desired = preview.desired ?? (await upContext.getDesiredState());
  await printWarnings(upContext, desired, context.log);
  const showFields = (): void => {
    context.log(formatResourceDiffs(plan).join("\n"));
  };
  // Changes that affect only the state need no confirmation.
  const needsConfirmation = !isApproved && plan.steps.length > 0;
  if (needsConfirmation && !(await confirmPlan(plan, showFields))) {
    return { text: "Nothing was changed.\n", code: 1 };
  }
  const unlocked = { ...upContext, backend: upContext.backend.withExecOptions(execOptions) };
  await prepareUpdate(unlocked, desired, context);
  // Check for a concurrent update, because another user may have deployed during the prompt or the image build.
  const latest = await detectConcurrentUpdate(unlocked);
  if (latest !== undefined) {
    context.log("The stack was updated by another process. Previewing again.");
    return runUp(latest, context);
  }
  if (unlocked.cluster !== undefined) {
    await deleteUnboundPvcs(unlocked.cluster.api, plan.steps);
  }
  return runUpdate(unlocked, plan, context);
}

/** Runs `up` without printing a plan: for --skip-preview, or if Pulumi's own output is requested. */
async function deployWithoutPlan(
  upContext: UpContext,
  context: CommandContext,
): Promise<CommandResult> {
  await checkDeletionsWithoutPlan(upContext, context);
  await prepareUpdate(upContext, await upContext.getDesiredState(), context);
  const latest = await detectConcurrentUpdate(upContext);
  if (latest !== undefined) await checkDeletionsWithoutPlan(latest, context);
  return upContext.upOptions.display === "native"
    ? runNative(upContext, context)
    : runUpdate(upContext, undefined, context);
}

/** Returns false if the update would do nothing. With --event-log it always runs, because a script expects the log. */
function isUpdateNeeded(
  { upOptions }: UpContext,
  { steps, isRefreshed, outputs }: UpdatePlan,
): boolean {
  const changesState = isRefreshed || outputs.length > 0;
  return steps.length > 0 || changesState || hasEventLog(upOptions.options);
}

/** Loads images into a local cluster, and removes interrupted Jobs from the state. */
async function prepareUpdate(
  upContext: UpContext,
  desired: DesiredState | undefined,
  context: CommandContext,
): Promise<void> {
  const { backend } = upContext;
  const { cwd, env } = context.execOptions;
  const local = desired?.images.filter(({ push }) => !push) ?? [];
  const images = await decryptBuildArguments(
    local,
    { stack: backend.stack, cwd, program: undefined },
    env,
    () => Promise.resolve(backend),
  );
  await loadLocalImages(upContext, desired && { ...desired, images }, context);
  if (upContext.isInterrupted && (await clearInterruptedJobs(upContext.backend)) > 0) {
    context.log(
      "The previous command was interrupted while a Job was running. The Job will run again.",
    );
  }
}

/** Runs the Pulumi command with its native output and exit code. */
async function runNative(
  { upOptions, backend }: UpContext,
  { pulumi }: CommandContext,
): Promise<CommandResult> {
  const args = [upOptions.command, "--stack", backend.stack, ...upOptions.options];
  return { text: "", code: await pulumi.run(args, backend.execOptions) };
}

async function checkDeletions(upContext: UpContext, plan: UpdatePlan): Promise<void> {
  const rejection = await checkFrontEndDeletion(upContext, plan);
  if (rejection !== undefined) throw new UsageError("FrontEndDeletion", rejection);
}

/**
 * Rejects an update that deletes a front-end. Runs a preview only if the program seems to lack a deployed front-end.
 */
async function checkDeletionsWithoutPlan(
  upContext: UpContext,
  context: CommandContext,
): Promise<void> {
  const components = upContext.stateResources.filter(({ type }) => type === componentType);
  if (components.length === 0) return;
  // Compare URNs rather than names: changing a component's parent replaces it although its name stays the same.
  const registrations = (await upContext.getDesiredState())?.registrations ?? [];
  const urns = new Set<unknown>(registrations.map(({ urn }) => urn));
  if (components.every(({ urn }) => urns.has(urn))) return;
  const upOptions = { ...upContext.upOptions, display: "summary" } as const;
  const quietContext = { ...context, log: () => undefined };
  // Use a separate set of printed diagnostics, so that the update still prints errors from this silent preview.
  const printed = new Set<string>();
  const { code, plan } = await previewUpdate({ ...upContext, upOptions, printed }, quietContext);
  if (code === 0) await checkDeletions(upContext, plan);
}

/** Awaits an optional measurement with a short timeout, so that a slow cluster doesn't delay the update. */
const awaitBriefly = <T>(promise: Promise<T>) => withTimeoutFallback(promise, 5, undefined);

/** Runs the update and returns its summary. `plan` is the plan that was shown beforehand, if any. */
async function runUpdate(
  upContext: UpContext,
  plan: UpdatePlan | undefined,
  context: CommandContext,
): Promise<CommandResult> {
  const { upOptions, backend, stateResources, printed, cluster } = upContext;
  const startTime = performance.now();
  const stopWatching =
    cluster && (await awaitBriefly(monitorDowntime(cluster.api, stateResources)));
  const events = new EngineEventCollector();
  const run = {
    args: ["up", "--stack", backend.stack, ...getUpdateArgs(upOptions.options)],
    execOptions: backend.execOptions,
    display: upOptions.display === "details" ? "details" : "summary",
    heading: "Updating",
    isUpdate: true,
    printed,
    api: cluster?.api,
  } as const;
  const { code } = await trackPendingChanges(upContext, plan, events, () =>
    runWithProgress(run, events, context),
  );
  const downtimes = (stopWatching && (await awaitBriefly(stopWatching()))) ?? [];
  const elapsedMs = performance.now() - startTime;
  if (code !== 0) return { text: `${describeRemainingWork(plan, events, elapsedMs)}\n`, code };
  const accuracy = plan && (await reportAccuracy(upContext, plan, events, downtimes, context.log));
  const done = `Done in ${formatDuration(elapsedMs)}.`;
  const lines = [done, ...(accuracy ?? []), ...formatFrontEndSummary(events)];
  return { text: `${lines.join("\n")}\n`, code };
}

/** Compares the update with its plan, and records the result in stack tags. A failure here doesn't fail the update. */
async function reportAccuracy(
  { backend }: UpContext,
  plan: UpdatePlan,
  events: EngineEventCollector,
  downtimes: readonly Downtime[],
  log: CommandContext["log"],
): Promise<string[]> {
  try {
    const { name } = readProject(backend.execOptions.cwd);
    const accuracy = measurePlanAccuracy(name, backend.stack, plan, events, downtimes);
    const forecasts = await consumeDowntimeForecasts(backend);
    const matched = accuracy.planned - accuracy.mismatches.length;
    if (accuracy.planned > 0) await addPlanTotals(backend, { planned: accuracy.planned, matched });
    await recordRestarts(backend, getPlainRestartTimes(downtimes, plan));
    return [...formatDowntimeReport(downtimes, plan, forecasts), ...formatPlanAccuracy(accuracy)];
  } catch {
    log("Failed to compare the update with the plan.");
    return [];
  }
}

/** Loads images that aren't pushed to a registry into a local cluster, as `demo` does. */
export async function loadLocalImages(
  { cluster }: Pick<UpContext, "cluster">,
  desired: DesiredState | undefined,
  { execOptions: { cwd, env }, log }: Pick<CommandContext, "execOptions" | "log">,
): Promise<void> {
  if (cluster === undefined || desired === undefined) return;
  // The build context is relative to the project directory.
  const runner = new ProcessRunner({ cwd: readProject(cwd).directory, env });
  await deliverImages(desired.images, cluster, runner, log);
}
