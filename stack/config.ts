import * as pulumi from "@pulumi/pulumi";
import { type Image, publishedImage } from "../components/image";
import { unreadSettings } from "../components/util";
import { argsSpec, referredType, typeAt, type TypeSpec } from "../components/validation";
import type { OpenNebulaArgs } from "../index";
import { warnOfReadable } from "./readable";

/** The stack's configuration as the component's name and arguments. */
export interface StackConfig {
  readonly name: string;
  readonly args: OpenNebulaArgs;
}

/** Reads a key for each argument of the component, which checks names, types and values itself. */
export function readStackConfig(): StackConfig {
  const config = new pulumi.Config();
  checkPrefixes(config.name);
  const version = config.require("version");
  const given = Object.entries(argsSpec().properties ?? {}).map(
    ([key, type]) => [key, valueOf(config, key, type)] as const,
  );
  const others = unknown(config);
  // The component refuses other names, and looks where in the stack's file their values may go.
  const first = Object.keys(others).length > 0 ? {} : { image: firstImage(version) };
  const args: OpenNebulaArgs = { ...first, version, ...defined(given), ...others };
  warnOfReadable(config.name, args);
  return { name: config.require("name"), args };
}

function checkPrefixes(prefix: string): void {
  const settings = ["name", ...Object.keys(argsSpec().properties ?? {})];
  const keys = Object.keys(pulumi.runtime.allConfig());
  const unread = [...unreadSettings(keys, { prefix, settings }), ...keys.flatMap(splitName)];
  if (unread.length > 0) throw new pulumi.RunError(unread.join("\n"));
}

/** `storage:size` is a setting of a provider called storage, which there isn't. */
function splitName(key: string): string[] {
  const [group = "", member = "", ...others] = key.split(":");
  const isOwn = others.length === 0 && typeAt(`${group}.${member}`) !== undefined;
  return isOwn
    ? [`${key}: nobody reads this setting; write \`${group}: { ${member}: … }\` for it.`]
    : [];
}

/** The published image. Where this release has none, the stack dev builds one for the cluster on this machine. */
function firstImage(version: string): Image {
  if (pulumi.getStack() !== "dev" || publishedImage(version) !== undefined) return {};
  const processor = process.arch === "arm64" ? "arm64" : "amd64";
  return { build: { skipPush: true, platform: `linux/${processor}` } };
}

// The component refuses them, and says which name is meant.
function unknown({ name }: pulumi.Config): Readonly<Record<string, unknown>> {
  const known = ["name", ...Object.keys(argsSpec().properties ?? {})];
  const given = Object.entries(pulumi.runtime.allConfig())
    .filter(([key]) => key.startsWith(`${name}:`))
    .map(([key, text]) => [key.slice(name.length + 1), parsed(text)] as const);
  const grouped = given.find(([key]) => key === name || key.startsWith(`${name}.`));
  if (grouped !== undefined) {
    const [key, value] = grouped;
    const below = typeof value === "object" && value !== null ? Object.keys(value) : [];
    const [member = ""] = key === name ? below : [key.slice(name.length + 1)];
    throw new pulumi.RunError(
      key === name
        ? `${key}: isn't a setting; leave it out, and write what is in it by itself, such as \`${name}:${member || "version"}\`.`
        : `${key}: nobody reads this setting; write \`${name}:${member}\` instead.`,
    );
  }
  return Object.fromEntries(given.filter(([key]) => !known.includes(key)));
}

function defined(entries: readonly (readonly [string, unknown])[]): Partial<OpenNebulaArgs> {
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined && value !== ""));
}

/**
 * Groups that mean something when they are empty: backups, measurements or an Ingress with every default. The project
 * declares none of these, since a declared key must have a value, and nobody could tell that one from the stack's own.
 */
export const emptyCounts = [
  "access",
  "backup",
  "ingress",
  "metrics",
  "recovery",
  "tls",
  "vmBackup",
];

// Not getObject: it warns of the secrets that a group may hold, and the component marks these itself.
function valueOf({ name }: pulumi.Config, key: string, spec: TypeSpec): unknown {
  const text = pulumi.runtime.getConfig(`${name}:${key}`);
  if (text === undefined || (spec.type === "string" && !/^[{[]/.test(text))) return text;
  const value = parsed(text);
  const empty = emptyGroup(value === "" ? null : value, spec, key);
  if (empty !== undefined) throw new pulumi.RunError(`${name}:${empty}`);
  return text === "{}" && !emptyCounts.includes(key) ? undefined : value;
}

/** The engine hands over JSON, and a text as it is. */
function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/** What to do about a group without a line below it, such as one whose only line is a comment. */
function emptyGroup(value: unknown, spec: TypeSpec, path: string): string | undefined {
  const { properties, required = [] } = referredType(spec.$ref ?? "") ?? {};
  const isList = spec.type === "array";
  if (value === null && (properties !== undefined || isList)) {
    const isInner = path.includes(".") && !isList && required.length === 0;
    const all = emptyCounts.includes(path) || isInner ? " or `{}` for every default" : "";
    return `${path}: has nothing below it; write what belongs there${all}, or take the line out.`;
  }
  if (typeof value !== "object" || value === null) return undefined;
  for (const [key, member] of Object.entries(value)) {
    const type = Array.isArray(value) ? spec.items : properties?.[key];
    const found =
      type && emptyGroup(member, type, Array.isArray(value) ? `${path}[${key}]` : `${path}.${key}`);
    if (found !== undefined) return found;
  }
  return undefined;
}
