import { isDeepStrictEqual } from "node:util";
import type {
  EngineEvent,
  StepEventMetadata,
  StepEventStateMetadata,
} from "@pulumi/pulumi/automation";
import { guardTypePrefix } from "../../../../components/updateGuards";
import { componentType } from "../../../../components/util";
import { asObject, type Json, textAt, valueAt } from "../../../lib/util/json";

/** What the engine told of a preview or an update. */
export class Told {
  /** What it announced or did, resource by resource. */
  readonly steps: StepEventMetadata[] = [];
  /** Resources at their end, by URN. */
  readonly ended = new Map<string, StepEventMetadata>();

  private hasGuardChanges = false;

  readonly hear = ({ resourcePreEvent, resOutputsEvent }: EngineEvent): void => {
    // The component's guard resources only record facts about the cluster in the state.
    const step = (resourcePreEvent ?? resOutputsEvent)?.metadata;
    if (step?.type.startsWith(guardTypePrefix) === true) {
      this.hasGuardChanges ||= step.op !== "same";
      return;
    }
    if (resourcePreEvent !== undefined) this.steps.push(resourcePreEvent.metadata);
    if (resOutputsEvent === undefined) return;
    const { metadata } = resOutputsEvent;
    this.ended.set(metadata.urn, metadata);
  };

  /** True if a refresh or a guard changes what the state records about the cluster. */
  get isRefreshed(): boolean {
    return this.hasGuardChanges || this.steps.some(({ op }) => op === "refresh");
  }

  /** Outputs of the stack and of components that change though no resource does, because somebody has declared them otherwise. */
  get outputs(): string[] {
    const changed = [...this.ended.values()].flatMap(changedOutputs);
    // The stack hands some of them on.
    const seen = changed.filter(({ type, name }) => type === componentType && seenAgain.has(name));
    const isSeen = ({ sides }: ChangedOutput): boolean =>
      seen.some((one) => isDeepStrictEqual(one.sides, sides));
    return [...new Set(changed.filter((one) => !isSeen(one)).map(({ name }) => name))].sort();
  }
}

/** Outputs that say how the cluster is, so they change by themselves, with each backup for example. */
const seenAgain = new Set(["hypervisorStates", "lastBackup"]);

interface ChangedOutput {
  /** Type of the resource that has it. */
  readonly type: string;
  readonly name: string;
  readonly sides: readonly [before: Json | undefined, after: Json | undefined];
}

function changedOutputs({ op, type, old, new: now }: StepEventMetadata): ChangedOutput[] {
  if (op !== "same" || !old || !now || now.custom === true) return [];
  const [before, after] = [asObject(old.outputs), asObject(now.outputs)];
  return Object.keys({ ...before, ...after })
    .map((name) => ({ type, name, sides: [before[name], after[name]] as const }))
    .filter(({ sides: [one, other] }) => !isDeepStrictEqual(one, other));
}

/** A Job that an update has made, and waits for. */
export interface AwaitedJob {
  readonly urn: string;
  /** URN of the component that declares it. */
  readonly parent: string;
  readonly name: string;
  readonly namespace: string;
}

const jobType = "kubernetes:batch/v1:Job";
const creations = ["create", "create-replacement"];

/** The Jobs that an update waits for. */
export class AwaitedJobs {
  private readonly jobs = new Map<string, AwaitedJob>();

  get all(): readonly AwaitedJob[] {
    return [...this.jobs.values()];
  }

  has({ urn }: AwaitedJob): boolean {
    return this.jobs.has(urn);
  }

  readonly hear = (event: EngineEvent): void => {
    const { resourcePreEvent: begun, resOutputsEvent, resOpFailedEvent } = event;
    if (begun !== undefined && begun.planning !== true && isCreation(begun.metadata)) {
      const job = jobIn(begun.metadata.new);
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

function jobIn(declared: StepEventStateMetadata | undefined): AwaitedJob | undefined {
  const metadata = valueAt(declared?.inputs, "metadata");
  const name = textAt(metadata, "name");
  if (!declared || name === undefined) return undefined;
  const { urn, parent } = declared;
  return { urn, parent, name, namespace: textAt(metadata, "namespace") ?? "default" };
}
