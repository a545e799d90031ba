import { getValue } from "../../util";
import { isSameAt } from "../../validation";

/** Result of `describeDatabaseInput` for a front-end without a database server. */
export const sqlite = "SQLite";

/** Returns a short name for the database in the component's inputs. */
export function describeDatabaseInput(inputs: unknown): string {
  if (getValue(inputs, "database") === undefined) return sqlite;
  if (isServerUnknown(inputs)) return "a database server";
  if (getValue(inputs, "database", "bundled") !== undefined) return "database.bundled";
  return (["host", "port", "name"] as const)
    .map((key) => getValue(inputs, "database", key))
    .flatMap((value) => (value === undefined ? [] : JSON.stringify(value)))
    .join(" ");
}

/** Returns true if the database server is still unknown in a preview. The update then checks it. */
export function isServerUnknown(inputs: unknown): boolean {
  return ["host", "port", "name"].some(
    (key) => isSameAt(["database", key], inputs, inputs) === undefined,
  );
}

/** Returns true if the front-end may switch to another data volume, whose content is unknown. */
export function hasOtherVolume(oldInputs: unknown, newInputs: unknown): boolean {
  return mayDiffer(oldInputs, newInputs, "namespace", "storage.existingClaim");
}

/** Returns true if the last update didn't finish. Registering the outputs is its last step. */
export function hasLastUpdateFailed(outputs: unknown): boolean {
  return getValue(outputs, "imageReference") === undefined;
}

/** Returns true if this update requests another backup than the last one. A completed restore isn't repeated. */
export function isNewRestore(oldInputs: unknown, newInputs: unknown): boolean {
  return (
    getValue(newInputs, "restore") !== undefined &&
    (getValue(oldInputs, "restore") === undefined ||
      mayDiffer(oldInputs, newInputs, "restore.snapshot", "restore.host", "restore.repository"))
  );
}

/** Returns true if the value at any of the dotted paths has changed or is unknown. */
function mayDiffer(oldInputs: unknown, newInputs: unknown, ...paths: readonly string[]): boolean {
  return paths.some((path) => isSameAt(path.split("."), oldInputs, newInputs) !== true);
}

/** Returns true if the value at a path is neither undefined nor null. */
export function isSet(inputs: unknown, ...path: readonly string[]): boolean {
  const value = getValue(inputs, ...path);
  return value !== undefined && value !== null;
}
