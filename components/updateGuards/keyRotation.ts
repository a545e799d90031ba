import { keptGenerations } from "../credentials";
import { type Inputs, valueAt, errorMessage } from "../validation";
import { hasFailed } from "./lastDeployment";

const kinds = [
  { generations: "sshKeyGenerations", given: "sshPrivateKey" },
  { generations: "hostKeyGenerations", given: "sshHostKey" },
] as const;

// Of these the next one may be put in use at once, but the last one must still be valid until the pod has it.
const passwords = [
  { generations: "databasePasswordGenerations", of: ["database", "bundled"] },
  { generations: "backupPasswordGenerations", of: ["backup"] },
] as const;

/** Fails an update that puts a key in use which hypervisors haven't got yet, at preview already. */
export function checkKeyRotation({ oldInputs, newInputs }: Inputs): void {
  for (const { generations, given } of kinds) {
    const own = ["credentials", given];
    if ([oldInputs, newInputs].some((inputs) => valueAt(inputs, own) !== undefined)) continue;
    const before = generationsIn(oldInputs, generations);
    const after = generationsIn(newInputs, generations);
    const [inUse] = after;
    if (inUse === undefined || before.includes(inUse)) continue;
    const violation = `puts a key in use that hypervisors haven't got, since the last deployment had ${JSON.stringify(before)}; deploy ${JSON.stringify([...before, inUse])} first.`;
    throw new Error(errorMessage(`keyRotation.${generations}`, after, violation));
  }
}

/** Fails an update that takes a password away which may be in use, at preview already. */
export function checkPasswordRotation({ oldInputs, newInputs, oldOutputs }: Inputs): void {
  for (const { generations, of } of passwords) {
    if ([oldInputs, newInputs].some((inputs) => valueAt(inputs, of) === undefined)) continue;
    const before = generationsIn(oldInputs, generations);
    const [last] = before;
    const after = generationsIn(newInputs, generations);
    const property = `keyRotation.${generations}`;
    // A stack never forgets one of these, so another check says what to do.
    const isForgotten = before.some((one) => !keptGenerations(after).includes(one));
    if (generations === "backupPasswordGenerations" && isForgotten) continue;
    if (last !== undefined && !after.includes(last)) {
      const violation = `takes away the password ${last}, which is in use until the next one is; deploy ${JSON.stringify([...after, last])} first.`;
      throw new Error(errorMessage(property, after, violation));
    }
    if (hasFailed(oldOutputs) && before.some((one) => !after.includes(one))) {
      const violation = `takes away a password that may be in use, since the last update didn't finish; deploy ${JSON.stringify(before)} once more first.`;
      throw new Error(errorMessage(property, after, violation));
    }
  }
}

/** Numbers of the keys or passwords that are valid, the one in use first. */
export function generationsIn(inputs: unknown, generations: string): number[] {
  const list = valueAt(inputs, ["keyRotation", generations]);
  return Array.isArray(list) ? list.filter((one) => typeof one === "number") : [1];
}
