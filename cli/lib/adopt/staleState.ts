import { addressOf, type Api } from "../kubernetes/client";
import { isFrontEnd } from "../kubernetes/frontEndLabels";
import { nameOf } from "../kubernetes/objectMeta";
import { type JsonObject, objectAt, textAt } from "../util/json";

/**
 * Returns true if the state is older than its front-end, as after restoring the state from a backup: the pods use
 * credentials that the state lacks. `up` would roll back the passwords and keys, and hypervisors would reject the
 * front-end.
 */
export async function isOutdated(
  api: Pick<Api, "find">,
  recorded: readonly JsonObject[],
): Promise<boolean> {
  const statefulSets = recorded.map((resource) => objectAt(resource, "inputs")).filter(isFrontEnd);
  const found = statefulSets.map(async (statefulSet) => {
    const live = await api.find(addressOf(statefulSet));
    const podTemplate = JSON.stringify(objectAt(live, "spec", "template"));
    const [used] =
      new RegExp(`"${nameOf(statefulSet) ?? ""}-credentials-[0-9a-f]{8}"`).exec(podTemplate) ?? [];
    return (
      used !== undefined &&
      !recorded.some((resource) => used === `"${textAt(resource, "id")?.split("/").at(-1) ?? ""}"`)
    );
  });
  return (await Promise.all(found)).includes(true);
}
