import { existsSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import * as path from "node:path";
import { packageRoot } from "../../../../components/util";
import { tryOrUndefined, UsageError } from "../../util/errors";
import { findExecutable } from "../../util/executables";
import { formatSizeLimit } from "../../util/format";
import { omitGitVariables } from "../../util/git";
import { limits } from "../../util/limits";
import { readPackageIdentity } from "../../util/packageJson";
import type { Project } from "../../yaml/project";
import type { EvaluationContext } from "../monitor/mockMonitor";
import { buildRunnerEnvironment, buildSdkEnvironment, findSdkRunner } from "../monitor/sdk";
import { maskedCredential } from "../resources/secrets";
import { findInterpreter } from "./python";

/** A program to run, with its stack and options. */
export interface ProgramLaunch extends EvaluationContext {
  readonly project: Project;
  /** Entry point in the working directory: "." or a file. */
  readonly program: string;
  /** Keep the stack traces of errors. */
  readonly traces: boolean;
}

/** Command that runs a program. */
export interface ProgramCommand {
  readonly file: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  /** True if the monitor runs in the program's process, so no gRPC server is needed. */
  readonly hasMonitor: boolean;
}

/** Returns the working directory that `pulumi up` would use, and the entry point in it: "." or a file. */
export function resolveEntryPoint(project: Project): { folder: string; entry: string } {
  const main = path.resolve(project.directory, project.main ?? ".");
  if (existsSync(main) && statSync(main).isDirectory()) return { folder: main, entry: "." };
  return { folder: path.dirname(main), entry: path.basename(main) };
}

/**
 * Returns the command that runs a program, or the Pulumi language host for other runtimes. `address` is the monitor's
 * address.
 */
export function buildProgramCommand(
  launch: ProgramLaunch,
  address: string,
): ProgramCommand | { readonly host: string } {
  const { language } = launch.project;
  const command = commands[language];
  if (command === undefined) return { host: requireLanguageHost(language) };
  const { file, args, env = {}, hasMonitor = false } = command(launch, address);
  const sdk = buildSdkEnvironment(launch, address, serializeConfig(launch));
  return { file, args, env: { ...getInheritedEnvironment(launch), ...sdk, ...env }, hasMonitor };
}

/** Returns the environment that a program inherits from this process. */
export function getInheritedEnvironment({ key }: EvaluationContext): NodeJS.ProcessEnv {
  return buildProgramEnvironment(process.env, key !== undefined);
}

function requireLanguageHost(language: string): string {
  const name = `pulumi-language-${language}`;
  const found = findExecutable(name);
  if (found !== undefined) return found;
  throw new UsageError(
    "LanguageHostNotFound",
    `The ${language} runtime requires the language host ${name}, which is neither on PATH nor next to the Pulumi CLI. ` +
      `Install Pulumi, which includes the hosts for its languages, or use one of these runtimes: ${Object.keys(commands).join(", ")}.`,
  );
}

/** The parts of a command that depend on the language. */
type RuntimeCommand = Pick<ProgramCommand, "file" | "args"> & Partial<ProgramCommand>;

const commands: Readonly<
  Record<string, (launch: ProgramLaunch, address: string) => RuntimeCommand>
> = {
  nodejs: buildNodeCommand,
  bun: buildNodeCommand,
  python: buildPythonCommand,
  go: (launch) => buildToolCommand(launch, "go", ["run", "."]),
  dotnet: (launch) => buildToolCommand(launch, "dotnet", ["run"]),
  java: buildJavaCommand,
};

function serializeConfig({ stack, config }: ProgramLaunch): string {
  const text = JSON.stringify(config);
  const bytes = Buffer.byteLength(text);
  if (process.platform !== "linux" || bytes <= limits.settings) return text;
  throw new UsageError(
    "ConfigTooLarge",
    `The configuration of stack ${stack} is ${formatSizeLimit(bytes)}, but Pulumi passes at most ${formatSizeLimit(limits.settings)} to a program. Move long values into the program.`,
  );
}

function buildNodeCommand(
  { project, cwd, program: entry, traces }: ProgramLaunch,
  address: string,
): RuntimeCommand {
  const program = path.resolve(cwd, entry);
  if (!existsSync(program)) {
    const isCompiled = /[\\/](bin|dist|lib|build|out)[\\/]/.test(program);
    const hint = isCompiled ? " Compile it first." : "";
    throw new UsageError("ProgramNotFound", `The program ${program} doesn't exist.${hint}`);
  }
  const sdkRunner = [
    findSdkRunner(program),
    `--monitor=${address}`,
    `--engine=${address}`,
    `--pwd=${cwd}`,
    entry,
  ];
  // Bun runs TypeScript directly, so it needs no loader.
  if (project.language === "bun") return { file: "bun", args: sdkRunner };
  // Disable stack traces unless requested: the Pulumi SDK captures one for each promise, which is slow.
  const options = [
    ...(traces ? [] : ["--stack-trace-limit=1"]),
    "--min-semi-space-size=16",
    "--max-semi-space-size=64",
    ...project.nodeArguments,
  ];
  const runtimeDir = path.join(packageRoot(), "bin/cli/lib/evaluate/runtime");
  const script = findScript(program);
  if (script !== undefined || !project.typeScript) {
    const args = [...options, path.join(runtimeDir, "nodeRunner.js"), script ?? program];
    return { file: process.execPath, args, hasMonitor: true };
  }
  checkTypeScriptVersion(program);
  return {
    file: process.execPath,
    args: [...options, `--require=${path.join(runtimeDir, "originPreload.js")}`, ...sdkRunner],
    env: buildRunnerEnvironment(address, project.tsconfig),
  };
}

/** Returns the program's entry file if it is JavaScript. Pulumi's runner resolves and compiles all others. */
function findScript(program: string): string | undefined {
  if (/\.[cm]?js$/.test(program)) return program;
  if (!existsSync(program) || !statSync(program).isDirectory()) return undefined;
  const found = tryOrUndefined(() => requireFrom(program).resolve(program)) ?? "";
  return /\.[cm]?js$/.test(found) ? found : undefined;
}

function requireFrom(program: string): NodeJS.Require {
  return createRequire(path.join(program, "program.js"));
}

function checkTypeScriptVersion(program: string): void {
  // Without TypeScript, the Pulumi SDK uses its vendored compiler.
  const load = () => readPackageIdentity(requireFrom(program).resolve("typescript/package.json"));
  const version = tryOrUndefined(load)?.version ?? "";
  if (Number.parseInt(version) < 7 || version === "") return;
  throw new UsageError(
    "UnsupportedTypeScriptVersion",
    `TypeScript ${version} has no JavaScript API for the Pulumi SDK to compile with. ` +
      "Install TypeScript 5 or 6, or compile the program and pass the output with --program.",
  );
}

function buildPythonCommand({ project, cwd, program, traces }: ProgramLaunch): RuntimeCommand {
  return {
    file: findInterpreter(project, cwd),
    args: [
      "-u",
      path.join(packageRoot(), "cli/lib/evaluate/runtime/program.py"),
      cwd,
      path.resolve(cwd, program),
    ],
    env: traces ? { REHEARSAL_TRACES: "1" } : {},
  };
}

function buildJavaCommand(launch: ProgramLaunch): RuntimeCommand {
  const find = (name: string): string | undefined =>
    existsSync(path.join(launch.cwd, name)) ? path.join(launch.cwd, name) : undefined;
  const gradleFiles = [
    "settings.gradle",
    "settings.gradle.kts",
    "build.gradle",
    "build.gradle.kts",
  ];
  if (gradleFiles.some(find)) {
    const options = ["run", "--console=plain", "--quiet"];
    return buildToolCommand(launch, find("gradlew") ?? "gradle", options);
  }
  const options = ["--batch-mode", "--no-transfer-progress", "-q"];
  return buildToolCommand(launch, find("mvnw") ?? "mvn", [...options, "compile", "exec:java"]);
}

function buildToolCommand(
  { project }: ProgramLaunch,
  tool: string,
  args: readonly string[],
): RuntimeCommand {
  const { binary } = project.options;
  if (binary === undefined) return { file: tool, args };
  const location = path.resolve(project.directory, binary);
  return binary.endsWith(".jar")
    ? { file: "java", args: ["-jar", location] }
    : { file: location, args: [] };
}

// Credentials of the surrounding GitHub or GitLab job, and the files through which a program could alter the job's
// later steps.
const ciJobVariables =
  /^(ACTIONS_.+|(GITHUB|GH|GITLAB)_(.+_)?(TOKEN|PAT)|GITHUB_(ENV|PATH|OUTPUT|STATE|STEP_SUMMARY)|CI_(.+_)?(TOKEN|JWT|PASSWORD)(_.+)?|CI_REPOSITORY_URL)$/i;

const credentialVariables =
  /(TOKEN|SECRET|PASSWORD|PASSPHRASE|CREDENTIALS?|ACCESS_KEY(_ID)?|API_?KEY|_AUTH)(_FILE|_URI)?$|^(DOCKER_AUTH_CONFIG|SSH_AUTH_SOCK)$/i;

/**
 * Returns the environment for an evaluated program, without CI job credentials or Git variables that point to another
 * checkout. A program under comparison may be untrusted, so its other credentials are masked as well.
 */
export function buildProgramEnvironment(
  env: NodeJS.ProcessEnv,
  isCompared = false,
): NodeJS.ProcessEnv {
  const remaining = Object.entries(omitGitVariables(env)).filter(
    ([name]) => !ciJobVariables.test(name),
  );
  return Object.fromEntries(
    remaining.map(([name, value]) => [
      name,
      isCompared && credentialVariables.test(name) ? maskedCredential : value,
    ]),
  );
}
