import { commandRegistry } from "../../cli/commands/registry";
import { pulumi } from "../../cli/lib/pulumi/cli/runner";
import type { CommandContext } from "../../cli/lib/pulumi/commandContext";
import { packageRoot } from "../../components/util";
import { formatCode, escapeTags, renderGeneratedPage, renderTable } from "./markdown";

/** An option that at least this many commands describe in the same words is listed once. */
const minSharedCommands = 4;

/** Matches an option whose description fits on one line. */
const optionLine = /^ {2}((?:-[a-z], )?--[a-z-]+(?: [A-Z]+)?) {2,}(\S.*)\n(?! {6})/gm;

/** Returns the CLI reference as Markdown, from each command's `--help`. */
export async function renderCliReference(): Promise<string> {
  const helps = new Map<string, string>();
  for (const command of Object.keys(commandRegistry)) {
    helps.set(command, await expandSubcommands(command, await readHelp(command)));
  }
  const shared = findSharedOptions(helps);
  const rows = [...shared.values()].map(({ option, description, commands }) => [
    formatCode(option),
    description,
    commands.map(formatCode).join(", "),
  ]);
  return renderGeneratedPage("CLI reference", [
    "All commands, flags and exit codes of the command line tool, `npx opennebula-kubernetes COMMAND [options]`.",
    "",
    "## Shared options",
    "",
    ...renderTable(["Option", "Description", "Commands"], rows),
    "",
    ...[...helps].flatMap(([command, help]) => describeCommand(command, help, shared)),
  ]);
}

/** Replaces the list of subcommands in a command's help with the usage, description and further options of each. */
async function expandSubcommands(command: string, help: string): Promise<string> {
  const [list] = /^Commands:\n(?: .*\n)+/m.exec(help) ?? [];
  if (list === undefined) return help;
  const squeeze = (text: string): string => text.replaceAll(/\s+/g, " ").trim();
  const sections: string[] = [];
  for (const name of list.match(/(?<=^ {2})\S+/gm) ?? []) {
    const text = await readHelp(command, name);
    const [usage = "", description = ""] = text.split("\n\n");
    const options = (text.match(/^ {2}-.*(?:\n {6}.*)*/gm) ?? []).filter(
      (option) => !squeeze(help).includes(squeeze(option)),
    );
    const syntax = usage.slice(usage.indexOf(`${command} ${name}`));
    // The deeper indentation keeps these options out of the table of shared options, which lists whole commands.
    sections.push(`${[syntax, description, ...options].join("\n").replaceAll("\n", "\n  ")}\n`);
  }
  return help.replace(list, () => sections.join("\n"));
}

async function readHelp(name: string, ...subcommand: string[]): Promise<string> {
  const context: CommandContext = {
    execOptions: { cwd: packageRoot(), env: {} },
    pulumi,
    evaluate: () => Promise.reject(new Error(`\`${name} --help\` must not run the program.`)),
    log: () => undefined,
  };
  const command = await commandRegistry[name]?.load();
  // `pulumi --help` is passed on to Pulumi. Without arguments, the command prints its own usage.
  const result = await command?.(name === "pulumi" ? [] : [...subcommand, "--help"], context);
  if (result?.code !== 0) throw new Error(`\`${name} --help\` failed: ${result?.text ?? ""}`);
  return result.text;
}

interface SharedOption {
  readonly option: string;
  readonly description: string;
  readonly commands: string[];
}

/** Returns the shared options, keyed by the option and its description. */
function findSharedOptions(helps: ReadonlyMap<string, string>): Map<string, SharedOption> {
  const options = new Map<string, SharedOption>();
  for (const [command, help] of helps) {
    for (const [, option = "", description = ""] of help.matchAll(optionLine)) {
      const key = `${option} ${description}`;
      const commands = [...(options.get(key)?.commands ?? []), command];
      options.set(key, { option, description, commands });
    }
  }
  return new Map([...options].filter(([, { commands }]) => commands.length >= minSharedCommands));
}

function describeCommand(
  command: string,
  help: string,
  shared: ReadonlyMap<string, SharedOption>,
): string[] {
  const [usageLine = "", summary = "", ...details] = help
    .replace(optionLine, (line, option: string, description: string) =>
      shared.has(`${option} ${description}`) ? "" : line,
    )
    .replace(/^Options:\n/m, "")
    // An example without arguments adds nothing to the heading.
    .replace(new RegExp(`^Example: .* ${command}(?: --stack \\w+)?$`, "m"), "")
    .trimEnd()
    .split(/\n{2,}/);
  const hasArguments = !usageLine.endsWith("[options]");
  const blocks = hasArguments ? [usageLine, ...details] : details;
  const usage = blocks.length === 0 ? [] : ["```text", blocks.join("\n\n"), "```", ""];
  return [`## ${command}`, "", escapeTags(summary.replaceAll("\n", " ")), "", ...usage];
}
