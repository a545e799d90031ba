import * as pulumi from "@pulumi/pulumi";
import { type Image, findPublishedImage } from "../components/image";
import { findUnknownConfigKeys } from "../components/util";
import { getArgsSpec, resolveTypeRef, getInputType, type TypeSpec } from "../components/validation";
import type { OpenNebulaArgs } from "../index";
import { warnAboutPlaintextSecrets } from "./plaintextSecrets";

/** The component's name, arguments and resource options, read from the stack configuration. */
export interface ComponentConfig {
  readonly name: string;
  readonly args: OpenNebulaArgs;
  readonly options: pulumi.ComponentResourceOptions;
}

/** Reads one configuration key per component argument. The component itself validates names, types and values. */
export function readComponentConfig(): ComponentConfig {
  const config = new pulumi.Config();
  checkPrefixes(config.name);
  const version = config.require("version");
  const given = Object.entries(getArgsSpec().properties ?? {}).map(
    ([key, type]) => [key, readValue(config, key, type)] as const,
  );
  const others = readUnknownKeys(config);
  // Skip the default image if there are unknown keys: the component rejects them and suggests where their values
  // belong.
  const defaults = Object.keys(others).length > 0 ? {} : { image: getDefaultImage(version) };
  const args: OpenNebulaArgs = { ...defaults, version, ...omitEmpty(given), ...others };
  warnAboutPlaintextSecrets(config.name, args);
  return { name: config.require("name"), args, options: readResourceOptions(config) };
}

function readResourceOptions({ name }: pulumi.Config): pulumi.ComponentResourceOptions {
  const key = `${name}:protect`;
  const protect = pulumi.runtime.getConfig(key) ?? "false";
  if (protect === "true") return { protect: true };
  if (protect === "false") return {};
  throw new pulumi.RunError(`${key}: must be true or false.`);
}

function checkPrefixes(prefix: string): void {
  const settings = ["name", ...Object.keys(getArgsSpec().properties ?? {})];
  const keys = Object.keys(pulumi.runtime.allConfig());
  const ignored = [
    ...findUnknownConfigKeys(keys, { prefix, settings }),
    ...keys.flatMap(checkSplitKey),
  ];
  if (ignored.length > 0) throw new pulumi.RunError(ignored.join("\n"));
}

/** Reports a key such as `storage:size`, which Pulumi reads as a setting of a nonexistent provider called storage. */
function checkSplitKey(key: string): string[] {
  const [group = "", member = "", ...others] = key.split(":");
  const isArgument = others.length === 0 && getInputType(`${group}.${member}`) !== undefined;
  return isArgument
    ? [`${key}: this setting is ignored. Write \`${group}: { ${member}: … }\` instead.`]
    : [];
}

/** Defaults to the published image. If this release has none, the dev stack builds an image for a local cluster. */
function getDefaultImage(version: string): Image {
  if (pulumi.getStack() !== "dev" || findPublishedImage(version) !== undefined) return {};
  const architecture = process.arch === "arm64" ? "arm64" : "amd64";
  return { build: { skipPush: true, platform: `linux/${architecture}` } };
}

// Unknown keys are passed on, so that the component rejects them with a suggestion.
function readUnknownKeys({ name }: pulumi.Config): Readonly<Record<string, unknown>> {
  const known = ["name", "protect", ...Object.keys(getArgsSpec().properties ?? {})];
  const given = Object.entries(pulumi.runtime.allConfig())
    .filter(([key]) => key.startsWith(`${name}:`))
    .map(([key, text]) => [key.slice(name.length + 1), parseValue(text)] as const);
  const grouped = given.find(([key]) => key === name || key.startsWith(`${name}.`));
  if (grouped !== undefined) {
    const [key, value] = grouped;
    const below = typeof value === "object" && value !== null ? Object.keys(value) : [];
    const [member = ""] = key === name ? below : [key.slice(name.length + 1)];
    throw new pulumi.RunError(
      key === name
        ? `${key}: isn't a setting. Remove it, and write each key below it separately, such as \`${name}:${member || "version"}\`.`
        : `${key}: this setting is ignored. Write \`${name}:${member}\` instead.`,
    );
  }
  return Object.fromEntries(given.filter(([key]) => !known.includes(key)));
}

function omitEmpty(entries: readonly (readonly [string, unknown])[]): Partial<OpenNebulaArgs> {
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined && value !== ""));
}

/**
 * Keys for which `{}` enables a feature with all defaults, such as backups, metrics or an Ingress. Pulumi.yaml declares
 * none of them: a declared key needs a default value, which couldn't be told from a value that the stack sets.
 */
export const keysEnabledWhenEmpty = [
  "access",
  "backup",
  "ingress",
  "metrics",
  "recovery",
  "tls",
  "vmBackup",
];

// Not `Config.getObject`: it warns about nested secrets, which the component marks itself.
function readValue({ name }: pulumi.Config, key: string, spec: TypeSpec): unknown {
  const text = pulumi.runtime.getConfig(`${name}:${key}`);
  if (text === undefined || (spec.type === "string" && !/^[{[]/.test(text))) return text;
  const value = parseValue(text);
  const empty = findEmptyKey(value === "" ? null : value, spec, key);
  if (empty !== undefined) throw new pulumi.RunError(`${name}:${empty}`);
  return text === "{}" && !keysEnabledWhenEmpty.includes(key) ? undefined : value;
}

/** The engine passes strings verbatim and all other values as JSON. */
function parseValue(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/**
 * Returns an error message for an object or list key without content, for example because its only line is commented
 * out.
 */
function findEmptyKey(value: unknown, spec: TypeSpec, path: string): string | undefined {
  const { properties, required = [] } = resolveTypeRef(spec.$ref ?? "") ?? {};
  const isList = spec.type === "array";
  if (value === null && (properties !== undefined || isList)) {
    const isInner = path.includes(".") && !isList && required.length === 0;
    const orDefaults =
      keysEnabledWhenEmpty.includes(path) || isInner ? " or `{}` for all defaults" : "";
    return `${path}: has nothing below it. Write its content${orDefaults}, or remove the line.`;
  }
  if (typeof value !== "object" || value === null) return undefined;
  for (const [key, member] of Object.entries(value)) {
    const type = Array.isArray(value) ? spec.items : properties?.[key];
    const found =
      type &&
      findEmptyKey(member, type, Array.isArray(value) ? `${path}[${key}]` : `${path}.${key}`);
    if (found !== undefined) return found;
  }
  return undefined;
}
