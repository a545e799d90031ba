import { daemons, portTable } from "../../components/daemons";
import { parseDefaultLiteral, splitDefault, type TypeSpec } from "../../components/validation";
import { readExportedDocComments, readInputGroups } from "./docComments";
import {
  toAnchor,
  formatCode,
  escapeTags,
  renderGeneratedPage,
  formatLink,
  renderTable,
} from "./markdown";
import { readSchema, getShortName } from "./schema";
import type { NamedType, Properties, PropertySpec, Schema } from "./schema";
import { mainInputs, topics } from "./topics";

/** A nested type, and the property paths at which it is used. */
interface Section {
  readonly name: string;
  readonly type: NamedType;
  readonly paths: string[];
}

interface Sources {
  readonly schema: Schema;
  /** Doc comments of this package's types. */
  readonly docs: ReadonlyMap<string, string>;
  /** The type under which each description was first printed. Repetitions link there. */
  readonly described: Map<string, string>;
}

/** Returns the reference of inputs and outputs as Markdown. */
export function renderConfigurationReference(): string {
  const sources = { schema: readSchema(), docs: readExportedDocComments(), described: new Map() };
  const { inputs, outputs } = sources.schema;
  const groups = listSections(inputs, sources);
  const results = listSections(outputs, sources);
  const isEnum = ({ type }: Section): boolean => type.enum !== undefined;
  return renderGeneratedPage("Configuration reference", [
    "All inputs, default values and outputs of `new OpenNebula(name, args, options)`. See also the [notation](#notation).",
    "",
    "## Main inputs",
    "",
    "Most deployments need only these.",
    "",
    ...renderInputTable(pickInputs(inputs, mainInputs), sources),
    "",
    ...renderTopics(inputs, sources),
    ...notation,
    "## Nested inputs",
    "",
    ...groups
      .filter((section) => !isEnum(section))
      .flatMap((group) => renderObjectType(group, sources)),
    "## Enumerations",
    "",
    ...groups.filter(isEnum).flatMap((section) => renderEnum(section, sources)),
    "## Outputs",
    "",
    ...renderOutputTable(outputs, sources),
    "",
    ...results.flatMap((section) => renderOutputType(section, sources)),
    ...renderPorts(),
    ...renderResourceRequests(),
  ]);
}

const notation = [
  "## Notation",
  "",
  '- `Input<…>` accepts a plain value or another resource\'s output, and so do lists marked "or Output". Other values must be known when the program runs.',
  "- `settings`, `remotes`, `login.ldap`, `backup.include` and the lists of `keyRotation` determine which resources exist, so the lists can't be Outputs. Neither can maps, `tproxy.entries` or the LDAP `hosts`. Their `Input<…>` elements can.",
  "- Kubernetes types are written as in a manifest.",
  '- "Pod restart" marks inputs that never, or only sometimes, restart the front-end pods. `preview` shows whether a given change does.',
  "",
];

/** Renders the remaining inputs by topic. Throws if an input has no topic. */
function renderTopics(inputs: Properties, sources: Sources): string[] {
  const groups = readInputGroups();
  const others = Object.keys(inputs).filter((name) => !mainInputs.some((main) => main === name));
  const missing = others.filter((name) => !topics.includes(groups.get(name) ?? ""));
  if (missing.length > 0) {
    throw new Error(
      `components/args.ts: ${missing.join(", ")} needs a @group tag. Use one of ${topics.join(", ")}.`,
    );
  }
  const listInputs = (title: string) => others.filter((name) => groups.get(name) === title);
  return [
    "## Other inputs",
    "",
    ...topics.flatMap((title) => [
      `### ${title}`,
      "",
      ...renderInputTable(pickInputs(inputs, listInputs(title)), sources),
      "",
    ]),
  ];
}

function pickInputs(inputs: Properties, names: readonly string[]): Properties {
  return Object.fromEntries(
    names.flatMap((name) => {
      const input = inputs[name];
      return input === undefined ? [] : [[name, input]];
    }),
  );
}

function listSections(properties: Properties, sources: Sources): Section[] {
  const found = new Map<string, Section>();
  const visit = (path: string, spec: TypeSpec): void => {
    if (spec.items !== undefined) visit(`${path}[]`, spec.items);
    if (spec.$ref === undefined || !sources.docs.has(getShortName(spec.$ref))) return;
    const name = getShortName(spec.$ref);
    const type = sources.schema.types.get(name) ?? {};
    const section = found.get(name) ?? { name, type, paths: [] };
    found.set(name, section);
    section.paths.push(path);
    for (const [key, property] of Object.entries(type.properties ?? {})) {
      visit(`${path}.${key}`, property);
    }
  };
  for (const [key, property] of Object.entries(properties)) visit(key, property);
  return [...found.values()];
}

function renderObjectType({ name, type, paths }: Section, sources: Sources): string[] {
  const doc = sources.docs.get(name) ?? "";
  const properties = renderInputTable(type.properties ?? {}, sources, name);
  return [`### ${name}`, "", `${formatPaths(paths)}. ${escapeTags(doc)}`, "", ...properties, ""];
}

