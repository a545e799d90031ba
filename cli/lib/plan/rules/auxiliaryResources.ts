import { componentType } from "../../../../components/util";
import type { Step } from "../compare/step";
import { changesBelow, type FrontEndChange, objectName, stepAt, textsAt } from "../frontEndChange";
import { type Rule, type Sentence, sentence } from "../planItem";
import { hasChangedInputs } from "./restartReasons";

/** Reports container image builds. */
export const imageRule: Rule = ({ steps, existed }) =>
  steps
    .filter(({ type, operation }) => type === "docker:index/image:Image" && operation !== "delete")
    .map((step) => {
      const [before, after = ""] = textsAt(step, ["imageName"]);
      const isBuilt = before !== after || changesBelow(step, "build").length > 0;
      const text = isBuilt
        ? `Image ${after} is built.${existed ? "" : " The first build takes several minutes."}`
        : `Image ${after} is unchanged, but its push settings change.`;
      return sentence("ImageChanged", text, [step]);
    });

const endpointKinds = ["Pod", "Job", "Role", "RoleBinding", "ServiceAccount"];

/** Returns the steps for the placeholder pod, which backs the Service until the front-end pod has an IP address. */
export function placeholderSteps(change: FrontEndChange): Step[] {
  return endpointKinds.flatMap((kind) => stepAt(change, kind, "-first-endpoint") ?? []);
}

export const placeholderRule: Rule = (change) => {
  const steps = placeholderSteps(change);
  if (steps.length === 0 || stepAt(change, "StatefulSet") !== undefined) return [];
  const verb = steps.every(({ operation }) => operation === "delete") ? "is deleted" : "changes";
  const text = `The placeholder pod that waits for the load balancer address ${verb}.`;
  return [sentence("ResourceChanged", text, steps)];
};

/** Returns the steps for the preflight pod, which is a Job on some clusters. */
export function testSteps(change: FrontEndChange): Step[] {
  return ["Pod", "Job"].flatMap((kind) => stepAt(change, kind, "-trial") ?? []);
}

/** Reports the preflight pod if the StatefulSet is unchanged. */
export const testPodRule: Rule = (change) => {
  const steps = testSteps(change);
  if (steps.length === 0 || stepAt(change, "StatefulSet") !== undefined) return [];
  const text = "A preflight pod checks that the images can be pulled.";
  return [
    !hasChangedInputs(change, "startTimeoutSeconds") && sentence("ImagePullCheck", text, steps),
  ];
};

// Objects of these kinds are replaced whenever their content changes, so replacing them isn't destructive.
const contentKinds = ["ConfigMap", "Secret", "Job"];

/** Describes a step that no rule explains. */
export function plainSentence(step: Step): Sentence {
  const { kind, operation, replacedBy, type, changes } = step;
  const name = `${kind} ${objectName(step)}`;
  // The provider detects the failure from the live object.
  if (replacedBy.some((reason) => reason.includes("pulumi.com/replaceUnready"))) {
    return sentence("ResourceChanged", `${name} has failed and runs again.`, [step]);
  }
  const isReleased = operation === "delete" || (operation === "replace" && type.endsWith("Patch"));
  if (isReleased && isKept(step)) return sentence("ResourceChanged", formatRelease(step), [step]);
  const isContent = contentKinds.includes(kind) || type === componentType;
  const destructive = !isContent && (operation === "delete" || operation === "replace");
  const fields =
    changes.length > 3 ? `${changes.length} fields` : changes.map(({ path }) => path).join(", ");
  const retained = isKept(step) ? ", and the old object is retained" : "";
  const texts = {
    create: `${name} is created.`,
    update: `${name} is updated in place (${fields}).`,
    replace: `${name} is replaced (${replacedBy.join(", ")})${retained}.`,
    delete: `${name} is deleted.`,
    rename: `${name} is renamed.`,
  };
  const code = destructive ? "ResourceDestroyed" : "ResourceChanged";
  return sentence(code, texts[operation], [step], destructive);
}

/** Returns true if deleting the resource leaves the object in the cluster, as with a patch or `retainOnDelete`. */
export function isKept({ type, before }: Step): boolean {
  return type.endsWith("Patch") || before?.lifecycle?.isRetained === true;
}

function formatRelease(step: Step): string {
  const { kind, type, operation } = step;
  const [oldName = step.name, newName = ""] = textsAt(step, ["metadata", "name"]);
  const location = type.startsWith("kubernetes:") ? " in the cluster" : "";
  const next =
    operation === "delete" || newName === oldName ? "" : ` It manages ${kind} ${newName} instead.`;
  return `The stack no longer manages ${kind} ${oldName}, which remains${location}.${next}`;
}
