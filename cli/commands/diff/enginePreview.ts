import { LocalWorkspace, PulumiCommand, type StepEventMetadata } from "@pulumi/pulumi/automation";
import { replacingPaths } from "../../lib/plan/compare/replacement";
import type { Step } from "../../lib/plan/compare/step";
import { engineSteps } from "../../lib/plan/engine/steps";
import { chaptersOf, type EngineView, type Plan } from "../../lib/plan/plan";
import { errorText } from "../../lib/util/errors";
import { installedFirst } from "../../lib/util/pulumiBinaries";
import { readProject } from "../../lib/yaml/projectFile";
import { disagreements } from "./engineMismatch";

/** Runs `pulumi preview` on the project in a directory. Changes neither the state nor the cluster. */
export async function engineView(directory: string, plan: Plan): Promise<EngineView> {
  const events: StepEventMetadata[] = [];
  const errors: string[] = [];
  try {
    process.env["PATH"] = installedFirst(process.env["PATH"]);
    const pulumiCommand = await PulumiCommand.get();
    const stackArgs = { stackName: plan.stack, workDir: directory };
    const stack = await LocalWorkspace.selectStack(stackArgs, { pulumiCommand });
    await stack.preview({
      // Without a refresh, the engine compares only with its state and misses drift.
      refresh: true,
      onEvent: ({ resourcePreEvent, diagnosticEvent }) => {
        if (resourcePreEvent !== undefined) events.push(resourcePreEvent.metadata);
        if (diagnosticEvent?.severity === "error") errors.push(diagnosticEvent.message);
      },
    });
  } catch (error) {
    return { missing: reasonOf(error, errors) };
  }
  return viewOf(readProject(directory).name, plan, events);
}

/** Converts a preview's events to plan sections, and lists their mismatches with `plan`. */
export function viewOf(
  project: string,
  plan: Plan,
  events: readonly StepEventMetadata[],
): EngineView {
  const { before, after, steps: previewSteps } = engineSteps(project, plan.stack, events);
  const steps = addReplacementReasons(previewSteps, plan.steps);
  return {
    chapters: chaptersOf(before, after, steps),
    steps,
    disagreements: disagreements(plan.steps, steps),
  };
}

// The engine gives no reason for a cascading replacement, so take the reason from the offline comparison.
function addReplacementReasons(steps: readonly Step[], planned: readonly Step[]): Step[] {
  const known = new Map(planned.map((step) => [step.key, step]));
  return steps.map((step) => {
    const { after, operation, changes } = step;
    const isCascaded =
      operation === "replace" && after && replacingPaths(after, changes).length === 0;
    const plannedStep = isCascaded ? known.get(step.key) : undefined;
    if (plannedStep?.operation !== "replace") return step;
    return { ...step, replacedBy: plannedStep.replacedBy, isMoved: plannedStep.isMoved };
  });
}

/** Returns why a preview failed, in one line. The engine masks secrets in its messages. */
export function reasonOf(error: unknown, diagnostics: readonly string[]): string {
  const message = errorText(error);
  if (message.includes("ENOENT")) return "pulumi was not found on PATH";
  const lines = [...diagnostics, ...message.split("\n").filter((line) => /\berror: /.test(line))];
  const [line = "unknown error"] = lines;
  const text = line
    .replace(/<\{%[^%]*%\}>/g, "")
    .replace(/^.*?\berror: /, "")
    .trim();
  return text.split("\n")[0]?.slice(0, maxReasonLength) ?? text;
}

const maxReasonLength = 200;
