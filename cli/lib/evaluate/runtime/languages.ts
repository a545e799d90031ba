import { existsSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import * as path from "node:path";
import { packageRoot } from "../../../../components/util";
import { Failure } from "../../util/errors";
import { limits, limitText } from "../../util/inputLimits";
import { textAt, type Json, type JsonObject } from "../../util/json";
import { findExecutable } from "../../util/pulumiBinaries";
import type { Project } from "../../yaml/projectFile";
import type { Site } from "../monitor/mockMonitor";
import { programEnvironment } from "./environment";

/** A program to run, and its settings. */
export interface Launch extends Site {
  readonly project: Project;
  /** What is run in the working directory: "." or a file. */
  readonly program: string;
  /** Keep the stack traces of errors. */
  readonly traces: boolean;
}

/** Command that runs a program. */
export interface Command {
  readonly file: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  /** It has the monitor in its own process, so none has to be served. */
  readonly hasMonitor: boolean;
}

/** The working directory, the same as under `pulumi up`, and what is run there: "." or a file. */
export function placeOf(project: Project): { folder: string; entry: string } {
  const main = path.resolve(project.folder, project.main ?? ".");
  if (existsSync(main) && statSync(main).isDirectory()) return { folder: main, entry: "." };
  return { folder: path.dirname(main), entry: path.basename(main) };
}

/**
 * The command that runs a program in the project's language, or else Pulumi's language host for it. `address` is the
 * monitor's.
 */
export function commandFor(launch: Launch, address: string): Command | { readonly host: string } {
  const { language } = launch.project;
  const command = commands[language];
  if (command === undefined) return { host: hostOf(language) };
  const { file, args, env = {}, hasMonitor = false } = command(launch, address);
  const common = { ...environmentFor(launch), ...commonEnvironment(launch, address) };
  return { file, args, env: { ...common, ...env }, hasMonitor };
}

/** The environment that this process passes on to a program. */
export function environmentFor({ key }: Site): NodeJS.ProcessEnv {
  return programEnvironment(process.env, key !== undefined);
}

function hostOf(language: string): string {
  const name = `pulumi-language-${language}`;
  const found = findExecutable(name);
  if (found !== undefined) return found;
  throw new Failure(
    `The runtime is ${language}, which takes the language host ${name}: neither PATH nor the engine's folder has it. ` +
      `Install Pulumi, which brings those of its languages, or write the program for ${Object.keys(commands).join(", ")}.`,
  );
}

/** The parts of a command that depend on the language. */
type Own = Pick<Command, "file" | "args"> & Partial<Command>;

const commands: Readonly<Record<string, (launch: Launch, address: string) => Own>> = {
  nodejs: node,
  bun: node,
  python,
  go: (launch) => compiled(launch, "go", ["run", "."]),
  dotnet: (launch) => compiled(launch, "dotnet", ["run"]),
  java,
};

/** Variables that the SDKs read. The SDK for Node has its own names for most of them. */
function commonEnvironment(launch: Launch, address: string): Command["env"] {
  const { project, stack, secretKeys } = launch;
  const told = {
    MONITOR: address,
    PROJECT: project.name,
    STACK: stack,
    ORGANIZATION: "organization",
    ROOT_DIRECTORY: project.folder,
    DRY_RUN: "true",
    PARALLEL: "16",
  };
  const named = (prefix: string) =>
    Object.fromEntries(Object.entries(told).map(([name, value]) => [prefix + name, value]));
  return {
    ...named("PULUMI_"),
    ...named("PULUMI_NODEJS_"),
    PULUMI_ENGINE: address,
    PULUMI_CONFIG: settingsText(launch),
    PULUMI_CONFIG_SECRET_KEYS: JSON.stringify(secretKeys),
  };
}

function settingsText({ stack, config }: Launch): string {
  const text = JSON.stringify(config);
  const bytes = Buffer.byteLength(text);
  if (process.platform !== "linux" || bytes <= limits.settings) return text;
  throw new Failure(
    `The settings of the stack ${stack} have ${limitText(bytes)}, and Pulumi passes at most ${limitText(limits.settings)} to a program; move what is long into the program.`,
  );
}

function node({ project, folder, program: entry, traces }: Launch, address: string): Own {
  const program = path.resolve(folder, entry);
  if (!existsSync(program)) {
    const isCompiled = /[\\/](bin|dist|lib|build|out)[\\/]/.test(program);
    const question = isCompiled ? "; has it been compiled?" : ".";
    throw new Failure(`The program ${program} doesn't exist${question}`);
  }
  const sdkRunner = [
    path.join(sdkOf(program), "cmd", "run"),
    ...[`--monitor=${address}`, `--engine=${address}`, `--pwd=${folder}`, entry],
  ];
  // Bun reads TypeScript itself.
  if (project.language === "bun") return { file: "bun", args: sdkRunner };
  // Each promise of the SDK keeps a trace, which costs more than all the rest of a large program.
  const options = [
    ...(traces ? [] : ["--stack-trace-limit=1"]),
    ...["--min-semi-space-size=16", "--max-semi-space-size=64"],
    ...project.nodeArguments,
  ];
  const script = scriptOf(program);
  if (script !== undefined || !project.typeScript) {
    const runner = path.join(packageRoot(), "bin/cli/lib/evaluate/runtime/nodeRunner.js");
    const args = [...options, runner, script ?? program];
    return { file: process.execPath, args, hasMonitor: true };
  }
  requireCompiler(program);
  const { tsconfig } = project;
  return {
    file: process.execPath,
    args: [...options, ...sdkRunner],
    env: {
      PULUMI_NODEJS_TYPESCRIPT: "true",
      // Checking types takes seconds, and `tsc` does it.
      PULUMI_NODEJS_TRANSPILE_ONLY: "true",
      ...(tsconfig === undefined ? {} : { PULUMI_NODEJS_TSCONFIG_PATH: tsconfig }),
    },
  };
}

/** Folder of the SDK that a program loads. */
function sdkOf(program: string): string {
  try {
    return path.dirname(requireFrom(program).resolve("@pulumi/pulumi/package.json"));
  } catch {
    throw new Failure(
      `${program} can't find @pulumi/pulumi; install the project's packages first ("npm install").`,
    );
  }
}

/** The program's file if it is JavaScript. Pulumi's own runner finds and compiles the others. */
function scriptOf(program: string): string | undefined {
  if (/\.[cm]?js$/.test(program)) return program;
  if (!existsSync(program) || !statSync(program).isDirectory()) return undefined;
  try {
    const found = requireFrom(program).resolve(program);
    return /\.[cm]?js$/.test(found) ? found : undefined;
  } catch {
    return undefined;
  }
}

function requireFrom(program: string): NodeJS.Require {
  return createRequire(path.join(program, "program.js"));
}

function requireCompiler(program: string): void {
  let version = "";
  try {
    const manifest = requireFrom(program)("typescript/package.json") as JsonObject;
    version = textAt(manifest, "version") ?? "";
  } catch {
    // The SDK has its own compiler.
  }
  if (Number.parseInt(version) < 7 || version === "") return;
  throw new Failure(
    `TypeScript ${version} is installed, which has no JavaScript API for Pulumi's SDK to compile with; ` +
      "install TypeScript 5 or 6, or compile the program and name the result with --program.",
  );
}

function python({ project, folder, program, traces }: Launch): Own {
  const environment = option(project, "virtualenv");
  const places = environment === undefined ? [".venv", "venv"] : [environment];
  const interpreters = places.map((place) => path.resolve(project.folder, place, "bin", "python"));
  return {
    file: interpreters.find((place) => existsSync(place)) ?? "python3",
    args: [
      ...["-u", path.join(packageRoot(), "cli/lib/evaluate/runtime/program.py"), folder],
      path.resolve(folder, program),
    ],
    env: traces ? { REHEARSAL_TRACES: "1" } : {},
  };
}

function java(launch: Launch): Own {
  const isGradle = existsSync(path.join(launch.folder, "build.gradle"));
  if (isGradle) return compiled(launch, "gradle", ["run", "--console=plain", "--quiet"]);
  const options = ["--batch-mode", "--no-transfer-progress", "-q"];
  return compiled(launch, "mvn", [...options, "compile", "exec:java"]);
}

function compiled({ project }: Launch, tool: string, args: readonly string[]): Own {
  const binary = option(project, "binary");
  if (binary === undefined) return { file: tool, args };
  const place = path.resolve(project.folder, binary);
  return binary.endsWith(".jar")
    ? { file: "java", args: ["-jar", place] }
    : { file: place, args: [] };
}

function option({ options }: Project, name: string): string | undefined {
  const value: Json | undefined = options[name];
  return typeof value === "string" ? value : undefined;
}
