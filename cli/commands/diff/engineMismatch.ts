import { isBelow } from "../../lib/plan/compare/replacement";
import type { Operation, Step } from "../../lib/plan/compare/step";
import { objectName } from "../../lib/plan/frontEndChange";
import { enumeratedBriefly } from "../../lib/util/text";

const verbs: Readonly<Record<Operation, string>> = {
  create: "creates",
  update: "changes",
  replace: "replaces",
  delete: "deletes",
  rename: "renames",
};
const drift = "the cluster has drifted, or what is deployed isn't the base";

/** One sentence for each way in which the engine's steps differ from those between the commits. */
export function disagreements(commits: readonly Step[], engine: readonly Step[]): string[] {
  const byKey = (steps: readonly Step[]) => new Map(steps.map((step) => [step.key, step]));
  const [planned, announced] = [byKey(commits), byKey(engine)];
  const fields: string[] = [];
  const groups = new Map<string, string[]>();
  for (const key of new Set([...announced.keys(), ...planned.keys()])) {
    const [plan, step] = [planned.get(key), announced.get(key)];
    const object = step ?? plan;
    if (object === undefined) continue;
    const name = `${object.kind} ${objectName(object)}`;
    const sentence = differentOperation(plan?.operation, step?.operation);
    if (sentence !== undefined) groups.set(sentence, [...(groups.get(sentence) ?? []), name]);
    else if (plan && step) fields.push(...furtherFields(name, plan, step));
  }
  const sentences = [...groups].map(([sentence, names]) =>
    sentence.replace("%", enumeratedBriefly(names.sort())),
  );
  return [...sentences, ...fields].sort();
}

/** A sentence with "%" for the objects; undefined if both do the same. */
function differentOperation(planned?: Operation, announced?: Operation): string | undefined {
  if (planned === announced) return undefined;
  if (planned === undefined) {
    return `The engine also ${verbs[announced ?? "update"]} %, in which the commits don't differ: ${drift}.`;
  }
  return announced === undefined
    ? `The engine doesn't touch %, which the change between the commits ${verbs[planned]}: that is deployed already.`
    : `The engine ${verbs[announced]} %, which the change between the commits ${verbs[planned]}: ${drift}.`;
}

/** Fields that the engine changes and the commits don't. */
function furtherFields(name: string, planned: Step, announced: Step): string[] {
  const known = planned.changes.map(({ path }) => path);
  const further = announced.changes
    .map(({ path }) => path)
    .filter((path) => !known.some((one) => isBelow(one, path) || isBelow(path, one)));
  if (further.length === 0) return [];
  return [
    `The engine also changes ${enumeratedBriefly(further.sort())} of ${name}, in which the commits don't differ: ${drift}.`,
  ];
}
