import * as fs from "node:fs";
import * as path from "node:path";
import { shell } from "../../../components/util";
import { getArgsSpec } from "../../../components/validation";
import { UsageError } from "../util/errors";
import { someDeep, isObject, mapObject, type Json, type JsonObject } from "../util/json";
import { parseStackFile, type Project, readProject, readYaml } from "../yaml/project";
import {
  checkConfigType,
  checkStackFileStructure,
  type ConfigDeclaration,
  type ConfigType,
  listConfigDeclarations,
} from "./configValidation";
import { createSettingPlaceholder } from "./resources/secrets";

/** A stack's configuration as the SDK reads it. */
export interface StackConfig {
  /** Values by namespaced key. Lists and maps are JSON-encoded. */
  readonly values: Readonly<Record<string, string>>;
  /** Keys whose values the program receives as secrets. */
  readonly secretKeys: readonly string[];
  /** The stack imports ESC environments, which only the engine can open. */
  readonly hasEnvironment: boolean;
  /** The `environment` section of the stack configuration file. */
  readonly environment: Json | undefined;
  /** Keys of the settings that have a placeholder, because only an ESC environment can provide them. */
  readonly missingSettings: readonly string[];
  readonly warnings: readonly string[];
}

/** Types, by key, of the settings that a program requires and the stack configuration file lacks. */
export type RequiredSettings = ReadonlyMap<string, ConfigType>;

/** Returns the setting that an SDK error reports as missing, or as having a placeholder of the wrong type. */
export function parseRequiredSetting(
  reason: string,
  known: RequiredSettings,
): [string, ConfigType] | undefined {
  const [, missing] = /issing required configuration variable '([^']+)'/.exec(reason) ?? [];
  if (missing !== undefined) return known.has(missing) ? undefined : [missing, undefined];
  const [, name = "", expected = ""] =
    /Configuration '([^']+)' value '.*' is not a valid '?(\w+)/.exec(reason) ?? [];
  if (!known.has(name) || known.get(name) !== undefined) return undefined;
  if (/^(num|int|float)/.test(expected)) return [name, { name: "integer" }];
  return [name, { name: expected.startsWith("bool") ? "boolean" : "object" }];
}

interface Setting {
  /** The key as written in the file. */
  readonly name: string;
  readonly value: Json;
}

/**
 * Merges the stack configuration file with the project's defaults, as the engine does. Values from ESC environments
 * become placeholders.
 */
export function readStackConfig(
  project: Project,
  stack: string,
  requiredSettings: RequiredSettings = new Map(),
): StackConfig {
  const file = resolveStackFile(project, stack);
  const content = file === undefined ? {} : readYaml(file);
  const { config, environment } = parseStackFile(content);
  if (file !== undefined) {
    checkStackFileStructure(file, content);
    checkDuplicateKeys(file, project, Object.keys(config));
  }
  const hasEnvironment = environment !== undefined;
  const settings = new Map<string, Setting>();
  for (const [name, value] of Object.entries(config)) {
    settings.set(qualifyKey(project, name), { name, value });
  }
  const unresolved = new Map(requiredSettings);
  const missing: string[] = [];
  const declared = listConfigDeclarations(project);
  for (const { key, name, type, value, required } of declared) {
    if (settings.has(key)) continue;
    if (value !== undefined) settings.set(key, { name, value });
    else if (required && hasEnvironment) unresolved.set(name, type);
    else if (required) {
      missing.push(`${name}: has no value and no default. Set it in Pulumi.${stack}.yaml.`);
    }
  }
  const invalid = declared.flatMap(
    (declaration) => validateSetting(declaration, settings.get(declaration.key)) ?? [],
  );
  const problems = [...invalid, ...missing];
  if (problems.length > 0) {
    const location = file === undefined ? "" : ` (${file})`;
    const list = problems.map((problem) => `\n  - ${problem}`).join("");
    throw new UsageError(
      "InvalidStackConfig",
      `The configuration of stack "${stack}"${location} is invalid:${list}`,
    );
  }
  for (const [name, type] of unresolved) {
    settings.set(qualifyKey(project, name), { name, value: createTypedPlaceholder(type, name) });
  }
  return {
    ...buildConfig(settings, declared),
    hasEnvironment,
    environment,
    missingSettings: [...unresolved.keys()].map((name) => qualifyKey(project, name)),
    warnings: hasEnvironment ? [formatEnvironmentWarning(stack, [...unresolved.keys()])] : [],
  };
}

function buildConfig(
  settings: ReadonlyMap<string, Setting>,
  declared: readonly ConfigDeclaration[],
) {
  const values: Record<string, string> = {};
  const secretKeys = new Set(
    declared.filter(({ secret, key }) => secret && settings.has(key)).map(({ key }) => key),
  );
  for (const [key, { name, value }] of settings) {
    const type = declared.find((declaration) => declaration.key === key)?.type;
    const plain = replaceEncrypted(value, name, type);
    if (isEncrypted(value)) secretKeys.add(key);
    values[key] = typeof plain === "string" ? plain : plain === null ? "" : JSON.stringify(plain);
  }
  return { values, secretKeys: [...secretKeys].sort() };
}

function validateSetting(
  { type, secret }: ConfigDeclaration,
  setting: Setting | undefined,
): string | undefined {
  if (setting === undefined) return undefined;
  const { name, value } = setting;
  // Require encryption only if the key has a declared type, because the Pulumi engine validates only such keys.
  if (secret && type !== undefined && !isEncrypted(value)) {
    const command = shell`pulumi config set --secret ${name}`;
    return `${name}: is declared as a secret, but its value isn't encrypted. Set it with "${command}".`;
  }
  const found = checkConfigType(type, value);
  return found === undefined ? undefined : `${name}: ${found}`;
}

