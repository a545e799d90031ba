import { placeholderPrefix } from "../../../../components/util";
import {
  someDeep,
  isObject,
  type Json,
  tryParseJson,
  type JsonObject,
  replaceDeep,
} from "../../util/json";
import { signatureKey, signatures } from "./registration";

export { placeholderPrefix };

export const placeholderPattern = /placeholder-for-[A-Za-z0-9_.-]+/g;

/** Replaces a credential in the environment. A program that only forwards it still declares the same resources. */
export const maskedCredential = "not-shown-to-this-program";

export function createPlaceholder(...parts: readonly string[]): string {
  return placeholderPrefix + parts.join("-").replace(/[^A-Za-z0-9._-]+/g, "-");
}

/** Returns the placeholder for an encrypted setting. Private keys get PEM armor, since programs validate the format. */
export function createSettingPlaceholder(name: string): string {
  const text = createPlaceholder(name);
  return /(private|ssh|host)[-_]?key$/i.test(name) ? wrapAsKey(text) : text;
}

/** Gives a placeholder the format of a private key. */
export function wrapAsKey(text: string): string {
  return `-----BEGIN PRIVATE KEY-----\n${text}\n-----END PRIVATE KEY-----`;
}

/** Wraps a value in Pulumi's secret signature, as the engine does in its responses. */
export function markSecret(value: Json): JsonObject {
  return { [signatureKey]: signatures.secret, value };
}

export function isSecret(value: Json): boolean {
  return isObject(value) && value[signatureKey] === signatures.secret;
}

function unwrapSecret(value: Json): Json | undefined {
  return isObject(value) && isSecret(value) ? (value["value"] ?? null) : undefined;
}

export function revealSecrets(value: Json): Json {
  return replaceSecrets(value, (secret) => revealSecrets(secret));
}

export function maskSecrets(value: Json, mask: string): Json {
  return replaceSecrets(value, () => mask);
}

/** Replaces each secret scalar with a placeholder, and preserves the structure of maps and lists. */
export function concealSecrets(value: Json, owner: string): Json {
  return replaceSecrets(value, (secret, path) =>
    mapScalars(secret, path, (nested) => createPlaceholder(owner, ...nested.slice(-1))),
  );
}

/** Returns the paths of secrets that aren't strings. An object with placeholders at such paths can't be applied. */
export function findNonStringSecrets(value: Json): string[] {
  const paths: string[] = [];
  replaceSecrets(value, (secret, path) => {
    const text = path.map((part) => (/^\d+$/.test(part) ? `[${part}]` : `.${part}`)).join("");
    if (typeof secret !== "string") paths.push(text.replace(/^\./, ""));
    return secret;
  });
  return paths;
}

/**
 * Collects the secret strings in a value, so that they can be masked in messages. Skips booleans, user names and
 * placeholders, which are marked as secret only because they are in a secret map.
 */
export function collectSecretStrings(value: Json): string[] {
  const found: string[] = [];
  replaceSecrets(value, (secret) =>
    mapScalars(secret, [], (path, scalar) => {
      if (typeof scalar !== "boolean" && path.at(-1) !== "username") found.push(String(scalar));
      return scalar;
    }),
  );
  return found.filter((text) => !text.startsWith(placeholderPrefix));
}

/** Collects the secret strings of a stack configuration, including those nested in secret lists and maps. */
export function collectConfigSecrets(
  values: Readonly<Record<string, string>>,
  secretKeys: readonly string[],
): string[] {
  // A key is secret if it is encrypted, is declared as a secret, or has a name that suggests a secret.
  const isSecretKey = (key: string): boolean =>
    secretKeys.includes(key) || /password|passphrase|secret|token/i.test(key);
  const secret = Object.entries(values).flatMap(([key, text]) => (isSecretKey(key) ? [text] : []));
  const parseNested = (text: string): Json => (/^\s*[[{]/.test(text) && tryParseJson(text)) || null;
  return secret.flatMap((text) =>
    collectSecretStrings([markSecret(text), markSecret(parseNested(text))]),
  );
}

/** Maps every scalar except null, unwrapping secrets on the way. */
export function mapScalars(
  value: Json,
  path: readonly string[],
  change: (path: readonly string[], scalar: boolean | number | string) => Json,
): Json {
  const visit = (part: Json, partPath: readonly string[]): Json | undefined => {
    const secret = unwrapSecret(part);
    if (secret !== undefined) return mapScalars(secret, partPath, change);
    return typeof part === "object" ? undefined : change(partPath, part);
  };
  return replaceDeep(value, visit, path);
}

export function replaceSecrets(
  value: Json,
  replace: (secret: Json, path: readonly string[]) => Json,
): Json {
  // Return values without secrets as they are, because copying every value would be slow.
  if (!someDeep(value, isSecret)) return value;
  return replaceDeep(value, (part, path) => {
    const secret = unwrapSecret(part);
    return secret === undefined ? undefined : replace(secret, path);
  });
}

/** Masks the known secrets in a message, including single lines of multi-line secrets. */
export function redactSecrets(text: string, secrets: Iterable<string>): string {
  const patterns = [...secrets]
    .flatMap((secret) => [secret, ...secret.split("\n")])
    .filter((part) => part.trim().length >= 4 && text.includes(part))
    // Match longer secrets first, so that a secret that starts with another secret is masked completely.
    .sort((a, b) => b.length - a.length)
    .map(toPattern);
  return patterns.length === 0
    ? text
    : text.replace(new RegExp(patterns.join("|"), "g"), "[secret]");
}

/** Returns a regex that matches a secret, except as the start of a camelCase word, where masking would reveal it. */
function toPattern(secret: string): string {
  if (/^[a-z]+$/.test(secret)) return `${secret}(?![A-Z][a-z])`;
  return RegExp.escape(secret);
}
