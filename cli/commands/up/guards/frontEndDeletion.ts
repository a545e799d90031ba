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
 * Why an update is refused that would delete a front-end that runs: only `destroy` does that. Most often, somebody has changed
 * its name or its place in the program by mistake.
 */
export async function lossIn(
  { cluster, recorded, backend: { stack } }: Pick<Subject, "backend" | "cluster" | "recorded">,
  { steps }: Plan,
): Promise<string | undefined> {
  const lost = steps.filter(
    ({ type, operation }) => type === componentType && operation === "delete",
  );
  for (const { name } of lost) {
    const set = recorded
      .map((one) => objectAt(one, "inputs"))
      .find((one) => isFrontEnd(one) && nameOf(one) === name);
    // Who can't look takes it for one that runs.
    const isGone = cluster && set && (await cluster.api.find(addressOf(set))) === undefined;
    if (set === undefined || isGone === true) continue;
    const component = recorded.find(
      (one) => one["type"] === componentType && textAt(one, "urn")?.endsWith(`::${name}`) === true,
    );
    const urn = textAt(component, "urn") ?? "";
    const command = shell`destroy --stack ${stack} --target ${urn} --target-dependents`;
    return (
      `\`up\` deletes no front-end that runs, and ${changeOf(name, steps)} ` +
      `To delete ${name}, run ${commandName} ${command}, and then \`up\` again.`
    );
  }
  return undefined;
}

function changeOf(name: string, steps: readonly Step[]): string {
  const made = steps
    .filter(({ type, operation }) => type === componentType && operation === "create")
    .map((step) => step.name);
  if (made.includes(name)) {
    return `${name} has another place in the program. Give it an alias that names its former parent.`;
  }
  const verb = made.length === 0 ? "no longer declares" : `declares ${enumerated(made)} instead of`;
  return `the program ${verb} ${name}. If the name was changed by mistake, put it back.`;
}
