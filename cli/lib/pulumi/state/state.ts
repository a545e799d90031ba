import * as v from "valibot";
import { type ProviderSettings, collectProviderSettings } from "../../../../components/kubeClient";
import { isFrontEnd } from "../../kubernetes/frontEnd";
import { filterByKind, type StatefulSet } from "../../kubernetes/kinds";
import { type Json, replaceDeep } from "../../util/json";
import { getPlainString } from "../../util/serialized";
import { anyJson, matchShape, parseShape } from "../../util/shape";
import type { Backend } from "./backend";
import {
  getDeclaredObject,
  isDefaultProvider,
  type PendingOperation,
  type StateResource,
} from "./deployment";

/** A Kubernetes provider that has objects in a stack's state. */
export interface StateProvider {
  /** The reference by which resources name the provider: "URN::ID". */
  readonly reference: string;
  /** True for the default provider, which Pulumi creates from the stack configuration. */
  readonly isDefault: boolean;
  readonly settings: ProviderSettings;
}

/** The parts of a stack's state that concern the cluster. */
export interface StackState {
  readonly resources: readonly StateResource[];
  readonly providers: readonly StateProvider[];
  /** True if the state has pending operations from an interrupted command. */
  readonly isInterrupted: boolean;
  /** True if a pending operation has an unknown outcome that requires a refresh. */
  readonly isUncertain: boolean;
}

/** Reads a stack's state, and decrypts the provider settings if necessary. */
export async function readState(backend: Backend): Promise<StackState> {
  const state = await backend.exportState();
  const resources = state.deployment.resources;
  const encrypted = listUsedProviders(resources);
  const isEncrypted = JSON.stringify(encrypted).includes('"ciphertext"');
  const decrypted = isEncrypted ? await backend.exportState("--show-secrets") : state;
  const providersInUse = listUsedProviders(decrypted.deployment.resources);
  const providers = providersInUse.map((provider) => ({
    reference: getProviderReference(provider),
    isDefault: isDefaultProvider(provider),
    settings: collectProviderSettings((name) => unwrapSecrets(provider.inputs?.[name])),
  }));
  const pending = state.deployment.pending_operations;
  const isUncertain = !pending.every(isInterruptedJob);
  return { resources, providers, isInterrupted: pending.length > 0, isUncertain };
}

/**
 * Returns true for the pending creation of a Job. It is safe to drop, because Jobs run once and get a new name each
 * time.
 */
function isInterruptedJob({ type, resource }: PendingOperation): boolean {
  return type === "creating" && resource.type === "kubernetes:batch/v1:Job";
}

/**
 * Removes pending Job creations from the state, where they would cause a warning on every later command. Does nothing
 * if other operations are pending too. Returns the number of removed operations.
 */
export async function clearInterruptedJobs(backend: Backend): Promise<number> {
  const state = await backend.exportState();
  const pending = state.deployment.pending_operations;
  // Leave the state unchanged if other operations are pending too, because `stack import` would drop them all.
  if (pending.length === 0 || !pending.every(isInterruptedJob)) return 0;
  await backend.importState(state);
  return pending.length;
}

/** Returns the front-ends' StatefulSets as the state records them. */
export function listStateFrontEnds(
  resources: readonly Pick<StateResource, "inputs">[],
): StatefulSet[] {
  return filterByKind(resources.map(getDeclaredObject), "StatefulSet").filter(isFrontEnd);
}

function listUsedProviders(resources: readonly StateResource[]): StateResource[] {
  const used = new Set(resources.map((resource) => resource.provider));
  return resources.filter(
    (resource) =>
      resource.type === "pulumi:providers:kubernetes" && used.has(getProviderReference(resource)),
  );
}

export function getProviderReference(provider: StateResource): string {
  return `${provider.urn}::${provider.id ?? ""}`;
}

const decryptedSecretShape = v.object({ plaintext: v.string() });

/** Returns a value from the state with its decrypted secrets unwrapped. Their plaintext is JSON-encoded. */
function unwrapSecrets(value: Json | undefined): Json {
  return replaceDeep(value ?? null, (part) => {
    const secret = matchShape(decryptedSecretShape, part)?.plaintext;
    return secret ? unwrapSecrets(parseShape(anyJson, secret, "a secret in the state")) : undefined;
  });
}

/** Returns a non-empty string from the state, unwrapping a decrypted secret. */
export function unwrapString(value: Json | undefined): string | undefined {
  return getPlainString(unwrapSecrets(value));
}

/** Returns the name under which a stack's old state is kept when the state is recreated. */
export function getArchiveName(stack: string, now: Date): string {
  const time = now.toISOString().slice(0, 19).replace(/\D/g, "");
  return `${stack}-before-${time}`;
}

export function isArchiveOf(name: string, stack: string): boolean {
  const shortName = stack.split("/").at(-1) ?? stack;
  return new RegExp(`(^|/)${shortName.replace(/[.]/g, "\\.")}-before-\\d{12}(\\d\\d)?$`).test(name);
}
