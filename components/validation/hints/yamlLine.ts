/** A value as one writes it in a line of YAML. What may be secret is left out. */
export function yamlLine(value: unknown, key = ""): string {
  if (Array.isArray(value)) return `[${value.map((item) => yamlLine(item, key)).join(", ")}]`;
  if (typeof value === "number" || typeof value === "boolean") return String(value);
  if (typeof value === "string") return textOf(value, key);
  if (typeof value !== "object" || value === null) return "…";
  const members = yamlMembers(value);
  return members === "" ? "{}" : `{ ${members} }`;
}

/** The members of a map, as one writes them between its braces. */
export function yamlMembers(map: object): string {
  return Object.entries(map)
    .map(([key, value]) => `${key}: ${yamlLine(value, key)}`)
    .join(", ");
}

const secretName = /passw|passphrase|private|accesskey|token/i;
const harmless = /^[\w.,:/*=+ -]{1,120}$/;

function textOf(text: string, key: string): string {
  // A path to a setting has quotes around names.
  if (key === "path" && /^[\w/"]+$/.test(text) && text.includes('"')) return `'${text}'`;
  // What Pulumi makes of a day.
  const [, day] = /^(\d{4}-\d\d-\d\d) 00:00:00 \+0000 UTC$/.exec(text) ?? [];
  if (day !== undefined && !secretName.test(key)) return JSON.stringify(day);
  if (secretName.test(key) || !harmless.test(text.replace(/^@|@(?=sha256:)/, ""))) return "…";
  const isPlain =
    !text.startsWith("@") &&
    /^[A-Za-z\d/][\w./-]*(:[\w./@-]+)*$/.test(text.replace("@", "")) &&
    !/^(true|false|yes|no|on|off|null|y|n|\d+:\d.*)$/i.test(text) &&
    Number.isNaN(Number(text));
  return isPlain ? text : JSON.stringify(text);
}
