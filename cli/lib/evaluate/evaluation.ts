import { existsSync, openSync } from "node:fs";
import { createRequire } from "node:module";
import { devNull } from "node:os";
import * as path from "node:path";
import { type OfflineContext, offlineContextKey, packageName } from "../../../components/util";
import { warn } from "../terminal/output";
import { getErrorMessage, tryOrUndefined, UsageError } from "../util/errors";
import { collectStrings, type Json, mapObject, type JsonObject } from "../util/json";
import { readProject, type Project } from "../yaml/project";
import type { ConfigType } from "./configValidation";
import { toManifestFiles, type ManifestFile } from "./manifestFiles";
import { runWithMonitorServer } from "./monitor";
import { ProgramRecord } from "./monitor/mockMonitor";
import { checkSdkVersion } from "./monitor/sdk";
import { listImageBuilds, type ImageBuild } from "./resources/imageBuilds";
import { unknownPlaceholderPattern } from "./resources/origins";
import { type Placeholder, findPlaceholders } from "./resources/outputs";
import type { Registration } from "./resources/registration";
import { maskSecrets, markSecret, redactSecrets, collectConfigSecrets } from "./resources/secrets";
import { buildProgramCommand, type ProgramLaunch, resolveEntryPoint } from "./runtime/languages";
import { type ProgramResult, extractErrorMessage, runProgram } from "./runtime/process";
import { parseRequiredSetting, readStackConfig, type StackConfig } from "./stackConfig";

export interface EvaluationOptions {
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
  /** The deployed values of the front-ends' unknown inputs. Default: those inputs become placeholders. */
  readonly deployed?: OfflineContext["deployed"];
  /** Live Services by "NAMESPACE/NAME". Default: their addresses are unknown. */
  readonly services?: ProgramLaunch["services"];
  /** File descriptor for the program's standard output. Default: 2. */
  readonly output?: number;
  /** Discard the program's output, for callers that run the program again. Default: false. */
  readonly quiet?: boolean;
}

/** Result of an offline evaluation: everything that a deployment would create. */
export interface Evaluation {
  readonly project: string;
  readonly projectDir: string;
  readonly stack: string;
  /** Settings of the default Kubernetes provider. Secret values are wrapped in Pulumi's secret signature. */
  readonly defaultProvider: JsonObject;
  readonly resources: readonly Registration[];
  readonly images: readonly ImageBuild[];
  readonly files: readonly ManifestFile[];
  /** Stack outputs. Secret outputs are "[secret]". */
  readonly outputs: JsonObject;
  readonly warnings: readonly string[];
  /** The stack imports ESC environments, whose values are missing here. */
  readonly hasEnvironment: boolean;
  /** What the program reads from outside the stack, with the arguments, which may contain secrets. */
  readonly externalSources?: ReadonlyMap<string, ReadonlySet<string>>;
  /** Placeholders in manifests and outputs for values that only a deployment creates. */
  readonly placeholders: readonly Placeholder[];
}

/** Runs a program until it exits. */
export type ProgramRunner = (launch: ProgramLaunch, output: number) => Promise<ProgramResult>;

/** Evaluates a Pulumi program offline, against a mock resource monitor. */
export async function evaluateProgram(
  options: EvaluationOptions = {},
  runner: ProgramRunner = runInChildProcess,
): Promise<Evaluation> {
  const stack = parseStackName(options.stack ?? "dev");
  const project = readProject(options.cwd ?? process.cwd());
  const requiredSettings = new Map<string, ConfigType>();
  for (;;) {
    const fromFile = readStackConfig(project, stack, requiredSettings);
    const config = { ...fromFile, values: { ...fromFile.values, ...options.decrypted } };
    try {
      return await evaluateWithConfig(config, project, stack, options, runner);
    } catch (error) {
      // If the program fails on a setting that an ESC environment may provide, add a placeholder and retry.
      const setting = config.hasEnvironment
        ? parseRequiredSetting(getErrorMessage(error), requiredSettings)
        : undefined;
      if (setting === undefined) throw error;
      requiredSettings.set(...setting);
    }
  }
}

// A program that probes more settings, such as one per input, leaves most unset. Assuming them would hide its errors.
const maxAssumedSettings = 20;

async function evaluateWithConfig(
  config: StackConfig,
  project: Project,
  stack: string,
  options: EvaluationOptions,
  runner: ProgramRunner,
): Promise<Evaluation> {
  const { withSecrets = false, key, traces = false, quiet = false, program } = options;
  const { folder, entry } = resolveEntryPoint(project);
  const launch = {
    project,
    stack,
    config: config.values,
    secretKeys: config.secretKeys,
    withSecrets,
    key,
    services: options.services,
    traces,
    cwd: existsSync(folder) ? folder : project.directory,
    program: program === undefined ? entry : path.resolve(program),
  };
  const output = quiet ? openSync(devNull, "w") : (options.output ?? 2);
  const context = { key, deployed: options.deployed, needsOutputs: hasEarlierComponent(launch) };
  const run = (environment: OfflineContext["environment"]) => {
    const setting = { [offlineContextKey.join(":")]: JSON.stringify({ ...context, environment }) };
    return runner({ ...launch, config: { ...launch.config, ...setting } }, output);
  };
  let result = await run(config.hasEnvironment ? "required" : undefined);
  // The program may fail only because an optional setting, which an ESC environment provides, appears to be unset.
  const missing = result.findings?.missingSettings.size ?? 0;
  if (!hasSucceeded(result) && missing > 0 && missing <= maxAssumedSettings) {
    const retried = await run("all");
    if (hasSucceeded(retried)) result = retried;
  }
  const { findings = new ProgramRecord() } = result;
  findings.warnings.push(...checkSdkVersion(project, path.resolve(launch.cwd, launch.program)));
  for (const text of collectConfigSecrets(config.values, config.secretKeys)) {
    findings.secrets.add(text);
  }
  checkResult(quiet ? { ...result, errorOutput: "" } : result, findings, traces);
  return buildEvaluation(launch, config, findings);
}

