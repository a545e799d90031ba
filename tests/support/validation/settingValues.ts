import * as fc from "fast-check";
import { getValueRule } from "../../../components/configuration/encoding";
import { describeAmbiguity, isShellSyntax } from "../../../components/configuration/shellWord";

const fragments = [
  ..."\"'`\\$#=,;:&|<>()[]{}*?!~%@-. \t\n".split(""),
  ...[
    "a",
    "B",
    "0",
    "1e3",
    "0x_",
    "0o7",
    "yes",
    "null",
    "ü",
    "😀",
    "\u0085",
    "\u2028",
    "]]>",
    "$(id)",
    "- ",
    ": ",
    "<<",
  ],
];

/** Text that stands for something else by the documented rules: quoted by the user, a variable, or a Ruby symbol. */
const notations = {
  oned: /\\"/,
  shell: /^'[^']*'$|^".*"$|\\ |^~\/|\$(B|\{)/s,
  yaml: /^:/,
};

function isExpandedWithWarning(value: string): boolean {
  return isShellSyntax(value, false) && describeAmbiguity(value, false) !== undefined;
}

/** Generates strings that the preview accepts for a file, and that must be read back unchanged. */
export function sampleValues(
  file: string,
  syntax: keyof typeof notations,
  count: number,
): Promise<string[]> {
  const text = fc
    .array(fc.constantFrom(...fragments), { maxLength: 6 })
    .map((parts) => parts.join(""));
  const rule = getValueRule(file);
  const isLiteral = (value: string) =>
    !notations[syntax].test(value) &&
    !(syntax === "shell" && isExpandedWithWarning(value)) &&
    rule(JSON.stringify(value)) === undefined;
  return fc.sample(text.filter(isLiteral), { seed: 116, numRuns: count });
}
