import { componentType, shell } from "../../../../components/util";
import { commandName } from "../../../lib/args/parse";
import { toObjectRef } from "../../../lib/kubernetes/apiClient";
import { isFrontEnd } from "../../../lib/kubernetes/findFrontEndExecPod";
import { getName } from "../../../lib/kubernetes/objectMetadataHelpers";
import type { PlanStep } from "../../../lib/plan/compare/stepTypes";
import { getObject, getString } from "../../../lib/util/json";
import { formatList } from "../../../lib/util/messageFormatting";
import type { UpdatePlan } from "../plan/buildUpdatePlan";
import type { UpContext } from "../upContextType";

/**
 * Returns an error message if the plan deletes a running front-end, which only `destroy` may do. The usual cause is an
 * accidental change of the component's name or parent.
 */
export async function checkFrontEndDeletion(
  {
    cluster,
    stateResources,
    backend: { stack },
  }: Pick<UpContext, "backend" | "cluster" | "stateResources">,
  { steps }: UpdatePlan,
): Promise<string | undefined> {
  const deleted = steps.filter(
    ({ type, operation }) => type === componentType && operation === "delete",
  );
  for (const { name } of deleted) {
    const statefulSet = stateResources
      .map((resource) => getObject(resource, "inputs"))
      .find((object) => isFrontEnd(object) && getName(object) === name);
    // If the cluster is unreachable, assume that the front-end is running.
    const isGone =
      cluster && statefulSet && (await cluster.api.find(toObjectRef(statefulSet))) === undefined;
    if (statefulSet === undefined || isGone === true) continue;
    const component = stateResources.find(
      (resource) =>
        resource["type"] === componentType &&
        getString(resource, "urn")?.endsWith(`::${name}`) === true,
    );
    const urn = getString(component, "urn") ?? "";
    const command = shell`destroy --stack ${stack} --target ${urn} --target-dependents`;
    return (
      `\`up\` doesn't delete a running front-end, but ${describeChange(name, steps)} ` +
      `To delete ${name}, run ${commandName} ${command}, and then \`up\` again.`
    );
  }
  return undefined;
}

function describeChange(name: string, steps: readonly PlanStep[]): string {
  const created = steps
    .filter(({ type, operation }) => type === componentType && operation === "create")
    .map((step) => step.name);
  if (created.includes(name)) {
    return `${name} has a different parent in the program. Add an alias for its previous parent.`;
  }
  const verb =
    created.length === 0 ? "no longer declares" : `declares ${formatList(created)} instead of`;
  return `the program ${verb} ${name}. If the rename was a mistake, revert it.`;
}
