// Encodes a setting's value for its file. onecfg takes JSON, and writes a string into a shell or oned.conf file verbatim.
import { tryParseJson } from "../util";
import type { Rule } from "../validation";

/** The syntax of a configuration file. "oned" is that of oned.conf. */
export type Syntax = "oned" | "shell" | "yaml";

const onedFiles = /^\/etc\/one\/(oned|monitord|schedulers\/rank|vmm_exec\/vmm_exec_[a-z]+)\.conf$/;
const shellFiles =
  /\/(defaultrc|guacd|hmrc|kvmrc|sshrc|tmrc|vmm_execrc|(ceph|datastore|fs|fs_lvm|http)\.conf)$/;

export function getSyntax(file: string): Syntax {
  if (onedFiles.test(file)) return "oned";
  return shellFiles.test(file) ? "shell" : "yaml";
}

/** Returns the JSON that makes `onecfg patch` write a value, which must satisfy `getValueRule`. */
export function encodeValue(file: string, value: string): string {
  const syntax = getSyntax(file);
  const parsed = tryParseJson(value);
  if (syntax === "yaml") {
    // Keep the text of JSON, because parsing it in JavaScript would alter large integers.
    const isTyped = parsed !== undefined && typeof parsed !== "string";
    return isTyped ? removeJsonWhitespace(value) : JSON.stringify(toText(value));
  }
  if (typeof parsed === "number" || typeof parsed === "boolean") {
    // onecfg would write 1.10 as 1.1, and skip `false` in a shell file.
    const text = value.trim();
    return /^(0|-?[1-9]\d*|true)$/.test(text) ? text : JSON.stringify(text);
  }
  return JSON.stringify((syntax === "oned" ? quoteForOned : quoteForShell)(toText(value)));
}

/** Returns the rule that rejects a value that the readers of a file would get differently, or that onecfg can't write. */
export function getValueRule(file: string): Rule<string> {
  return (value) => {
    const text = toText(value);
    if (/\0|\p{Cs}/u.test(text)) return "contains a NUL character or invalid Unicode. Remove it.";
    const syntax = getSyntax(file);
    if (syntax === "yaml") return checkYamlValue(file, value);
    return syntax === "oned" ? checkOnedText(text) : checkShellText(text);
  };
}

/** Returns true if the shell replaces a variable in this value when it reads the file. */
export function isExpanded(file: string, value: string): boolean {
  return getSyntax(file) === "shell" && variableWord.test(toText(value));
}

// A value that is a JSON string stands for its content, which lets users write the string "4".
function toText(value: string): string {
  const parsed = tryParseJson(value);
  return typeof parsed === "string" ? parsed : value;
}

function removeJsonWhitespace(json: string): string {
  return json.replaceAll(/("(?:[^"\\]|\\.)*")|\s+/g, "$1");
}

/** What Augeas accepts between the quotes of a string in oned.conf. */
const onedString = /^(?:\\[\\"]|[^\\"])*$/;

// Text whose quotes are all escaped is kept, because earlier releases required that.
function quoteForOned(text: string): string {
  return `"${onedString.test(text) ? text : text.replaceAll('"', '\\"')}"`;
}

function checkOnedText(text: string): string | undefined {
  if (text.includes("]]>")) return 'contains "]]>", which oned rejects. Remove it.';
  // oned's XML-RPC library can't encode these, so Sunstone could no longer read the configuration.
  if (/[\u{10000}-\u{10ffff}]/u.test(text)) {
    return "contains a character such as an emoji, which oned's API can't return. Remove it.";
  }
  // oned takes a final backslash for an escape of the closing quote.
  return onedString.test(quoteForOned(text).slice(1, -1)) && !text.endsWith("\\")
    ? undefined
    : "has a single or final backslash, which OpenNebula can't store in this file. Remove it, or move the command into a script in `remotes`.";
}

// Words that are written as they are. Earlier releases wrote every value like that, so users have quoted their own.
const plainWord = /^(?:[\p{L}\p{N}_@%+=:,./*?[\]{}^!-]|\\ )*$/u;
const quotedWord = /^(?:'[^'\n]*'|"(?:[^"\\\n]|\\.)*")$/;
const variableWord =
  /^(?:~\/|(?:[\w@%+=:,./-]*[:/=])?\$(?:[A-Z_][A-Z\d_]*\b|\{\w+\}))[\w@%+=:,./${}-]*$/;

function quoteForShell(text: string): string {
  if ([plainWord, quotedWord, variableWord].some((word) => word.test(text))) return text;
  return text.includes("'") ? `"${text}"` : `'${text}'`;
}

// OpenNebula's Ruby drivers read these files too, line by line and without escapes.
function checkShellText(text: string): string | undefined {
  if (/[\r\n]/.test(text)) return "has several lines, but drivers read only one. Use one line.";
  if (/^(\$\(.*\)|`.*`)$/.test(text)) {
    return "looks like a command substitution. Enclose it in single quotes to store the text.";
  }
  return text.includes("'") && /["$`\\]/.test(text) && !quotedWord.test(text)
    ? "combines a single quote with \", $, ` or \\, which OpenNebula's drivers would read differently. Remove one of the two."
    : undefined;
}

function checkYamlValue(file: string, value: string): string | undefined {
  const strings = listStrings(tryParseJson(value) ?? value);
  if (strings.some((text) => text.startsWith(":") && !/^:[A-Za-z_][\w-]*$/.test(text))) {
    return 'has a string that begins with a colon, which onecfg writes as a Ruby symbol. For an IPv6 address, use a form such as "0::1".';
  }
  if (strings.some((text) => /^[-+]?(0[xb][_,]+|\.e[-+]\d+)$/i.test(text))) {
    return "has a string that Ruby's YAML library takes for a malformed number. Use a different value.";
  }
  // onecfg writes YAML 1.1, and FireEdge reads YAML 1.2, which has other numbers and line breaks.
  const differs = (text: string) =>
    /^(0o[0-7]+|\d+(\.\d*)?e[-+]?\d+)$|[\x85\u2028\u2029]/i.test(text);
  return file.startsWith("/etc/one/fireedge") && strings.some(differs)
    ? "has a string that FireEdge would read differently, because it looks like a number or has a Unicode line separator. Use a different value."
    : undefined;
}

function listStrings(json: unknown): string[] {
  if (typeof json === "string") return [json];
  return typeof json === "object" && json !== null ? Object.values(json).flatMap(listStrings) : [];
}
