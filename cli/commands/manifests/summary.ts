import * as path from "node:path";
import type { Evaluation } from "../../lib/evaluate/evaluate";
import type { ImageBuild } from "../../lib/evaluate/resources/imageBuilds";
import { getResourceClass, type Registration } from "../../lib/evaluate/resources/resource";
import { placeholderPrefix } from "../../lib/evaluate/resources/secrets";
import { getKind, getName } from "../../lib/kubernetes/objectMeta";
import type { Json } from "../../lib/util/json";

/** A rehearsal as text for a terminal. `out` is the folder of the manifests. */
export function summary(rehearsal: Evaluation, out: string): string {
  const sections = [
    [`Rehearsal of ${rehearsal.project}, stack ${rehearsal.stack}: nothing is deployed.`],
    section("Resources", treeLines(resourceTree(rehearsal))),
    section("Images to build", rehearsal.images.flatMap(imageLines)),
    section("Stack outputs", outputLines(rehearsal)),
    section("Known after deployment only", placeholderLines(rehearsal)),
    section(
      "Warnings",
      rehearsal.warnings.flatMap((text) => indented(text)),
    ),
    filesSection(rehearsal, out),
  ];
  return `${sections
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join("\n"))
    .join("\n\n")}\n`;
}

/** A rehearsal as JSON. It contains no secrets, even if the manifests do. */
export function document(rehearsal: Evaluation, out: string): string {
  const content = {
    project: rehearsal.project,
    stack: rehearsal.stack,
    resources: resourceTree(rehearsal),
    images: rehearsal.images,
    outputs: rehearsal.outputs,
    placeholders: rehearsal.placeholders,
    warnings: rehearsal.warnings,
    out,
    manifests: rehearsal.files.map(({ file, manifest }) => ({ file, manifest: manifest.shown })),
  };
  return `${JSON.stringify(content, undefined, 2)}\n`;
}

function section(title: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : [`${title}:`, ...lines];
}

function imageLines(image: ImageBuild): string[] {
  const { name, context, dockerfile, platform, registry, args, push } = image;
  const details = [
    `context ${context}`,
    dockerfile && `Dockerfile ${dockerfile}`,
    platform && `platform ${platform}`,
    registry && `registry ${registry}`,
    ...Object.entries(args).map(([key, value]) => `${key}=${value}`),
    push ? undefined : "not pushed",
    "manifests name the tag; a deployment puts the digest in its place",
  ];
  return [`  ${name}`, ...details.flatMap((text) => (text ? [`    ${text}`] : []))];
}

function outputLines(rehearsal: Evaluation): string[] {
  return Object.entries(rehearsal.outputs)
    .filter(([, value]) => !isEmpty(value))
    .flatMap(([key, value]) => outputLine(key, value, "  "));
}

function isEmpty(value: Json): boolean {
  return value === "" || (typeof value === "object" && Object.keys(value ?? {}).length === 0);
}

function outputLine(key: string, value: Json, indent: string): string[] {
  if (typeof value !== "object" || value === null || Object.keys(value).length === 0) {
    return [`${indent}${key}: ${typeof value === "string" ? value : JSON.stringify(value)}`];
  }
  return [
    `${indent}${key}:`,
    ...Object.entries(value).flatMap(([name, item]) => outputLine(name, item, `${indent}  `)),
  ];
}

function placeholderLines({ placeholders, files }: Evaluation): string[] {
  const incomplete = files.filter(({ manifest }) =>
    JSON.stringify(manifest.content).includes(placeholderPrefix),
  );
  return [
    ...placeholders.map(({ text, meaning }) => `  ${text}: ${meaning}`),
    ...incomplete.map(
      ({ file }) =>
        `  ${file}: values that begin with "${placeholderPrefix}" (fill them in before applying)`,
    ),
  ];
}

/** The folder of the manifests, as people type it. */
export function shownFolder(out: string): string {
  const relative = path.relative(process.cwd(), out) || ".";
  return relative.startsWith("..") ? out : relative;
}

function filesSection({ files }: Evaluation, out: string): string[] {
  const lines = files.map(
    ({ file, manifest }) => `  ${file}${manifest.confidential ? "  (holds secrets)" : ""}`,
  );
  return [
    `Manifests in ${shownFolder(out)}:`,
    ...lines,
    ...(files.some(({ manifest }) => manifest.confidential)
      ? ["Keep the files that hold secrets out of version control."]
      : []),
  ];
}

function indented(text: string): string[] {
  return text.split("\n").map((line, index) => `${index === 0 ? "  - " : "    "}${line}`);
}

/** A resource with its children. */
interface ResourceNode {
  readonly type: string;
  readonly name: string;
  /** Its Kubernetes object, as kind/name. */
  readonly object: string | undefined;
  /** Its manifest. */
  readonly file: string | undefined;
  /** The program reads it and doesn't manage it. */
  readonly existing: true | undefined;
  readonly children: readonly ResourceNode[];
}

/** The tree of resources. They are sorted, since the order of registration varies with the loader. */
function resourceTree(rehearsal: Evaluation): ResourceNode[] {
  const files = new Map(rehearsal.files.map((file) => [file.urn, file]));
  const byParent = new Map<string, Registration[]>();
  for (const resource of rehearsal.resources) {
    const { parent } = resource;
    byParent.set(parent, [...(byParent.get(parent) ?? []), resource]);
  }
  const nodes = (parent: string): ResourceNode[] => {
    const children = (byParent.get(parent) ?? []).map((resource) => node(resource));
    return children.sort((a, b) => (sortKey(a) < sortKey(b) ? -1 : 1));
  };
  const node = ({ type, name, urn, existing }: Registration): ResourceNode => {
    const { file, manifest } = files.get(urn) ?? {};
    return {
      type,
      name,
      object: manifest && `${getKind(manifest.shown)}/${getName(manifest.shown) ?? ""}`,
      file,
      existing: existing || undefined,
      children: nodes(urn),
    };
  };
  return nodes("");
}

/** The tree as lines of text. */
function treeLines(nodes: readonly ResourceNode[], indent = ""): string[] {
  // Resources that the program only reads aren't deployed.
  const shown = nodes.filter(({ existing, children }) => !existing || children.length > 0);
  return shown.flatMap((node, index) => {
    const isLast = index === shown.length - 1;
    const isRoot = indent === "";
    const branch = isRoot ? "  " : isLast ? "└─ " : "├─ ";
    const below = isRoot ? "" : isLast ? "   " : "│  ";
    return [
      indent + branch + labelOf(node),
      ...treeLines(node.children, `${indent}${below}${isRoot ? "  " : ""}`),
    ];
  });
}

function labelOf(node: ResourceNode): string {
  const [kind, name] = node.object?.split("/") ?? [classOf(node.type), node.name];
  const suffix = node.name === name ? "" : ` (${node.name})`;
  return `${kind ?? ""} ${name ?? ""}${suffix}`;
}

function classOf(type: string): string {
  return type.startsWith("pulumi:providers:")
    ? `${getResourceClass(type)} provider`
    : getResourceClass(type);
}

function sortKey(node: ResourceNode): string {
  return `${node.children.length > 0 ? "1" : "0"} ${node.file ?? "00"} ${node.type} ${node.name}`;
}
