import { errorText } from "../util/errors";

/** What a YAML parser says, without the text of the file, which may hold a secret. */
export function yamlProblem(error: unknown): string {
  const [line = ""] = errorText(error).split("\n");
  // These name what they found. All others only say what they look for.
  const isQuoting = /\b(tag|tags|alias|anchor|handle)\b/.test(line);
  return isQuoting
    ? `a value begins with a character that has a meaning in YAML${/ \(\d+:\d+\)/.exec(line)?.[0] ?? ""}.`
    : line;
}

/** Says what to write where YAML refuses a line that people type; "" if nothing is known. Values aren't shown: they may be secret. */
export function yamlAdvice(text: string, error: unknown): string {
  const place = / \((\d+):\d+\)/.exec(error instanceof Error ? error.message : "")?.[1];
  if (place === undefined) return "";
  if (error instanceof Error && error.message.startsWith("duplicated mapping key")) {
    return ` The name in line ${place} stands above already; write what belongs to it in one place.`;
  }
  const lines = text.split(/\r?\n/);
  // The parser may notice it one line too late.
  for (const number of [Number(place), Number(place) - 1]) {
    const advice = adviceFor(lines[number - 1] ?? "", lines[number - 2]);
    if (advice !== undefined) return ` In line ${number}, ${advice}.`;
  }
  return "";
}

const dashes = "\u2010-\u2015\u2212";

function adviceFor(line: string, before = ""): string | undefined {
  if (/[}\]"']\s+[{["']/.test(line) && /[{[]/.test(line)) {
    return "write a comma between the entries";
  }
  if (/(:|^\s*-)\s+[*&%@`!]/.test(line)) return "put the value in quotes";
  if (/^ *\t/.test(line)) return "indent with spaces instead of tabs";
  if (new RegExp(`^\\s*[${dashes}•*] `).test(line)) return "begin with a plain hyphen: `- `";
  if (/-----(BEGIN|END) |^\s*[\w+/=]{60,}$/.test(line)) {
    return "a text of several lines goes on; write `|` after the colon, and indent all its lines alike below";
  }
  if (/[\u201C-\u201F\u2018\u2019]/.test(line)) {
    return "write straight quotes instead of curly ones";
  }
  if (/:\s+"[^"]*\\/.test(line)) return "write single quotes, in which a backslash is only that";
  if (/:\s+[^\s"'|>#{[][^#]*:(\s|$)/.test(line)) {
    return "put the value in quotes, since it has a colon in it";
  }
  const [open, close] = [/[{[]/g, /[}\]]/g].map((sign) => line.match(sign)?.length ?? 0);
  if (/:\s+(["'])[^"']*$/.test(line)) return "end the value with the quote that begins it";
  if ((open ?? 0) > (close ?? 0)) return "close the brackets";
  if (/^\S+(\s{2,}\S+){2,}$/.test(line.trim()) && !/[:=]/.test(line)) {
    return "write names and values, such as `- name: kvm1`, in the place of the table";
  }
  const isParted = /:\s|:$/.test(line);
  if (/^\s*(- )?[A-Za-z][\w.-]*:[^\s/]/.test(line) && !isParted) {
    return "add a space after the colon";
  }
  if (/^\s*(- )?[A-Za-z][\w.-]*\s*=/.test(line)) return "write a colon and a space instead of =";
  if (/^\s*[A-Za-z][\w.:-]*\s*$/.test(line) && !isParted) return "write a colon after the name";
  if (/^\s*- \S+:/.test(before) && indentOf(line) === indentOf(before)) {
    return "indent as far as the name behind the hyphen above";
  }
  return /:\s+[^\s#|>]/.test(before) && line.trim() !== "" && indentOf(line) !== indentOf(before)
    ? "indent as far as in the line above"
    : undefined;
}

function indentOf(line: string): number {
  return line.search(/[^ ]/);
}

/** Refuses what YAML takes for something else, without an error. */
export function checkText(text: string): void {
  const lines = withoutTexts(text.split(/\r?\n/));
  const refuse = (isWrong: (line: string, next: string) => boolean, words: string): void => {
    const found = lines.findIndex((line, index) => isWrong(line, lines[index + 1] ?? ""));
    if (found >= 0) throw new Error(`Line ${found + 1} ${words}`);
  };
  refuse(
    (line) => /^ *(- )?([\w.:-]+:)?[\u00A0\u2007\u202F]/.test(line),
    "has a space from a web page, which YAML takes for a letter; type that space anew.",
  );
  refuse(
    (line) => /[\u0085\u2028\u2029]/.test(line),
    "has a line break from a web page in it; type that place anew.",
  );
  refuse(
    (line) => line.includes("\uFEFF"),
    "has an invisible character, as where two files were joined; type that line anew.",
  );
  const isJson = /^\s*\{/.test(text);
  refuse(
    (line) => !isJson && /^ *(\t\s*$|-\s*\t)/.test(line),
    "has a tab where only spaces may be; write spaces instead.",
  );
  refuse(
    (line) => octal.test(line),
    "has a number with a zero in front, which YAML reads in base 8; leave out that zero.",
  );
  refuse(hasLongNumber, "has a number with more digits than Pulumi keeps; put it in quotes.");
  refuse((line) => /^%YAML (?!1\.1)/.test(line), "names a version of YAML; leave it out.");
  refuse(
    (line) => longDash.test(line),
    "begins with a dash that is no hyphen; begin with a plain hyphen: `- `.",
  );
  refuse(
    (line, next) => secretName.test(line) && isLost(line, next),
    "has a value that YAML takes for a comment or a name; put the value in quotes.",
  );
}

/** Counts and ports with a zero in front, which YAML takes for numbers of base 8. */
const octal = /(^|[\s{,:])\w*(port|seconds|days|replicas|size|keep\w+)\s*:\s+0\d+\s*([,}#]|$)/i;

const longDash = new RegExp(`^ *[${dashes}•] +[A-Za-z]`);

/** True for a long number in a group, which loses its last digits. As a whole setting, it keeps them. */
function hasLongNumber(line: string): boolean {
  if (!/^ {3}|^ *-|[{[]/.test(line)) return false;
  const numbers = line.matchAll(/(?:[:-]\s+|[[,]\s*)([-+]?[1-9]\d{15,})\s*(?=[,}\]#]|$)/g);
  return [...numbers].some(([, digits]) => !Number.isSafeInteger(Number(digits)));
}

/** The lines, of which those of a text of several lines are empty: YAML takes them as they are. */
function withoutTexts(lines: readonly string[]): string[] {
  let outside = Number.POSITIVE_INFINITY;
  return lines.map((line) => {
    if (line.trim() === "") return outside === Number.POSITIVE_INFINITY ? line : "";
    if (indentOf(line) > outside) return "";
    outside = /(:|^ *-) +[|>][-+\d]*\s*(#.*)?$/.test(line)
      ? indentOf(line)
      : Number.POSITIVE_INFINITY;
    return line;
  });
}

const secretName = /^ *(- )?[\w.:-]*(password|secret|token|key)[\w.-]*:\s/i;

/** True if the value begins with "#" or "&", and so there is none. */
function isLost(line: string, next: string): boolean {
  // Behind a name or an address, this is a comment.
  const isCut = /password[\w-]*:\s+[^\s"'#|>][^"'#]*\s#\S/i.test(line);
  return (
    isCut || /:\s+#\S/.test(line) || (/:\s+&\S+\s*$/.test(line) && indentOf(next) <= indentOf(line))
  );
}
