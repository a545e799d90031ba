import * as fs from "node:fs";
import * as path from "node:path";
import * as v from "valibot";
import { decodeTextFile, parseConfigYaml } from "../../../components/yaml";
import { UsageError } from "../util/errors";
import { isObject, type JsonObject } from "../util/json";
import { checkAliasExpansion, readSettingsFile } from "../util/limits";
import { anyJson, anyObject, maybeString } from "../util/shape";
import { formatYamlError } from "./error";

const projectFiles = ["Pulumi.yaml", "Pulumi.yml", "Pulumi.json"];

// A field of another type counts as missing, because Pulumi validates these files and reports the mistake.
const lenientString = v.fallback(maybeString, undefined);

const runtimeOptionsShape = v.object({
  nodeargs: lenientString,
  typescript: v.fallback(v.optional(v.boolean()), undefined),
  tsconfig: lenientString,
  toolchain: lenientString,
  virtualenv: lenientString,
  binary: lenientString,
});

const runtimeShape = v.object({
  name: lenientString,
  options: v.fallback(anyObject, {}),
});

const projectShape = v.object({
  name: lenientString,
  runtime: v.fallback(v.union([v.string(), runtimeShape]), ""),
  main: lenientString,
  requiredPulumiVersion: lenientString,
  stackConfigDir: lenientString,
  /** A string is the deprecated form of `stackConfigDir`. */
  config: v.optional(anyJson),
});

/** The parts of Pulumi.yaml that offline evaluation needs. */
export interface Project {
  readonly name: string;
  /** Directory of the project file. */
  readonly directory: string;
  /** The name of the `runtime`. */
  readonly language: string;
  /** The `runtime.options` section of Pulumi.yaml, unprocessed. */
  readonly rawOptions: JsonObject;
  /** The runtime options that the CLI itself reads. */
  readonly options: v.InferOutput<typeof runtimeOptionsShape>;
  /** The program's entry point: the `main` key of Pulumi.yaml, unprocessed. */
  readonly main: string | undefined;
  /** `runtime.options.nodeargs`: Node.js options, such as a loader. */
  readonly nodeArguments: readonly string[];
  /** `runtime.options.typescript`: the program may be in TypeScript. */
  readonly typeScript: boolean;
  /** `runtime.options.tsconfig`, relative to the program's directory. */
  readonly tsconfig: string | undefined;
  /** The Pulumi version range that the project requires: `requiredPulumiVersion` in Pulumi.yaml. */
  readonly requiredEngine: string | undefined;
  /** The `config` section of Pulumi.yaml, unprocessed. */
  readonly config: JsonObject;
  /** Directory of the stack configuration files. */
  readonly stackConfigDir: string;
}

/** Reads the project file in a directory or its nearest ancestor. */
export function readProject(from: string): Project {
  const file = findProjectFile(path.resolve(from));
  const content = v.parse(projectShape, readYaml(file));
  const directory = path.dirname(file);
  const { name, runtime, config } = content;
  if (name === undefined) {
    throw new UsageError(
      "InvalidProjectFile",
      `${file}: "name" is missing. Give the project a name.`,
    );
  }
  const language = typeof runtime === "string" ? runtime : runtime.name;
  if (!language) {
    throw new UsageError(
      "InvalidProjectFile",
      `${file}: "runtime" is missing. Set the program's language, such as nodejs.`,
    );
  }
  const rawOptions = typeof runtime === "string" ? {} : runtime.options;
  const options = v.parse(runtimeOptionsShape, rawOptions);
  const configDir = content.stackConfigDir ?? (typeof config === "string" ? config : ".");
  return {
    name,
    directory,
    language,
    rawOptions,
    options,
    main: content.main,
    nodeArguments: splitArguments(options.nodeargs ?? ""),
    typeScript: options.typescript !== false,
    tsconfig: options.tsconfig,
    requiredEngine: content.requiredPulumiVersion,
    config: isObject(config) ? config : {},
    stackConfigDir: path.resolve(directory, configDir),
  };
}

/** Returns the settings and the ESC imports from the content of a stack configuration file. */
export function parseStackFile({ config, environment }: JsonObject) {
  return { config: isObject(config) ? config : {}, environment };
}

// Splits a string into arguments at whitespace, keeping quoted text together as a shell does.
function splitArguments(text: string): string[] {
  const found = text.match(/(?:[^\s"']|"[^"]*"|'[^']*')+/g) ?? [];
  return found.map((argument) => argument.replace(/["']/g, ""));
}

/** Reads a file that holds one YAML mapping; an empty file is an empty mapping. */
export function readYaml(file: string): JsonObject {
  let content: unknown;
  try {
    content = parseConfigYaml(decodeTextFile(readSettingsFile(file)));
    checkAliasExpansion(content);
  } catch (error) {
    throw new UsageError("InvalidYaml", `${file}: ${formatYamlError(error)}`);
  }
  if (content === null || content === undefined) return {};
  if (!isObject(content)) throw new UsageError("InvalidYaml", `${file}: expected a YAML mapping.`);
  return content;
}

function findProjectFile(from: string): string {
  for (let directory = from; ; directory = path.dirname(directory)) {
    const found = projectFiles
      .map((name) => path.join(directory, name))
      .find((file) => fs.existsSync(file));
    if (found !== undefined) return found;
    if (directory === path.dirname(directory)) break;
  }
  throw new UsageError(
    "ProjectNotFound",
    `There is no Pulumi.yaml in ${from} or its parent directories. Run this command in a Pulumi project, or pass its directory with --cwd.`,
  );
}
