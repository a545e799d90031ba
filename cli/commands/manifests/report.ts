import * as path from "node:path";
import { componentType, shell } from "../../../components/util";
import { commandName } from "../../lib/args/parser";
import type { Evaluation } from "../../lib/evaluate/evaluation";
import type { ImageBuild } from "../../lib/evaluate/resources/imageBuilds";
import { getResourceClass, type Registration } from "../../lib/evaluate/resources/registration";
import { placeholderPrefix } from "../../lib/evaluate/resources/secrets";
import { isFrontEnd } from "../../lib/kubernetes/frontEnd";
import { filterByKind, type KubeObject } from "../../lib/kubernetes/kinds";
import { getKind, getName, getNamespace, getReplicas } from "../../lib/kubernetes/objects";
import {
  getRecordedInputs,
  getRecordedOutputs,
  type InputName,
} from "../../lib/pulumi/componentValues";
import { formatList, formatShortList } from "../../lib/util/format";
import { formatJson, isObject, type Json, type JsonObject } from "../../lib/util/json";
import { getPlainString, listKnownItems } from "../../lib/util/serialized";

/** Formats the output of `manifests --verbose`. `out` is the directory of the manifests. */
export function formatEvaluation(evaluation: Evaluation, out: string): string {
  const sections = [
    [`Dry run of ${evaluation.project}, stack ${evaluation.stack}: nothing is deployed.`],
    formatSection("Resources", formatTree(buildResourceTree(evaluation))),
    formatSection("Images to build", evaluation.images.flatMap(formatImage)),
    formatSection("Stack outputs", formatOutputs(evaluation)),
    formatSection("Known after deployment only", formatPlaceholders(evaluation)),
    formatSection("Warnings", evaluation.warnings.flatMap(formatBullet)),
    formatFiles(evaluation, out),
  ];
  const blocks = sections.filter((lines) => lines.length > 0).map((lines) => lines.join("\n"));
  return `${blocks.join("\n\n")}\n`;
}

/** Formats the output of `manifests --json`, which contains no secrets even if the manifests do. */
export function formatEvaluationJson(evaluation: Evaluation, out: string): string {
  const { project, stack, images, outputs, placeholders, warnings, files } = evaluation;
  const resources = buildResourceTree(evaluation);
  const manifests = files.map(({ file, manifest }) => ({ file, manifest: manifest.shown }));
  const content = { project, stack, resources, images, outputs, placeholders, warnings };
  return formatJson({ ...content, out, manifests });
}

function formatSection(title: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : [`${title}:`, ...lines];
}

