import { componentType, shell } from "../../../components/util";
import { commandName } from "../../lib/args/parse";
import type { Evaluation } from "../../lib/evaluate/evaluate";
import type { Registration } from "../../lib/evaluate/resources/resource";
import { isFrontEnd } from "../../lib/kubernetes/frontEndObjects";
import { getKind, getName, getNamespace } from "../../lib/kubernetes/objectMeta";
import {
  isObject,
  type Json,
  type JsonObject,
  getObjects,
  getString,
  getValue,
} from "../../lib/util/json";
import { formatList, formatShortList } from "../../lib/util/text";
import { shownFolder } from "./summary";

/** Summary of a rehearsal: what you get, what is missing, and what to type next. */
export function overview(rehearsal: Evaluation, out: string): string {
  const { stack, resources, files, warnings } = rehearsal;
  const frontEnds = resources.filter(({ type }) => type === componentType);
  const rows: Row[] = [
    ...frontEnds.flatMap((frontEnd) => frontEndRows(frontEnd, rehearsal)),
    ...rehearsal.images.map(({ name }): Row => ["Image", `${name}, which \`up\` builds`]),
    ["Manifests", `${files.length} files in ${shownFolder(out)}`],
  ];
  const width = Math.max(...rows.map(([title]) => title.length)) + 3;
  const option = stack === "dev" ? "" : shell` --stack ${stack}`;
  const isConfidential = files.some(({ manifest }) => manifest.confidential);
  return [
    `Stack ${stack} would deploy this. Nothing has changed yet.\n\n`,
    ...rows.map(([title, text]) => `  ${title.padEnd(width)}${text}\n`),
    ...frontEnds.map(missingLine),
    `\nNext:\n  ${commandName} doctor${option}   checks your cluster\n`,
    `  ${commandName} up${option}       deploys; manifests --verbose lists every resource, output and file\n`,
    isConfidential ? "Some files hold secrets: keep them out of version control.\n" : "",
    warnings.length === 0 ? "" : `\n${warnings.map((text) => `Warning: ${text}\n`).join("")}`,
  ].join("");
}

type Row = readonly [title: string, text: string];

function frontEndRows({ name, inputs, state }: Registration, rehearsal: Evaluation): Row[] {
  const objects = rehearsal.files.map(({ manifest }) => manifest.shown);
  const own = objects.find((object) => isFrontEnd(object) && getName(object) === name);
  const pods = Number(getValue(own, "spec", "replicas") ?? 1);
  const place = `${name} in namespace ${(own && getNamespace(own)) ?? "default"}`;
  const sunstone =
    getString(state, "endpoints", "fireedge") ??
    getString(rehearsal.outputs, "endpoints", "fireedge");
  const hosts = getObjects(inputs, "hypervisors").map((host) => getString(host, "name") ?? "");
  return [
    [
      "OpenNebula",
      `${getString(inputs, "version") ?? ""}, ${place}, ${pods === 1 ? "1 pod" : `${pods} pods`}`,
    ],
    ...(sunstone === undefined ? [] : [["Sunstone", addressText(sunstone, rehearsal)] as const]),
    ...volumeRows(objects, own),
    ...(hosts.length === 0 ? [] : [["Hypervisors", formatShortList(hosts)] as const]),
  ];
}

/** An address. If only a deployment knows it, the port and the source of the rest. */
function addressText(url: string, { placeholders }: Evaluation): string {
  const unknown = placeholders.find(({ text }) => url.includes(text));
  return unknown === undefined ? url : `port ${new URL(url).port} of the ${unknown.meaning}`;
}

function volumeRows(objects: readonly JsonObject[], own: JsonObject | undefined): Row[] {
  const isOwn = (object: JsonObject): boolean =>
    own !== undefined && getNamespace(object) === getNamespace(own);
  const sizes = objects
    .filter((object) => getKind(object) === "PersistentVolumeClaim" && isOwn(object))
    .map((claim) => {
      const size = getString(claim, "spec", "resources", "requests", "storage") ?? "";
      return `${getName(claim) ?? ""} (${size})`;
    });
  return sizes.length === 0 ? [] : [["Volumes", formatShortList(sizes)]];
}

/** Features that most front-ends need later, and this one lacks. */
function missingLine({ inputs }: Registration): string {
  const has = (key: string): boolean => isGiven(inputs[key]);
  const missing = [
    has("hypervisors") ? "" : "machines to run on (`hypervisors`)",
    has("backup") ? "" : "backups (`backup`)",
    has("expose") || has("ingress") || has("gateway") ? "" : "a way in from outside (`expose`)",
  ].filter((text) => text !== "");
  return missing.length === 0 ? "" : `\nStill missing: ${formatList(missing)}.\n`;
}

function isGiven(value: Json | undefined): boolean {
  if (Array.isArray(value)) return value.length > 0;
  return isObject(value) || (value !== undefined && value !== null && value !== "");
}
