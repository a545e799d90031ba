// What docker/caretaker/migration/inventory.rb reports. The source isn't trusted, so every field is converted to its type.
import { CodedError } from "../../../components/util";
import {
  getArray,
  getObjects,
  getString,
  getStrings,
  getValue,
  type Json,
  type JsonObject,
} from "../../lib/util/json";

export type Inventory = ReturnType<typeof parseInventory>;
export type SourceFile = Inventory["files"][number];
export type SourceHost = Inventory["hosts"][number];
export type SourceDatastore = Inventory["datastores"][number];

function readText(object: Json, ...path: readonly string[]): string {
  return getString(object, ...path) ?? "";
}

export function toCount(value: Json | undefined): number {
  const number = typeof value === "number" || typeof value === "string" ? Number(value) : 0;
  return Number.isSafeInteger(number) && number > 0 ? number : 0;
}

export function readVersion(report: JsonObject): string {
  const version = readText(report, "version");
  if (/^\d{1,3}\.\d{1,3}\.\d{1,3}$/.test(version)) return version;
  throw new CodedError("MigrationFailed", "The source didn't report an OpenNebula version.");
}

export function parseInventory(report: JsonObject) {
  return {
    version: readVersion(report),
    driversVersion: readText(report, "driversVersion"),
    isMysql: readText(report, "database", "backend") === "mysql",
    databaseBytes: toCount(getValue(report, "database", "bytes")),
    /** The character sets of the tables, if oned.conf sets DB/ENCODING. */
    characterSets: getStrings(report, "database", "characterSets"),
    /** True for a Helm release. */
    isPod: report["isPod"] === true,
    login: {
      isValid: getValue(report, "login", "isValid") === true,
      hasKey: getValue(report, "login", "hasKey") === true,
      digest: readText(report, "login", "digest"),
    },
    files: getObjects(report, "files").map(parseFile),
    zones: getObjects(report, "zones").map((zone) => ({
      id: toCount(zone["id"]),
      name: readText(zone, "name"),
      servers: getObjects(zone, "servers").map((server) => ({
        id: toCount(server["id"]),
        endpoint: readText(server, "endpoint"),
      })),
    })),
    hosts: getObjects(report, "hosts").map(parseHost),
    datastores: getObjects(report, "datastores").map(parseDatastore),
    hooks: getObjects(report, "hooks").map((hook) => ({
      name: readText(hook, "name"),
      command: readText(hook, "command"),
      isRemote: readText(hook, "remote").toUpperCase() === "YES",
    })),
    /** The names in /var/lib/one. */
    home: getStrings(report, "home"),
    /** The optional daemons that are running. */
    daemons: getStrings(report, "daemons"),
    hasCrontab: report["hasCrontab"] === true,
    /** The system's crontabs that run OpenNebula's commands. */
    cronFiles: getStrings(report, "cronFiles"),
    /** The objects whose attributes point to the source. */
    references: getObjects(report, "references").map((object) => ({
      kind: readText(object, "kind"),
      id: toCount(object["id"]),
      attributes: getStrings(object, "attributes"),
    })),
    /** IDs of the images whose file is on the source, but not in a datastore's directory. */
    outsideImages: getArray(report, "outsideImages").map(toCount),
    onegateVms: toCount(report["onegateVms"]),
    wildVms: getArray(report, "wildVms").map(toCount),
    removedNetworks: getArray(report, "removedNetworks").map(toCount),
  };
}

function parseFile(file: JsonObject) {
  const { content } = file;
  return {
    path: readText(file, "path"),
    isAdded: file["state"] === "added",
    isDeleted: file["state"] === "deleted",
    /** Undefined if the file is too large or unreadable. */
    bytes: typeof content === "string" ? Buffer.from(content, "base64") : undefined,
    /** The packaged text, if the source has a copy. */
    original: getString(file, "original"),
    executable: file["executable"] === true,
    /** The source's own names and addresses in the changed lines. */
    references: getStrings(file, "references"),
  };
}

function parseHost(host: JsonObject) {
  return {
    name: readText(host, "name"),
    imDriver: readText(host, "imDriver"),
    vmDriver: readText(host, "vmDriver"),
    cluster: readText(host, "cluster"),
    /** What oneadmin's SSH configuration makes of the name, and the IP address of that. */
    target: readText(host, "target"),
    address: readText(host, "address"),
    port: toCount(host["port"]),
    isSource: host["isSource"] === true,
    /** The source's own names in the host's ProxyJump or ProxyCommand. */
    proxies: getStrings(host, "proxies"),
    isInHostsFile: host["isInHostsFile"] === true,
  };
}

function parseDatastore(datastore: JsonObject) {
  return {
    id: toCount(datastore["id"]),
    name: readText(datastore, "name"),
    tmDriver: readText(datastore, "tmDriver"),
    hasBridges: readText(datastore, "bridges").trim() !== "",
    isExportedBySource: datastore["isExportedBySource"] === true,
    isDangling: datastore["isDangling"] === true,
    /** The directory without links. Undefined if the source has none. */
    path: getString(datastore, "path"),
    bytes: toCount(datastore["bytes"]),
    isEmpty: datastore["isEmpty"] === true,
    mount: {
      source: readText(datastore, "mount", "source"),
      target: readText(datastore, "mount", "target"),
      type: readText(datastore, "mount", "fstype"),
      options: readText(datastore, "mount", "options"),
    },
  };
}
