import { componentType } from "../../../components/util";
import { instanceOf, isFrontEnd } from "../kubernetes/frontEndLabels";
import { nameOf } from "../kubernetes/objectMeta";
import type { RehearsedStack } from "../pulumi/desiredState";
import { type JsonObject, objectAt, textAt } from "../util/json";

/**
 * What a program declares of front-ends that have run, and whose objects the state has no longer: a `refresh` takes out what somebody has
 * deleted. Each is as a state has it.
 */
export function forgottenObjects(
  { resources }: RehearsedStack,
  recorded: readonly JsonObject[],
): JsonObject[] {
  const sets = recorded.map((one) => objectAt(one, "inputs")).filter(isFrontEnd);
  const names = recorded
    // Outputs are the last step of a first `up`.
    .filter((one) => one["type"] === componentType && textAt(one, "outputs", "imageReference"))
    .map((one) => textAt(one, "urn")?.split("::").at(-1))
    .filter((name) => !sets.some((set) => nameOf(set) === name));
  return resources.flatMap(({ object }) =>
    object !== undefined && names.includes(instanceOf(object)) ? [{ inputs: object }] : [],
  );
}