function formatImage(image: ImageBuild): string[] {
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

function formatOutputs(evaluation: Evaluation): string[] {
  return Object.entries(evaluation.outputs)
    .filter(([, value]) => !isEmpty(value))
    .flatMap(([key, value]) => formatOutput(key, value, "  "));
}

function isEmpty(value: Json): boolean {
  return value === "" || (typeof value === "object" && Object.keys(value ?? {}).length === 0);
}

function formatOutput(key: string, value: Json, indent: string): string[] {
  if (typeof value !== "object" || value === null || Object.keys(value).length === 0) {
    return [`${indent}${key}: ${typeof value === "string" ? value : JSON.stringify(value)}`];
  }
  return [
    `${indent}${key}:`,
    ...Object.entries(value).flatMap(([name, item]) => formatOutput(name, item, `${indent}  `)),
  ];
}

function formatPlaceholders({ placeholders, files }: Evaluation): string[] {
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

/** Formats a path relative to the current directory, unless the path is outside that directory. */
function formatDirectory(out: string): string {
  const relative = path.relative(process.cwd(), out) || ".";
  return relative.startsWith("..") ? out : relative;
}

function formatFiles({ files }: Evaluation, out: string): string[] {
  const lines = files.map(
    ({ file, manifest }) => `  ${file}${manifest.confidential ? "  (holds secrets)" : ""}`,
  );
  return [
    `Manifests in ${formatDirectory(out)}:`,
    ...lines,
    ...(files.some(({ manifest }) => manifest.confidential)
      ? ["Keep the files that hold secrets out of version control."]
      : []),
  ];
}

function formatBullet(text: string): string[] {
  return text.split("\n").map((line, index) => `${index === 0 ? "  - " : "    "}${line}`);
}

interface ResourceNode {
  readonly type: string;
  readonly name: string;
  /** The Kubernetes object, as kind/name. */
  readonly object: string | undefined;
  /** File name of the manifest. */
  readonly file: string | undefined;
  /** True if the program only reads the resource. */
  readonly existing: true | undefined;
  readonly children: readonly ResourceNode[];
}

/** Builds the resource tree. Siblings are sorted, because the order of registration varies with the loader. */
function buildResourceTree(evaluation: Evaluation): ResourceNode[] {
  const files = new Map(evaluation.files.map((file) => [file.urn, file]));
  const byParent = new Map<string, Registration[]>();
  for (const resource of evaluation.resources) {
    const { parent } = resource;
    byParent.set(parent, [...(byParent.get(parent) ?? []), resource]);
  }
  const buildChildren = (parent: string): ResourceNode[] => {
    const children = (byParent.get(parent) ?? []).map(buildNode);
    return children.sort((a, b) => (getSortKey(a) < getSortKey(b) ? -1 : 1));
  };
  const buildNode = ({ type, name, urn, existing }: Registration): ResourceNode => {
    const { file, manifest } = files.get(urn) ?? {};
    return {
      type,
      name,
      object: manifest && `${getKind(manifest.shown)}/${getName(manifest.shown) ?? ""}`,
      file,
      existing: existing || undefined,
      children: buildChildren(urn),
    };
  };
  return buildChildren("");
}

function formatTree(nodes: readonly ResourceNode[], indent = ""): string[] {
  // Resources that the program only reads aren't deployed.
  const shown = nodes.filter(({ existing, children }) => !existing || children.length > 0);
  return shown.flatMap((node, index) => {
    const isLast = index === shown.length - 1;
    const isRoot = indent === "";
    const branch = isRoot ? "  " : isLast ? "└─ " : "├─ ";
    const below = isRoot ? "" : isLast ? "   " : "│  ";
    return [
      indent + branch + formatLabel(node),
      ...formatTree(node.children, `${indent}${below}${isRoot ? "  " : ""}`),
    ];
  });
}

function formatLabel(node: ResourceNode): string {
  const [kind, name] = node.object?.split("/") ?? [formatClass(node.type), node.name];
  const suffix = node.name === name ? "" : ` (${node.name})`;
  return `${kind ?? ""} ${name ?? ""}${suffix}`;
}

function formatClass(type: string): string {
  return type.startsWith("pulumi:providers:")
    ? `${getResourceClass(type)} provider`
    : getResourceClass(type);
}

function getSortKey(node: ResourceNode): string {
  return `${node.children.length > 0 ? "1" : "0"} ${node.file ?? "00"} ${node.type} ${node.name}`;
}

/** Formats the default output of `manifests`: what would be deployed, what is missing, and the next commands. */
export function formatOverview(evaluation: Evaluation, out: string): string {
  const { stack, resources, files, warnings } = evaluation;
  const frontEnds = resources.filter(({ type }) => type === componentType);
  const rows: Row[] = [
    ...frontEnds.flatMap((frontEnd) => buildFrontEndRows(frontEnd, evaluation)),
    ...evaluation.images.map(({ name }): Row => ["Image", `${name}, which \`up\` builds`]),
    ["Manifests", `${files.length} files in ${formatDirectory(out)}`],
  ];
  const width = Math.max(...rows.map(([title]) => title.length)) + 3;
  const option = stack === "dev" ? "" : shell` --stack ${stack}`;
  const isConfidential = files.some(({ manifest }) => manifest.confidential);
  return [
    `Stack ${stack} would deploy this. Nothing has changed yet.\n\n`,
    ...rows.map(([title, text]) => `  ${title.padEnd(width)}${text}\n`),
    ...frontEnds.map(formatMissingFeatures),
    `\nNext:\n  ${commandName} doctor${option}   checks your cluster\n`,
    `  ${commandName} up${option}       deploys; manifests --verbose lists every resource, output and file\n`,
    isConfidential ? "Some files hold secrets: keep them out of version control.\n" : "",
    warnings.length === 0 ? "" : `\n${warnings.map((text) => `Warning: ${text}\n`).join("")}`,
  ].join("");
}

type Row = readonly [title: string, text: string];

function buildFrontEndRows({ name, inputs, state }: Registration, evaluation: Evaluation): Row[] {
  const objects = evaluation.files.map(({ manifest }) => manifest.shown);
  const statefulSet = objects.find((object) => isFrontEnd(object) && getName(object) === name);
  const pods = getReplicas(statefulSet);
  const location = `${name} in namespace ${(statefulSet && getNamespace(statefulSet)) ?? "default"}`;
  const getSunstone = (outputs: JsonObject) =>
    getPlainString(getRecordedOutputs({ outputs }).endpoints?.fireedge);
  const sunstone = getSunstone(state) ?? getSunstone(evaluation.outputs);
  const { version, hypervisors } = getRecordedInputs({ inputs });
  const hosts = listKnownItems(hypervisors).map((host) => getPlainString(host.name) ?? "");
  return [
    [
      "OpenNebula",
      `${getPlainString(version) ?? ""}, ${location}, ${pods === 1 ? "1 pod" : `${pods} pods`}`,
    ],
    ...(sunstone === undefined ? [] : [["Sunstone", formatAddress(sunstone, evaluation)] as const]),
    ...buildVolumeRows(objects, statefulSet),
    ...(hosts.length === 0 ? [] : [["Hypervisors", formatShortList(hosts)] as const]),
  ];
}

/** Formats a URL. If its host is unknown until deployment, describes the port and the host's origin instead. */
function formatAddress(url: string, { placeholders }: Evaluation): string {
  const unknown = placeholders.find(({ text }) => url.includes(text));
  return unknown === undefined ? url : `port ${new URL(url).port} of the ${unknown.meaning}`;
}

function buildVolumeRows(
  objects: readonly KubeObject[],
  statefulSet: KubeObject | undefined,
): Row[] {
  const isInNamespace = (object: KubeObject): boolean =>
    statefulSet !== undefined && getNamespace(object) === getNamespace(statefulSet);
  const sizes = filterByKind(objects, "PersistentVolumeClaim")
    .filter(isInNamespace)
    .map((claim) => {
      const size = getPlainString(claim.spec?.resources?.requests?.["storage"]) ?? "";
      return `${getName(claim) ?? ""} (${size})`;
    });
  return sizes.length === 0 ? [] : [["Volumes", formatShortList(sizes)]];
}

/** Lists the features that most front-ends need later and that this front-end lacks. */
function formatMissingFeatures({ inputs }: Registration): string {
  const has = (key: InputName): boolean => isSet(inputs[key]);
  const missing = [
    has("hypervisors") ? "" : "hosts for VMs (`hypervisors`)",
    has("vmBackup") ? "" : "VM backups (`vmBackup`)",
    has("expose") || has("ingress") || has("gateway") ? "" : "external access (`expose`)",
  ].filter((text) => text !== "");
  return missing.length === 0 ? "" : `\nStill missing: ${formatList(missing)}.\n`;
}

function isSet(value: Json | undefined): boolean {
  if (Array.isArray(value)) return value.length > 0;
  return isObject(value) || (value !== undefined && value !== null && value !== "");
}
