import { flag, option, repeatable } from "../../lib/args/spec";
import {
  checkSubcommandOptions,
  type CommandGroupSpec,
  formatGroupHelp,
  formatSubcommandNames,
  selectSubcommand,
} from "../../lib/args/subcommands";
import type { CommandHandler } from "../../lib/pulumi/commandContext";
import {
  jsonOption,
  parseStackArguments,
  resolveStackOptions,
  stackOption,
} from "../../lib/pulumi/options";
import { UsageError } from "../../lib/util/errors";
import { handBack } from "./back";
import { cutOver, rehearse } from "./cutover";
import { inspectSource } from "./inspect";
import { openSession } from "./session";

const subcommands = {
  inspect: {
    usage: "SOURCE",
    description: `Read a front-end without changing it, write the inputs of an equivalent one, and report the differences. SOURCE is
USER@HOST, ssh://USER@HOST:PORT or helm://NAMESPACE/RELEASE.`,
    example: "inspect root@one.example.net --stack live",
    exclusiveOptions: ["accept", "volume"],
    synonyms: ["import", "plan"],
  },
  rehearse: {
    usage: "",
    description: "Restore the source's database in an isolated clone, and compare its objects.",
    example: "rehearse --stack live",
    synonyms: ["test", "twin"],
  },
  cutover: {
    usage: "",
    description: "Deploy the front-end, copy the images, stop the source, and verify the result.",
    example: "cutover --stack live",
    synonyms: ["apply", "run", "start"],
  },
  back: {
    usage: "",
    description: "Cancel a migration, or hand the cloud back to its source with all changes.",
    example: "back --stack live",
    exclusiveOptions: ["to", "discard-changes"],
    synonyms: ["abort", "cancel", "rollback", "undo"],
  },
} as const;

const spec = {
  name: "migrate",
  description: "Take over a front-end that runs from packages or a Helm chart. VMs keep running.",
  example: "inspect root@one.example.net --stack live",
  argumentsHelp: formatSubcommandNames(subcommands),
  subcommands,
  options: {
    accept: repeatable("NAME", "accept a blocking finding of the report"),
    volume: repeatable("ID=PVC", "mount this PVC as a datastore that the hosts share"),
    to: option("SERVER", "hand the cloud to this package installation instead"),
    "discard-changes": flag("start the source with the data that it had at the cutover"),
    yes: { ...flag("don't prompt for confirmation"), short: "y" },
    stack: stackOption,
    json: jsonOption,
  },
  notes: `If a command is interrupted, run it again to resume.
Exit codes: 0 success, 1 a finding blocks the migration or a step failed, 2 invalid options or no confirmation.`,
} as const satisfies CommandGroupSpec<keyof typeof subcommands>;

export const runMigrate: CommandHandler = async (args, context) => {
  const line = parseStackArguments(spec, args);
  if (line.help || line.positionals.length === 0) {
    return { text: formatGroupHelp(spec, args), code: 0 };
  }
  const action = selectSubcommand(spec, line.positionals);
  checkSubcommandOptions(spec, action, line);
  const [, source, ...others] = line.positionals;
  if ((action === "inspect") !== (source !== undefined) || others.length > 0) {
    throw new UsageError(
      "InvalidArguments",
      `Usage: migrate ${action} ${subcommands[action].usage}`.trim(),
    );
  }
  if (line.to !== undefined && line["discard-changes"]) {
    throw new UsageError("ConflictingOptions", "--to can't be combined with --discard-changes.");
  }
  const options = await resolveStackOptions(line, context);
  if (source !== undefined) return inspectSource(source, options, context);
  const session = await openSession(options, context);
  if (action === "back") return handBack(session, line.to, line["discard-changes"]);
  return action === "cutover" ? cutOver(session) : rehearse(session);
};
