import { existsSync, openSync } from "node:fs";
import { devNull } from "node:os";
import * as path from "node:path";
import { warn } from "../terminal/output";
import { errorText, UsageError } from "../util/errors";
import { allTexts, type Json, mapObject, type JsonObject } from "../util/json";
import { readProject, type Project } from "../yaml/projectFile";
import type { ConfigType } from "./config/projectConfig";
import { neededSetting, readStackConfig, type StackConfig } from "./config/stackConfig";
import { manifestFiles, type ManifestFile } from "./manifests/files";
import { runWithMonitorServer } from "./monitor";
import { Findings } from "./monitor/mockMonitor";
import { checkSdkVersion } from "./monitor/sdk";
import { imageBuilds, type ImageBuild } from "./resources/imageBuilds";
import { type Placeholder, placeholdersIn } from "./resources/placeholders";
import type { Registration } from "./resources/resource";
import { covered, marked, redacted, secretSettings } from "./resources/secrets";
import { commandFor, type Launch, placeOf } from "./runtime/languages";
import { type Ending, reasonIn, run } from "./runtime/runProgram";

export interface RehearsalOptions {
  /** Stack whose configuration is used. Default: "dev". */
  readonly stack?: string;
  /** The project directory or one of its subdirectories. Default: the working directory. */
  readonly cwd?: string;
  /** Entry point of the program. Default: `main` in Pulumi.yaml. */
  readonly program?: string;
  /** Include plaintext secrets from the stack configuration in the manifests. Default: false. */
  readonly withSecrets?: boolean;
  /** Keep the stack traces of errors, which is slower. Default: false. */
  readonly traces?: boolean;
  /** HMAC key that makes generated names and values comparable between two evaluations. Default: not comparable. */
  readonly key?: string;
  /** Settings that Pulumi has decrypted, by namespaced key. Default: encrypted settings become placeholders. */
  readonly decrypted?: Readonly<Record<string, string>>;
  /** File descriptor for the program's standard output. Default: 2. */
  readonly output?: number;
  /** Discard the program's output, for callers that run the program again. Default: false. */
  readonly quiet?: boolean;
}

/** Result of an offline evaluation: everything that a deployment would create. */
export interface Rehearsal {
  readonly project: string;
  readonly projectFolder: string;
  readonly stack: string;
  /** Settings of the default Kubernetes provider, with secrets marked. */
  readonly defaultProvider: JsonObject;
  readonly resources: readonly Registration[];
  readonly images: readonly ImageBuild[];
  readonly files: readonly ManifestFile[];
  /** Stack outputs. Secret outputs are "[secret]". */
  readonly outputs: JsonObject;
  readonly warnings: readonly string[];
  /** The stack imports ESC environments, whose values are missing here. */
  readonly hasEnvironment: boolean;
  /** Placeholders in manifests and outputs for values that only a deployment creates. */
  readonly placeholders: readonly Placeholder[];
}

/** Runs a program until it exits. */
export type Evaluate = (launch: Launch, output: number) => Promise<Ending>;

/** Evaluates a Pulumi program offline, against a mock resource monitor. */
export async function rehearse(
  options: RehearsalOptions = {},
  runner: Evaluate = runInChildProcess,
): Promise<Rehearsal> {
  const stack = parseStackName(options.stack ?? "dev");
  const project = readProject(options.cwd ?? process.cwd());
  const requiredSettings = new Map<string, ConfigType>();
  for (;;) {
    const fromFile = readStackConfig(project, stack, requiredSettings);
    const config = { ...fromFile, values: { ...fromFile.values, ...options.decrypted } };
    try {
      return await evaluateWithConfig(config, project, stack, options, runner);
    } catch (error) {
      // Only the program knows which settings it expects from an ESC environment. Add a placeholder and retry.
      const setting = config.hasEnvironment
        ? neededSetting(errorText(error), requiredSettings)
        : undefined;
      if (setting === undefined) throw error;
      requiredSettings.set(...setting);
    }
  }
}

