import type { StepEventMetadata } from "@pulumi/pulumi/automation";
import { type Address, addressOf, type Api } from "../../lib/kubernetes/client";
import type { Step } from "../../lib/plan/compare/step";
import { asObject, textAt } from "../../lib/util/json";

const claimKind = "PersistentVolumeClaim";

/** Returns the names of the PVCs that leave the program and were never bound, as after an `up` with a wrong StorageClass. */
export async function listUnboundClaims(
  api: Pick<Api, "find">,
  steps: readonly Pick<StepEventMetadata, "op" | "old">[],
): Promise<string[]> {
  const claims = steps
    .filter(({ op }) => op === "delete")
    .map(({ old }) => addressOf(asObject(old?.inputs)))
    .filter(({ kind }) => kind === claimKind);
  const found = claims.map(async (claim) => ((await isUnused(api, claim)) ? [claim.name] : []));
  return (await Promise.all(found)).flat();
}

async function isUnused(api: Pick<Api, "find">, address: Address): Promise<boolean> {
  const claim = await api.find(address);
  const volume = textAt(claim, "spec", "volumeName") ?? "";
  return textAt(claim, "status", "phase") === "Pending" && volume === "";
}

/** Deletes the unbound PVCs that leave the program. A retained one would stay, and block another StorageClass for its name. */
export async function removeUnused(
  api: Pick<Api, "find" | "remove">,
  steps: readonly Step[],
): Promise<void> {
  for (const { kind, operation, before } of steps) {
    if (kind !== claimKind || operation !== "delete" || before === undefined) continue;
    const address = { ...addressOf(before.inputs), apiVersion: "v1", kind: claimKind };
    if (await isUnused(api, address)) await api.remove(address);
  }
}
