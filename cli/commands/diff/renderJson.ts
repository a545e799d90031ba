import { type EngineView, type Plan, verdictOf } from "../../lib/plan/plan";
import { fieldLines, orderedSteps } from "../../lib/plan/render/text";

/** Renders the plans as JSON. Keys with unknown values are omitted. */
export function jsonText(plans: readonly Plan[]): string {
  const stacks = plans.map((plan) => ({
    stack: plan.stack,
    ...serializePlan(plan),
    engine: plan.engine && serializePreview(plan.engine),
    ...{ twin: plan.twin, outlook: plan.outlook, dangers: plan.dangers },
  }));
  return `${JSON.stringify({ verdict: verdictOf(plans), stacks }, null, 2)}\n`;
}

function serializePreview(engine: EngineView): object {
  return "missing" in engine
    ? engine
    : { disagreements: engine.disagreements, ...serializePlan(engine) };
}

function serializePlan(plan: Pick<Plan, "chapters" | "steps">): object {
  return {
    plan: plan.chapters.map((section) => ({
      frontEnd: section.frontEnd ?? null,
      sentences: section.sentences.map((item) => ({
        code: item.code,
        topic: item.weight,
        grave: item.grave,
        text: item.text,
      })),
    })),
    resources: orderedSteps(plan).map((step) => ({
      operation: step.operation,
      type: step.type,
      kind: step.kind,
      name: step.name,
      formerName: step.before?.name,
      replacedBy: step.replacedBy,
      changes: fieldLines(step),
    })),
  };
}
