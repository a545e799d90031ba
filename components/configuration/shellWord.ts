// Decides whether a value for a shell file is text or shell syntax, and quotes the text.

const plainWord = /^(?:[\p{L}\p{N}_@%+=:,./*?[\]{}^!-]|\\ )*$/u;
const quotedWord = /^(?:'[^'\n]*'|"(?:[^"\\\n]|\\.)*")$/;
/** A path with a variable, which is unlikely to be a password. */
const variablePath =
  /^(?:~\/|(?:[\w@%+=:,./-]*[:/=])?\$(?:[A-Z_][A-Z\d_]*\b|\{\w+\}))[\w@%+=:,./${}-]*$/;
const substitution = /^(\$\(.*\)|`.*`)$/;
/** What Augeas, and so onecfg, can write without added quotes. */
const storableWord =
  /^(?:`[^`\n]+`|(?!#)(?:[^`;()'"&|\n\\ \t]|\\.(?!#)|"(?:[^"\\]|\\[^])*"(?!#)|'[^']*'(?!#)|\$\([^()#\n]*\)(?!#)|\$\(\([^)#\n]*\)\)(?!#))+)$/;

/** Escapes, the beginnings of expansions, and single characters. */
const token = /\\.|\$[$(]|\$\{[#!]?\w+(?=[-:=?+#%/^,@[}])|\$\{|\$[A-Za-z_]|./gs;
const closers: Readonly<Record<string, string>> = { "$(": ")", "${": "}", "`": "`" };

/** Returns whether the shell expands a part of the text, or undefined unless the text is one well-formed word. */
function parseWord(text: string): { readonly expands: boolean } | undefined {
  const open: string[] = [];
  let expands = /^~[a-z]*(\/|$)|:~\//.test(text);
  for (const [part] of text.matchAll(token)) {
    const inside = open.at(-1);
    const closer = closers[part.slice(0, 2)];
    if (inside === "'" ? part.endsWith("'") : part === inside) open.pop();
    else if (inside === "'") continue;
    else if (part === "${" || (inside === undefined && /^[ \t\n;&|<>()\\]$/.test(part))) {
      return undefined;
    } else if (part === '"' || (part === "'" && inside !== '"')) open.push(part);
    else if (part === "(" && inside === ")") open.push(")");
    else if (closer !== undefined || /^\$\w/.test(part)) {
      expands = true;
      if (closer !== undefined) open.push(closer);
    }
  }
  return open.length === 0 ? { expands } : undefined;
}

// OpenNebula's Ruby drivers read these files too, line by line and without escapes.
function checkQuotable(text: string): string | undefined {
  if (/[\r\n]/.test(text)) return "has several lines, but drivers read only one. Use one line.";
  return text.includes("'") && /["$`\\]/.test(text)
    ? "combines a single quote with \", $, ` or \\, which OpenNebula's drivers would read differently. Remove one of the two."
    : undefined;
}

function isUnambiguous(text: string): boolean {
  return plainWord.test(text) || quotedWord.test(text);
}

/** Returns true if a value is written without added quotes. A `$` in a secret value is usually part of a password. */
export function isShellSyntax(text: string, isSecret: boolean): boolean {
  if (isUnambiguous(text) || variablePath.test(text)) return true;
  const word = parseWord(text);
  if (word === undefined || !storableWord.test(text)) return false;
  return (
    (word.expands && !isSecret) || substitution.test(text) || checkQuotable(text) !== undefined
  );
}

export function quoteForShell(text: string, isSecret: boolean): string {
  if (isShellSyntax(text, isSecret)) return text;
  return text.includes("'") ? `"${text}"` : `'${text}'`;
}

export function checkShellText(text: string): string | undefined {
  return isShellSyntax(text, true) ? undefined : checkQuotable(text);
}

/** Returns a warning if a value could be text or shell syntax. It shows how to write each, but never a secret value. */
export function describeAmbiguity(text: string, isSecret: boolean): string | undefined {
  const word = parseWord(text);
  const hasSyntax = word !== undefined && (word.expands || /["'\\\r]|\$[\d$?#@*!-]/.test(text));
  if (isUnambiguous(text) || !hasSyntax) return undefined;
  const effect = isShellSyntax(text, isSecret) ? "is expanded by the shell" : "is stored as text";
  const example = isSecret || /["'\\~]/.test(text) ? "$HOME/a b" : text;
  return `${effect}. To make the meaning explicit, include quotes in the value: '${example}' is text, and ${JSON.stringify(`"${example}"`)} is expanded.`;
}
