import { componentType } from "../../../components/util";
import { instanceOf, isFrontEnd } from "../kubernetes/frontEndLabels";
import { nameOf } from "../kubernetes/objectMeta";
import type { RehearsedStack } from "../pulumi/desiredState";
import { type JsonObject, objectAt, textAt } from "../util/json";

/**
 * Returns the declared objects, in state format, of previously deployed front-ends whose StatefulSet is no longer in
 * the state. `refresh` removes objects that were deleted from the cluster.
 */
export function forgottenObjects(
  { resources }: RehearsedStack,
  recorded: readonly JsonObject[],
): JsonObject[] {
  const statefulSets = recorded.map((resource) => objectAt(resource, "inputs")).filter(isFrontEnd);
  const names = recorded
    // Outputs are recorded last, so they show that the first `up` completed.
    .filter(
      (resource) =>
        resource["type"] === componentType && textAt(resource, "outputs", "imageReference"),
    )
    .map((resource) => textAt(resource, "urn")?.split("::").at(-1))
    .filter((name) => !statefulSets.some((statefulSet) => nameOf(statefulSet) === name));
  return resources.flatMap(({ object }) =>
    object !== undefined && names.includes(instanceOf(object)) ? [{ inputs: object }] : [],
  );
}
