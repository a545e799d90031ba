import type { StepEventMetadata } from "@pulumi/pulumi/automation";
import { type Address, addressOf, type Api } from "../../lib/kubernetes/client";
import type { Step } from "../../lib/plan/compare/step";
import { asObject, textAt } from "../../lib/util/json";

const pvcKind = "PersistentVolumeClaim";

/**
 * Returns the names of the PVCs that the update removes and that were never bound, as after an `up` with a wrong
 * StorageClass.
 */
export async function listUnboundClaims(
  api: Pick<Api, "find">,
  steps: readonly Pick<StepEventMetadata, "op" | "old">[],
): Promise<string[]> {
  const pvcs = steps
    .filter(({ op }) => op === "delete")
    .map(({ old }) => addressOf(asObject(old?.inputs)))
    .filter(({ kind }) => kind === pvcKind);
  const found = pvcs.map(async (pvc) => ((await isUnbound(api, pvc)) ? [pvc.name] : []));
  return (await Promise.all(found)).flat();
}

async function isUnbound(api: Pick<Api, "find">, reference: Address): Promise<boolean> {
  const pvc = await api.find(reference);
  const volume = textAt(pvc, "spec", "volumeName") ?? "";
  return textAt(pvc, "status", "phase") === "Pending" && volume === "";
}

/**
 * Deletes the unbound PVCs that the update removes. A retained PVC would block recreating it with another StorageClass.
 */
export async function removeUnused(
  api: Pick<Api, "find" | "remove">,
  steps: readonly Step[],
): Promise<void> {
  for (const { kind, operation, before } of steps) {
    if (kind !== pvcKind || operation !== "delete" || before === undefined) continue;
    const reference = { ...addressOf(before.inputs), apiVersion: "v1", kind: pvcKind };
    if (await isUnbound(api, reference)) await api.remove(reference);
  }
}