function formatEnvironmentWarning(stack: string, names: readonly string[]): string {
  const placeholders = names.length === 0 ? "" : ` Placeholders are used for ${names.join(", ")}.`;
  return `Pulumi.${stack}.yaml imports ESC environments, which only the Pulumi engine can open, so their values are missing.${placeholders}`;
}

/** Returns the `config` section of a stack configuration file, unprocessed. */
export function readRawStackConfig(project: Project, stack: string): JsonObject {
  const file = resolveStackFile(project, stack);
  return file === undefined ? {} : parseStackFile(readYaml(file)).config;
}

/**
 * Returns true if a stack may import ESC environments. A stack without a file may keep its configuration in Pulumi
 * Cloud.
 */
export function importsEnvironment(project: Project, stack: string): boolean {
  const file = findStackFile(project, stack);
  return file === undefined || parseStackFile(readYaml(file)).environment !== undefined;
}

/** Returns the path of a stack's configuration file, if it exists. `stack` may be a fully qualified name. */
export function findStackFile({ stackConfigDir }: Project, stack: string): string | undefined {
  const name = stack.slice(stack.lastIndexOf("/") + 1);
  return [".yaml", ".yml", ".json"]
    .map((extension) => path.join(stackConfigDir, `Pulumi.${name}${extension}`))
    .find((file) => fs.existsSync(file));
}

function resolveStackFile(project: Project, stack: string): string | undefined {
  const found = findStackFile(project, stack);
  if (found !== undefined) return found;
  const others = listStackNames(project);
  // A project without stack configuration files uses its defaults for any stack name.
  if (others.length === 0) return undefined;
  throw new UsageError(
    "StackNotFound",
    `There is no stack "${stack}": ${path.join(project.stackConfigDir, `Pulumi.${stack}.yaml`)} doesn't exist. ` +
      `Select one with --stack: ${others.join(", ")}.`,
  );
}

/** Rejects a stack configuration file that Pulumi would partly ignore or misread. */
export function checkStackFile(directory: string, stack: string): void {
  const project = readProject(directory);
  const file = findStackFile(project, stack);
  if (file === undefined) return;
  const content = readYaml(file);
  // Pulumi ignores every unknown top-level key. Report only those that look like settings.
  const isSetting = (key: string): boolean =>
    /:|^co?nfi?gs?/i.test(key) || Object.hasOwn(getArgsSpec().properties ?? {}, key);
  checkStackFileStructure(file, content, isSetting);
  checkDuplicateKeys(file, project, Object.keys(parseStackFile(content).config));
}

/** Rejects a setting that appears both with and without its namespace. Pulumi would pick either value. */
function checkDuplicateKeys(file: string, project: Project, names: readonly string[]): void {
  const keys = names.map((name) => qualifyKey(project, name));
  const duplicate = names.find((_, index) => keys.indexOf(keys[index] ?? "") !== index);
  if (duplicate === undefined) return;
  const first = names[keys.indexOf(qualifyKey(project, duplicate))] ?? "";
  throw new UsageError(
    "DuplicateSetting",
    `${file}: \`${first}\` and \`${duplicate}\` are the same setting. Remove one of them.`,
  );
}

/** Rejects a new stack that has no configuration file while other stacks do, since its name is probably mistyped. */
export function checkNewStack(directory: string, stack: string): void {
  resolveStackFile(readProject(directory), stack.split("/").at(-1) ?? stack);
}

/** Removes the passphrase salt from the text of a stack configuration file. */
export function removeEncryptionSalt(text: string): string {
  return text.replace(/^encryptionsalt:.*\n?/m, "");
}

export function listStackNames({ stackConfigDir }: Project): string[] {
  const files = fs.existsSync(stackConfigDir) ? fs.readdirSync(stackConfigDir) : [];
  const names = files.map((file) => /^Pulumi\.(.+)\.(?:ya?ml|json)$/.exec(file)?.[1] ?? "");
  return names.filter((name) => name !== "").sort();
}

function qualifyKey(project: Project, key: string): string {
  if (!key.includes(":")) return `${project.name}:${key}`;
  return key.replace(/^([^:]+):config:/, "$1:");
}

/** Replaces each encrypted value with a placeholder, since only the engine can decrypt it. */
function replaceEncrypted(value: Json, name: string, type?: ConfigType): Json {
  if (Array.isArray(value)) return value.map((item) => replaceEncrypted(item, name, type?.items));
  if (!isObject(value)) return value;
  if (isSecure(value)) return createTypedPlaceholder(type, name);
  return mapObject(value, (item, key) => replaceEncrypted(item, `${name}-${key}`));
}

/** Returns a placeholder that parses as the given type. */
function createTypedPlaceholder(type: ConfigType, name: string): Json {
  switch (type?.name) {
    case "integer":
      return 1;
    case "boolean":
      return false;
    case "array":
      return [createTypedPlaceholder(type.items, name)];
    case "object":
      return {};
    default:
      return createSettingPlaceholder(name);
  }
}

/** Returns true for a value that Pulumi has encrypted (`{ secure: ... }`). */
export function isSecure(value: Json): boolean {
  return isObject(value) && Object.keys(value).join() === "secure";
}

function isEncrypted(value: Json): boolean {
  return someDeep(value, isSecure);
}
