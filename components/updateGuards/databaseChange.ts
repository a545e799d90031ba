import { type Inputs, valueAt } from "../validation";
import {
  databaseOf,
  hasFailed,
  hasOtherVolume,
  isRestoredAnew,
  isServerUnknown,
  sqlite,
} from "./lastDeployment";

/** Fails an update that would lose the content of SQLite. For other changes it returns a warning. */
export function checkDatabaseChange({
  oldInputs,
  newInputs,
  oldOutputs,
}: Inputs): string | undefined {
  const [from, to] = [databaseOf(oldInputs), databaseOf(newInputs)];
  if (from === to || hasFailed(oldOutputs)) return undefined;
  if (from !== sqlite && isServerUnknown(newInputs)) return undefined;
  if (hasOtherVolume(oldInputs, newInputs)) return undefined;
  // Members copy each other's databases, and SQLite's isn't a server's.
  const replicas = Math.max(replicasOf(oldInputs), replicasOf(newInputs));
  if (replicas > 1 && [from, to].includes(sqlite)) {
    throw new Error(
      `database: ${to} takes the place of ${from}, and with replicas: ${replicas} all of them need the same kind at any time; change it in an update of its own, with \`replicas: 1\` before and after.`,
    );
  }
  if (isRestoredAnew(oldInputs, newInputs)) return undefined;
  if (from !== sqlite) return leftBehind(from, to);
  if (valueAt(newInputs, ["database", "migrateFrom"]) !== undefined) return undefined;
  throw new Error(
    `database: ${to} is given, and the users, hosts and virtual machines of the last deployment are in SQLite; bring them along with \`migrateFrom: "sqlite"\`, or begin anew in another \`namespace\`.`,
  );
}

function replicasOf(inputs: unknown): number {
  const replicas = valueAt(inputs, ["replicas"]);
  return typeof replicas === "number" ? replicas : 1;
}

function leftBehind(from: string, to: string): string {
  return to === sqlite
    ? `database: is left out, and what is in ${from} doesn't come along: the pod starts only if its volume has a SQLite database. Its log has the way back to the file that was moved.`
    : `database: ${to} takes the place of ${from}, whose content doesn't come along: the pod starts only if the new one has it.`;
}
