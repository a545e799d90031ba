import { enumerated, enumeratedBriefly } from "../../util/text";
import { isRenamed } from "../compare/matchResources";
import type { Step } from "../compare/step";
import { type FrontEndChange, objectName } from "../frontEndChange";
import { type Sentence, sentence } from "../planItem";
import { explained } from "./podRestart";

/** Describes the resources that an alias renames or moves to another parent. */
export function renameSentence(steps: readonly Step[]): Sentence | undefined {
  const renamed = steps.filter(
    (step) => isRenamed(step) && !switchesPatchType(step) && step.operation !== "replace",
  );
  if (renamed.length === 0) return undefined;
  const hasNewName = ({ before, name }: Step): boolean => before?.name !== name;
  const verb = renamed.some(hasNewName) ? "Renamed" : "Moved";
  // List the component first, because its children follow from it.
  const getDepth = ({ after }: Step): number => after?.key.split("$").length ?? 0;
  const names = [...renamed]
    .sort((a, b) => getDepth(a) - getDepth(b))
    .map(
      (step) =>
        `${step.kind} ${hasNewName(step) ? `${step.before?.name ?? ""} to ` : ""}${step.name}`,
    );
  const hasNoReplacement = steps.every(({ operation }) => operation !== "replace");
  const text = `${verb} by an alias${hasNoReplacement ? " (nothing is replaced)" : " and not replaced"}: ${enumeratedBriefly(names)}.`;
  const renames = renamed.filter(({ operation }) => operation === "rename");
  return sentence("ResourcesRenamed", text, renames);
}

/** Describes a change in whether `destroy` retains the volumes. */
export function retentionSentence(change: FrontEndChange): Sentence | undefined {
  const steps = change.steps.filter(switchesPatchType);
  const pvcs = steps.filter(({ kind }) => kind === "PersistentVolumeClaim");
  if (pvcs.length === 0) return undefined;
  const isRetained = pvcs.some(({ type }) => type.endsWith("Patch"));
  const names = pvcs.map(objectName).sort();
  const volumes = `${names.length === 1 ? "PVC" : "PVCs"} ${enumerated(names)}`;
  const action = isRetained ? `retains ${volumes}` : `deletes ${volumes} with all data`;
  const text = explained(change, `\`destroy\` now ${action}`, [], "storage");
  const others = change.steps.filter(({ name }) => name === `${change.name}-namespace-exists`);
  return sentence("RetentionChanged", text, [...steps, ...others], !isRetained);
}

/** Returns true if an object switches between a regular resource and a patch, which `destroy` doesn't delete. */
function switchesPatchType({ before, after }: Step): boolean {
  if (before === undefined || after === undefined || before.type === after.type) return false;
  const [oldType, newType] = [before, after].map(({ type }) => type.replace(/Patch$/, ""));
  return oldType === newType;
}
