import { componentType } from "../../../components/util";
import { resourceLines } from "../../lib/plan/render/text";
import type { Answer, Tools } from "../../lib/pulumi/commandContext";
import type { RehearsedStack } from "../../lib/pulumi/desiredState";
import { forgetInterruptedJobs } from "../../lib/pulumi/state/checkpoint";
import { UsageError } from "../../lib/util/errors";
import type { Subject } from "./context";
import { deployedSince } from "./guards/concurrentUpdate";
import { lossIn } from "./guards/frontEndDeletion";
import { canAsk, isWanted } from "./plan/confirm";
import { type Plan, planText } from "./plan/plan";
import { previewed } from "./plan/preview";
import { provideImages, sayDangers } from "./prepare";
import { hasEventLog } from "./pulumiFlags";
import { removeUnused } from "./unboundPvcs";
import { update } from "./update";

/** Runs `preview`: prints what `up` would change. */
export async function foresee(upContext: Subject, context: Tools): Promise<Answer> {
  if (upContext.request.display === "native") return runNative(upContext, context);
  const { code, plan, declared: desired } = await previewed(upContext, context);
  // With --expect-no-changes, Pulumi also fails if there are changes. The plan is still printed then.
  if (code !== 0 && plan.steps.length === 0) return { text: "", code };
  const rejection = await lossIn(upContext, plan);
  if (rejection !== undefined) context.say(`\`up\` will reject this change: ${rejection}`);
  else if (code === 0) {
    await sayDangers(upContext, desired ?? (await upContext.declared(30)), context.say);
  }
  return { text: `${planText(plan)}\n`, code };
}

/** Runs `up`: prints the plan, asks for confirmation, and updates the stack. */
export async function deploy(upContext: Subject, context: Tools): Promise<Answer> {
  const { request: upOptions } = upContext;
  const isApproved = upOptions.isAgreed || upOptions.skipsPreview;
  // Without a terminal or --yes, let Pulumi report that it can't prompt.
  if (!isApproved && !canAsk()) return runNative(upContext, context);
  if (upOptions.display === "native" || upOptions.skipsPreview) {
    return deployWithoutPlan(upContext, context);
  }
  const {
    code,
    plan,
    place: execOptions,
    declared: previewedState,
  } = await previewed(upContext, context);
  if (code !== 0) return { text: "", code };
  context.say(planText(plan));
  if (!isUpdateNeeded(upContext, plan)) return { text: "", code: 0 };
  await checkDeletions(upContext, plan);
  const desired = previewedState ?? (await upContext.declared());
  await sayDangers(upContext, desired, context.say);
  const showFields = (): void => {
    context.say(resourceLines(plan).join("\n"));
  };
  // Changes that affect only the state need no confirmation.
  const needsConfirmation = !isApproved && plan.steps.length > 0;
  if (needsConfirmation && !(await isWanted(plan, showFields))) {
    return { text: "Nothing was changed.\n", code: 1 };
  }
  const unlocked = { ...upContext, backend: upContext.backend.at(execOptions) };
  await prepareUpdate(unlocked, desired, context);
  // The prompt and the image build can take long enough for another user to deploy the stack.
  const latest = await deployedSince(unlocked);
  if (latest !== undefined) {
    context.say("The stack was updated by another process. Previewing again.");
    return deploy(latest, context);
  }
  if (unlocked.cluster !== undefined) {
    await removeUnused(unlocked.cluster.api, plan.steps);
  }
  return update(unlocked, plan, context);
}

/** Runs `up` without printing a plan: for --skip-preview, or if Pulumi's own output is requested. */
async function deployWithoutPlan(upContext: Subject, context: Tools): Promise<Answer> {
  await checkDeletionsWithoutPlan(upContext, context);
  await prepareUpdate(upContext, await upContext.declared(), context);
  const latest = await deployedSince(upContext);
  if (latest !== undefined) await checkDeletionsWithoutPlan(latest, context);
  return upContext.request.display === "native"
    ? runNative(upContext, context)
    : update(upContext, undefined, context);
}

/** Returns false if the update would do nothing. With --event-log it always runs, because a script expects the log. */
function isUpdateNeeded(
  { request: upOptions }: Subject,
  { steps, isRefreshed, outputs }: Plan,
): boolean {
  const changesState = isRefreshed || outputs.length > 0;
  return steps.length > 0 || changesState || hasEventLog(upOptions.options);
}

/** Loads images into a local cluster, and removes interrupted Jobs from the state. */
async function prepareUpdate(
  upContext: Subject,
  desired: RehearsedStack | undefined,
  context: Tools,
): Promise<void> {
  await provideImages(upContext, desired, context);
  if (upContext.isInterrupted && (await forgetInterruptedJobs(upContext.backend)) > 0) {
    context.say(
      "The previous command was interrupted while a Job was running. The Job will run again.",
    );
  }
}

/** Runs the Pulumi command with its native output and exit code. */
async function runNative(
  { request: upOptions, backend }: Subject,
  { pulumi }: Tools,
): Promise<Answer> {
  const args = [upOptions.command, "--stack", backend.stack, ...upOptions.options];
  return { text: "", code: await pulumi.run(args, backend.place) };
}

async function checkDeletions(upContext: Subject, plan: Plan): Promise<void> {
  const rejection = await lossIn(upContext, plan);
  if (rejection !== undefined) throw new UsageError("FrontEndDeletion", rejection);
}

/**
 * Rejects an update that deletes a front-end. Runs a preview only if the program seems to lack a deployed front-end.
 */
async function checkDeletionsWithoutPlan(upContext: Subject, context: Tools): Promise<void> {
  const components = upContext.recorded.filter(({ type }) => type === componentType);
  if (components.length === 0) return;
  // Compare URNs: a front-end that moved to another parent keeps its name.
  const registrations = (await upContext.declared())?.registrations ?? [];
  if (
    components.every(({ urn }) => registrations.some((registration) => registration.urn === urn))
  ) {
    return;
  }
  const upOptions = { ...upContext.request, display: "summary" } as const;
  const quietContext = { ...context, say: () => undefined };
  const { code, plan } = await previewed({ ...upContext, request: upOptions }, quietContext);
  if (code === 0) await checkDeletions(upContext, plan);
}
