import { resolve } from "node:path";
import { getObjects, getString, type JsonObject } from "../util/json";

/** Makes each `directory` in a front-end's inputs absolute, so that a temporary project elsewhere can read it. */
export function resolveDirectories(args: JsonObject, cwd: string): JsonObject {
  const resolveEntry = (entry: JsonObject): JsonObject => {
    const directory = getString(entry, "directory");
    return directory === undefined ? entry : { ...entry, directory: resolve(cwd, directory) };
  };
  const lists = ["remotes", "configFiles"]
    .filter((input) => input in args)
    .map((input) => [input, getObjects(args, input).map(resolveEntry)] as const);
  return { ...args, ...Object.fromEntries(lists) };
}
