import { isDeepStrictEqual } from "node:util";
import type { StepEventMetadata } from "@pulumi/pulumi/automation";
import { addressOf, type Api } from "../../../lib/kubernetes/client";
import { asObject, isObject, type Json } from "../../../lib/util/json";

/**
 * True if an update would only write what the cluster has already. Right after a change, the provider sometimes notes an object as
 * it was before, and then wants to write it again.
 */
export async function isThereAlready(
  api: Pick<Api, "find">,
  steps: readonly StepEventMetadata[],
): Promise<boolean> {
  const changing = steps.filter(({ op }) => op !== "same" && op !== "read");
  if (changing.length === 0 || !changing.every(isSame)) return false;
  const found = changing.map(async ({ new: now }) => {
    const declared = asObject(now?.inputs);
    return covers(await api.find(addressOf(declared)), declared);
  });
  return (await Promise.all(found)).every(Boolean);
}

function isSame({ op, type, old, new: now }: StepEventMetadata): boolean {
  const isObjectOfCluster = type.startsWith("kubernetes:") && now !== undefined;
  return op === "update" && isObjectOfCluster && isDeepStrictEqual(old?.inputs, now.inputs);
}

/** True if an object has all that is declared. */
function covers(live: Json | undefined, declared: Json): boolean {
  if (Array.isArray(declared)) {
    const items = Array.isArray(live) ? live : [];
    return items.length === declared.length && declared.every((one, at) => covers(items[at], one));
  }
  if (!isObject(declared)) return live === declared;
  return (
    isObject(live) && Object.entries(declared).every(([name, value]) => covers(live[name], value))
  );
}
