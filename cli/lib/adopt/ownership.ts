import type { input } from "@pulumi/kubernetes/types";
import * as v from "valibot";
import type { Plain } from "../../../components/kubeTypes";
import { packageName, shell } from "../../../components/util";
import { toObjectRef, type KubeApi } from "../kubernetes/client";
import { getInstanceName } from "../kubernetes/frontEnd";
import type { KubeObject } from "../kubernetes/kinds";
import { getLabel, getName, getNamespace } from "../kubernetes/objects";
import { parseJsonOutput } from "../pulumi/cli/runner";
import type { DesiredState } from "../pulumi/desiredState";
import { Backend } from "../pulumi/state/backend";
import { type ExportedState, getRecordedUid, type StateResource } from "../pulumi/state/deployment";
import { listBackendCandidates } from "../pulumi/state/localBackend";
import { isArchiveOf } from "../pulumi/state/state";
import { UsageError } from "../util/errors";
import { listOf } from "../util/shape";

type ManagedFieldsEntry = Plain<input.meta.v1.ManagedFieldsEntry>;

const stackListShape = listOf(v.object({ name: v.string() }));

/** Returns the reason why this stack can't adopt a live front-end, or undefined if it can. */
export async function findOwnershipConflict(
  backend: Backend,
  live: KubeObject,
): Promise<string | undefined> {
  const title = `StatefulSet ${getName(live) ?? ""} in namespace ${getNamespace(live) ?? ""}`;
  const hint = "this stack's front-end another name or namespace";
  const manager = getLabel(live, "app.kubernetes.io/managed-by");
  if (manager !== packageName) {
    return `${title} is managed by ${manager ?? "another tool"}. Give ${hint}.`;
  }
  if (findPulumiEntry(live) === undefined) {
    const [tool = "another tool"] = (live.metadata?.managedFields ?? []).flatMap(
      (entry) => entry.manager || [],
    );
    return `${title} was deployed by ${tool}, not by Pulumi. Keep using that tool, or give ${hint}.`;
  }
  const owner = await findOwningStack(backend, live.metadata?.uid ?? "");
  return (
    owner &&
    `${title} belongs to stack "${owner}". Use ${shell`--stack ${owner}`}, or give ${hint}.`
  );
}

/** Returns the other stack whose state contains an object, searching this backend and the project's local state. */
export async function findOwningStack(
  { pulumi, stack, execOptions }: Backend,
  uid: string,
): Promise<string | undefined> {
  for (const location of listBackendCandidates(execOptions)) {
    const list = await pulumi.query(["stack", "ls", "--json"], location);
    const stacks = list.code === 0 ? parseJsonOutput(stackListShape, list, "stack ls") : [];
    const names = stacks.map(({ name }) => name);
    // Skip the archived copy of this stack, which `--new-passphrase` keeps after a lost passphrase.
    for (const name of names.filter((other) => other !== stack && !isArchiveOf(other, stack))) {
      const state = await new Backend(pulumi, name, location).exportState().catch(() => undefined);
      if (state !== undefined && hasObject(state, uid)) return name;
    }
  }
  return undefined;
}

/** Returns true if a state manages the object, as opposed to only reading it. */
function hasObject(state: ExportedState, uid: string): boolean {
  return state.deployment.resources.some(
    (resource) => resource.external !== true && getRecordedUid(resource) === uid,
  );
}

/**
 * Rejects managing an existing namespace that this stack didn't create, since `destroy` would delete it with all its
 * contents. The Kubernetes provider only rejects this itself since version 4.34.
 */
export async function checkNamespaceOwnership(
  api: KubeApi,
  { resources }: DesiredState,
  recorded: readonly StateResource[],
): Promise<void> {
  const known = new Set(recorded.map(({ id }) => id));
  for (const { type, object } of resources) {
    if (type !== "kubernetes:core/v1:Namespace" || object === undefined) continue;
    const reference = toObjectRef(object);
    const live = known.has(reference.name) ? undefined : await api.find(reference);
    const manager = getLabel(live, "app.kubernetes.io/managed-by");
    const isManaged =
      manager === packageName &&
      [undefined, getInstanceName(object)].includes(getInstanceName(live ?? {}));
    if (live === undefined || isManaged) continue;
    throw new UsageError(
      "NamespaceExists",
      `Namespace ${reference.name} exists and wasn't created by this stack. With \`storage.retain: false\`, \`destroy\` would delete it with all its contents. Choose another \`namespace\`, or set \`createNamespace: false\` to use this one as it is.`,
    );
  }
}

/** The `managedFields` entries of an object itself, without those of subresources such as `status`. The newest is first. */
function listEntries(live: KubeObject): ManagedFieldsEntry[] {
  const getTime = (entry: ManagedFieldsEntry): string => entry.time ?? "";
  return (live.metadata?.managedFields ?? [])
    .filter((entry) => entry.subresource === undefined)
    .sort((a, b) => getTime(b).localeCompare(getTime(a)));
}

function isPulumiApply(entry: ManagedFieldsEntry): boolean {
  const manager = entry.manager ?? "";
  return entry.operation === "Apply" && manager.startsWith("pulumi-kubernetes-");
}

/**
 * True for the `managedFields` entry of an object that Pulumi's provider has created and never updated. Since 4.29, the provider
 * creates objects with POST, and moves these fields to its server-side apply manager at the first update. Without server-side
 * apply, the entry stays.
 */
function isPulumiCreate(entry: ManagedFieldsEntry): boolean {
  const isProvider = entry.manager === "pulumi-kubernetes" && entry.subresource === undefined;
  return isProvider && entry.operation === "Update";
}

/** The `managedFields` entry of the last write by Pulumi's provider; undefined if Pulumi didn't deploy the object. */
export function findPulumiEntry(live: KubeObject): ManagedFieldsEntry | undefined {
  return listEntries(live).find((entry) => isPulumiApply(entry) || isPulumiCreate(entry));
}

/** The field manager with which Pulumi's provider last applied an object; undefined if it has only created the object. */
export function findPulumiManager(live: KubeObject): string | undefined {
  return listEntries(live).find(isPulumiApply)?.manager;
}

/** All field managers that have used server-side apply on an object. The newest is first. */
export function listApplyManagers(live: KubeObject): string[] {
  return listEntries(live)
    .filter((entry) => entry.operation === "Apply")
    .flatMap((entry) => entry.manager || []);
}
