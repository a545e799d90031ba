import { existsSync, openSync } from "node:fs";
import { createRequire } from "node:module";
import { devNull } from "node:os";
import * as path from "node:path";
import { type OfflineContext, offlineContextKey, packageName } from "../../../components/util";
import { warn } from "../terminal/output";
import { getErrorMessage, tryOrUndefined, UsageError } from "../util/errors";
import { formatShortList } from "../util/format";
import { collectStrings, type Json, mapObject, type JsonObject } from "../util/json";
import { readProject, type Project } from "../yaml/project";
import type { ConfigType } from "./configValidation";
import { toManifestFiles, type ManifestFile } from "./manifestFiles";
import { runWithMonitorServer } from "./monitor";
import { ProgramRecord } from "./monitor/mockMonitor";
import { sdkMismatch } from "./monitor/sdk";
import { listImageBuilds, type ImageBuild } from "./resources/imageBuilds";
import { unknownPlaceholderPattern } from "./resources/origins";
import { type Placeholder, findPlaceholders } from "./resources/outputs";
import type { Registration } from "./resources/registration";
import { maskSecrets, markSecret, redactSecrets, collectConfigSecrets } from "./resources/secrets";
import { buildProgramCommand, type ProgramLaunch, resolveEntryPoint } from "./runtime/languages";
import { type ProgramResult, extractErrorMessage, runProgram } from "./runtime/process";
import { parseRequiredSetting, readStackConfig, type StackConfig } from "./stackConfig";

export interface EvaluationOptions extends Omit<OfflineContext, "needsOutputs"> {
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
  /** Settings that Pulumi has decrypted, by namespaced key. Default: encrypted settings become placeholders. */
  readonly decrypted?: Readonly<Record<string, string>>;
  /** Live Services by "NAMESPACE/NAME". Default: their addresses are unknown. */
  readonly services?: ProgramLaunch["services"];
  /** Resource names of the Services whose load balancer address differs from that in other evaluations. */
  readonly movedServices?: readonly string[];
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
  /** Those of the warnings that the program and its components log. */
  readonly loggedWarnings?: readonly string[];
  /** The stack imports ESC environments, whose values are missing here. */
  readonly hasEnvironment: boolean;
  /** What the program reads from outside the stack, with the arguments, which may contain secrets. */
  readonly externalSources?: ReadonlyMap<string, ReadonlySet<string>>;
  /** The unknown values on which the program can branch. */
  readonly plainUnknowns?: readonly string[];
  /** Whether a callback didn't run, because its value is unknown. Undefined if that isn't tracked. */
  readonly skipsCallbacks?: boolean | undefined;
  /** The error with which the program fails unless ESC provides its optional settings. */
  readonly errorWithoutSettings?: string;
  /** True if the Node.js SDK's internals don't behave as assumed. */
  readonly hasSdkMismatch?: boolean;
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
    movedServices: options.movedServices,
    traces,
    cwd: existsSync(folder) ? folder : project.directory,
    program: program === undefined ? entry : path.resolve(program),
  };
  const output = quiet ? openSync(devNull, "w") : (options.output ?? 2);
  const { deployed, assumesUnset, environment: assumed = "required" } = options;
  const context = { key, deployed, assumesUnset, needsOutputs: hasEarlierComponent(launch) };
  const run = async (assumptions: OfflineContext) => {
    const setting = {
      [offlineContextKey.join(":")]: JSON.stringify({ ...context, ...assumptions }),
    };
    const result = await runner({ ...launch, config: { ...launch.config, ...setting } }, output);
    return quiet ? { ...result, errorOutput: "" } : result;
  };
  const environment = config.hasEnvironment ? assumed : undefined;
  const first = await run({ environment });
  const error = findError(first, config, traces);
  const { setting: missing, awaited } = (first.findings ?? new ProgramRecord()).notes;
  // The program may fail only because an optional setting, which an ESC environment provides, appears to be unset.
  const lacksSettings = missing.size > 0 && missing.size <= maxAssumedSettings;
  let result = error && lacksSettings ? await run({ environment: "all" }) : first;
  // It may also fail on the placeholder of an awaited value for which it has a default.
  const usesDefaults = awaited.size > 0 && findError(result, config, traces) !== undefined;
  if (usesDefaults) result = await run({ environment, assumesUnset: true });
  if (error && findError(result, config, traces)) throw new UsageError("ProgramFailed", error);
  const { findings = new ProgramRecord() } = result;
  for (const text of listSecrets(result, config)) findings.secrets.add(text);
  warn(redactSecrets(result.errorOutput, findings.secrets));
  if (!usesDefaults) {
    return { ...buildEvaluation(launch, config, findings), errorWithoutSettings: error };
  }
  findings.warnings.push(
    `The program fails on placeholders, so it was evaluated without these awaited values: ${formatShortList([...awaited].sort())}. A deployment may differ.`,
  );
  return buildEvaluation(launch, config, findings);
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

