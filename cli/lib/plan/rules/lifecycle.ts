import { refusalsOf } from "../../../../components/updateGuards";
import { componentType } from "../../../../components/util";
import { enumerated } from "../../util/text";
import type { Step } from "../compare/step";
import { type FrontEndChange, objectName, stepAt, textsAt } from "../frontEndChange";
import { type Rule, type Sentence, sentence } from "../planItem";
import { explained } from "./podRestart";
import { argumentsOf, because } from "./restartReasons";

/** A front-end that is created or deleted. */
export const lifeRule: Rule = ({ name, existed, exists, steps }) => {
  if (!existed) {
    const text = `A new front-end, ${name}, is created with ${String(steps.length - 1)} resources.`;
    const made = steps.filter(({ operation }) => operation === "create");
    return [sentence("restart", text, made)];
  }
  if (exists) {
    // With another parent or type it is another component for the engine, even under the same name.
    const isMoved = steps.some(
      ({ type, operation }) => type === componentType && operation === "delete",
    );
    const text = `The front-end ${name} is deleted, and created again elsewhere in the program: an alias that names its former parent or type would keep it.`;
    return [isMoved && sentence("loss", text, steps, true)];
  }
  const gone = steps.filter(({ kind }) => kind !== "PersistentVolumeClaim");
  const text = `The front-end ${name} is deleted. Virtual machines go on, but can't be managed, and monitoring data of hypervisors is lost.`;
  return [sentence("loss", text, gone, true)];
};

/** The one sentence about a front-end whose objects are all made anew in another namespace. */
export function namespaceSentence(change: FrontEndChange): Sentence | undefined {
  const statefulSet = stepAt(change, "StatefulSet", "");
  const isMoved = statefulSet?.replacedBy.includes("metadata.namespace") === true;
  if (!isMoved || because(change, "namespace") === "") return undefined;
  const [before = "", after = ""] = textsAt(statefulSet, ["metadata", "namespace"]);
  const details = [
    `it starts with the volume that ${after} has, or with an empty one`,
    `its present volume stays in ${before}`,
    "it doesn't answer until the new pod is ready",
    "a load balancer may give it another address",
  ];
  const head = `the front-end moves from the namespace ${before} to ${after}`;
  return sentence("loss", explained(change, head, details, "namespace"), change.steps, true);
}

/** Sentences for a change of arguments that `up` refuses, in the words of `up`. */
export function refusalSentences(change: FrontEndChange): Sentence[] {
  const [oldInputs, newInputs] = argumentsOf(change) ?? [];
  if (oldInputs === undefined || newInputs === undefined || !change.exists) return [];
  // Only a deployment that has ended has outputs. The base counts as deployed.
  const oldOutputs = { imageReference: "deployed" };
  return refusalsOf({ name: change.name, oldInputs, newInputs, oldOutputs }).map((text) =>
    sentence("data", `The update will fail, and nothing changes: ${text}`, change.steps, true),
  );
}

/** Protected resources that would be deleted or replaced, which makes the whole update fail. */
export function protectionSentence(steps: readonly Step[]): Sentence | undefined {
  const refused = steps.filter(({ isRefused }) => isRefused);
  if (refused.length === 0) return undefined;
  const names = enumerated(refused.map((step) => `${step.kind} ${objectName(step)}`));
  const [are, them] = refused.length === 1 ? ["is", "it"] : ["are", "them"];
  const text = `The update will fail: ${names} ${are} protected from being deleted or replaced. Deploy once without \`protect\` first, or run \`pulumi state unprotect\` for ${them}.`;
  return sentence("data", text, [], true);
}
