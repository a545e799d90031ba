import { membersOf, type ObjectSpec, typeAt } from "../schema";
import { controller, type Group, scalarText, textIn } from "./foreignValues";
import { exampleAt } from "./missing";
import { settingsIn } from "./onedSettings";
import { switchMeant } from "./scalars";
import { isMap, lastName, meantAt, plainPath } from "./suggestInput";
import { yamlMembers } from "./yamlLine";

/** What to write where one value belongs, and not a list with one. */
function onlyElement(path: string, [value]: readonly unknown[]): string {
  return `; write \`${yamlMembers({ [lastName(path)]: value })}\``;
}

/** What to write where a value has another shape than its place takes, as the end of a sentence; "" if nobody knows. */
export function shapeRemedy(path: string, value: unknown): string {
  const plain = plainPath(path);
  if (plain === "expose" && /^\[?["\d]+/.test(JSON.stringify(value)) && typeof value !== "string") {
    return "; leave it out, since its Service has each port that OpenNebula's tools expect";
  }
  // One host, as name and address.
  if (/^hypervisors\[\d+\]$/.test(path) && Array.isArray(value)) return written(plain, [value]);
  const isQuoted = typeof value === "string" && /^\s*[[{]/.test(value);
  if (isQuoted) return "; leave out the quotes around it";
  const word = wordRemedy(plain, value);
  if (word !== undefined) return word;
  if (isMap(value) && ("valueFrom" in value || "secretKeyRef" in value)) {
    return "; write the text itself, since the stack's file can encrypt it (`pulumi config set --secret`)";
  }
  const type = typeAt(plain) ?? { type: "" };
  if (plain === "expose.nodePortRange" && Array.isArray(value)) {
    return written(plain, value, value.map(scalarText).join("-"));
  }
  if (type.type === "" && Array.isArray(value) && value.length === 1) {
    return onlyElement(path, value);
  }
  const group = type.type === "array" ? undefined : membersOf(type);
  if (group?.properties !== undefined) return groupRemedy(plain, value, group);
  if (type.type === "" && isMap(value)) {
    const members = Object.fromEntries(
      Object.entries(value).map(([key, member]) => [key, scalarText(member)]),
    );
    return `; write \`${yamlMembers(members)}\` in its place`;
  }
  const isListed = Array.isArray(value) && !value.some((one) => typeof one === "string");
  if (plain === "settings" && !isListed) {
    const isEntry = isMap(value) && "path" in value;
    const entries = isEntry ? [value] : settingsIn(value);
    return entries.length === 0
      ? exampleOfSettings
      : `; write \`${yamlMembers({ settings: entries })}\``;
  }
  const line = written(plain, value);
  return type.type === "object" && line === "" ? written(plain, value, named(plain, value)) : line;
}

/** A map with the name that a value alone most likely has. */
function named(path: string, value: unknown): Group {
  const text = textIn(value);
  const key = path.split(".").at(-1) ?? "";
  if (key === "nodePorts") return { ssh: Number(text) || 30_022 };
  if (key === "nodeSelector") return { "kubernetes.io/hostname": text || "node1" };
  if (/limits|requests/i.test(key)) return /^\d+m?$/.test(text) ? { cpu: text } : { memory: text };
  if (key === "annotations") return { note: text };
  return key.toLowerCase().endsWith("labels") ? { team: text || "cloud" } : { name: "…" };
}

/** Words that others have for what is no value here. */
export function wordRemedy(path: string, value: unknown): string | undefined {
  const word = scalarText(value).toLowerCase();
  if (path === "expose.type" && word === "ingress") {
    return "; leave it out, and write `ingress: {}` and `publicUrl: https://cloud.example.net` beside `expose`";
  }
  if (path === "expose.type" && word === "externalname") {
    return "; leave it out, since people and hosts connect to the front-end itself";
  }
  if (path === "hypervisors.cluster" && typeof value === "number") {
    return "; write the name of the cluster, such as `cluster: default`";
  }
  if (/powerControl\.(ipmi|redfish)$/.test(path) && isMap(value)) {
    const own = controller(path.split(".").at(-1) ?? "", value);
    return `; write \`${yamlMembers({ powerControl: own })}\``;
  }
  return path === "login.defaultAuth" && /^(core|local|none|default|opennebula)$/.test(word)
    ? "; leave it out for OpenNebula's own accounts"
    : undefined;
}

const exampleOfSettings =
  '; write entries such as `settings: [{ file: /etc/one/oned.conf, path: MAC_PREFIX, value: "02:00" }]`';

/** The value in the form that its place takes. */
function written(path: string, value: unknown, meant: unknown = meantAt(path, value)): string {
  if (JSON.stringify(meant) === JSON.stringify(value)) return "";
  return `; write \`${yamlMembers({ [path.split(".").at(-1) ?? ""]: meant })}\``;
}

/** A group that somebody switches on or off by a word, or names by one of its members. */
function groupRemedy(
  path: string,
  value: unknown,
  { properties = {}, required = [] }: ObjectSpec,
): string {
  const word = typeof value === "string" ? value.toLowerCase() : "";
  const isServer = path === "database" && /^(mysql|mariadb)$/.test(word);
  const member = isServer
    ? "bundled"
    : Object.keys(properties).find((one) => one.toLowerCase() === word);
  if (member !== undefined && path !== "federation") {
    const isEmpty = mayBeEmpty(`${path}.${member}`);
    return written(path, value, { [member]: isEmpty ? {} : exampleAt(`${path}.${member}`) });
  }
  if (path === "image.build" && /^[./]/.test(word)) {
    return written(path, value, { registry: "localhost:5000" });
  }
  if (path === "tls" && /^(lets-?encrypt|acme|cert-?manager)$/.test(word)) {
    return written(path, value, { issuer: { name: "letsencrypt", kind: "ClusterIssuer" } });
  }
  if (path === "federation" && word !== "") return written(path, value, { mode: word });
  if (path === "ingress" && word.includes(".")) {
    return `; write \`ingress: {}\`, and \`publicUrl: https://${word.replace(/^https?:\/\//, "")}\` beside \`ingress\``;
  }
  if (word.startsWith("/")) {
    return path.endsWith("repository")
      ? "; write how large a volume is to be, such as `repository: { volume: { size: 50Gi } }`"
      : "; name a claim of yours on it, such as `existingClaim: one-data`";
  }
  if (path === "access" && Array.isArray(value)) {
    return written(path, value, { clientRanges: value });
  }
  const isOn = typeof value === "number" ? undefined : switchMeant(value);
  if (isOn === undefined && word !== "sqlite") return written(path, value);
  if ("enabled" in properties) return written(path, value, { enabled: isOn });
  if (isOn !== true) return "; leave it out to do without it";
  if ("selfSigned" in properties) return written(path, value, { selfSigned: {} });
  return required.length === 0 ? written(path, value, {}) : "";
}

function mayBeEmpty(path: string): boolean {
  const type = typeAt(path) ?? {};
  const { properties, required = [] } = membersOf(type) ?? {};
  return properties !== undefined && required.length === 0 && type.type !== "array";
}
