import { accessSync, constants, existsSync, readdirSync, realpathSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, dirname, join, sep } from "node:path";
import { accountHome } from "./homeDir";

/**
 * Full path of one of Pulumi's executables: on PATH, beside the engine, in Pulumi's home folder, or where the npm package
 * `pulumi` puts what it downloads.
 */
export function findExecutable(name: string): string | undefined {
  const engine = pathFolders()
    .map((folder) => join(folder, "pulumi"))
    .find(isExecutable);
  const beside = engine === undefined ? [] : [dirname(realpathSync(engine))];
  return [...pathFolders(), ...beside, ...engineFolders()]
    .map((folder) => join(folder, name))
    .find(isExecutable);
}

function pathFolders(): string[] {
  return (process.env["PATH"] ?? "").split(delimiter).filter((folder) => folder !== "");
}

/** Where Pulumi's own script and its npm package install the engine. */
function engineFolders(): string[] {
  const home = homeBelow(homedir());
  const versions = join(home, "versions");
  const downloaded = existsSync(versions) ? readdirSync(versions).sort(newestFirst) : [];
  return [join(home, "bin"), ...downloaded.map((version) => join(versions, version, "bin"))];
}

function newestFirst(a: string, b: string): number {
  return b.localeCompare(a, "en", { numeric: true });
}

/** A PATH with installed commands before those of npm packages, which npm puts first. */
export function installedFirst(path = ""): string {
  const folders = path.split(delimiter);
  return [...new Set([...folders.filter(isInstalled), ...folders])].join(delimiter);
}

function isInstalled(folder: string): boolean {
  return !folder.split(sep).includes("node_modules");
}

/** Full path of a provider's plugin, downloaded by the engine or on PATH. Default version: the newest. */
export function findPlugin(name: string, version: string): string | undefined {
  const executable = `pulumi-resource-${name}`;
  const plugins = join(homeBelow(accountHome()), "plugins");
  const start = `resource-${name}-v`;
  const downloaded = existsSync(plugins)
    ? readdirSync(plugins)
        .filter((folder) =>
          version === "" ? folder.startsWith(start) : folder === start + version,
        )
        .sort(newestFirst)
        .map((folder) => join(plugins, folder, executable))
    : [];
  return downloaded.find(isExecutable) ?? findExecutable(executable);
}

function homeBelow(home: string): string {
  return process.env["PULUMI_HOME"] || join(home, ".pulumi");
}

/** True if the file exists and this user may execute it. */
export function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** True if Pulumi's engine is installed, and not only the npm package that downloads it. */
export function hasEngine(): boolean {
  const folders = [...pathFolders().filter(isInstalled), ...engineFolders()];
  return folders.some((folder) => isExecutable(join(folder, "pulumi")));
}
