import { isDeepStrictEqual } from "node:util";
import type {
  EngineEvent,
  StepEventMetadata,
  StepEventStateMetadata,
} from "@pulumi/pulumi/automation";
import { guardTypePrefix } from "../../../../components/updateGuards";
import { componentType } from "../../../../components/util";
import type { KubeObject } from "../../../lib/kubernetes/kinds";
import type { RecordedOutputs } from "../../../lib/pulumi/componentValues";
import type { Json, JsonObject } from "../../../lib/util/json";
import { getPlainString } from "../../../lib/util/serialized";

/** Collects the engine events of a preview or an update. */
export class EngineEventCollector {
  /** The steps that the engine planned or started. */
  readonly steps: StepEventMetadata[] = [];
  /** Completed steps by URN. */
  readonly completed = new Map<string, StepEventMetadata>();

  private hasGuardChanges = false;

  readonly onEvent = ({ resourcePreEvent, resOutputsEvent }: EngineEvent): void => {
    // Guard resources deploy nothing: they only record facts about the cluster in the Pulumi state.
    const step = (resourcePreEvent ?? resOutputsEvent)?.metadata;
    if (step?.type.startsWith(guardTypePrefix) === true) {
      this.hasGuardChanges ||= step.op !== "same";
      return;
    }
    if (resourcePreEvent !== undefined) this.steps.push(resourcePreEvent.metadata);
    if (resOutputsEvent === undefined) return;
    const { metadata } = resOutputsEvent;
    this.completed.set(metadata.urn, metadata);
  };

  /** True if the update only refreshes what the Pulumi state records about the cluster. */
  get isRefreshed(): boolean {
    return this.hasGuardChanges || this.steps.some(({ op }) => op === "refresh");
  }

  /** Stack and component outputs that change because the program changed, although no resource does. */
  get outputs(): string[] {
    const changed = [...this.completed.values()].flatMap(listChangedOutputs);
    // Ignore outputs that change on their own. Match them by value, as a stack may export them under any name.
    const volatile = changed.filter(
      ({ type, name }) => type === componentType && volatileOutputs.has(name),
    );
    const isVolatile = ({ values }: ChangedOutput): boolean =>
      volatile.some((output) => isDeepStrictEqual(output.values, values));
    return [
      ...new Set(changed.filter((output) => !isVolatile(output)).map(({ name }) => name)),
    ].sort();
  }
}

/** Outputs that reflect the live cluster and change on their own, for example with each backup. */
const volatileOutputs: ReadonlySet<string> = new Set<keyof RecordedOutputs>([
  "hypervisorStates",
  "lastBackup",
]);

interface ChangedOutput {
  /** Type of the resource that has the output. */
  readonly type: string;
  readonly name: string;
  readonly values: readonly [before: Json | undefined, after: Json | undefined];
}

function listChangedOutputs({ op, type, old, new: state }: StepEventMetadata): ChangedOutput[] {
  if (op !== "same" || !old || !state || state.custom === true) return [];
  // Outputs may be null at run time, although Pulumi's event type declares an object.
  const before: JsonObject = { ...old.outputs };
  const after: JsonObject = { ...state.outputs };
  return Object.keys({ ...before, ...after })
    .map((name) => ({ type, name, values: [before[name], after[name]] as const }))
    .filter(({ values: [previous, next] }) => !isDeepStrictEqual(previous, next));
}

/** A Job that an update has created and is waiting for. */
export interface AwaitedJob {
  readonly urn: string;
  /** URN of the parent component. */
  readonly parent: string;
  readonly name: string;
  readonly namespace: string;
}

const jobType = "kubernetes:batch/v1:Job";
const creations = ["create", "create-replacement"];

/** Tracks the Jobs that an update is waiting for. */
export class AwaitedJobs {
  private readonly jobs = new Map<string, AwaitedJob>();

  get all(): readonly AwaitedJob[] {
    return [...this.jobs.values()];
  }

  has({ urn }: AwaitedJob): boolean {
    return this.jobs.has(urn);
  }

  readonly onEvent = (event: EngineEvent): void => {
    const { resourcePreEvent: started, resOutputsEvent, resOpFailedEvent } = event;
    if (started !== undefined && started.planning !== true && isCreation(started.metadata)) {
      const job = toAwaitedJob(started.metadata.new);
      if (job !== undefined) this.jobs.set(job.urn, job);
    }
    for (const ended of [resOutputsEvent, resOpFailedEvent]) {
      if (ended !== undefined && isCreation(ended.metadata)) this.jobs.delete(ended.metadata.urn);
    }
  };
}

function isCreation({ type, op }: StepEventMetadata): boolean {
  return type === jobType && creations.includes(op);
}

function toAwaitedJob(state: StepEventStateMetadata | undefined): AwaitedJob | undefined {
  const { metadata }: KubeObject = state?.inputs ?? {};
  const name = getPlainString(metadata?.name);
  if (!state || name === undefined) return undefined;
  const { urn, parent } = state;
  return { urn, parent, name, namespace: getPlainString(metadata?.namespace) ?? "default" };
}
