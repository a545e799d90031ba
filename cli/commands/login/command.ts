import { usageOf } from "../../lib/args/help";
import { loginText } from "../../lib/frontend/sunstonePortForward";
import type { Answer, Tools } from "../../lib/pulumi/commandContext";
import { jsonOption, readOptions, stackOption } from "../../lib/pulumi/stackOptions";
import { runningLogins } from "./fromCluster";
import { recordedLogins } from "./fromState";
import { refusals } from "./verifyPassword";

const declaration = {
  name: "login",
  description: "Show the Sunstone URL and the oneadmin credentials.",
  example: "",
  options: { stack: stackOption, json: jsonOption },
} as const;

/** Runs the `login` command. */
export async function login(args: readonly string[], tools: Tools): Promise<Answer> {
  const options = await readOptions(declaration, args, tools);
  if (options === undefined) return { text: usageOf(declaration), code: 0 };
  const result = (await recordedLogins(options, tools)) ?? (await runningLogins(options, tools));
  const { logins } = result;
  if (options.json) return { text: `${JSON.stringify(logins, null, 2)}\n`, code: 0 };
  const blocks = logins.map(({ frontEnd, address, password }) => {
    const title = logins.length > 1 ? `Front-end  ${frontEnd}\n` : "";
    return title + loginText(address, password);
  });
  const warnings = (await refusals(result)).map((warning) => `\n${warning}\n`);
  return { text: blocks.join("\n") + warnings.join(""), code: 0 };
}
