/** A regular expression for one encoding of a secret. */
export interface SecretPattern {
  readonly source: string;
  /** A text can match only if it contains this string, which is much faster to test. */
  readonly anchor: string;
  /** Length of the encoded secret. */
  readonly length: number;
}

const xmlEntities: Readonly<Record<string, string>> = {
  "&": "amp",
  "<": "lt",
  ">": "gt",
  '"': "quot",
  "'": "apos",
};
const whitespaceForms: Readonly<Record<string, string>> = { " ": "\\+", "\t": "\\\\+t" };

/** Returns the patterns for a secret as plain, escaped, base64 and hexadecimal text. */
export function buildSecretPatterns(secret: string): SecretPattern[] {
  const source = Array.from(secret, buildCharacterPattern).join("");
  const hex = Buffer.from(secret).toString("hex");
  // Also encode the JSON form, because a secret is often part of a base64-encoded JSON document.
  const base64 = [...new Set([secret, JSON.stringify(secret).slice(1, -1)])].flatMap(encodeBase64);
  return [
    { source, anchor: findLongestWord(secret), length: secret.length },
    ...[hex, hex.toUpperCase()].map((text) => ({
      source: text,
      anchor: text,
      length: text.length,
    })),
    ...base64.map(buildBase64Pattern),
  ];
}

/** Matches a character in plain text, and as escaped in URLs, JSON, XML, SQL and shell commands. */
function buildCharacterPattern(character: string): string {
  if (/[A-Za-z0-9]/.test(character)) return character;
  const bytes = [...Buffer.from(character)].map((byte) => toHexPattern(byte, 2));
  const units = character.split("").map((unit) => unit.charCodeAt(0));
  const code = character.codePointAt(0) ?? 0;
  const plain = units.map((unit) => `\\u${unit.toString(16).padStart(4, "0")}`).join("");
  const entities = [`#0*${code}`, `#[xX]0*${toHexPattern(code, 1)}`, xmlEntities[character] ?? []];
  const forms = [
    `&(?:amp;)?(?:${entities.flat().join("|")});`,
    bytes.map((byte) => `(?:%(?:25)?|\\\\{1,4}x)${byte}`).join(""),
    units.map((unit) => `\\\\{1,4}u${toHexPattern(unit, 4)}`).join(""),
    character === "'" ? String.raw`'\\{1,2}''|'"'"'|''` : [],
    whitespaceForms[character] ?? [],
    `\\\\{0,3}${plain}`,
  ];
  return `(?:${forms.flat().join("|")})`;
}

function toHexPattern(value: number, digits: number): string {
  const hex = value.toString(16).padStart(digits, "0");
  return hex.replace(/[a-f]/g, (digit) => `[${digit}${digit.toUpperCase()}]`);
}

/** Returns the base64 characters that a secret alone determines, for each of its three offsets in a longer text. */
function encodeBase64(secret: string): string[] {
  const bytes = Buffer.from(secret);
  return [0, 1, 2].map((offset) => {
    const encoded = Buffer.concat([Buffer.alloc(offset), bytes]).toString("base64");
    return encoded.slice(
      Math.ceil((offset * 4) / 3),
      Math.floor(((offset + bytes.length) * 4) / 3),
    );
  });
}

function buildBase64Pattern(encoded: string): SecretPattern {
  const source = encoded.replace(/[+/]/g, (character) =>
    character === "+" ? "(?:[-+]|%2[bB])" : String.raw`(?:_|\\?/|%2[fF])`,
  );
  return { source, anchor: findLongestWord(encoded), length: encoded.length };
}

/** Returns the longest run of letters and digits, which no encoding of special characters changes. */
function findLongestWord(text: string): string {
  return text.split(/[^A-Za-z0-9]+/).sort((a, b) => b.length - a.length)[0] ?? "";
}
