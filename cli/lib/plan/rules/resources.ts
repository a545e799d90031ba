import { addressesSuffix } from "../../../../components/pod";
import { componentType } from "../../../../components/util";
import { getName } from "../../kubernetes/objects";
import type { PlanStep } from "../compare/step";
import {
  getFieldChanges,
  type FrontEndChange,
  getObjectName,
  findStep,
  getInputStrings,
} from "../frontEnd";
import { type PlanRule, type PlanItem, createItem } from "../item";
import { hasChangedInputs } from "./inputs";

export const imageBuildRule: PlanRule = ({ steps, existed }) =>
  steps
    .filter(({ type, operation }) => type === "docker:index/image:Image" && operation !== "delete")
    .map((step) => {
      const [before, after = ""] = getInputStrings(
        step,
        (image: { imageName?: string }) => image.imageName,
      );
      const isBuilt = before !== after || getFieldChanges(step, "build").length > 0;
      const text = isBuilt
        ? `Image ${after} is built.${existed ? "" : " The first build takes several minutes."}`
        : `Image ${after} is unchanged, but its push settings change.`;
      return createItem("ImageChanged", text, [step]);
    });

const endpointKinds = ["Pod", "Job", "Role", "RoleBinding", "ServiceAccount"];

/** Returns the steps for the placeholder pod, which backs the Service until the front-end pod has an IP address. */
export function findPlaceholderSteps(change: FrontEndChange): PlanStep[] {
  return endpointKinds.flatMap((kind) => findStep(change, kind, "-first-endpoint") ?? []);
}

export const placeholderRule: PlanRule = (change) => {
  const steps = findPlaceholderSteps(change);
  if (steps.length === 0 || findStep(change, "StatefulSet") !== undefined) return [];
  const verb = steps.every(({ operation }) => operation === "delete") ? "is deleted" : "changes";
  const text = `The placeholder pod that waits for the load balancer address ${verb}.`;
  return [createItem("ResourceChanged", text, steps)];
};

/** Returns the steps for the preflight pod, which is a Job on some clusters, and for its copies of the configuration. */
export function findPreflightSteps(change: FrontEndChange): PlanStep[] {
  return change.steps.filter(({ name }) => `${name}-`.startsWith(`${change.name}-trial-`));
}

/** Reports that the preflight check pod runs, if the StatefulSet itself doesn't change. */
export const preflightPodRule: PlanRule = (change) => {
  const steps = findPreflightSteps(change);
  if (steps.length === 0 || findStep(change, "StatefulSet") !== undefined) return [];
  const text = "A preflight pod checks that the images can be pulled.";
  return [
    !hasChangedInputs(change, "startTimeoutSeconds") && createItem("ImagePullCheck", text, steps),
  ];
};

// Objects of these kinds are replaced whenever their content changes, so replacing them isn't destructive.
const contentKinds = ["ConfigMap", "Secret", "Job"];

export function describeStep(step: PlanStep): PlanItem {
  const { kind, operation, replacedBy, type } = step;
  const name = `${kind} ${getObjectName(step)}`;
  // `replaceUnready` as the reason means that the provider found the live object in a failed state.
  if (replacedBy.some((reason) => reason.includes("pulumi.com/replaceUnready"))) {
    return createItem("ResourceChanged", `${name} has failed and runs again.`, [step]);
  }
  const isReleased = operation === "delete" || (operation === "replace" && type.endsWith("Patch"));
  if (isReleased && isObjectRetained(step)) {
    return createItem("ResourceChanged", formatRelease(step), [step]);
  }
  const isContent = contentKinds.includes(kind) || type === componentType;
  const destructive = !isContent && (operation === "delete" || operation === "replace");
  const retained = isObjectRetained(step) ? ", and the old object is retained" : "";
  const texts = {
    create: `${name} is created.`,
    update: `${name} is updated in place (${formatFields(step)}).`,
    replace: `${name} is replaced (${replacedBy.join(", ")})${retained}.`,
    delete: `${name} is deleted.`,
    rename: `${name} is renamed.`,
  };
  const code = destructive ? "ResourceDestroyed" : "ResourceChanged";
  return createItem(code, texts[operation], [step], destructive);
}

function formatFields({ changes }: PlanStep): string {
  return changes.length > 3
    ? `${changes.length} fields`
    : changes.map(({ path }) => path).join(", ");
}

/** Returns true if only a provider knows whether a step that is computed offline updates or replaces the resource. */
export function isLeftToProvider({ operation, after }: PlanStep): boolean {
  return operation === "update" && after?.frontEnd === undefined && after?.isComponent !== true;
}

/** Describes a step outside the front-ends that is computed offline. */
export function describeOfflineStep(step: PlanStep): PlanItem {
  if (step.operation !== "update") return describeStep(step);
  const isUncertain = isLeftToProvider(step);
  const isProvider = step.type.startsWith("pulumi:providers:");
  const effect = isUncertain && !isProvider ? " Its provider may update or replace it." : "";
  const text = `The inputs of ${step.kind} ${getObjectName(step)} change (${formatFields(step)}).${effect}`;
  return { ...createItem("ResourceChanged", text, [step]), isUncertain };
}

/** Returns true if deleting the resource leaves the object in the cluster, as with a patch or `retainOnDelete`. */
export function isObjectRetained({ type, before }: PlanStep): boolean {
  return type.endsWith("Patch") || before?.lifecycle?.isRetained === true;
}

function formatRelease(step: PlanStep): string {
  const { kind, type, operation } = step;
  const [oldName = step.name, newName = ""] = getInputStrings(step, getName);
  const location = type.startsWith("kubernetes:") ? " in the cluster" : "";
  const next =
    operation === "delete" || newName === oldName ? "" : ` It manages ${kind} ${newName} instead.`;
  return `The stack no longer manages ${kind} ${oldName}, which remains${location}.${next}`;
}

/** Returns the steps of the ConfigMaps from which the pods read `monitorAddress` and `tproxy`. */
export function findAddressSteps(change: FrontEndChange): PlanStep[] {
  return Object.values(addressesSuffix).flatMap(
    (suffix) => findStep(change, "ConfigMap", suffix) ?? [],
  );
}
