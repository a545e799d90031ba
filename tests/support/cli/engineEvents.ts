import type {
  EngineEvent,
  OpType,
  StepEventMetadata,
  StepEventStateMetadata,
} from "@pulumi/pulumi/automation";
import type { JsonObject } from "../../../cli/lib/util/json";
import { componentType } from "../../../components/util";

/** An engine step for one resource. */
export interface FakeStep {
  readonly op: OpType;
  readonly type: string;
  readonly name: string;
  /** True during a preview. */
  readonly planning?: boolean;
  /** Name of the front-end that the resource belongs to. */
  readonly frontEnd?: string;
  /** The old and new inputs. */
  readonly inputs?: readonly [JsonObject?, JsonObject?];
  readonly outputs?: readonly [JsonObject?, JsonObject?];
}

/** Builds the URN of a resource in the stack "dev". */
export function buildStepUrn({
  type,
  name,
  frontEnd,
}: Pick<FakeStep, "type" | "name" | "frontEnd">): string {
  const path = frontEnd === undefined ? type : `${componentType}$${type}`;
  return `urn:pulumi:dev::sample::${path}::${name}`;
}

/** Builds the event for the start of a step. */
export function buildStepStartEvent(step: FakeStep): EngineEvent {
  const { planning = false } = step;
  return buildEvent({ resourcePreEvent: { metadata: buildMetadata(step), planning } });
}

/** Builds the event for a completed step. */
export function buildStepDoneEvent(step: FakeStep): EngineEvent {
  const { planning = false } = step;
  return buildEvent({ resOutputsEvent: { metadata: buildMetadata(step), planning } });
}

/** Builds the event for a failed step. */
export function buildStepFailedEvent(step: FakeStep): EngineEvent {
  return buildEvent({ resOpFailedEvent: { metadata: buildMetadata(step), status: 1, steps: 1 } });
}

/** Builds a diagnostic event, as sent by the program, a provider or the engine. */
export function buildDiagnosticEvent(
  severity: "info" | "info#err" | "warning" | "error",
  message: string,
  extra: { readonly urn?: string; readonly ephemeral?: boolean } = {},
): EngineEvent {
  return buildEvent({ diagnosticEvent: { severity, message, color: "never", ...extra } });
}

function buildEvent(fields: Partial<EngineEvent>): EngineEvent {
  return { sequence: 0, timestamp: 0, ...fields };
}

function buildMetadata(step: FakeStep): StepEventMetadata {
  const { op, type, inputs = [], outputs = [] } = step;
  const urn = buildStepUrn(step);
  const parent =
    step.frontEnd === undefined ? "" : buildStepUrn({ type: componentType, name: step.frontEnd });
  const buildState = (index: 0 | 1): StepEventStateMetadata => ({
    type,
    urn,
    parent,
    id: "",
    provider: "",
    custom: type !== componentType && !type.startsWith("pulumi:pulumi:"),
    inputs: inputs[index] ?? {},
    outputs: outputs[index] ?? {},
  });
  const isNew = op === "create";
  const isGone = op === "delete";
  return {
    op,
    urn,
    type,
    provider: "",
    ...(!isNew && { old: buildState(0) }),
    ...(!isGone && { new: buildState(1) }),
  };
}
