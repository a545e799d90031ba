import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { failureOf, type Place, type Pulumi } from "../../lib/pulumi/cli/runner";
import { isObject, type Json, type JsonObject, objectAt, textAt } from "../../lib/util/json";
import { findPlugin } from "../../lib/util/pulumiBinaries";

/** A provider's plugin. */
export interface Plugin {
  readonly name: string;
  readonly version: string;
}

/** The plugins that a program's npm packages need. */
export function neededPlugins(folder: string): Plugin[] {
  const packages = Object.keys(objectAt(readPackage(folder), "dependencies"));
  return packages.flatMap((name) => {
    const found = readPackage(join(folder, "node_modules", name));
    const plugin = objectAt(found, "pulumi");
    // Docker's provider only builds images, and the bundle has them.
    if (plugin["resource"] !== true || name === "@pulumi/docker") return [];
    const version = textAt(plugin, "version") ?? textAt(found, "version") ?? "";
    return [{ name: textAt(plugin, "name") ?? name.split("/").at(-1) ?? "", version }];
  });
}

/** The executable of a plugin, which Pulumi downloads if need be. */
export async function pluginFile(
  pulumi: Pulumi,
  place: Place,
  { name, version }: Plugin,
): Promise<string> {
  const found = findPlugin(name, version);
  if (found !== undefined) return found;
  const result = await pulumi.ask(["plugin", "install", "resource", name, version], place);
  if (result.code !== 0) throw failureOf(result);
  const file = findPlugin(name, version);
  if (file === undefined) throw new Error(`Pulumi installed no plugin ${name} ${version}.`);
  return file;
}

function readPackage(folder: string): JsonObject {
  const file = join(folder, "package.json");
  if (!existsSync(file)) throw new Error(`There is no ${file}; run npm ci.`);
  const content = JSON.parse(readFileSync(file, "utf8")) as Json;
  return isObject(content) ? content : {};
}
