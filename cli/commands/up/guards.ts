import { componentType, shell } from "../../../components/util";
import { commandName } from "../../lib/args/parser";
import { toObjectRef } from "../../lib/kubernetes/client";
import { getName } from "../../lib/kubernetes/objects";
import type { PlanStep } from "../../lib/plan/compare/step";
import { findComponent, type StateResource } from "../../lib/pulumi/state/deployment";
import { listStateFrontEnds, readState } from "../../lib/pulumi/state/state";
import { formatList } from "../../lib/util/format";
import type { UpContext } from "./context";
import type { UpdatePlan } from "./plan";

/**
 * Returns an error message if the plan deletes a running front-end, which only `destroy` may do. The usual cause is an
 * accidental change of the component's name or parent.
 */
export async function checkFrontEndDeletion(
  { cluster, stateResources, backend }: Pick<UpContext, "backend" | "cluster" | "stateResources">,
  { steps }: UpdatePlan,
): Promise<string | undefined> {
  for (const name of listComponents(steps, "delete")) {
    const statefulSet = listStateFrontEnds(stateResources).find((set) => getName(set) === name);
    // If the cluster is unreachable, assume that the front-end is running.
    const isGone =
      cluster && statefulSet && (await cluster.api.find(toObjectRef(statefulSet))) === undefined;
    if (statefulSet === undefined || isGone === true) continue;
    const urn = findComponent(stateResources, name)?.urn ?? "";
    const command = shell`destroy --stack ${backend.stack} --target ${urn} --target-dependents`;
    return (
      `\`up\` doesn't delete a running front-end, but ${describeChange(name, steps)} ` +
      `To delete ${name}, run ${commandName} ${command}, and then \`up\` again.`
    );
  }
  return undefined;
}

function listComponents(steps: readonly PlanStep[], operation: PlanStep["operation"]): string[] {
  return steps
    .filter((step) => step.type === componentType && step.operation === operation)
    .map(({ name }) => name);
}

function describeChange(name: string, steps: readonly PlanStep[]): string {
  const created = listComponents(steps, "create");
  if (created.includes(name)) {
    return `${name} has a different parent in the program. Add an alias for its previous parent.`;
  }
  const verb =
    created.length === 0 ? "no longer declares" : `declares ${formatList(created)} instead of`;
  return `the program ${verb} ${name}. If the rename was a mistake, revert it.`;
}

/**
 * Rereads the state. Returns an updated context if the stack was deployed since the preview, and undefined otherwise.
 */
export async function detectConcurrentUpdate<
  Context extends Pick<UpContext, "backend" | "stateResources">,
>(upContext: Context): Promise<Context | undefined> {
  const { resources: stateResources, isInterrupted } = await readState(upContext.backend);
  if (getFingerprint(stateResources) === getFingerprint(upContext.stateResources)) return undefined;
  return { ...upContext, stateResources, isInterrupted };
}

/**
 * Identifies a state by its resources' modification times. The contents can't be compared, because secrets may be
 * re-encrypted.
 */
function getFingerprint(resources: readonly StateResource[]): string {
  return JSON.stringify(resources.map(({ urn, id, modified }) => [urn, id, modified]));
}
