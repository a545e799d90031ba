import { daemons, portTable } from "../../components/daemons";
import { parseDefaultLiteral, splitDefault, type TypeSpec } from "../../components/validation";
import { exportedDocstrings } from "./docComments";
import { anchor, code, escapeTags, generatedPage, link, table } from "./markdown";
import { readSchema, shortName } from "./schema";
import type { NamedType, Properties, PropertySpec, Schema } from "./schema";
import { firstInputs, topics } from "./topics";

/** A nested type, and where in the arguments or outputs it stands. */
interface Section {
  readonly name: string;
  readonly type: NamedType;
  readonly places: string[];
}

interface Sources {
  readonly schema: Schema;
  /** Docstrings of our own types. */
  readonly docs: ReadonlyMap<string, string>;
  /** The type under which each description was first printed. Repetitions link there. */
  readonly described: Map<string, string>;
}

/** Returns the reference of inputs and outputs as Markdown. */
export function reference(): string {
  const sources = { schema: readSchema(), docs: exportedDocstrings(), described: new Map() };
  const { inputs, outputs } = sources.schema;
  const groups = sectionsOf(inputs, sources);
  const results = sectionsOf(outputs, sources);
  const isEnum = ({ type }: Section): boolean => type.enum !== undefined;
  return generatedPage("Configuration reference", [
    ...introduction,
    ...["## Main inputs", "", "Most deployments need only these.", ""],
    ...inputTable(chosen(inputs, firstInputs), sources),
    "",
    ...topicLines(inputs, sources),
    ...["## Nested inputs", ""],
    ...groups.filter((section) => !isEnum(section)).flatMap((group) => groupLines(group, sources)),
    ...["## Enumerations", ""],
    ...groups.filter(isEnum).flatMap((section) => enumLines(section, sources)),
    ...["## Outputs", "", ...outputTable(outputs, sources), ""],
    ...results.flatMap((section) => resultLines(section, sources)),
    ...portLines(),
    ...roleLines(),
  ]);
}

const introduction = [
  "All inputs (arguments and options), default values and outputs of `new OpenNebula(name, args, options)`.",
  "",
  '- `Input<…>` accepts a plain value or another resource\'s output. So do types marked "or Output", except in the released Go, C# and Java SDKs. Other values must be known when the program runs.',
  "- The [sample stacks](../getting-started/deploy.md#choose-a-sample-stack) set the same inputs, and `name`, with the prefix `opennebula-kubernetes:`.",
  "- Kubernetes types are written as in a manifest.",
  "",
];

/** The other inputs. Each has its topic, or this throws. */
function topicLines(inputs: Properties, sources: Sources): string[] {
  const known: readonly string[] = [...firstInputs, ...Object.values(topics).flat()];
  const missing = Object.keys(inputs).filter((name) => !known.includes(name));
  if (missing.length > 0) throw new Error(`scripts/docs/topics.ts lacks ${missing.join(", ")}.`);
  return [
    ...["## Other inputs", ""],
    ...Object.entries(topics).flatMap(([title, names]) => [
      `### ${title}`,
      "",
      ...inputTable(chosen(inputs, names), sources),
      "",
    ]),
  ];
}

function chosen(inputs: Properties, names: readonly string[]): Properties {
  return Object.fromEntries(
    names.flatMap((name) => {
      const input = inputs[name];
      return input === undefined ? [] : [[name, input]];
    }),
  );
}

function sectionsOf(properties: Properties, sources: Sources): Section[] {
  const found = new Map<string, Section>();
  const visit = (place: string, spec: TypeSpec): void => {
    if (spec.items !== undefined) visit(`${place}[]`, spec.items);
    if (spec.$ref === undefined || !sources.docs.has(shortName(spec.$ref))) return;
    const name = shortName(spec.$ref);
    const type = sources.schema.types.get(name) ?? {};
    const section = found.get(name) ?? { name, type, places: [] };
    found.set(name, section);
    section.places.push(place);
    for (const [key, property] of Object.entries(type.properties ?? {})) {
      visit(`${place}.${key}`, property);
    }
  };
  for (const [key, property] of Object.entries(properties)) visit(key, property);
  return [...found.values()];
}

function groupLines({ name, type, places }: Section, sources: Sources): string[] {
  const doc = sources.docs.get(name) ?? "";
  const properties = inputTable(type.properties ?? {}, sources, name);
  return [`### ${name}`, "", `${placesText(places)}. ${escapeTags(doc)}`, "", ...properties, ""];
}

