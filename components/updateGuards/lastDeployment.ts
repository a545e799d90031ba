import { isSameAt, valueAt } from "../validation";

/** Name that `databaseOf` gives a front-end without a database server. */
export const sqlite = "SQLite";

/** Short name of the database in the component's arguments. */
export function databaseOf(inputs: unknown): string {
  if (valueAt(inputs, ["database"]) === undefined) return sqlite;
  if (isServerUnknown(inputs)) return "a database server";
  if (valueAt(inputs, ["database", "bundled"]) !== undefined) return "database.bundled";
  return (["host", "port", "name"] as const)
    .flatMap((key) => textOf(inputs, ["database", key]) ?? [])
    .join(" ");
}

/** Returns true if a preview doesn't know yet which database server the arguments name. The update then checks it. */
export function isServerUnknown(inputs: unknown): boolean {
  return ["host", "port", "name"].some(
    (key) => isSameAt(["database", key], inputs, inputs) === undefined,
  );
}

/** True if the front-end gets another volume, whose content isn't known here. */
export function hasOtherVolume(oldInputs: unknown, newInputs: unknown): boolean {
  return differ(oldInputs, newInputs, "namespace", "storage.existingClaim");
}

/** True if the last deployment didn't finish: outputs are its last step. */
export function hasFailed(outputs: unknown): boolean {
  return valueAt(outputs, ["imageReference"]) === undefined;
}

/** True if this update asks for another backup than the last one. A restore that is done does nothing more. */
export function isRestoredAnew(oldInputs: unknown, newInputs: unknown): boolean {
  return (
    valueAt(newInputs, ["restore"]) !== undefined &&
    (valueAt(oldInputs, ["restore"]) === undefined ||
      differ(oldInputs, newInputs, "restore.snapshot", "restore.host", "restore.repository"))
  );
}

/** True if a value at one of these places is another one, or may be. */
function differ(oldInputs: unknown, newInputs: unknown, ...places: readonly string[]): boolean {
  return places.some((place) => isSameAt(place.split("."), oldInputs, newInputs) !== true);
}

function textOf(inputs: unknown, path: readonly string[]): string | undefined {
  return JSON.stringify(valueAt(inputs, path));
}
