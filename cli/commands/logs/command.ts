import type { Writable } from "node:stream";
import { formatHelp } from "../../lib/args/parser";
import { flag, option } from "../../lib/args/spec";
import { locateFrontEnd, locationOptions } from "../../lib/frontend/location";
import { parseIntegerOption, parseSince, sinceOption } from "../../lib/frontend/logOptions";
import type { CommandContext, CommandResult } from "../../lib/pulumi/commandContext";
import { parseStackArguments } from "../../lib/pulumi/options";
import { createSafeOutput } from "../../lib/terminal/output";
import { UsageError } from "../../lib/util/errors";
import { formatSources, listPods } from "./containers";
import { followLogs, printLogs } from "./streams";

const spec = {
  name: "logs",
  description: "Print the log of a service or Job. With several replicas, the leader's by default.",
  usage: "[source]",
  argumentsHelp: `The source is a service such as oned (the default), fireedge, sshd, database or recovery, or a
kind of Job such as backup or hypervisors, whose newest run is shown. The name of a Job or pod
also works.`,
  example: "oned --since 10m --follow",
  options: {
    ...locationOptions,
    follow: { ...flag("keep printing new lines, also after a restart or failover"), short: "f" },
    since: sinceOption,
    tail: option("LINES", "only the last lines (default: all)"),
    previous: { ...flag("print the log from before the container's last restart"), short: "p" },
    replica: option("NUMBER", 'replica to read, such as 0, or "all" (default: the leader)'),
    container: { ...option("NAME", "container, if the source has several"), short: "c" },
    timestamps: flag("start each line with its time"),
    list: flag("list the available sources"),
  },
  notes: "Exit codes: 0 success, 1 a log is unavailable, 2 invalid options or an unknown source.",
} as const;

export async function runLogs(
  args: readonly string[],
  context: CommandContext,
  output: Writable = createSafeOutput(process.stdout),
): Promise<CommandResult> {
  const options = parseStackArguments(spec, args);
  if (options.help) return { text: formatHelp(spec), code: 0 };
  const { follow, previous, timestamps, container, positionals } = options;
  if (positionals.length > 1) {
    throw new UsageError("ExcessArguments", "Specify one source. Run `logs --list` to see them.");
  }
  if (follow && previous) {
    const message = "--follow can't be combined with --previous, whose container has exited.";
    throw new UsageError("ConflictingOptions", message);
  }
  const tailLines = parseIntegerOption("tail", options.tail);
  const query = { ...parseSince(options.since), tailLines, previous, timestamps };
  const replica =
    options.replica === "all" ? "all" : parseIntegerOption("replica", options.replica);
  const frontEnd = await locateFrontEnd(options, context);
  const { api } = frontEnd.cluster;
  const pods = await listPods(api, frontEnd);
  if (options.list) return { text: formatSources(pods, frontEnd.name), code: 0 };
  const selection = { source: positionals[0] ?? container ?? "oned", container, replica } as const;
  const request = { api, frontEnd, selection, query, output, log: context.log };
  return { text: "", code: await (follow ? followLogs : printLogs)(request, pods) };
}
