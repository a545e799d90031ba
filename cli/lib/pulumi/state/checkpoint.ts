import { type ProviderSettings, settingsBy } from "../../kubernetes/auth/kubeconfig";
import { type Json, type JsonObject, objectsAt, textAt, valueAt } from "../../util/json";
import type { Backend } from "./backend";

/** A Kubernetes provider that has objects in a stack's state. */
export interface RecordedProvider {
  /** How resources name it. */
  readonly reference: string;
  /** Pulumi made it from the stack's configuration, and not the program. */
  readonly isDefault: boolean;
  readonly settings: ProviderSettings;
}

/** Parts of a stack's state that concern the cluster. */
export interface State {
  readonly resources: readonly JsonObject[];
  readonly providers: readonly RecordedProvider[];
  /** A command was interrupted while it worked on a resource. */
  readonly isInterrupted: boolean;
  /** What it did to that resource isn't known. */
  readonly isUncertain: boolean;
}

/** Reads the state of a stack. */
export async function readState(backend: Backend): Promise<State> {
  const state = await backend.state();
  const resources = objectsAt(state, "deployment", "resources");
  const found = providersIn(resources);
  const isEncrypted = JSON.stringify(found).includes('"ciphertext"');
  const shown = isEncrypted ? await backend.state("--show-secrets") : state;
  const open = providersIn(objectsAt(shown, "deployment", "resources"));
  const providers = open.map((provider) => ({
    reference: referenceOf(provider),
    isDefault: /::default[^:]*$/.test(textAt(provider, "urn") ?? ""),
    settings: settingsBy((name) => plain(valueAt(provider, "inputs", name))),
  }));
  const pending = objectsAt(state, "deployment", "pending_operations");
  const isUncertain = !pending.every(isInterruptedJob);
  return { resources, providers, isInterrupted: pending.length > 0, isUncertain };
}

/** Jobs run once and have new names each time, so nothing needs one whose creation was interrupted. */
function isInterruptedJob(operation: JsonObject): boolean {
  const type = textAt(operation, "resource", "type");
  return operation["type"] === "creating" && type === "kubernetes:batch/v1:Job";
}

/**
 * Takes the Jobs that an interrupted command was creating out of the state, where they would cause a warning at each later
 * command. With other interrupted operations beside them, all stay for Pulumi. Returns how many Jobs left.
 */
export async function forgetInterruptedJobs(backend: Backend): Promise<number> {
  const state = await backend.state();
  const pending = objectsAt(state, "deployment", "pending_operations");
  // An import drops all interrupted operations, and Pulumi's word about others is needed.
  if (pending.length === 0 || !pending.every(isInterruptedJob)) return 0;
  await backend.importState(state);
  return pending.length;
}

function providersIn(resources: readonly JsonObject[]): JsonObject[] {
  const used = new Set(resources.map((resource) => resource["provider"]));
  return resources.filter(
    (one) => one["type"] === "pulumi:providers:kubernetes" && used.has(referenceOf(one)),
  );
}

function referenceOf(provider: JsonObject): string {
  return `${textAt(provider, "urn") ?? ""}::${textAt(provider, "id") ?? ""}`;
}

/** A setting as text; a secret is recorded as its JSON text. */
export function plain(value: Json | undefined): string | undefined {
  const secret = textAt(value, "plaintext");
  const text = secret === undefined ? value : (JSON.parse(secret) as Json);
  return typeof text === "string" && text !== "" ? text : undefined;
}
