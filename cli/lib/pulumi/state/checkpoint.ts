import { type ProviderSettings, settingsBy } from "../../kubernetes/auth/kubeconfig";
import { type Json, type JsonObject, objectsAt, textAt, valueAt } from "../../util/json";
import type { Backend } from "./backend";

/** A Kubernetes provider that has objects in a stack's state. */
export interface RecordedProvider {
  /** The reference by which resources name the provider: "URN::ID". */
  readonly reference: string;
  /** True for the default provider, which Pulumi creates from the stack configuration. */
  readonly isDefault: boolean;
  readonly settings: ProviderSettings;
}

/** The parts of a stack's state that concern the cluster. */
export interface State {
  readonly resources: readonly JsonObject[];
  readonly providers: readonly RecordedProvider[];
  /** True if the state has pending operations from an interrupted command. */
  readonly isInterrupted: boolean;
  /** True if a pending operation has an unknown outcome that requires a refresh. */
  readonly isUncertain: boolean;
}

/** Reads a stack's state, and decrypts the provider settings if necessary. */
export async function readState(backend: Backend): Promise<State> {
  const state = await backend.state();
  const resources = objectsAt(state, "deployment", "resources");
  const encrypted = listUsedProviders(resources);
  const isEncrypted = JSON.stringify(encrypted).includes('"ciphertext"');
  const decrypted = isEncrypted ? await backend.state("--show-secrets") : state;
  const providersInUse = listUsedProviders(objectsAt(decrypted, "deployment", "resources"));
  const providers = providersInUse.map((provider) => ({
    reference: getProviderReference(provider),
    isDefault: /::default[^:]*$/.test(textAt(provider, "urn") ?? ""),
    settings: settingsBy((name) => plain(valueAt(provider, "inputs", name))),
  }));
  const pending = objectsAt(state, "deployment", "pending_operations");
  const isUncertain = !pending.every(isInterruptedJob);
  return { resources, providers, isInterrupted: pending.length > 0, isUncertain };
}

/**
 * Returns true for the pending creation of a Job. It is safe to drop, because Jobs run once and get a new name each
 * time.
 */
function isInterruptedJob(operation: JsonObject): boolean {
  const type = textAt(operation, "resource", "type");
  return operation["type"] === "creating" && type === "kubernetes:batch/v1:Job";
}

/**
 * Removes pending Job creations from the state, where they would cause a warning on every later command. Does nothing
 * if other operations are pending too. Returns the number of removed operations.
 */
export async function forgetInterruptedJobs(backend: Backend): Promise<number> {
  const state = await backend.state();
  const pending = objectsAt(state, "deployment", "pending_operations");
  // An import drops all pending operations, but Pulumi must still warn about the others.
  if (pending.length === 0 || !pending.every(isInterruptedJob)) return 0;
  await backend.importState(state);
  return pending.length;
}

function listUsedProviders(resources: readonly JsonObject[]): JsonObject[] {
  const used = new Set(resources.map((resource) => resource["provider"]));
  return resources.filter(
    (resource) =>
      resource["type"] === "pulumi:providers:kubernetes" &&
      used.has(getProviderReference(resource)),
  );
}

function getProviderReference(provider: JsonObject): string {
  return `${textAt(provider, "urn") ?? ""}::${textAt(provider, "id") ?? ""}`;
}

/** Returns a non-empty string from the state, unwrapping a decrypted secret, whose plaintext is JSON-encoded. */
export function plain(value: Json | undefined): string | undefined {
  const secret = textAt(value, "plaintext");
  const text = secret === undefined ? value : (JSON.parse(secret) as Json);
  return typeof text === "string" && text !== "" ? text : undefined;
}
