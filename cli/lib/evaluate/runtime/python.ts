// Finds a Python program's interpreter by the rules of Pulumi's language host, which needn't be installed.
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import * as path from "node:path";
import { tryOrUndefined, UsageError } from "../../util/errors";
import type { Project } from "../../yaml/project";

/** Returns the toolchain of a program in `cwd`: "pip", "poetry" or "uv". */
export function detectToolchain({ options }: Project, cwd: string): string {
  const locked = ["uv", "poetry"].find((tool) => findAbove(cwd, `${tool}.lock`) !== undefined);
  return options.toolchain ?? locked ?? "pip";
}

/** Returns the virtual environment of a uv project, or of the workspace that it belongs to. */
export function locateUvEnvironment({ directory, options }: Project, cwd: string): string {
  if (options.virtualenv !== undefined) return path.resolve(directory, options.virtualenv);
  const root = findAbove(cwd, "uv.lock") ?? findAbove(cwd, "pyproject.toml") ?? cwd;
  return path.resolve(root, process.env["UV_PROJECT_ENVIRONMENT"] || ".venv");
}

export function findInterpreter(project: Project, cwd: string): string {
  const toolchain = detectToolchain(project, cwd);
  if (toolchain === "uv") return requireInterpreter(locateUvEnvironment(project, cwd), "uv sync");
  if (toolchain === "poetry") {
    const ask = () => execFileSync("poetry", ["env", "info", "--path"], { cwd, stdio: "pipe" });
    return requireInterpreter(tryOrUndefined(ask)?.toString().trim(), "poetry install");
  }
  const locate = (name: string): string => path.resolve(project.directory, name);
  const { virtualenv } = project.options;
  if (virtualenv !== undefined) return requireInterpreter(locate(virtualenv), "pulumi install");
  const usual = [".venv", "venv"].map((name) => getInterpreter(locate(name))).find(existsSync);
  return process.env["PULUMI_PYTHON_CMD"] || (usual ?? "python3");
}

function getInterpreter(environment: string): string {
  return path.join(environment, process.platform === "win32" ? "Scripts/python.exe" : "bin/python");
}

function requireInterpreter(environment: string | undefined, command: string): string {
  if (environment && existsSync(getInterpreter(environment))) return getInterpreter(environment);
  const name = ["virtual environment", environment].filter(Boolean).join(" ");
  throw new UsageError(
    "ProgramNotFound",
    `The program's ${name} doesn't exist. Run \`${command}\`.`,
  );
}

/** Returns the nearest directory at or above `from` that has a file. */
function findAbove(from: string, name: string): string | undefined {
  if (existsSync(path.join(from, name))) return from;
  return from === path.dirname(from) ? undefined : findAbove(path.dirname(from), name);
}
