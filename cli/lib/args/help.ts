import { buildCommand, commandName, unwrap } from "./commander";
import type { Declaration } from "./commandSpec";

/** Returns a command's `--help` text. */
export function usageOf(
  spec: Declaration,
  command = buildCommand(spec.verb, spec.options),
): string {
  const syntax = spec.form ?? (spec.forms === undefined ? "" : "[arguments]");
  const sections = [
    command.usage(`[options] ${syntax}`.trimEnd()).description(unwrap(spec.does)).helpInformation(),
    spec.forms,
    `Example: ${commandName} ${spec.verb} ${spec.example}`,
    spec.notes,
  ];
  return sections.flatMap((text) => (text === undefined ? [] : `${text.trimEnd()}\n`)).join("\n");
}
