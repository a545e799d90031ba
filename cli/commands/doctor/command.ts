import { flag } from "../../lib/args/commandSpec";
import { usageOf } from "../../lib/args/help";
import { exitCodeOf, findingLines } from "../../lib/preflight/result";
import type { Answer, Tools } from "../../lib/pulumi/commandContext";
import { jsonOption, readOptions, stackOption } from "../../lib/pulumi/stackOptions";
import { diagnosis } from "./runChecks";

const declaration = {
  name: "doctor",
  description: "Check the prerequisites of `up`, and report what is missing and how to fix it. Changes nothing.",
  example: "--stack live",
  options: {
    stack: stackOption,
    ldap: flag("also test the running front-end's connections to its LDAP servers"),
    json: jsonOption,
  },
  notes: "Exit codes: 0 no check failed, 1 a check failed, 2 invalid options.",
} as const;

/** Runs the `doctor` command. */
export async function doctor(args: readonly string[], context: Tools): Promise<Answer> {
  const options = await readOptions(declaration, args, context);
  if (options === undefined) return { text: usageOf(declaration), code: 0 };
  const findings = await diagnosis(options, context);
  const text = options.json ? `${JSON.stringify(findings, null, 2)}\n` : findingLines(findings);
  return { text, code: exitCodeOf(findings) };
}
