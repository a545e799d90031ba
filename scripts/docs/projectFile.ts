import { readFileSync } from "node:fs";
import { join } from "node:path";
import { dump } from "js-yaml";
import { packageRoot } from "../../components/util";
import { parseDefaultLiteral, splitDefault } from "../../components/validation";
import { keysEnabledWhenEmpty } from "../../stack/config";
import { type PropertySpec, readSchema, type Schema, getShortName } from "./schema";

const file = "Pulumi.yaml";

// Pulumi requires a value for every declared key. These inputs have no value that means "unset": an empty `hypervisors`
// list differs from none, the default timeout depends on `replicas`, no number of days means forever, and an
// empty object enables some features.
const undeclared = [
  "hypervisors",
  "startTimeoutSeconds",
  "terminatedVmRetentionDays",
  ...keysEnabledWhenEmpty,
];

/** The keys that aren't inputs of the component. */
const programKeys = {
  name: {
    description: "Name of the front-end, and of its StatefulSet, Services and namespace.",
    default: "opennebula",
  },
  protect: {
    description: "Whether Pulumi rejects the deletion of the front-end, also by `destroy`.",
    default: false,
  },
};

/** Defaults for inputs that the component requires. */
const requiredDefaults: Readonly<Record<string, unknown>> = { version: "7.4.0" };

/** Renders Pulumi.yaml, with a description and a default for each input of the component. */
export async function renderProjectFile(): Promise<string> {
  const [head = ""] = readFileSync(join(packageRoot(), file), "utf8").split(/^config:$/m);
  const { inputs, types } = readSchema();
  const keys = Object.entries(inputs).filter(([key]) => !undeclared.includes(key));
  const config = [
    ...Object.entries(programKeys),
    ...keys.map(([key, spec]) => [key, declareKey(key, spec, types)] as const),
  ];
  const text = dump({ config: Object.fromEntries(config) }, { lineWidth: -1 });
  const { format } = await import("oxfmt");
  return (await format(file, head + text, { printWidth: 120, proseWrap: "preserve" })).code;
}

function declareKey(key: string, spec: PropertySpec, types: Schema["types"]): object {
  const { description = "", type = "object", items, $ref } = spec;
  // Omit the type: Pulumi would reject a wrong value first, with a less helpful message than the component's.
  const { meaning, value } = splitDefault(description.replace(/\s+/g, " "));
  const members = Object.keys(types.get(getShortName($ref ?? items?.$ref ?? ""))?.properties ?? {});
  const known = parseDefaultLiteral(value) ?? requiredDefaults[key];
  return {
    description: [
      getFirstSentence(meaning),
      ...(members.length === 0 ? [] : [`Members: ${members.join(", ")}.`]),
      ...(value === undefined || known !== undefined ? [] : [`Empty: ${value}.`]),
    ].join(" "),
    default: known ?? { string: "", array: [], object: {} }[type],
  };
}

function getFirstSentence(text: string): string {
  return /^.+?\.(?=\s+[A-Z"]|$)/.exec(text)?.[0] ?? text;
}
