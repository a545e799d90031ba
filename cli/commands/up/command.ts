import { asksForHelp } from "../../lib/args/parse";
import { askingAhead } from "../../lib/pulumi/cli/prefetch";
import type { Command } from "../../lib/pulumi/commandContext";
import { readRequest, type Request, usageOf } from "./options";

/** `up`. */
export const up = verb("up");
/** `preview`. */
export const preview = verb("preview");
/** `refresh`. */
export const refresh = verb("refresh");
/** `destroy`. */
export const destroy = verb("destroy");

function verb(command: Request["command"]): Command {
  return async (args, tools) => {
    if (asksForHelp(args)) return { text: usageOf(command), code: 0 };
    const request = readRequest(command, args, tools.place.env);
    const pulumi = askingAhead(tools.pulumi, tools.place, firstQuestions(request));
    return (await import("./runOperation.js")).operate(request, { ...tools, pulumi });
  };
}

/** What each of these commands asks Pulumi first, in the words of the code that needs it. */
function firstQuestions({ stack, newPassphrase }: Request): readonly (readonly string[])[] {
  if (newPassphrase) return [];
  if (stack === undefined) return [["stack", "--show-name"]];
  return [
    ["config", "--json", "--open", "--stack", stack],
    ["stack", "export", "--stack", stack],
  ];
}
