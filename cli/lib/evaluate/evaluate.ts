import { existsSync, openSync } from "node:fs";
import { devNull } from "node:os";
import * as path from "node:path";
import { warn } from "../terminal/output";
import { errorText, Failure } from "../util/errors";
import { allTexts, type Json, mapObject, type JsonObject } from "../util/json";
import { readProject, type Project } from "../yaml/projectFile";
import type { ConfigType } from "./config/projectConfig";
import { neededSetting, readStackConfig, type StackConfig } from "./config/stackConfig";
import { manifestFiles, type ManifestFile } from "./manifests/files";
import { listen } from "./monitor/listener";
import { Findings, Monitor } from "./monitor/mockMonitor";
import { imageBuilds, type ImageBuild } from "./resources/imageBuilds";
import { type Placeholder, placeholdersIn } from "./resources/placeholders";
import type { Registration } from "./resources/resource";
import { covered, marked, redacted, secretSettings } from "./resources/secrets";
import { commandFor, type Launch, placeOf } from "./runtime/languages";
import { type Ending, reasonIn, run } from "./runtime/runProgram";

export interface RehearsalOptions {
  /** Stack whose configuration counts. Default: "dev". */
  readonly stack?: string;
  /** Folder of the project, or one below it. Default: the working directory. */
  readonly cwd?: string;
  /** The program's file. Default: what Pulumi.yaml says. */
  readonly program?: string;
  /** Write the secrets that the stack's configuration holds in the clear. Default: false. */
  readonly withSecrets?: boolean;
  /** Keep the stack traces of errors, which takes time. Default: false. */
  readonly traces?: boolean;
  /** Key by which generated names and values are compared with those of another rehearsal. Default: they aren't. */
  readonly key?: string;
  /** Settings that Pulumi has decrypted, by key with namespace. Default: placeholders stand for encrypted ones. */
  readonly decrypted?: Readonly<Record<string, string>>;
  /** File descriptor for the program's standard output. Default: 2. */
  readonly output?: number;
  /** Leave out what the program prints, since it runs again. Default: false. */
  readonly quiet?: boolean;
}

/** Result of a rehearsal: everything that a deployment would create. */
export interface Rehearsal {
  readonly project: string;
  readonly projectFolder: string;
  readonly stack: string;
  /** Settings of the default Kubernetes provider, with secrets marked. */
  readonly defaultProvider: JsonObject;
  readonly resources: readonly Registration[];
  readonly images: readonly ImageBuild[];
  readonly files: readonly ManifestFile[];
  /** Stack outputs; a secret one is "[secret]". */
  readonly outputs: JsonObject;
  readonly warnings: readonly string[];
  /** The stack imports ESC environments, whose values are missing here. */
  readonly hasEnvironment: boolean;
  /** Placeholders in manifests and outputs for values that only a deployment creates. */
  readonly placeholders: readonly Placeholder[];
}

/** Runs a program to its end. */
export type Evaluate = (launch: Launch, output: number) => Promise<Ending>;

/** Evaluates a program without Pulumi's engine. */
export async function rehearse(
  options: RehearsalOptions = {},
  evaluate: Evaluate = evaluateBeside,
): Promise<Rehearsal> {
  const stack = stackName(options.stack ?? "dev");
  const project = readProject(options.cwd ?? process.cwd());
  const needed = new Map<string, ConfigType>();
  for (;;) {
    const written = readStackConfig(project, stack, needed);
    const config = { ...written, values: { ...written.values, ...options.decrypted } };
    try {
      return await rehearseWith(config, project, stack, options, evaluate);
    } catch (error) {
      // Only the program knows which settings it needs from an environment.
      const setting = config.hasEnvironment ? neededSetting(errorText(error), needed) : undefined;
      if (setting === undefined) throw error;
      needed.set(...setting);
    }
  }
}

async function rehearseWith(
  config: StackConfig,
  project: Project,
  stack: string,
  options: RehearsalOptions,
  evaluate: Evaluate,
): Promise<Rehearsal> {
  const { withSecrets = false, key, traces = false, quiet = false, program } = options;
  const { folder, entry } = placeOf(project);
  const launch = {
    ...{ project, stack, config: config.values, secretKeys: config.secretKeys },
    ...{ withSecrets, key, traces },
    // With --program, the project may lack the folder that its own `main` names.
    folder: existsSync(folder) ? folder : project.folder,
    program: program === undefined ? entry : path.resolve(program),
  };
  const output = quiet ? openSync(devNull, "w") : (options.output ?? 2);
  const ending = await evaluate(launch, output);
  const { findings = new Findings() } = ending;
  for (const text of secretSettings(config.values, config.secretKeys)) findings.secrets.add(text);
  report(quiet ? { ...ending, errorOutput: "" } : ending, findings, traces);
  return assembled(launch, config, findings);
}

