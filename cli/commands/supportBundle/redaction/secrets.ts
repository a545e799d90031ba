import {
  mapScalars,
  placeholderPrefix,
  replaceSecrets,
} from "../../../lib/evaluate/resources/secrets";
import type { Secret } from "../../../lib/kubernetes/kinds";
import { type Json, tryParseJson } from "../../../lib/util/json";
import { isSecretName } from "./notations";

/** Keys of a Kubernetes Secret whose values are public, and useful in logs. */
const publicKey = /^(username|repository)$|\.(pub|crt)$|public-keys?$|host-keys$|known.hosts$/;

/** Returns the secret values in a Kubernetes Secret. */
export function extractFromSecret(secret: Secret): string[] {
  return Object.entries(secret.data ?? {}).flatMap(([key, value]) =>
    !value || publicKey.test(key)
      ? []
      : extractFromFile(key, Buffer.from(value, "base64").toString()),
  );
}

/** Returns the secret values in a file: a password, a key, a login, a list of settings, JSON or any other text. */
export function extractFromFile(name: string, content: string): string[] {
  const text = content.trim();
  const json = /^[[{]/.test(text) ? tryParseJson(text) : undefined;
  // Only the component's own documents mix secrets with host names and addresses, which logs must keep.
  if (json !== undefined) {
    return /^(settings|recovery)\.json$|^\.dockerc/.test(name)
      ? extractNamed(json)
      : [text, ...extractLong(json)];
  }
  if (name === "settings") return text.split("\n").flatMap(extractFromSetting);
  if (/(^login|_auth)$/.test(name)) return [text, ...(/^([^:]*):(.*)$/.exec(text)?.slice(1) ?? [])];
  return extractFromText(text);
}

/** Returns the values in a JSON document whose name suggests a secret, and the options of fencing devices. */
export function extractNamed(document: Json): string[] {
  const found: string[] = [];
  mapScalars(document, [], (path, value) => {
    const names = path.filter((key) => !/^\d+$/.test(key));
    if (isSecretName(names.at(-1) ?? "") || names.includes("options")) found.push(String(value));
    return value;
  });
  return found;
}

/** Returns the values of the secret inputs of an evaluated component. Encrypted values are only placeholders there. */
export function extractFromInputs(inputs: Json): string[] {
  const found: string[] = [];
  replaceSecrets(inputs, (secret, path) => {
    if (typeof secret === "string") found.push(...extractFromFile("", secret));
    else found.push(...extractNamed({ [path.at(-1) ?? ""]: secret }));
    return secret;
  });
  return found.filter((value) => !value.startsWith(placeholderPrefix));
}

/** Parses a line for `onecfg patch`, which has the form `FILE ACTION KEY [JSON]`. */
export function parseSetting(line: string): Record<string, string> {
  const form = /^(?<file>\S+) (?<action>\w+) (?<path>"(?:\\.|[^"\\])*"|\S+) ?(?<value>.*)$/;
  return form.exec(line)?.groups ?? {};
}

function extractFromSetting(line: string): string[] {
  const { file = "", value: text = "" } = parseSetting(line);
  const value = tryParseJson(text);
  if (value === undefined) return extractFromText(line);
  if (typeof value === "string") return [value.replace(/^"(.*)"$/s, "$1")];
  if (typeof value !== "object") return [text];
  // A secret setting can be a whole LDAP or SAML entry, whose hosts logs must keep.
  return file.startsWith("/etc/one/auth/") ? extractNamed(value) : extractLong(value);
}

function extractLong(document: Json): string[] {
  const long: string[] = [];
  mapScalars(document, [], (_, value) =>
    isDistinctive(String(value)) ? long.push(String(value)) : 0,
  );
  return [...extractNamed(document), ...long];
}

function extractFromText(text: string): string[] {
  const lines = text.split("\n").map((line) => line.trim());
  const assigned = lines.flatMap((line) => {
    const [, name = "", value = ""] = /^([\w :.-]+?)(?:=|: ) ?["']?(.+?)["']?$/.exec(line) ?? [];
    return isDistinctive(value) || isSecretName(name.trim()) ? [value] : [];
  });
  const whole = lines.length === 1 ? lines : lines.filter(isDistinctive);
  return [...whole, ...assigned, ...extractFromScript(text)];
}

/** Matches words, paths, options and host names, which logs must keep. */
const ordinaryWord = /^([A-Z]?[a-z]+|[-/].*|[a-z\d.-]+\.[a-z\d]+)$/;

/** Returns the likely credentials in a script or a variable's value: assigned values and the arguments of options. */
export function extractFromScript(text: string): string[] {
  const values = text.match(/(?<=^|(?:[=:] ?|\s--?[\w-]{1,30} ))[\\"']*[^\s"'\\$=:]+/g) ?? [];
  return values
    .map((value) => value.replace(/^[\\"']+/, ""))
    .filter((value) => isDistinctive(value) && !ordinaryWord.test(value));
}

/** Returns true if a part of a secret file is long enough not to occur in logs by chance, unlike "else" or "exit 1". */
function isDistinctive(part: string): boolean {
  return part.length >= 8;
}
