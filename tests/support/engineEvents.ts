import type {
  EngineEvent,
  OpType,
  StepEventMetadata,
  StepEventStateMetadata,
} from "@pulumi/pulumi/automation";
import type { JsonObject } from "../../cli/lib/util/json";
import { componentType } from "../../components/util";

/** What the engine does with one resource. */
export interface Told {
  readonly op: OpType;
  readonly type: string;
  readonly name: string;
  /** Only for the preview. */
  readonly planning?: boolean;
  /** Name of the front-end that it belongs to. */
  readonly frontEnd?: string;
  /** Inputs before, and after. */
  readonly inputs?: readonly [JsonObject?, JsonObject?];
  readonly outputs?: readonly [JsonObject?, JsonObject?];
}

/** The URN of a resource of the stack "dev". */
export function urnOf({ type, name, frontEnd }: Pick<Told, "type" | "name" | "frontEnd">): string {
  const path = frontEnd === undefined ? type : `${componentType}$${type}`;
  return `urn:pulumi:dev::sample::${path}::${name}`;
}

/** The event with which the engine begins something. */
export function begins(told: Told): EngineEvent {
  const { planning = false } = told;
  return event({ resourcePreEvent: { metadata: metadataOf(told), planning } });
}

/** The event with which it has ended that. */
export function ends(told: Told): EngineEvent {
  const { planning = false } = told;
  return event({ resOutputsEvent: { metadata: metadataOf(told), planning } });
}

/** The event with which it has failed. */
export function fails(told: Told): EngineEvent {
  return event({ resOpFailedEvent: { metadata: metadataOf(told), status: 1, steps: 1 } });
}

/** Something that the program, a provider or the engine says. */
export function says(
  severity: "info" | "info#err" | "warning" | "error",
  message: string,
  more: { readonly urn?: string; readonly ephemeral?: boolean } = {},
): EngineEvent {
  return event({ diagnosticEvent: { severity, message, color: "never", ...more } });
}

function event(what: Partial<EngineEvent>): EngineEvent {
  return { sequence: 0, timestamp: 0, ...what };
}

function metadataOf(told: Told): StepEventMetadata {
  const { op, type, inputs = [], outputs = [] } = told;
  const urn = urnOf(told);
  const parent =
    told.frontEnd === undefined ? "" : urnOf({ type: componentType, name: told.frontEnd });
  const state = (end: 0 | 1): StepEventStateMetadata => ({
    type,
    urn,
    parent,
    id: "",
    provider: "",
    custom: type !== componentType && !type.startsWith("pulumi:pulumi:"),
    inputs: inputs[end] ?? {},
    outputs: outputs[end] ?? {},
  });
  const isNew = op === "create";
  const isGone = op === "delete";
  return {
    op,
    urn,
    type,
    provider: "",
    ...(!isNew && { old: state(0) }),
    ...(!isGone && { new: state(1) }),
  };
}
