import { flag } from "../common/declaration";
import { usageOf } from "../common/usage";
import type { Answer, Tools } from "../pulumi/answer";
import { jsonOption, readOptions, stackOption } from "../pulumi/options";
import { diagnosis } from "./checks";
import { exitCodeOf, findingLines } from "./finding";

const declaration = {
  verb: "doctor",
  does: "Checks everything that `up` needs, and says what is missing and what to do. Changes nothing.",
  example: "--stack live",
  options: {
    stack: stackOption,
    ldap: flag("have the running front-end log in to its LDAP servers, too"),
    json: jsonOption,
  },
  notes: "Exit code: 0 without failed checks, 1 with one, 2 for wrong options.",
} as const;

/** Runs the verb `doctor`. */
export async function doctor(args: readonly string[], tools: Tools): Promise<Answer> {
  const options = await readOptions(declaration, args, tools);
  if (options === undefined) return { text: usageOf(declaration), code: 0 };
  const findings = await diagnosis(options, tools);
  const text = options.json ? `${JSON.stringify(findings, null, 2)}\n` : findingLines(findings);
  return { text, code: exitCodeOf(findings) };
}