function stackName(given: string): string {
  // Backends write organization/project/stack.
  const name = given.slice(given.lastIndexOf("/") + 1);
  if (/^[A-Za-z0-9_.-]{1,100}$/.test(name) && /[A-Za-z0-9]/.test(name)) return name;
  throw new Failure(`"${given}" isn't a stack name; it takes letters, digits, "-", "_" and ".".`);
}

/** Runs a program in a separate process, with the monitor there or served from here. */
async function evaluateBeside(launch: Launch, output: number): Promise<Ending> {
  const own = commandFor(launch, "");
  if ("hasMonitor" in own && own.hasMonitor) return run(own, launch, output);
  const endpoint = await listen();
  const { address } = endpoint;
  const command = commandFor(launch, address);
  const ending =
    "host" in command
      ? import("./runtime/languageHost.js").then(({ runByHost }) =>
          runByHost(command.host, launch, address),
        )
      : run(command, launch, output);
  // The server's modules load while the program starts.
  const monitor = new Monitor(launch);
  const serving = import("./monitor/server.js").then(({ serve }) => serve(monitor, endpoint));
  try {
    return { ...(await ending), findings: monitor };
  } finally {
    (await serving).close();
  }
}

/** Throws the first error, without secrets in its text. */
function report({ code, errorOutput }: Ending, findings: Findings, traces: boolean): void {
  const [first] = findings.errors;
  if (code === 0 && first === undefined) {
    warn(redacted(errorOutput, findings.secrets));
    return;
  }
  const reason = reasonIn(first ?? errorOutput, traces);
  throw new Failure(redacted(reason || `the program ended with code ${code}.`, findings.secrets));
}

function assembled(
  { project, stack, folder }: Launch,
  config: StackConfig,
  findings: Findings,
): Rehearsal {
  const files = manifestFiles(findings.manifests);
  const outputs = mapObject(findings.stackOutputs, (value) => covered(value, "[secret]"));
  const texts = new Map([
    ...Object.entries(outputs).map(([key, value]) => [`output ${key}`, textIn(value)] as const),
    ...files.map(({ file, manifest }) => [file, textIn(manifest.content)] as const),
  ]);
  const warnings = [...config.warnings, ...findings.warnings, ...hollowTexts(texts)];
  return {
    project: project.name,
    projectFolder: path.resolve(project.folder),
    stack,
    defaultProvider: providerSettings(config),
    resources: [...findings.registrations.values()],
    images: imageBuilds(findings.registrations.values(), folder, project.folder),
    files,
    outputs: Object.fromEntries(Object.entries(outputs).sort(([a], [b]) => (a < b ? -1 : 1))),
    hasEnvironment: config.hasEnvironment,
    warnings: warnings.map((text) => redacted(text, findings.secrets)),
    placeholders: usedPlaceholders(findings.placeholders, [...texts.values()]),
  };
}

function providerSettings({ values, secretKeys }: StackConfig): JsonObject {
  const settings = Object.entries(values).flatMap(([key, value]) => {
    const [namespace, name = ""] = key.split(":");
    const setting = secretKeys.includes(key) ? marked(value) : value;
    return namespace === "kubernetes" ? [[name, setting] as const] : [];
  });
  return Object.fromEntries(settings);
}

function textIn(value: Json): string {
  return allTexts(value).join("\n");
}

/** Warns of texts that contain `undefined` in the place of a value. */
function hollowTexts(texts: ReadonlyMap<string, string>): string[] {
  return [...texts]
    .filter(([, text]) => /\bundefined\b/.test(text))
    .map(([name]) => `${name} has a text with a value in it that only a deployment knows.`);
}

function usedPlaceholders(all: readonly Placeholder[], texts: readonly string[]): Placeholder[] {
  const used = new Set(texts.flatMap((text) => placeholdersIn(text)));
  // Two resources may share a text.
  const found = new Map(all.filter(({ text }) => used.has(text)).map((one) => [one.text, one]));
  return [...found.values()].sort((a, b) => (a.text < b.text ? -1 : 1));
}
