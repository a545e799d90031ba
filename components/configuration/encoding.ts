// Encodes a setting's value for its file. onecfg takes JSON, and writes a string into a shell or oned.conf file verbatim.
import { tryParseJson } from "../util";
import type { Rule } from "../validation";
import { checkShellText, quoteForShell } from "./shellWord";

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
export function encodeValue(file: string, value: string, isSecret = false): string {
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
  const text = toText(value);
  return JSON.stringify(syntax === "oned" ? quoteForOned(text) : quoteForShell(text, isSecret));
}

/** Returns the rule that rejects a value that the readers of a file would get differently, or that onecfg can't write. */
export function getValueRule(file: string): Rule<string> {
  return (value) => {
    const text = toText(value);
    if (/\0|\p{Cs}/u.test(text)) return "contains a NUL character or invalid Unicode. Remove it.";
    const syntax = getSyntax(file);
    if (syntax === "yaml") return checkYamlValue(file, value);
    return syntax === "oned" ? checkOnedText(file, text) : checkShellText(text);
  };
}

/** Returns the text of a value. A JSON string stands for its content, which lets users write the string "4". */
export function toText(value: string): string {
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

function checkOnedText(file: string, text: string): string | undefined {
  if (text.includes("]]>")) return 'contains "]]>", which oned rejects. Remove it.';
  // oned's XML-RPC library can't encode these, so Sunstone could no longer read the configuration.
  if (file === "/etc/one/oned.conf" && /[\u{10000}-\u{10ffff}]/u.test(text)) {
    return "contains a character such as an emoji, which oned's API can't return. Remove it.";
  }
  // oned takes a final backslash for an escape of the closing quote.
  return onedString.test(quoteForOned(text).slice(1, -1)) && !text.endsWith("\\")
    ? undefined
    : "has a single or final backslash, which OpenNebula can't store in this file. Remove it, or move the command into a script in `remotes`.";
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