function renderEnum({ name, type }: Section, sources: Sources): string[] {
  const members = (type.enum ?? []).map(({ value, name: member, description }) => {
    const item = `- ${formatCode(JSON.stringify(value))} (${formatCode(`${name}.${member}`)})`;
    return description ? `${item}: ${escapeTags(description)}` : item;
  });
  const doc = sources.docs.get(name);
  return [`### ${name}`, "", ...(doc ? [escapeTags(doc), ""] : []), ...members, ""];
}

function renderOutputType({ name, type, paths }: Section, sources: Sources): string[] {
  const doc = sources.docs.get(name) ?? "";
  const properties = renderOutputTable(type.properties ?? {}, sources);
  return [`### ${name}`, "", `${formatPaths(paths)}. ${escapeTags(doc)}`, "", ...properties, ""];
}

function formatPaths(paths: readonly string[]): string {
  return paths.map(formatCode).join(", ");
}

/** Returns the description, or a link if an earlier type has the same long one. */
function describeOnce(description: string, { described }: Sources, type?: string): string {
  if (type === undefined || description.length < 60) return description;
  const first = described.get(description) ?? type;
  described.set(description, first);
  return first === type ? description : `See ${formatLink(formatCode(first), toAnchor(first))}.`;
}

function renderInputTable(properties: Properties, sources: Sources, type?: string): string[] {
  const rows = Object.entries(properties).map(([name, property]) => {
    const { meaning, value } = splitDefault(property.description ?? "");
    const fallback = property.optional === true ? formatDefault(value, meaning) : "required";
    return [
      formatCode(name),
      formatType(property, sources),
      fallback,
      describeOnce(meaning, sources, type),
    ];
  });
  return renderTable(["Property", "Type", "Default", "Description"], rows);
}

function renderOutputTable(properties: Properties, sources: Sources): string[] {
  const rows = Object.entries(properties).map(([name, property]) => {
    const type = formatType({ ...property, plain: true }, sources);
    const shown = property.optional === true ? `${type}, optional` : type;
    return [formatCode(name), shown, property.description ?? ""];
  });
  return renderTable(["Property", "Type", "Description"], rows);
}

function formatDefault(value: string | undefined, meaning: string): string {
  if (value === undefined) return /\bunset\b/i.test(meaning) ? "see description" : "–";
  return parseDefaultLiteral(value) === undefined ? value : formatCode(value);
}

function formatType(spec: PropertySpec, sources: Sources): string {
  const { core, isReference } = formatBaseType(spec, sources);
  const isOutputList = spec.plain !== true && spec.items !== undefined;
  if (isReference) return isOutputList ? `${core} or Output` : core;
  return formatCode(spec.plain === true ? core : `Input<${core}>`);
}

function formatBaseType(spec: TypeSpec, sources: Sources): { core: string; isReference: boolean } {
  if (spec.$ref !== undefined) {
    const name = getShortName(spec.$ref);
    const core = sources.docs.has(name)
      ? formatLink(formatCode(name), toAnchor(name))
      : `Kubernetes ${name}`;
    return { core, isReference: true };
  }
  if (spec.items !== undefined) {
    const { core, isReference } = formatBaseType(spec.items, sources);
    if (isReference) return { core: `list of ${core}`, isReference };
    return { core: spec.items.plain === true ? `${core}[]` : `Input<${core}>[]`, isReference };
  }
  if (spec.additionalProperties !== undefined) {
    const { core } = formatBaseType(spec.additionalProperties, sources);
    const value = spec.additionalProperties.plain === true ? core : `Input<${core}>`;
    return { core: `Record<string, ${value}>`, isReference: false };
  }
  return { core: spec.type ?? "unknown", isReference: false };
}

function renderPorts(): string[] {
  const rows = portTable.map(({ name, number, protocol, daemon, usedBy, since }) => [
    formatCode(name),
    String(number),
    protocol,
    formatCode(daemon),
    since === undefined ? usedBy : `${usedBy}; since OpenNebula ${since}`,
  ]);
  return [
    "## Ports",
    "",
    "Containers and Services use the same port names. A disabled service has no port. `monitorPort` sets both `monitord` ports.",
    "",
    ...renderTable(["Name", "Port", "Protocol", "Container", "Clients"], rows),
    "",
  ];
}

function renderResourceRequests(): string[] {
  const rows = daemons.map(({ name, requests }) => [
    formatCode(name),
    requests.cpu,
    requests.memory,
  ]);
  return [
    "## Resource requests",
    "",
    "`services.<role>.resources` overrides these defaults. No container has limits.",
    "",
    ...renderTable(["Container", "CPU", "Memory"], rows),
    "",
    "With several replicas, the `raft` container adds 25m and 48Mi. It also takes 100m of `oned`'s CPU request, unless `services.oned.resources` differs from the default.",
    "",
  ];
}
