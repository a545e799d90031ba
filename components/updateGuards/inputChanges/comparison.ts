import { getInput, getOutput, type InputPath, isSameInput } from "./inputPath";

/** Result of `describeDatabaseInput` for a front-end without a database server. */
export const sqlite = "SQLite";

const serverPaths = ["database.host", "database.port", "database.name"] as const;

/** Returns a short name for the database in the component's inputs. */
export function describeDatabaseInput(inputs: unknown): string {
  if (getInput(inputs, "database") === undefined) return sqlite;
  if (isServerUnknown(inputs)) return "a database server";
  if (getInput(inputs, "database.bundled") !== undefined) return "database.bundled";
  return serverPaths
    .map((path) => getInput(inputs, path))
    .flatMap((value) => (value === undefined ? [] : JSON.stringify(value)))
    .join(" ");
}

/** Returns true if the database server is still unknown in a preview. The update then checks it. */
export function isServerUnknown(inputs: unknown): boolean {
  return serverPaths.some((path) => isSameInput(path, inputs, inputs) === undefined);
}

/** Returns true if the front-end may switch to another data volume, whose content is unknown. */
export function hasOtherVolume(oldInputs: unknown, newInputs: unknown): boolean {
  return mayDiffer(oldInputs, newInputs, "namespace", "storage.existingClaim");
}

/** Returns true if the last update didn't finish. Registering the outputs is its last step. */
export function hasLastUpdateFailed(outputs: unknown): boolean {
  return getOutput(outputs, "imageReference") === undefined;
}

/** Returns true if this update requests another backup than the last one. A completed restore isn't repeated. */
export function isNewRestore(oldInputs: unknown, newInputs: unknown): boolean {
  return (
    getInput(newInputs, "restore") !== undefined &&
    (getInput(oldInputs, "restore") === undefined ||
      mayDiffer(oldInputs, newInputs, "restore.snapshot", "restore.host", "restore.repository"))
  );
}

/** Returns true if any of the inputs has changed or is unknown. */
function mayDiffer(
  oldInputs: unknown,
  newInputs: unknown,
  ...paths: readonly InputPath[]
): boolean {
  return paths.some((path) => isSameInput(path, oldInputs, newInputs) !== true);
}
