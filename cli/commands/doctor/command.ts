import { flag } from "../../lib/args/commandSpec";
import { formatHelp } from "../../lib/args/help";
import { getPreflightExitCode, formatPreflightFindings } from "../../lib/preflight/result";
import type { CommandResult, CommandContext } from "../../lib/pulumi/commandContext";
import { jsonOption, parseStackOptions, stackOption } from "../../lib/pulumi/stackOptions";
import { runPreflightChecks } from "./runChecks";

const declaration = {
  name: "doctor",
  description:
    "Check the prerequisites of `up`, and report what is missing and how to fix it. Changes nothing.",
  example: "--stack live",
  options: {
    stack: stackOption,
    ldap: flag("also test the running front-end's connections to its LDAP servers"),
    json: jsonOption,
  },
  notes: "Exit codes: 0 no check failed, 1 a check failed, 2 invalid options.",
} as const;

/** Runs the `doctor` command. */
export async function doctor(
  args: readonly string[],
  context: CommandContext,
): Promise<CommandResult> {
  const options = await parseStackOptions(declaration, args, context);
  if (options === undefined) return { text: formatHelp(declaration), code: 0 };
  const findings = await runPreflightChecks(options, context);
  const text = options.json
    ? `${JSON.stringify(findings, null, 2)}\n`
    : formatPreflightFindings(findings);
  return { text, code: getPreflightExitCode(findings) };
}
