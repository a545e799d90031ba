import { LocalWorkspace, PulumiCommand, type StepEventMetadata } from "@pulumi/pulumi/automation";
import { replacingPaths } from "../../lib/plan/compare/replacement";
import type { Step } from "../../lib/plan/compare/step";
import { engineSteps } from "../../lib/plan/engine/steps";
import { chaptersOf, type EngineView, type Plan } from "../../lib/plan/plan";
import { errorText } from "../../lib/util/errors";
import { installedFirst } from "../../lib/util/pulumiBinaries";
import { readProject } from "../../lib/yaml/projectFile";
import { disagreements } from "./engineMismatch";

/** Asks Pulumi's engine what it would do with the project in a folder. Changes neither state nor cluster. */
export async function engineView(folder: string, plan: Plan): Promise<EngineView> {
  const announced: StepEventMetadata[] = [];
  const errors: string[] = [];
  try {
    process.env["PATH"] = installedFirst(process.env["PATH"]);
    const pulumiCommand = await PulumiCommand.get();
    const place = { stackName: plan.stack, workDir: folder };
    const stack = await LocalWorkspace.selectStack(place, { pulumiCommand });
    await stack.preview({
      // Without it the engine compares with its state only, and misses what was changed by hand.
      refresh: true,
      onEvent: ({ resourcePreEvent, diagnosticEvent }) => {
        if (resourcePreEvent !== undefined) announced.push(resourcePreEvent.metadata);
        if (diagnosticEvent?.severity === "error") errors.push(diagnosticEvent.message);
      },
    });
  } catch (error) {
    return { missing: reasonOf(error, errors) };
  }
  return viewOf(readProject(folder).name, plan, announced);
}

/** The engine's part of a plan. */
export function viewOf(
  project: string,
  plan: Plan,
  announced: readonly StepEventMetadata[],
): EngineView {
  const { before, after, steps: announcedSteps } = engineSteps(project, plan.stack, announced);
  const steps = withReasons(announcedSteps, plan.steps);
  return {
    chapters: chaptersOf(before, after, steps),
    steps,
    disagreements: disagreements(plan.steps, steps),
  };
}

// The engine doesn't say why it replaces what could change in place. The comparison of the commits knows the reason.
function withReasons(steps: readonly Step[], planned: readonly Step[]): Step[] {
  const known = new Map(planned.map((step) => [step.key, step]));
  return steps.map((step) => {
    const { after, operation, changes } = step;
    const isCascaded =
      operation === "replace" && after && replacingPaths(after, changes).length === 0;
    const same = isCascaded ? known.get(step.key) : undefined;
    if (same?.operation !== "replace") return step;
    return { ...step, replacedBy: same.replacedBy, isMoved: same.isMoved };
  });
}

/** Reason why the engine has no answer, in one line. The engine covers secrets in its messages. */
export function reasonOf(error: unknown, diagnosed: readonly string[]): string {
  const message = errorText(error);
  if (message.includes("ENOENT")) return "there is no pulumi command on PATH";
  const lines = [...diagnosed, ...message.split("\n").filter((line) => /\berror: /.test(line))];
  const [line = "it fails without a reason"] = lines;
  const text = line
    .replace(/<\{%[^%]*%\}>/g, "")
    .replace(/^.*?\berror: /, "")
    .trim();
  return text.split("\n")[0]?.slice(0, longestText) ?? text;
}

const longestText = 200;
