/**
 * Template tag for a command that users copy and paste. Quotes each value as one shell word, or one word per element
 * for an array.
 */
export function shell(
  strings: TemplateStringsArray,
  ...values: readonly (string | number | readonly string[])[]
): string {
  const words = values.map((value) => [value].flat().map(String).map(quoteWord).join(" "));
  return strings.map((text, index) => text + (words[index] ?? "")).join("");
}

/** Quotes any text as one word of a POSIX shell script. For a command that users read, use `shell`. */
export function quoteLiteral(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}

function quoteWord(text: string): string {
  // A leading "=" needs quoting, because zsh expands it to the path of a command.
  if (/^[\w@%+:,./-][\w@%+:,./=-]*$/.test(text)) return text;
  const isPrintable = !/[\p{C}\p{Zl}\p{Zp}]/u.test(text);
  if (isPrintable) return quoteLiteral(text);
  // Escape control characters, which a terminal would execute, and bidirectional overrides, which reorder the line.
  const characters = Array.from(text, (character) =>
    /^[\w@%+:,./= -]$/.test(character) ? character : toOctalEscapes(character),
  );
  return `$'${characters.join("")}'`;
}

/** Encodes the bytes of a character as octal escapes. */
function toOctalEscapes(character: string): string {
  return Array.from(
    Buffer.from(character),
    (byte) => `\\${byte.toString(8).padStart(3, "0")}`,
  ).join("");
}
