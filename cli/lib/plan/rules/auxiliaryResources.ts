import { componentType } from "../../../../components/util";
import type { Step } from "../compare/step";
import { changesBelow, type FrontEndChange, objectName, stepAt, textsAt } from "../frontEndChange";
import { type Rule, type Sentence, sentence } from "../planItem";
import { because } from "./restartReasons";

/** Images that are built. */
export const imageRule: Rule = ({ steps, existed }) =>
  steps
    .filter(({ type, operation }) => type === "docker:index/image:Image" && operation !== "delete")
    .map((step) => {
      const [before, after = ""] = textsAt(step, ["imageName"]);
      const isBuilt = before !== after || changesBelow(step, "build").length > 0;
      const text = isBuilt
        ? `The image ${after} is built${existed ? "" : ", which takes minutes the first time"}.`
        : `The image ${after} stays; how it is pushed changes.`;
      return sentence("image", text, [step]);
    });

const endpointKinds = ["Pod", "Job", "Role", "RoleBinding", "ServiceAccount"];

/** Steps for the pod that stands behind the Service until the front-end's pod has an address. */
export function placeholderSteps(change: FrontEndChange): Step[] {
  return endpointKinds.flatMap((kind) => stepAt(change, kind, "-first-endpoint") ?? []);
}

export const placeholderRule: Rule = (change) => {
  const steps = placeholderSteps(change);
  if (steps.length === 0 || stepAt(change, "StatefulSet", "") !== undefined) return [];
  const isGone = steps.every(({ operation }) => operation === "delete");
  const verb = isGone ? "is deleted" : "changes";
  const text = `The small pod that waits for the load balancer's address ${verb}.`;
  return [sentence("object", text, steps)];
};

/** Steps for the test pod. Some clusters want a Job in its place. */
export function testSteps(change: FrontEndChange): Step[] {
  return ["Pod", "Job"].flatMap((kind) => stepAt(change, kind, "-trial") ?? []);
}

/** Sentence about the test pod while the front-end's pod stays. */
export const testPodRule: Rule = (change) => {
  const steps = testSteps(change);
  const isSaid = because(change, "startTimeoutSeconds") !== "";
  if (steps.length === 0 || stepAt(change, "StatefulSet", "") !== undefined || isSaid) return [];
  return [sentence("image", "A test pod checks that the images can be pulled.", steps)];
};

// Objects of these kinds are always replaced when their content changes, so that pods see it.
const contentKinds = ["ConfigMap", "Secret", "Job"];

/** A sentence for a step that no other sentence explains. */
export function plainSentence(step: Step): Sentence {
  const { kind, operation, replacedBy, type, changes } = step;
  const name = `${kind} ${objectName(step)}`;
  // The provider looks at the cluster for that.
  if (replacedBy.some((reason) => reason.includes("pulumi.com/replaceUnready"))) {
    return sentence("object", `${name} runs again, since it has failed.`, [step]);
  }
  const isReleased = operation === "delete" || (operation === "replace" && type.endsWith("Patch"));
  if (isReleased && isKept(step)) return sentence("object", released(step), [step]);
  const isContent = contentKinds.includes(kind) || type === componentType;
  const grave = !isContent && (operation === "delete" || operation === "replace");
  const fields =
    changes.length > 3 ? `${changes.length} fields` : changes.map(({ path }) => path).join(", ");
  const former = isKept(step) ? ", and the former one stays" : "";
  const texts = {
    create: `${name} is created.`,
    update: `${name} changes in place (${fields}).`,
    replace: `${name} is replaced (${replacedBy.join(", ")})${former}.`,
    delete: `${name} is deleted.`,
    rename: `${name} is renamed.`,
  };
  return sentence(grave ? "loss" : "object", texts[operation], [step], grave);
}

/** True if the object stays in the cluster: a patch never deletes it, and `retainOnDelete` keeps it. */
export function isKept({ type, before }: Step): boolean {
  return type.endsWith("Patch") || before?.lifecycle?.isRetained === true;
}

function released(step: Step): string {
  const { kind, type, operation } = step;
  const [former = step.name, present = ""] = textsAt(step, ["metadata", "name"]);
  const place = type.startsWith("kubernetes:") ? " in the cluster" : "";
  const next = operation === "delete" || present === former ? "" : `, and takes ${kind} ${present}`;
  return `The stack no longer manages ${kind} ${former}, which stays${place}${next}.`;
}
