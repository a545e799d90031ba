import { flag } from "../../lib/args/commandSpec";
import { usageOf } from "../../lib/args/help";
import { exitCodeOf, findingLines } from "../../lib/preflight/result";
import type { Answer, Tools } from "../../lib/pulumi/commandContext";
import { jsonOption, readOptions, stackOption } from "../../lib/pulumi/stackOptions";
import { diagnosis } from "./runChecks";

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