function hasSucceeded({ code, findings }: ProgramResult): boolean {
  return code === 0 && (findings?.errors.length ?? 0) === 0;
}

/** Returns true if a program loads a release of this package that rejects unknown values outside of Outputs. */
function hasEarlierComponent({ cwd }: ProgramLaunch): boolean {
  const load = createRequire(path.resolve(cwd, "program.js"));
  const manifest = tryOrUndefined(() => load.resolve(`${packageName}/package.json`));
  const feature = "../components/validation/unknownInputs.ts";
  return manifest !== undefined && !existsSync(path.join(manifest, feature));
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

/** Runs a Pulumi program in a child process, against a mock resource monitor in either of the two processes. */
async function runInChildProcess(launch: ProgramLaunch, output: number): Promise<ProgramResult> {
  const direct = buildProgramCommand(launch, "");
  if ("hasMonitor" in direct && direct.hasMonitor) return runProgram(direct, launch, output);
  return runWithMonitorServer(launch, output);
}

/** Throws the program's first error, or forwards its stderr if it succeeded. Secrets are redacted in both cases. */
function checkResult(
  { code, errorOutput }: ProgramResult,
  findings: ProgramRecord,
  traces: boolean,
): void {
  const [first] = findings.errors;
  if (code === 0 && first === undefined) {
    warn(redactSecrets(errorOutput, findings.secrets));
    return;
  }
  const reason = extractErrorMessage(first ?? errorOutput, traces);
  const message = reason || `The program exited with code ${code}.`;
  throw new UsageError("ProgramFailed", redactSecrets(message, findings.secrets));
}

function listExternalSources(config: StackConfig, findings: ProgramRecord) {
  const sources = new Map(findings.externalSources);
  if (config.hasEnvironment) {
    sources.set("ESC environments", new Set([JSON.stringify(config.environment)]));
  }
  for (const key of [...config.missingSettings, ...findings.missingSettings]) {
    sources.set(`setting ${key}`, new Set());
  }
  return new Map([...sources].map(([name, args]) => [redactSecrets(name, findings.secrets), args]));
}

function buildEvaluation(
  { project, stack, cwd }: ProgramLaunch,
  config: StackConfig,
  findings: ProgramRecord,
): Evaluation {
  const files = toManifestFiles(findings.manifests);
  const outputs = mapObject(findings.stackOutputs, (value) => maskSecrets(value, "[secret]"));
  const texts = new Map([
    ...Object.entries(outputs).map(
      ([key, value]) => [`output ${key}`, joinStrings(value)] as const,
    ),
    ...files.map(({ file, manifest }) => [file, joinStrings(manifest.content)] as const),
  ]);
  const warnings = [...config.warnings, ...findings.warnings, ...findUndefinedValues(texts)];
  return {
    project: project.name,
    projectDir: path.resolve(project.directory),
    stack,
    defaultProvider: getProviderSettings(config),
    resources: [...findings.registrations.values()],
    images: listImageBuilds(findings.registrations.values(), cwd, project.directory),
    files,
    outputs: Object.fromEntries(Object.entries(outputs).sort(([a], [b]) => (a < b ? -1 : 1))),
    hasEnvironment: config.hasEnvironment,
    externalSources: listExternalSources(config, findings),
    warnings: warnings.map((text) => redactSecrets(text, findings.secrets)),
    placeholders: filterUsedPlaceholders(findings.placeholders, [...texts.values()]),
  };
}

function getProviderSettings({ values, secretKeys }: StackConfig): JsonObject {
  const settings = Object.entries(values).flatMap(([key, value]) => {
    const [namespace, name = ""] = key.split(":");
    const setting = secretKeys.includes(key) ? markSecret(value) : value;
    return namespace === "kubernetes" ? [[name, setting] as const] : [];
  });
  return Object.fromEntries(settings);
}

function joinStrings(value: Json): string {
  return collectStrings(value).join("\n");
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
  const used = new Set(texts.flatMap((text) => findPlaceholders(text)));
  // Deduplicate the placeholders, because two resources may share one.
  const found = new Map(
    all.filter(({ text }) => used.has(text)).map((placeholder) => [placeholder.text, placeholder]),
  );
  for (const [text, label = ""] of [...used].join(" ").matchAll(unknownPlaceholderPattern)) {
    found.set(text, { text, meaning: `a value of ${label}` });
  }
  return [...found.values()].sort((a, b) => (a.text < b.text ? -1 : 1));
}
