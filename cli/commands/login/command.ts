import { formatHelp } from "../../lib/args/help";
import { formatSunstoneLogin } from "../../lib/frontend/sunstonePortForward";
import type { CommandResult, CommandContext } from "../../lib/pulumi/commandContext";
import { jsonOption, parseStackOptions, stackOption } from "../../lib/pulumi/stackOptions";
import { readLoginsFromCluster } from "./fromCluster";
import { readLoginsFromState } from "./fromState";
import { verifyLogins } from "./verifyPassword";

const declaration = {
  name: "login",
  description: "Show the Sunstone URL and the oneadmin credentials.",
  example: "",
  options: { stack: stackOption, json: jsonOption },
} as const;

/** Runs the `login` command. */
export async function runLogin(
  args: readonly string[],
  tools: CommandContext,
): Promise<CommandResult> {
  const options = await parseStackOptions(declaration, args, tools);
  if (options === undefined) return { text: formatHelp(declaration), code: 0 };
  const result =
    (await readLoginsFromState(options, tools)) ?? (await readLoginsFromCluster(options, tools));
  const { logins } = result;
  if (options.json) return { text: `${JSON.stringify(logins, null, 2)}\n`, code: 0 };
  const blocks = logins.map(({ frontEnd, address, password }) => {
    const title = logins.length > 1 ? `Front-end  ${frontEnd}\n` : "";
    return title + formatSunstoneLogin(address, password);
  });
  const warnings = (await verifyLogins(result)).map((warning) => `\n${warning}\n`);
  return { text: blocks.join("\n") + warnings.join(""), code: 0 };
}