/** Returns the program's first error without secrets, or undefined if the program succeeded. */
function findError(result: ProgramResult, config: StackConfig, traces: boolean) {
  const [first] = result.findings?.errors ?? [];
  if (result.code === 0 && first === undefined) return undefined;
  const reason = extractErrorMessage(first ?? result.errorOutput, traces);
  const message = reason || `The program exited with code ${result.code}.`;
  const awaited = [...(result.findings?.notes.awaited ?? [])].sort();
  const hint = `\nThe program awaits values that are unknown offline, and got placeholders for them: ${formatShortList(awaited)}. If it parses one or uses one as a name, pass that value as an Output instead, or run \`diff --engine\`.`;
  return redactSecrets(message + (awaited.length > 0 ? hint : ""), listSecrets(result, config));
}

function listSecrets({ findings }: ProgramResult, { values, secretKeys }: StackConfig): string[] {
  return [...(findings?.secrets ?? []), ...collectConfigSecrets(values, secretKeys)];
}

function listExternalSources(config: StackConfig, findings: ProgramRecord) {
  const sources = new Map(findings.externalSources);
  if (config.hasEnvironment) {
    sources.set("ESC environments", new Set([JSON.stringify(config.environment)]));
  }
  for (const key of [...config.missingSettings, ...findings.notes.setting]) {
    sources.set(`setting ${key}`, new Set());
  }
  for (const label of findings.notes.unparsed) sources.set(`the content of ${label}`, new Set());
  return new Map([...sources].map(([name, args]) => [redactSecrets(name, findings.secrets), args]));
}

function buildEvaluation(
  { project, stack, cwd }: ProgramLaunch,
  config: StackConfig,
  findings: ProgramRecord,
): Evaluation {
  const { notes, secrets } = findings;
  const files = toManifestFiles(findings.manifests);
  const outputs = mapObject(findings.stackOutputs, (value) => maskSecrets(value, "[secret]"));
  const texts = new Map([
    ...Object.entries(outputs).map(
      ([key, value]) => [`output ${key}`, joinStrings(value)] as const,
    ),
    ...files.map(({ file, manifest }) => [file, joinStrings(manifest.content)] as const),
  ]);
  const warnings = [
    ...config.warnings,
    ...findings.warnings,
    ...findings.loggedWarnings,
    ...findUndefinedValues(texts),
  ];
  const resources = [...findings.registrations.values()];
  // The first custom resource triggers the check of the SDK.
  const isChecked = project.language === "nodejs" && resources.some(({ custom }) => custom);
  const hasSdkMismatch = isChecked && [...notes.sdk].join() !== "passed";
  if (hasSdkMismatch) warnings.push(sdkMismatch);
  return {
    project: project.name,
    projectDir: path.resolve(project.directory),
    stack,
    defaultProvider: getProviderSettings(config),
    resources,
    images: listImageBuilds(resources, cwd, project.directory),
    files,
    outputs: Object.fromEntries(Object.entries(outputs).sort(([a], [b]) => (a < b ? -1 : 1))),
    hasEnvironment: config.hasEnvironment,
    externalSources: listExternalSources(config, findings),
    plainUnknowns: [...notes.plain].map((text) => redactSecrets(text, secrets)),
    skipsCallbacks: isChecked ? notes.skipped.size > 0 : undefined,
    hasSdkMismatch,
    warnings: warnings.map((text) => redactSecrets(text, secrets)),
    loggedWarnings: findings.loggedWarnings.map((text) => redactSecrets(text, secrets)),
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