function enumLines({ name, type, places }: Section, sources: Sources): string[] {
  const members = (type.enum ?? []).map((member) => [
    code(JSON.stringify(member.value)),
    code(`${name}.${member.name}`),
    member.description ?? "",
  ]);
  const described = members.some(([, , meaning]) => meaning !== "");
  const head = described ? ["Value", "TypeScript", "Description"] : ["Value", "TypeScript"];
  const rows = members.map((cells) => cells.slice(0, head.length));
  const doc = sources.docs.get(name) ?? "";
  return [
    `### ${name}`,
    "",
    `${placesText(places)}. ${escapeTags(doc)}`,
    "",
    ...table(head, rows),
    "",
  ];
}

function resultLines({ name, type, places }: Section, sources: Sources): string[] {
  const doc = sources.docs.get(name) ?? "";
  const properties = outputTable(type.properties ?? {}, sources);
  return [`### ${name}`, "", `${placesText(places)}. ${escapeTags(doc)}`, "", ...properties, ""];
}

function placesText(places: readonly string[]): string {
  return places.map(code).join(", ");
}

/** Returns the description, or a link if an earlier type has the same long one. */
function describeOnce(description: string, { described }: Sources, type?: string): string {
  if (type === undefined || description.length < 60) return description;
  const first = described.get(description) ?? type;
  described.set(description, first);
  return first === type ? description : `See ${link(code(first), anchor(first))}.`;
}

function inputTable(properties: Properties, sources: Sources, type?: string): string[] {
  const rows = Object.entries(properties).map(([name, property]) => {
    const { meaning, value } = splitDefault(property.description ?? "");
    const fallback = property.optional === true ? defaultText(value, meaning) : "required";
    return [
      code(name),
      typeText(property, sources),
      fallback,
      describeOnce(meaning, sources, type),
    ];
  });
  return table(["Property", "Type", "Default", "Description"], rows);
}

function outputTable(properties: Properties, sources: Sources): string[] {
  const rows = Object.entries(properties).map(([name, property]) => {
    const type = typeText({ ...property, plain: true }, sources);
    const shown = property.optional === true ? `${type}, optional` : type;
    return [code(name), shown, property.description ?? ""];
  });
  return table(["Property", "Type", "Description"], rows);
}

function defaultText(value: string | undefined, meaning: string): string {
  if (value === undefined) return /\bunset\b/i.test(meaning) ? "see description" : "–";
  return parseDefaultLiteral(value) === undefined ? value : code(value);
}

function typeText(spec: PropertySpec, sources: Sources): string {
  const { core, isReference } = coreType(spec, sources);
  if (spec.language?.nodejs?.acceptsOutput === true) {
    return `${isReference ? core : code(core)} or Output`;
  }
  if (isReference) return core;
  return code(spec.plain === true || spec.items !== undefined ? core : `Input<${core}>`);
}

function coreType(spec: TypeSpec, sources: Sources): { core: string; isReference: boolean } {
  if (spec.$ref !== undefined) {
    const name = shortName(spec.$ref);
    const core = sources.docs.has(name) ? link(code(name), anchor(name)) : `Kubernetes ${name}`;
    return { core, isReference: true };
  }
  if (spec.items !== undefined) {
    const { core, isReference } = coreType(spec.items, sources);
    if (isReference) return { core: `list of ${core}`, isReference };
    return { core: spec.items.plain === true ? `${core}[]` : `Input<${core}>[]`, isReference };
  }
  if (spec.additionalProperties !== undefined) {
    const { core } = coreType(spec.additionalProperties, sources);
    const value = spec.additionalProperties.plain === true ? core : `Input<${core}>`;
    return { core: `Record<string, ${value}>`, isReference: false };
  }
  return { core: spec.type ?? "unknown", isReference: false };
}

function portLines(): string[] {
  const rows = portTable.map(({ name, number, protocol, daemon, usedBy, since }) => [
    code(name),
    String(number),
    protocol,
    code(daemon),
    since === undefined ? usedBy : `${usedBy}; since OpenNebula ${since}`,
  ]);
  return [
    ...["## Ports", ""],
    "Containers and Services use the same port names. A disabled service has no port. `monitorPort` sets both `monitord` ports.",
    "",
    ...table(["Name", "Port", "Protocol", "Container", "Clients"], rows),
    "",
  ];
}

function roleLines(): string[] {
  const rows = daemons.map(({ name, within, requests }) =>
    within === undefined
      ? [code(name), requests?.cpu ?? "", requests?.memory ?? ""]
      : [code(name), `in ${code(within)}`, ""],
  );
  return [
    ...["## Resource requests", ""],
    "`services.<role>.resources` overrides these defaults. No container has limits.",
    "",
    ...table(["Container", "CPU", "Memory"], rows),
    "",
  ];
}
