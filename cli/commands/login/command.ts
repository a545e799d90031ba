import { usageOf } from "../../lib/args/help";
import { loginText } from "../../lib/frontend/sunstonePortForward";
import type { Answer, Tools } from "../../lib/pulumi/commandContext";
import { jsonOption, readOptions, stackOption } from "../../lib/pulumi/stackOptions";
import { runningLogins } from "./fromCluster";
import { recordedLogins } from "./fromState";
import { refusals } from "./verifyPassword";

const declaration = {
  verb: "login",
  does: "Shows where Sunstone is, and the name and password of its first user.",
  example: "",
  options: { stack: stackOption, json: jsonOption },
} as const;

/** Runs the verb `login`. */
export async function login(args: readonly string[], tools: Tools): Promise<Answer> {
  const options = await readOptions(declaration, args, tools);
  if (options === undefined) return { text: usageOf(declaration), code: 0 };
  const found = (await recordedLogins(options, tools)) ?? (await runningLogins(options, tools));
  const { logins } = found;
  if (options.json) return { text: `${JSON.stringify(logins, null, 2)}\n`, code: 0 };
  const blocks = logins.map(({ frontEnd, address, password }) => {
    const title = logins.length > 1 ? `Front-end  ${frontEnd}\n` : "";
    return title + loginText(address, password);
  });
  const notes = (await refusals(found)).map((note) => `\n${note}\n`);
  return { text: blocks.join("\n") + notes.join(""), code: 0 };
}
