import { buildCommand, commandName, unwrap } from "./commander";
import type { CommandSpec } from "./commandSpec";

/** Returns a command's `--help` text. */
export function formatHelp(
  spec: CommandSpec,
  command = buildCommand(spec.name, spec.options),
): string {
  const syntax = spec.usage ?? (spec.argumentsHelp === undefined ? "" : "[arguments]");
  const sections = [
    command
      .usage(`[options] ${syntax}`.trimEnd())
      .description(unwrap(spec.description))
      .helpInformation(),
    spec.argumentsHelp,
    `Example: ${commandName} ${spec.name} ${spec.example}`,
    spec.notes,
  ];
  return sections.flatMap((text) => (text === undefined ? [] : `${text.trimEnd()}\n`)).join("\n");
}
