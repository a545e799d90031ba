import type { Declaration, OptionTable } from "./commandSpec";
import { commandName } from "./parse";

/** The answer to `--help`. */
export function usageOf({ verb, does, form, example, forms, options, notes }: Declaration): string {
  const callOf = (words: string): string => `${commandName} ${verb} ${words}`.trimEnd();
  const calls = `${form === undefined ? "" : `Form:    ${callOf(form)}\n`}Example: ${callOf(example)}`;
  const parts = [does, calls, forms, optionList(options), notes];
  return parts.flatMap((part) => (part === undefined ? [] : [`${part.trimEnd()}\n`])).join("\n");
}

/** One line for each option that is explained; a longer text goes on below itself. */
function optionList(options: OptionTable): string {
  const rows = Object.entries(options).flatMap(([name, { value, does }]) =>
    does === undefined ? [] : [[[`--${name}`, value].join(" ").trimEnd(), does] as const],
  );
  const width = Math.max(...rows.map(([option]) => option.length)) + 3;
  return rows
    .map(([option, does]) =>
      `  ${option.padEnd(width)}${does}`.replace(/\n/g, `\n  ${" ".repeat(width)}`),
    )
    .join("\n");
}
