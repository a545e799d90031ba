import { componentType } from "../../../components/util";
import { resourceLines } from "../../lib/plan/render/text";
import type { Answer, Tools } from "../../lib/pulumi/commandContext";
import type { RehearsedStack } from "../../lib/pulumi/desiredState";
import { forgetInterruptedJobs } from "../../lib/pulumi/state/checkpoint";
import { Failure } from "../../lib/util/errors";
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

/** Says what `up` would do with a stack. */
export async function foresee(subject: Subject, tools: Tools): Promise<Answer> {
  if (subject.request.display === "pulumi") return asPulumi(subject, tools);
  const { code, plan, declared } = await previewed(subject, tools);
  // It also fails where somebody expected no changes, and there are some.
  if (code !== 0 && plan.steps.length === 0) return { text: "", code };
  const refusal = await lossIn(subject, plan);
  if (refusal !== undefined) tools.say(`\`up\` will refuse this: ${refusal}`);
  else if (code === 0) {
    await sayDangers(subject, declared ?? (await subject.declared(30)), tools.say);
  }
  return { text: `${planText(plan)}\n`, code };
}

/** Says what `up` will do with a stack, and does it if that is wanted. */
export async function deploy(subject: Subject, tools: Tools): Promise<Answer> {
  const { request } = subject;
  const isAgreed = request.isAgreed || request.skipsPreview;
  // Pulumi says by itself that nobody can be asked.
  if (!isAgreed && !canAsk()) return asPulumi(subject, tools);
  if (request.display === "pulumi" || request.skipsPreview) return deployUnseen(subject, tools);
  const { code, plan, place, declared: told } = await previewed(subject, tools);
  if (code !== 0) return { text: "", code };
  tools.say(planText(plan));
  if (!isUpdateNeeded(subject, plan)) return { text: "", code: 0 };
  await refuse(subject, plan);
  const declared = told ?? (await subject.declared());
  await sayDangers(subject, declared, tools.say);
  const showFields = (): void => {
    tools.say(resourceLines(plan).join("\n"));
  };
  // What is only noted in the state is no change to ask about.
  const isAsked = !isAgreed && plan.steps.length > 0;
  if (isAsked && !(await isWanted(plan, showFields))) {
    return { text: "Nothing was changed.\n", code: 1 };
  }
  const own = { ...subject, backend: subject.backend.at(place) };
  await prepare(own, declared, tools);
  // People may think for a day, an image takes minutes, and colleagues go on.
  const next = await deployedSince(own);
  if (next !== undefined) {
    tools.say("Somebody has deployed this stack meanwhile. It is compared again.");
    return deploy(next, tools);
  }
  if (own.cluster !== undefined) {
    await removeUnused(own.cluster.api, plan.steps);
  }
  return update(own, plan, tools);
}

/** The same without a plan in words. */
async function deployUnseen(subject: Subject, tools: Tools): Promise<Answer> {
  await refuseHiddenLoss(subject, tools);
  await prepare(subject, await subject.declared(), tools);
  const next = await deployedSince(subject);
  if (next !== undefined) await refuseHiddenLoss(next, tools);
  return subject.request.display === "pulumi"
    ? asPulumi(subject, tools)
    : update(subject, undefined, tools);
}

/** False where the preview has shown all that there is to know. A script reads the log of an update. */
function isUpdateNeeded({ request }: Subject, { steps, isRefreshed, outputs }: Plan): boolean {
  const isNoted = isRefreshed || outputs.length > 0;
  return steps.length > 0 || isNoted || hasEventLog(request.options);
}

/** Does what an update can't do by itself. */
async function prepare(
  subject: Subject,
  declared: RehearsedStack | undefined,
  tools: Tools,
): Promise<void> {
  await provideImages(subject, declared, tools);
  if (subject.isInterrupted && (await forgetInterruptedJobs(subject.backend)) > 0) {
    tools.say(
      "The last command was interrupted while a Job was running; this one runs the Job again.",
    );
  }
}

/** Pulumi's own command, with its output and its exit code. */
async function asPulumi({ request, backend }: Subject, { pulumi }: Tools): Promise<Answer> {
  const args = [request.command, "--stack", backend.stack, ...request.options];
  return { text: "", code: await pulumi.run(args, backend.place) };
}

async function refuse(subject: Subject, plan: Plan): Promise<void> {
  const refusal = await lossIn(subject, plan);
  if (refusal !== undefined) throw new Failure(refusal);
}

/** The same where no plan is shown. The engine is only asked if the program seems to lack a front-end. */
async function refuseHiddenLoss(subject: Subject, tools: Tools): Promise<void> {
  const components = subject.recorded.filter(({ type }) => type === componentType);
  if (components.length === 0) return;
  // One that has moved to another place in the program has the same name.
  const registrations = (await subject.declared())?.registrations ?? [];
  if (components.every(({ urn }) => registrations.some((one) => one.urn === urn))) return;
  const request = { ...subject.request, display: "words" } as const;
  const quiet = { ...tools, say: () => undefined };
  const { code, plan } = await previewed({ ...subject, request }, quiet);
  if (code === 0) await refuse(subject, plan);
}
