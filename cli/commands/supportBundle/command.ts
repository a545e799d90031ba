import { resolve } from "node:path";
import { formatHelp } from "../../lib/args/parser";
import { option } from "../../lib/args/spec";
import { locateFrontEnd, locationOptions } from "../../lib/frontend/location";
import { parseIntegerOption, parseSince, sinceOption } from "../../lib/frontend/logOptions";
import type { CommandContext, CommandResult } from "../../lib/pulumi/commandContext";
import { parseStackArguments } from "../../lib/pulumi/options";
import { truncateLines } from "../../lib/terminal/output";
import { formatShortList, formatSizeLimit } from "../../lib/util/format";
import { checkOutputFile, renderFiles, writeArchive } from "./archive";
import { collectBundle } from "./bundle";
import { Collector, formatGaps } from "./collector";
import { Redactor } from "./redaction/redactor";
import { formatRedactionWarning, formatSummary } from "./summary";

const defaults = { tailLines: 20_000, timeoutSeconds: 20 };

const spec = {
  name: "support-bundle",
  description: `Collect versions, settings, Kubernetes objects, events, logs, Raft state, hosts and the last
consistency check in one archive, with known secrets removed. Works while the front-end is down. Changes nothing.`,
  example: "--since 2h --output bundle.tar.gz",
  options: {
    ...locationOptions,
    output: {
      ...option("FILE", "archive to create (default: opennebula-support-TIME.tar.gz)"),
      short: "o",
    },
    since: sinceOption,
    tail: option("LINES", `only the last lines of each log (default: ${defaults.tailLines})`),
    timeout: option(
      "SECONDS",
      `time limit for reading from the cluster (default: ${defaults.timeoutSeconds})`,
    ),
  },
  notes: `The archive's summary.txt lists what couldn't be collected.
Exit codes: 0 the archive was written, 1 the cluster is unreachable, 2 invalid options.`,
} as const;

export async function runSupportBundle(
  args: readonly string[],
  context: CommandContext,
): Promise<CommandResult> {
  const options = parseStackArguments(spec, args);
  if (options.help) return { text: formatHelp(spec), code: 0 };
  const tailLines = parseIntegerOption("tail", options.tail, 1) ?? defaults.tailLines;
  const range = { ...parseSince(options.since), tailLines };
  const timeoutSeconds =
    parseIntegerOption("timeout", options.timeout, 1) ?? defaults.timeoutSeconds;
  const time = new Date();
  const root = `opennebula-support-${time.toISOString().replace(/[-:]|\.\d+/g, "")}`;
  const file = resolve(context.execOptions.cwd, options.output ?? `${root}.tar.gz`);
  checkOutputFile(file);

  const frontEnd = await locateFrontEnd(options, context);
  context.log(
    `Collecting front-end ${frontEnd.name} in namespace ${frontEnd.namespace}, ${frontEnd.cluster.name}.`,
  );
  const collector = new Collector(AbortSignal.timeout(timeoutSeconds * 1000));
  const overview = await collectBundle(collector, frontEnd, range, context);
  const redactor = new Redactor([...collector.secrets, ...collector.allowlist.listSecrets()]);
  const files = renderFiles(collector, redactor);
  files.set("summary.txt", redactor.redactText(formatSummary(collector, frontEnd, overview, time)));
  const gaps = redactor.redactText(formatMissing(collector));
  const bytes = await writeArchive(file, root, files, time);
  const notice = formatRedactionWarning(collector) ?? "Secrets and unknown values are removed.";
  const text = `${gaps}Wrote ${file} (${formatSizeLimit(bytes)}).\n${notice} Names and addresses of hosts, VMs and users remain.\n`;
  return { text, code: 0 };
}

function formatMissing({ failures, signal }: Collector): string {
  if (failures.length === 0) return "";
  const lines = truncateLines(
    formatGaps(failures, formatShortList),
    10,
    (count) => `and ${count} more, listed in summary.txt`,
  );
  const hint = signal.aborted ? "To wait longer, raise --timeout.\n" : "";
  return `Not collected:\n${lines.map((line) => `  ${line}\n`).join("")}${hint}`;
}