async function evaluateWithConfig(
  config: StackConfig,
  project: Project,
  stack: string,
  options: RehearsalOptions,
  runner: Evaluate,
): Promise<Rehearsal> {
  const { withSecrets = false, key, traces = false, quiet = false, program } = options;
  const { folder, entry } = placeOf(project);
  const launch = {
    ...{ project, stack, config: config.values, secretKeys: config.secretKeys },
    ...{ withSecrets, key, traces },
    // With --program, the directory of the project's `main` may not exist.
    folder: existsSync(folder) ? folder : project.folder,
    program: program === undefined ? entry : path.resolve(program),
  };
  const output = quiet ? openSync(devNull, "w") : (options.output ?? 2);
  const result = await runner(launch, output);
  const { findings = new Findings() } = result;
  findings.warnings.push(...checkSdkVersion(project, path.resolve(launch.folder, launch.program)));
  for (const text of secretSettings(config.values, config.secretKeys)) findings.secrets.add(text);
  checkResult(quiet ? { ...result, errorOutput: "" } : result, findings, traces);
  return buildEvaluation(launch, config, findings);
}

function parseStackName(qualified: string): string {
  // Backends qualify the name as organization/project/stack.
  const name = qualified.slice(qualified.lastIndexOf("/") + 1);
  if (/^[A-Za-z0-9_.-]{1,100}$/.test(name) && /[A-Za-z0-9]/.test(name)) return name;
  throw new UsageError(
    "InvalidStackName",
    `Invalid stack name "${qualified}". Use only letters, digits, "-", "_" and ".".`,
  );
}

/** Runs a program in a child process. The monitor runs in that process or is served from this one. */
async function runInChildProcess(launch: Launch, output: number): Promise<Ending> {
  const direct = commandFor(launch, "");
  if ("hasMonitor" in direct && direct.hasMonitor) return run(direct, launch, output);
  return runWithMonitorServer(launch, output);
}

/** Throws the program's first error, or forwards its stderr if it succeeded. Secrets are redacted in both cases. */
function checkResult({ code, errorOutput }: Ending, findings: Findings, traces: boolean): void {
  const [first] = findings.errors;
  if (code === 0 && first === undefined) {
    warn(redacted(errorOutput, findings.secrets));
    return;
  }
  const reason = reasonIn(first ?? errorOutput, traces);
  const message = reason || `The program exited with code ${code}.`;
  throw new UsageError("ProgramFailed", redacted(message, findings.secrets));
}

function buildEvaluation(
  { project, stack, folder }: Launch,
  config: StackConfig,
  findings: Findings,
): Rehearsal {
  const files = manifestFiles(findings.manifests);
  const outputs = mapObject(findings.stackOutputs, (value) => covered(value, "[secret]"));
  const texts = new Map([
    ...Object.entries(outputs).map(
      ([key, value]) => [`output ${key}`, joinStrings(value)] as const,
    ),
    ...files.map(({ file, manifest }) => [file, joinStrings(manifest.content)] as const),
  ]);
  const warnings = [...config.warnings, ...findings.warnings, ...findUndefinedValues(texts)];
  return {
    project: project.name,
    projectFolder: path.resolve(project.folder),
    stack,
    defaultProvider: getProviderSettings(config),
    resources: [...findings.registrations.values()],
    images: imageBuilds(findings.registrations.values(), folder, project.folder),
    files,
    outputs: Object.fromEntries(Object.entries(outputs).sort(([a], [b]) => (a < b ? -1 : 1))),
    hasEnvironment: config.hasEnvironment,
    warnings: warnings.map((text) => redacted(text, findings.secrets)),
    placeholders: filterUsedPlaceholders(findings.placeholders, [...texts.values()]),
  };
}

function getProviderSettings({ values, secretKeys }: StackConfig): JsonObject {
  const settings = Object.entries(values).flatMap(([key, value]) => {
    const [namespace, name = ""] = key.split(":");
    const setting = secretKeys.includes(key) ? marked(value) : value;
    return namespace === "kubernetes" ? [[name, setting] as const] : [];
  });
  return Object.fromEntries(settings);
}

function joinStrings(value: Json): string {
  return allTexts(value).join("\n");
}

/** Returns a warning for each manifest or output in which an unknown value was interpolated as `undefined`. */
function findUndefinedValues(texts: ReadonlyMap<string, string>): string[] {
  return [...texts]
    .filter(([, text]) => /\bundefined\b/.test(text))
    .map(([name]) => `${name} has a string that contains a value known only after deployment.`);
}

function filterUsedPlaceholders(
  all: readonly Placeholder[],
  texts: readonly string[],
): Placeholder[] {
  const used = new Set(texts.flatMap((text) => placeholdersIn(text)));
  // Two resources may share a placeholder.
  const found = new Map(
    all.filter(({ text }) => used.has(text)).map((placeholder) => [placeholder.text, placeholder]),
  );
  return [...found.values()].sort((a, b) => (a.text < b.text ? -1 : 1));
}
