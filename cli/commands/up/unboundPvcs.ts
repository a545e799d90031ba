import type { StepEventMetadata } from "@pulumi/pulumi/automation";
import { type ObjectRef, toObjectRef, type KubeApi } from "../../lib/kubernetes/client";
import type { PlanStep } from "../../lib/plan/compare/step";

const pvcKind = "PersistentVolumeClaim";

/**
 * Returns the names of the PVCs that the update removes and that were never bound, as after an `up` with a wrong
 * StorageClass.
 */
export async function listUnboundPvcs(
  api: Pick<KubeApi, "find">,
  steps: readonly Pick<StepEventMetadata, "op" | "old">[],
): Promise<string[]> {
  const pvcs = steps
    .filter(({ op }) => op === "delete")
    .map(({ old }) => toObjectRef(old?.inputs ?? {}))
    .filter(({ kind }) => kind === pvcKind);
  const found = pvcs.map(async (pvc) => ((await isUnbound(api, pvc)) ? [pvc.name] : []));
  return (await Promise.all(found)).flat();
}

async function isUnbound(api: Pick<KubeApi, "find">, reference: ObjectRef): Promise<boolean> {
  const pvc = await api.find({ ...reference, kind: pvcKind });
  return pvc?.status?.phase === "Pending" && !pvc.spec?.volumeName;
}

/**
 * Deletes the unbound PVCs that the update removes. A retained PVC would block recreating it with another StorageClass.
 */
export async function deleteUnboundPvcs(
  api: Pick<KubeApi, "find" | "remove">,
  steps: readonly PlanStep[],
): Promise<void> {
  for (const { kind, operation, before } of steps) {
    if (kind !== pvcKind || operation !== "delete" || before === undefined) continue;
    const reference = { ...toObjectRef(before.inputs), apiVersion: "v1", kind: pvcKind };
    if (await isUnbound(api, reference)) await api.remove(reference);
  }
}
