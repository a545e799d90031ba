import { addressOf, type Api } from "../kubernetes/client";
import { isFrontEnd } from "../kubernetes/frontEndLabels";
import { nameOf } from "../kubernetes/objectMeta";
import { type JsonObject, objectAt, textAt } from "../util/json";

/**
 * True if a state is older than its front-end, as after it was restored from a backup: the pods use passwords and keys that it doesn't
 * know. `up` would give the front-end those of the past, and hypervisors no longer let it in.
 */
export async function isOutdated(
  api: Pick<Api, "find">,
  recorded: readonly JsonObject[],
): Promise<boolean> {
  const sets = recorded.map((one) => objectAt(one, "inputs")).filter(isFrontEnd);
  const found = sets.map(async (set) => {
    const live = await api.find(addressOf(set));
    const pods = JSON.stringify(objectAt(live, "spec", "template"));
    const [used] = new RegExp(`"${nameOf(set) ?? ""}-credentials-[0-9a-f]{8}"`).exec(pods) ?? [];
    return (
      used !== undefined &&
      !recorded.some((one) => used === `"${textAt(one, "id")?.split("/").at(-1) ?? ""}"`)
    );
  });
  return (await Promise.all(found)).includes(true);
}
