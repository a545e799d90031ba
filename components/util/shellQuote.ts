/**
 * A command line for people to paste: each value in it is one word for the shell, or several if it is a list, whatever
 * somebody wrote into it.
 */
export function shell(
  texts: TemplateStringsArray,
  ...values: readonly (string | number | readonly string[])[]
): string {
  const words = values.map((value) => [value].flat().map(String).map(word).join(" "));
  return texts.map((text, index) => text + (words[index] ?? "")).join("");
}

function word(text: string): string {
  // zsh looks for a command where a word begins with "=".
  if (/^[\w@%+:,./-][\w@%+:,./=-]*$/.test(text)) return text;
  const isReadable = !/[\p{C}\p{Zl}\p{Zp}]/u.test(text);
  if (isReadable) return `'${text.replaceAll("'", "'\\''")}'`;
  // A terminal acts on control characters when it gets them, and others show a line in another order.
  const letters = Array.from(text, (letter) =>
    /^[\w@%+:,./= -]$/.test(letter) ? letter : octal(letter),
  );
  return `$'${letters.join("")}'`;
}

/** A character's bytes as the shell writes them. */
function octal(letter: string): string {
  return Array.from(Buffer.from(letter), (byte) => `\\${byte.toString(8).padStart(3, "0")}`).join(
    "",
  );
}
