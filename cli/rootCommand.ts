import type { Command } from "commander";
import { commandRegistry } from "./commands/registry";
import { buildCommand, commandName } from "./lib/args/parser";
import { exitOnOutputError, print } from "./lib/terminal/output";

/** Builds the root command. Each subcommand declares its own options once it is loaded. */
export function buildProgram(): Command {
  const program = buildCommand("")
    .usage("<command> [options]")
    .description("Run the OpenNebula front-end on Kubernetes.")
    .option("-v, --version", "print the version");
  for (const [name, { description }] of Object.entries(commandRegistry)) {
    program.command(name).description(description);
  }
  return program;
}

/** Formats the top-level help, which lists all commands. */
export function formatProgramHelp(): string {
  return `${buildProgram().helpInformation()}
Example: ${commandName} status --stack live

Add --help to a command to list its options. Without --stack, commands use the selected stack.
`;
}

/** Prints the top-level help. */
export function printProgramHelp(): void {
  exitOnOutputError();
  print(formatProgramHelp());
}
