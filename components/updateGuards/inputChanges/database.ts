import { defaultMariadbImage } from "../../database";
import { compareVersions, GuardError } from "../../util";
import { formatViolation, type HookInputs } from "../../validation";
import {
  describeDatabaseInput,
  hasLastUpdateFailed,
  hasOtherVolume,
  isNewRestore,
  isServerUnknown,
  sqlite,
} from "./comparison";
import { getInput, isSameInput } from "./inputPath";

/** Rejects a database change that would lose the data in SQLite. Returns a warning for other database changes. */
export function checkDatabaseChange(inputs: HookInputs): string | undefined {
  const { oldInputs, newInputs, oldOutputs } = inputs;
  const [from, to] = [describeDatabaseInput(oldInputs), describeDatabaseInput(newInputs)];
  if (from === to || hasLastUpdateFailed(oldOutputs)) return undefined;
  if (from !== sqlite && isServerUnknown(newInputs)) return undefined;
  if (hasOtherVolume(oldInputs, newInputs)) return undefined;
  // Replicas copy each other's databases, which doesn't work between SQLite and a database server.
  const replicas = Math.max(getReplicas(oldInputs), getReplicas(newInputs));
  if (replicas > 1 && [from, to].includes(sqlite)) {
    throw new GuardError(
      "DatabaseChangeWithReplicas",
      `database: can't switch from ${from} to ${to} with \`replicas: ${replicas}\`, because all replicas must use the same kind of database at all times. Switch in a separate update, with \`replicas: 1\` before and after.`,
    );
  }
  if (isNewRestore(oldInputs, newInputs)) return undefined;
  if (from !== sqlite) return describeUnmigratedData(from, to);
  if (getInput(newInputs, "database.migrateFrom") !== undefined) return undefined;
  throw new GuardError(
    "DatabaseNotMigrated",
    `database: is set to ${to}, but the existing users, hosts and VMs are in SQLite. Migrate them with \`migrateFrom: "sqlite"\`, or start over in another \`namespace\`.`,
  );
}

function getReplicas(inputs: unknown): number {
  const replicas = getInput(inputs, "replicas");
  return typeof replicas === "number" ? replicas : 1;
}

function describeUnmigratedData(from: string, to: string): string {
  return to === sqlite
    ? `database: was removed, and the data in ${from} isn't migrated. The pod starts only if its volume has a SQLite database. The pod's log explains how to restore the SQLite file from before the migration.`
    : `database: ${to} replaces ${from}, whose data isn't migrated. The pod starts only if the new database already has that data.`;
}

const property = "database.bundled.reference";

/**
 * Rejects downgrading the bundled MariaDB, which can't read the data of a newer release series. After a failed update,
 * the newer server may never have started.
 */
export function checkDatabaseDowngrade({ oldInputs, newInputs, oldOutputs }: HookInputs): void {
  if (hasLastUpdateFailed(oldOutputs) || isSameInput("namespace", oldInputs, newInputs) !== true) {
    return;
  }
  const [from, to] = [oldInputs, newInputs].map(getBundledReference);
  const [before, after] = [from, to].map(parseSeries);
  if (before === undefined || after === undefined || compareVersions(after, before) >= 0) return;
  const violation = `is older than the deployed ${String(from)}, which has already upgraded the data. Use that version or a newer one.`;
  throw new GuardError("DatabaseDowngrade", formatViolation(property, to, violation));
}

function getBundledReference(inputs: unknown): unknown {
  const bundled = getInput(inputs, "database.bundled");
  return bundled === undefined ? undefined : (getInput(inputs, property) ?? defaultMariadbImage);
}

/** Returns the release series in an image tag, such as "11.4", or undefined if the tag has none. */
function parseSeries(reference: unknown): string | undefined {
  if (typeof reference !== "string") return undefined;
  return /:(\d+\.\d+)[^/:]*(?:@.*)?$/.exec(reference)?.[1];
}
