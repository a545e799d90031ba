import type { Api } from "../../kubernetes/client";
import { kindOf, nameOf } from "../../kubernetes/objectMeta";
import { objectsOf, type RehearsedStack } from "../../pulumi/desiredState";
import { errorText } from "../../util/errors";
import type { Subject } from "../context";
import { fails, type Finding } from "../result";

/** Says what a cluster's own limits refuse; nothing if they leave room. */
export async function limitFindings({ api, stack }: Subject): Promise<Finding[]> {
  return (await beyondLimits(api, stack)).map(fails);
}

/** What a quota or a LimitRange will refuse. The engine's preview doesn't ask for it. */
export async function beyondLimits(api: Api, stack: RehearsedStack): Promise<string[]> {
  const objects = ["Service", "PersistentVolumeClaim"].flatMap((kind) => objectsOf(stack, kind));
  const refused = objects.map(async (object) => {
    const reason = await api.dryRunApply(object, "opennebula-kubernetes").then(() => "", errorText);
    const isOfLimits = /exceeded quota|(maximum|minimum) \S+ usage/.test(reason);
    const what = `${kindOf(object)} ${nameOf(object) ?? ""}`;
    return isOfLimits
      ? [`the cluster refuses the ${what}: ${reason}; ask for less, or for a higher limit.`]
      : [];
  });
  return (await Promise.all(refused)).flat();
}
