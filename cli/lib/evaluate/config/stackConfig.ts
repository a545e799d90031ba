import * as fs from "node:fs";
import * as path from "node:path";
import { shell } from "../../../../components/util";
import { argsSpec } from "../../../../components/validation";
import { Failure } from "../../util/errors";
import { holds, isObject, mapObject, objectAt, type Json, type JsonObject } from "../../util/json";
import { type Project, readProject, readYaml } from "../../yaml/projectFile";
import { settingPlaceholder } from "../resources/secrets";
import { type ConfigType, declarations, violation, type Declaration } from "./projectConfig";
import { checkStackShape } from "./validateStackFile";

/** A stack's configuration as the SDK reads it. */
export interface StackConfig {
  /** Values by key with namespace; lists and maps are JSON. */
  readonly values: Readonly<Record<string, string>>;
  /** Keys whose value the program gets as a secret. */
  readonly secretKeys: readonly string[];
  /** The stack imports ESC environments, which only the engine can open. */
  readonly hasEnvironment: boolean;
  readonly warnings: readonly string[];
}

/** Types of the settings that a program needed and the stack's file doesn't have, by their names. */
export type Needed = ReadonlyMap<string, ConfigType>;

/** The setting that an error of the program names as missing, or as having a placeholder of the wrong type. */
export function neededSetting(reason: string, known: Needed): [string, ConfigType] | undefined {
  const [, missing] = /issing required configuration variable '([^']+)'/.exec(reason) ?? [];
  if (missing !== undefined) return known.has(missing) ? undefined : [missing, undefined];
  const [, name = "", wanted = ""] =
    /Configuration '([^']+)' value '.*' is not a valid '?(\w+)/.exec(reason) ?? [];
  if (!known.has(name) || known.get(name) !== undefined) return undefined;
  const type = /^(?:num|int|float)/.test(wanted) ? "integer" : wanted;
  return [
    name,
    { name: type.startsWith("bool") ? "boolean" : type === "integer" ? type : "object" },
  ];
}

interface Setting {
  /** As written. */
  readonly name: string;
  readonly value: Json;
}

/** Merges a stack's configuration as the engine does: its file, its environment, then what the project file has. */
export function readStackConfig(
  project: Project,
  stack: string,
  needed: Needed = new Map(),
): StackConfig {
  const file = stackFile(project, stack);
  const content = file === undefined ? {} : readYaml(file);
  if (file !== undefined) checkStackShape(file, content);
  const hasEnvironment = content["environment"] !== undefined;
  const settings = new Map<string, Setting>();
  for (const [name, value] of Object.entries(objectAt(content, "config"))) {
    settings.set(fullKey(project, name), { name, value });
  }
  if (file !== undefined) checkTwice(file, project, Object.keys(objectAt(content, "config")));
  const unread = new Map(needed);
  const missing: string[] = [];
  const declared = declarations(project);
  for (const { key, name, type, value, required } of declared) {
    if (settings.has(key)) continue;
    if (value !== undefined) settings.set(key, { name, value });
    else if (required && hasEnvironment) unread.set(name, type);
    else if (required) {
      missing.push(`${name}: has no value and no default; set it in Pulumi.${stack}.yaml.`);
    }
  }
  const wrong = declared.flatMap((each) => problemOf(each, settings.get(each.key)) ?? []);
  const problems = [...wrong, ...missing];
  if (problems.length > 0) throw new Failure(report(stack, file, problems));
  for (const [name, type] of unread) {
    settings.set(fullKey(project, name), { name, value: standIn(type, name) });
  }
  return {
    ...assembled(settings, declared),
    hasEnvironment,
    warnings: hasEnvironment ? [environmentWarning(stack, [...unread.keys()])] : [],
  };
}

function assembled(settings: ReadonlyMap<string, Setting>, declared: readonly Declaration[]) {
  const values: Record<string, string> = {};
  const secretKeys = new Set(
    declared.filter(({ secret, key }) => secret && settings.has(key)).map(({ key }) => key),
  );
  for (const [key, { name, value }] of settings) {
    const type = declared.find((each) => each.key === key)?.type;
    const clear = decrypted(value, name, type);
    if (isEncrypted(value)) secretKeys.add(key);
    values[key] = typeof clear === "string" ? clear : clear === null ? "" : JSON.stringify(clear);
  }
  return { values, secretKeys: [...secretKeys].sort() };
}

function problemOf(
  { type, secret }: Declaration,
  setting: Setting | undefined,
): string | undefined {
  if (setting === undefined) return undefined;
  const { name, value } = setting;
  // The engine checks the values of keys whose type is declared, and no others.
  if (secret && type !== undefined && !isEncrypted(value)) {
    const command = shell`pulumi config set --secret ${name}`;
    return `${name}: is declared as a secret, but its value isn't encrypted; set it with "${command}".`;
  }
  const found = violation(type, value);
  return found === undefined ? undefined : `${name}: ${found}`;
}

