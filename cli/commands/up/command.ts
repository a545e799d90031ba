import { usageOf } from "../../lib/args/help";
import { asksForHelp } from "../../lib/args/parse";
import { askingAhead } from "../../lib/pulumi/cli/prefetch";
import type { Command } from "../../lib/pulumi/commandContext";
import { getOperationSpec, readRequest, type Request } from "./options";

export const up = createHandler("up");
export const preview = createHandler("preview");
export const refresh = createHandler("refresh");
export const destroy = createHandler("destroy");

function createHandler(command: Request["command"]): Command {
  return async (args, tools) => {
    if (asksForHelp(args)) return { text: usageOf(getOperationSpec(command)), code: 0 };
    const request = readRequest(command, args, tools.place.env);
    const pulumi = askingAhead(tools.pulumi, tools.place, listFirstQueries(request));
    const { operate } = await import("./runOperation.js");
    return operate(request, { ...tools, pulumi });
  };
}

/** Returns the Pulumi commands to prefetch. The arguments must match those of the later calls exactly. */
function listFirstQueries({ stack, newPassphrase }: Request): readonly (readonly string[])[] {
  if (newPassphrase) return [];
  if (stack === undefined) return [["stack", "--show-name"]];
  return [
    ["config", "--json", "--open", "--stack", stack],
    ["stack", "export", "--stack", stack],
  ];
}
