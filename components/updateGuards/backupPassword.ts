import { keptGenerations } from "../credentials";
import { errorMessage, type Inputs, isSameAt, valueAt } from "../validation";
import { generationsIn } from "./keyRotation";
import { hasFailed } from "./lastDeployment";

const generations = "backupPasswordGenerations";

/** Fails an update after which nobody may have a password that opens the backups, at preview already. */
export function checkBackupPassword(inputs: Inputs): void {
  checkMade(inputs);
  const { oldInputs, newInputs, oldOutputs } = inputs;
  const [before, after] = [oldInputs, newInputs].map((one) => valueAt(one, ["backup"]));
  const former = valueAt(before, ["password"]);
  if (former === undefined || after === undefined) return;
  // Another place has no backups yet, or others.
  if (isSameAt(["repository"], before, after) === false) return;
  const next = valueAt(after, ["password"]);
  if (next === undefined) {
    throw new Error(
      "backup.password: is left out, and the backups have it; leave it in, or name another `backup.repository` too.",
    );
  }
  const [last, given] = [oldInputs, newInputs].map(formerIn);
  const isOther = (one: unknown): boolean => isSameAt([], former, one) === false;
  const isTakenBack = isSameAt([], last, next) !== false;
  if (isOther(next) && isOther(given) && !isTakenBack) {
    throw new Error(
      "backup.password: is another one, and the backups have the last one; give that in keyRotation.formerBackupPassword until a backup was made.",
    );
  }
  if (last === undefined || given !== undefined || isTakenBack || !hasFailed(oldOutputs)) return;
  throw new Error(
    "keyRotation.formerBackupPassword: is left out, and the last update didn't finish, so that only this password may open the backups; deploy it once more first.",
  );
}

function formerIn(inputs: unknown): unknown {
  return valueAt(inputs, ["keyRotation", "formerBackupPassword"]);
}

/** The stack has a generated password as long as its number isn't far behind. */
function checkMade({ oldInputs, newInputs }: Inputs): void {
  const [before = [], after = []] = [oldInputs, newInputs].map((one) =>
    generationsIn(one, generations),
  );
  const property = `keyRotation.${generations}`;
  const forgotten = before.find((one) => !keptGenerations(after).includes(one));
  if (forgotten !== undefined) {
    const next = Math.max(...before) + 1;
    const violation = `would have the stack forget the password ${String(forgotten)}, which may open backups; leave ${JSON.stringify(before)}, or go on with ${JSON.stringify([next, ...before.slice(0, 1)])}.`;
    throw new Error(errorMessage(property, after, violation));
  }
  const backup = valueAt(newInputs, ["backup"]);
  const isMade = backup !== undefined && valueAt(backup, ["password"]) === undefined;
  if (isMade || after.every((one) => before.includes(one))) return;
  const violation =
    "changes no password, since `backup` has no generated one; leave it as it is, and for a password of your own, use formerBackupPassword.";
  throw new Error(errorMessage(property, after, violation));
}
