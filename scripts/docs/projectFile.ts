import { readFileSync } from "node:fs";
import { join } from "node:path";
import { dump } from "js-yaml";
import { packageRoot } from "../../components/util";
import { parseDefaultLiteral, splitDefault } from "../../components/validation";
import { keysEnabledWhenEmpty } from "../../stack/config";
import { type PropertySpec, readSchema, type Schema, shortName } from "./schema";

const file = "Pulumi.yaml";

// A declared key must have a value: an empty list of hypervisors is something else than none that are managed, no number
// stands for the time that follows from `replicas`, and some empty groups ask for what they are called.
const undeclared = ["hypervisors", "startTimeoutSeconds", ...keysEnabledWhenEmpty];

const nameKey = {
  description: "Name of the front-end; StatefulSet, Services and namespace are called so.",
  default: "opennebula",
};

/** What a new stack begins with where the component has no default. */
const firstValues: Readonly<Record<string, unknown>> = { version: "7.4.0" };

/** Pulumi.yaml with a key for each input of the component: its first sentence and its default. */
export async function projectFile(): Promise<string> {
  const [head = ""] = readFileSync(join(packageRoot(), file), "utf8").split(/^config:$/m);
  const { inputs, types } = readSchema();
  const keys = Object.entries(inputs).filter(([key]) => !undeclared.includes(key));
  const config = [
    ["name", nameKey] as const,
    ...keys.map(([key, spec]) => [key, declared(key, spec, types)] as const),
  ];
  const text = dump({ config: Object.fromEntries(config) }, { lineWidth: -1 });
  const { format } = await import("oxfmt");
  return (await format(file, head + text, { printWidth: 120, proseWrap: "preserve" })).code;
}

function declared(key: string, spec: PropertySpec, types: Schema["types"]): object {
  const { description = "", type = "object", items, $ref } = spec;
  // No types: Pulumi would refuse a wrong one without saying what to write, and the component says it.
  const { meaning, value } = splitDefault(description.replace(/\s+/g, " "));
  const members = Object.keys(types.get(shortName($ref ?? items?.$ref ?? ""))?.properties ?? {});
  const known = parseDefaultLiteral(value) ?? firstValues[key];
  return {
    description: [
      firstSentence(meaning),
      ...(members.length === 0 ? [] : [`Members: ${members.join(", ")}.`]),
      ...(value === undefined || known !== undefined ? [] : [`Empty: ${value}.`]),
    ].join(" "),
    default: known ?? { string: "", array: [], object: {} }[type],
  };
}

function firstSentence(text: string): string {
  return /^.+?\.(?=\s+[A-Z"]|$)/.exec(text)?.[0] ?? text;
}
