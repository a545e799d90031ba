// Builds the PATH of a test from the tools that it declares, so that it behaves the same whatever else is installed.
import { spawnSync } from "node:child_process";
import { closeSync, openSync, readSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { projectRoot } from "../projectFiles";
import { findExecutableOnPath } from "../util/findExecutable";
import { createTempDir, TempDir } from "../util/tempDir";
import { baseCommands, companions, pluginHosts, type Tool, versionChecks } from "./catalog";

/** Environment variable that keeps the workstation's PATH, in which tools are looked up. */
export const workstationPathVariable = "OPENNEBULA_TEST_WORKSTATION_PATH";

const gemPrefix = "gem:";
const gemFilter = join(projectRoot, "tests/fixtures/ruby/declared_gems.rb");
const toolboxes = new Map<string, string>();
const wrappers = new Map<string, string>();
const probes = new Map<string, boolean>();

function getWorkstationPath(): string {
  return process.env[workstationPathVariable] ?? process.env["PATH"] ?? "";
}

/** Returns the file of a command on the workstation, whether or not a test has declared it. */
export function findInstalledCommand(name: string): string | undefined {
  return findExecutableOnPath(name, { PATH: getWorkstationPath() });
}

function quote(text: string): string {
  return `'${text.replaceAll("'", String.raw`'\''`)}'`;
}

/** Returns true for a script, such as a version manager's shim, which needs commands that no test knows about. */
function isForeignScript(file: string): boolean {
  const start = Buffer.alloc(128);
  const descriptor = openSync(file, "r");
  readSync(descriptor, start);
  closeSync(descriptor);
  return /^#!(?!.*\bnode\b)/.test(start.toString("latin1"));
}

function remember<T>(cache: Map<string, T>, key: readonly string[], create: () => T): T {
  const value = cache.get(JSON.stringify(key)) ?? create();
  cache.set(JSON.stringify(key), value);
  return value;
}

/** Returns a script that runs a shell command with the script's arguments. */
function getWrapper(command: string): string {
  return remember(wrappers, [command], () => {
    // Other shells drop the functions that a test exports to replace commands.
    const shell = findInstalledCommand("bash") ?? "/bin/sh";
    return new TempDir(createTempDir()).write("wrapper", `#!${shell}\n${command} "$@"\n`, 0o755);
  });
}

/** Returns a script that runs a program with all of the workstation's commands on its PATH. */
export function withWorkstationPath(file: string): string {
  return getWrapper(`PATH="$PATH":${quote(getWorkstationPath())} exec ${quote(file)}`);
}

/** Returns the file to run for a command, or undefined if the command isn't installed. */
function resolveCommand(name: string, gems: readonly string[] = []): string | undefined {
  const found = name === "node" ? process.execPath : findInstalledCommand(name);
  if (found === undefined) return undefined;
  const needsPath = pluginHosts.includes(name) || isForeignScript(found);
  const file = needsPath ? withWorkstationPath(found) : found;
  if (name !== "ruby") return file;
  return getWrapper(
    `DECLARED_GEMS=${quote(gems.join(" "))} exec ${quote(file)} -r ${quote(gemFilter)}`,
  );
}

function succeeds(file: string | undefined, args: readonly string[]): boolean {
  if (file === undefined) return false;
  return remember(
    probes,
    [file, ...args],
    () => spawnSync(file, args, { stdio: "ignore" }).status === 0,
  );
}

function addCompanions(tools: readonly Tool[]): Tool[] {
  return tools.flatMap((tool) => [tool, ...(companions[tool] ?? [])]);
}

function listGems(tools: readonly Tool[]): string[] {
  return tools.flatMap((tool) =>
    tool.startsWith(gemPrefix) ? [tool.slice(gemPrefix.length)] : [],
  );
}

function listCommands(tools: readonly Tool[]): string[] {
  return [...new Set(tools.map((tool) => (tool.startsWith(gemPrefix) ? "ruby" : tool)))];
}

/** Lists the tools that aren't installed, or that are too old. */
export function listMissingTools(declared: readonly Tool[]): string[] {
  const tools = addCompanions(declared);
  const commands = listCommands(tools).flatMap((name) => {
    const file = resolveCommand(name);
    const [needs, ...args] = versionChecks[name] ?? [];
    if (file === undefined) return [name];
    return needs === undefined || succeeds(file, args) ? [] : [`${name} (${needs})`];
  });
  const loads = (gem: string): boolean => {
    const ruby = resolveCommand("ruby", listGems(addCompanions([gemPrefix + gem])));
    return succeeds(ruby, ["-r", gem, "-e", ""]);
  };
  const gems = listGems(tools).filter((gem) => !loads(gem));
  return [...commands, ...gems.map((gem) => gemPrefix + gem)];
}

/** Returns a directory that has only the base commands and these tools. Its `ruby` loads only these gems. */
export function getToolbox(declared: readonly Tool[]): string {
  const tools = [...new Set(addCompanions(declared))].sort();
  return remember(toolboxes, tools, () => {
    const directory = createTempDir();
    for (const name of listCommands([...baseCommands, ...tools])) {
      const file = resolveCommand(name, listGems(tools));
      if (file !== undefined) symlinkSync(file, join(directory, name));
    }
    return directory;
  });
}
