import { enumerated, enumeratedBriefly } from "../../util/text";
import { isRenamed } from "../compare/matchResources";
import type { Step } from "../compare/step";
import { type FrontEndChange, objectName } from "../frontEndChange";
import { type Sentence, sentence } from "../planItem";
import { explained } from "./podRestart";

/** One sentence for all resources that have another name, or other parents, by aliases. */
export function renameSentence(steps: readonly Step[]): Sentence | undefined {
  const kept = steps.filter(
    (step) => isRenamed(step) && !hasOtherType(step) && step.operation !== "replace",
  );
  if (kept.length === 0) return undefined;
  const hasOtherName = ({ before, name }: Step): boolean => before?.name !== name;
  const verb = kept.some(hasOtherName) ? "Renamed" : "Moved";
  // The component first: the others follow it.
  const depth = ({ after }: Step): number => after?.key.split("$").length ?? 0;
  const names = [...kept]
    .sort((a, b) => depth(a) - depth(b))
    .map((step) => {
      const { kind, name, before } = step;
      return hasOtherName(step) ? `${kind} ${before?.name ?? ""} to ${name}` : `${kind} ${name}`;
    });
  const isAll = steps.every(({ operation }) => operation !== "replace");
  const text = `${verb} by an alias, ${isAll ? "nothing is" : "and not"} replaced: ${enumeratedBriefly(names)}.`;
  const about = kept.filter(({ operation }) => operation === "rename");
  return sentence("object", text, about);
}

/** Sentence about volumes that `destroy` leaves from now on, or no longer leaves. */
export function retentionSentence(change: FrontEndChange): Sentence | undefined {
  const steps = change.steps.filter(hasOtherType);
  const claims = steps.filter(({ kind }) => kind === "PersistentVolumeClaim");
  if (claims.length === 0) return undefined;
  const isLeft = claims.some(({ type }) => type.endsWith("Patch"));
  const names = claims.map(objectName).sort();
  const volumes = `the ${names.length === 1 ? "volume" : "volumes"} ${enumerated(names)}`;
  const deed = isLeft ? `leaves ${volumes}` : `deletes ${volumes} with all data`;
  const text = explained(change, `from now on, \`destroy\` ${deed}`, [], "storage");
  const others = change.steps.filter(({ name }) => name === `${change.name}-namespace-exists`);
  return sentence("data", text, [...steps, ...others], !isLeft);
}

/** True if the object stays, and another type of resource manages it: a patch leaves it at `destroy`. */
function hasOtherType({ before, after }: Step): boolean {
  if (before === undefined || after === undefined || before.type === after.type) return false;
  const [former, present] = [before, after].map(({ type }) => type.replace(/Patch$/, ""));
  return former === present;
}