function environmentWarning(stack: string, names: readonly string[]): string {
  const unread = names.length === 0 ? "" : ` Placeholders stand for ${names.join(", ")}.`;
  return `Pulumi.${stack}.yaml imports ESC environments, which only Pulumi's engine can open: their values are missing here.${unread}`;
}

/** Configuration in a stack's file below `config`, as written. */
export function writtenConfig(project: Project, stack: string): JsonObject {
  const file = stackFile(project, stack);
  return file === undefined ? {} : objectAt(readYaml(file), "config");
}

/** True if a stack may import ESC environments. A stack without a file may have its configuration in Pulumi's cloud. */
export function importsEnvironment(project: Project, stack: string): boolean {
  const file = fileOfStack(project, stack);
  return file === undefined || readYaml(file)["environment"] !== undefined;
}

/** The file of a stack, whose name may begin with an organization; undefined if it has none. */
export function fileOfStack({ stackFolder }: Project, stack: string): string | undefined {
  const name = stack.slice(stack.lastIndexOf("/") + 1);
  return [".yaml", ".yml", ".json"]
    .map((extension) => path.join(stackFolder, `Pulumi.${name}${extension}`))
    .find((file) => fs.existsSync(file));
}

function stackFile(project: Project, stack: string): string | undefined {
  const found = fileOfStack(project, stack);
  if (found !== undefined) return found;
  const others = stackNames(project);
  // A project without stack files works with its defaults, whatever the stack's name.
  if (others.length === 0) return undefined;
  throw new Failure(
    `There is no stack "${stack}": ${path.join(project.stackFolder, `Pulumi.${stack}.yaml`)} doesn't exist. ` +
      `There is: ${others.join(", ")}; choose one with --stack.`,
  );
}

/** Refuses a stack's file of which Pulumi would pass over a part, or take one for something else. */
export function checkStackFile(folder: string, stack: string): void {
  const project = readProject(folder);
  const file = fileOfStack(project, stack);
  if (file === undefined) return;
  const content = readYaml(file);
  // Pulumi passes over any other word, too. Only a setting is missed.
  const isSetting = (key: string): boolean =>
    /:|^co?nfi?gs?/i.test(key) || Object.hasOwn(argsSpec().properties ?? {}, key);
  checkStackShape(file, content, isSetting);
  checkTwice(file, project, Object.keys(objectAt(content, "config")));
}

/** With and without its prefix, a setting may stand there twice. Pulumi takes any of the two. */
function checkTwice(file: string, project: Project, names: readonly string[]): void {
  const keys = names.map((name) => fullKey(project, name));
  const twice = names.find((_, index) => keys.indexOf(keys[index] ?? "") !== index);
  if (twice === undefined) return;
  const first = names[keys.indexOf(fullKey(project, twice))] ?? "";
  throw new Failure(
    `${file}: \`${first}\` and \`${twice}\` are the same setting; leave out one of the two.`,
  );
}

/** Refuses a new stack without a file where others have one: its name is mistyped. */
export function checkNewStack(folder: string, stack: string): void {
  stackFile(readProject(folder), stack.split("/").at(-1) ?? stack);
}

/** The text of a stack's file without what belongs to its passphrase. */
export function withoutSalt(text: string): string {
  return text.replace(/^encryptionsalt:.*\n?/m, "");
}

/** Names of a project's stacks, by their files. */
export function stackNames({ stackFolder }: Project): string[] {
  const files = fs.existsSync(stackFolder) ? fs.readdirSync(stackFolder) : [];
  const names = files.map((file) => /^Pulumi\.(.+)\.(?:ya?ml|json)$/.exec(file)?.[1] ?? "");
  return names.filter((name) => name !== "").sort();
}

function fullKey(project: Project, key: string): string {
  if (!key.includes(":")) return `${project.name}:${key}`;
  return key.replace(/^([^:]+):config:/, "$1:");
}

/** The value with a placeholder for each encrypted part: only the engine can decrypt it. */
function decrypted(value: Json, name: string, type?: ConfigType): Json {
  if (Array.isArray(value)) return value.map((item) => decrypted(item, name, type?.items));
  if (!isObject(value)) return value;
  if (isSecure(value)) return standIn(type, name);
  return mapObject(value, (item, key) => decrypted(item, `${name}-${key}`));
}

/** A placeholder that a program can read as a value of this type. */
function standIn(type: ConfigType, name: string): Json {
  switch (type?.name) {
    case "integer":
      return 1;
    case "boolean":
      return false;
    case "array":
      return [standIn(type.items, name)];
    case "object":
      return {};
    default:
      return settingPlaceholder(name);
  }
}

/** True for a value that Pulumi has encrypted. */
export function isSecure(value: Json): boolean {
  return isObject(value) && Object.keys(value).join() === "secure";
}

function isEncrypted(value: Json): boolean {
  return holds(value, isSecure);
}

function report(stack: string, file: string | undefined, problems: readonly string[]): string {
  const where = file === undefined ? "" : ` (${file})`;
  return `The configuration of stack "${stack}"${where} is wrong:\n${problems.map((text) => `  - ${text}`).join("\n")}`;
}
