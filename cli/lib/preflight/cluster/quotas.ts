import type { Api } from "../../kubernetes/client";
import { kindOf, nameOf } from "../../kubernetes/objectMeta";
import { objectsOf, type RehearsedStack } from "../../pulumi/desiredState";
import { errorText } from "../../util/errors";
import type { Subject } from "../context";
import { fails, type Finding } from "../result";

/** Reports the objects that a ResourceQuota or LimitRange rejects. */
export async function limitFindings({ api, stack }: Subject): Promise<Finding[]> {
  return (await beyondLimits(api, stack)).map(fails);
}

/** Dry-runs the stack's Services and PVCs against ResourceQuotas and LimitRanges, which a preview doesn't check. */
export async function beyondLimits(api: Api, stack: RehearsedStack): Promise<string[]> {
  const objects = ["Service", "PersistentVolumeClaim"].flatMap((kind) => objectsOf(stack, kind));
  const violations = objects.map(async (object) => {
    const reason = await api.dryRunApply(object, "opennebula-kubernetes").then(() => "", errorText);
    if (!/exceeded quota|(maximum|minimum) \S+ usage/.test(reason)) return [];
    return `The cluster rejects ${kindOf(object)} ${nameOf(object) ?? ""}: ${reason}. Request less, or have the limit raised.`;
  });
  return (await Promise.all(violations)).flat();
}
