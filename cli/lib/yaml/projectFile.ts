import * as fs from "node:fs";
import * as path from "node:path";
import { UsageError } from "../util/errors";
import { checkReferences, readSettingsFile } from "../util/inputLimits";
import { isObject, objectAt, textAt, type JsonObject } from "../util/json";
import { checkText, yamlAdvice, yamlProblem } from "./errorHints";
import { checkNodes } from "./goCompatibility";
import { decoded, loadSettings } from "./load";

const projectFiles = ["Pulumi.yaml", "Pulumi.yml", "Pulumi.json"];

/** The parts of Pulumi.yaml that offline evaluation needs. */
export interface Project {
  readonly name: string;
  /** Directory of the project file. */
  readonly folder: string;
  /** The name of the `runtime`. */
  readonly language: string;
  /** `runtime.options`, as written. */
  readonly options: JsonObject;
  /** `main`, as written. */
  readonly main: string | undefined;
  /** `runtime.options.nodeargs`: Node.js options, such as a loader. */
  readonly nodeArguments: readonly string[];
  /** `runtime.options.typescript`: the program may be in TypeScript. */
  readonly typeScript: boolean;
  /** `runtime.options.tsconfig`, relative to the program's directory. */
  readonly tsconfig: string | undefined;
  /** `requiredPulumiVersion`, as written. */
  readonly requiredEngine: string | undefined;
  /** `config`, as written. */
  readonly config: JsonObject;
  /** Directory of the stack configuration files. */
  readonly stackFolder: string;
}

/** Reads the project file in a directory or its nearest ancestor. */
export function readProject(from: string): Project {
  const file = findProjectFile(path.resolve(from));
  const content = readYaml(file);
  const folder = path.dirname(file);
  const name = textAt(content, "name");
  if (name === undefined) {
    throw new UsageError(
      "InvalidProjectFile",
      `${file}: "name" is missing. Give the project a name.`,
    );
  }
  const runtime = objectAt(content, "runtime");
  const language = textAt(runtime, "name") ?? textAt(content, "runtime");
  if (language === undefined) {
    throw new UsageError(
      "InvalidProjectFile",
      `${file}: "runtime" is missing. Set the program's language, such as nodejs.`,
    );
  }
  const options = objectAt(runtime, "options");
  return {
    name,
    folder,
    language,
    options,
    main: textAt(content, "main"),
    nodeArguments: splitArguments(textAt(options, "nodeargs") ?? ""),
    typeScript: options["typescript"] !== false,
    tsconfig: textAt(options, "tsconfig"),
    requiredEngine: textAt(content, "requiredPulumiVersion"),
    config: objectAt(content, "config"),
    stackFolder: path.resolve(
      folder,
      textAt(content, "stackConfigDir") ?? textAt(content, "config") ?? ".",
    ),
  };
}

// Splits like a shell, with quotes.
function splitArguments(text: string): string[] {
  const found = text.match(/(?:[^\s"']|"[^"]*"|'[^']*')+/g) ?? [];
  return found.map((argument) => argument.replace(/["']/g, ""));
}

/** Reads a file that holds one YAML mapping; an empty file is an empty mapping. */
export function readYaml(file: string): JsonObject {
  let content: unknown;
  let text = "";
  try {
    text = decoded(readSettingsFile(file));
    checkText(text);
    content = loadSettings(text);
    checkNodes(text);
    checkReferences(content);
  } catch (error) {
    throw new UsageError("InvalidYaml", `${file}: ${yamlProblem(error)}${yamlAdvice(text, error)}`);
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
