import { componentType, shell } from "../../../../components/util";
import { commandName } from "../../../lib/args/parse";
import { addressOf } from "../../../lib/kubernetes/client";
import { isFrontEnd } from "../../../lib/kubernetes/frontEndLabels";
import { nameOf } from "../../../lib/kubernetes/objectMeta";
import type { Step } from "../../../lib/plan/compare/step";
import { objectAt, textAt } from "../../../lib/util/json";
import { enumerated } from "../../../lib/util/text";
import type { Subject } from "../context";
import type { Plan } from "../plan/plan";

/**
 * Returns an error message if the plan deletes a running front-end, which only `destroy` may do. The usual cause is an
 * accidental change of the component's name or parent.
 */
export async function lossIn(
  {
    cluster,
    recorded: stateResources,
    backend: { stack },
  }: Pick<Subject, "backend" | "cluster" | "recorded">,
  { steps }: Plan,
): Promise<string | undefined> {
  const deleted = steps.filter(
    ({ type, operation }) => type === componentType && operation === "delete",
  );
  for (const { name } of deleted) {
    const statefulSet = stateResources
      .map((resource) => objectAt(resource, "inputs"))
      .find((object) => isFrontEnd(object) && nameOf(object) === name);
    // If the cluster is unreachable, assume that the front-end is running.
    const isGone =
      cluster && statefulSet && (await cluster.api.find(addressOf(statefulSet))) === undefined;
    if (statefulSet === undefined || isGone === true) continue;
    const component = stateResources.find(
      (resource) =>
        resource["type"] === componentType &&
        textAt(resource, "urn")?.endsWith(`::${name}`) === true,
    );
    const urn = textAt(component, "urn") ?? "";
    const command = shell`destroy --stack ${stack} --target ${urn} --target-dependents`;
    return (
      `\`up\` doesn't delete a running front-end, but ${describeChange(name, steps)} ` +
      `To delete ${name}, run ${commandName} ${command}, and then \`up\` again.`
    );
  }
  return undefined;
}

function describeChange(name: string, steps: readonly Step[]): string {
  const created = steps
    .filter(({ type, operation }) => type === componentType && operation === "create")
    .map((step) => step.name);
  if (created.includes(name)) {
    return `${name} has a different parent in the program. Add an alias for its previous parent.`;
  }
  const verb =
    created.length === 0 ? "no longer declares" : `declares ${enumerated(created)} instead of`;
  return `the program ${verb} ${name}. If the rename was a mistake, revert it.`;
}
