import * as v from "valibot";
// What docker/caretaker/migration/inventory.rb reports. The source isn't trusted, so every field is validated.
import { CodedError } from "../../../components/util";
import type { JsonObject } from "../../lib/util/json";
import { checkShape, flag, listOf, maybe, maybeString, stringOrEmpty } from "../../lib/util/shape";

/** An ID, size or count. Any value other than a positive integer is 0. */
export const count = v.pipe(
  v.nullish(v.union([v.number(), v.string()]), 0),
  v.transform(Number),
  v.transform((number) => (Number.isSafeInteger(number) && number > 0 ? number : 0)),
);

const fileShape = v.pipe(
  v.object({
    path: stringOrEmpty,
    state: stringOrEmpty,
    content: maybe(v.string()),
    /** The packaged text, if the source has a copy. */
    original: maybeString,
    executable: flag,
    /** The source's own names and addresses in the changed lines. */
    references: listOf(v.string()),
  }),
  v.transform(({ state, content, ...file }) => ({
    ...file,
    isAdded: state === "added",
    isDeleted: state === "deleted",
    /** Undefined if the file is too large or unreadable. */
    bytes: content === undefined ? undefined : Buffer.from(content, "base64"),
  })),
);

const hostShape = v.object({
  name: stringOrEmpty,
  imDriver: stringOrEmpty,
  vmDriver: stringOrEmpty,
  cluster: stringOrEmpty,
  /** What oneadmin's SSH configuration makes of the name, and the IP address of that. */
  target: stringOrEmpty,
  address: stringOrEmpty,
  port: count,
  isSource: flag,
  /** The source's own names in the host's ProxyJump or ProxyCommand. */
  proxies: listOf(v.string()),
  isInHostsFile: flag,
});

const mountShape = v.object({
  source: stringOrEmpty,
  target: stringOrEmpty,
  fstype: stringOrEmpty,
  options: stringOrEmpty,
});

const datastoreShape = v.object({
  id: count,
  name: stringOrEmpty,
  tmDriver: stringOrEmpty,
  /** The attribute BRIDGE_LIST. */
  bridges: v.pipe(stringOrEmpty, v.trim()),
  isExportedBySource: flag,
  isDangling: flag,
  /** The directory without links. Undefined if the source has none. */
  path: maybeString,
  bytes: count,
  isEmpty: flag,
  mount: v.nullish(mountShape, {}),
});

const databaseShape = v.object({
  backend: stringOrEmpty,
  bytes: count,
  /** The character sets of the tables, if oned.conf sets DB/ENCODING. */
  characterSets: listOf(v.string()),
});

const zoneShape = v.object({
  id: count,
  name: stringOrEmpty,
  servers: listOf(v.object({ id: count, endpoint: stringOrEmpty })),
});

const inventoryShape = v.object({
  version: stringOrEmpty,
  driversVersion: stringOrEmpty,
  database: v.nullish(databaseShape, {}),
  /** True for a Helm release. */
  isPod: flag,
  // The stored digest of a plan depends on the order of these fields.
  login: v.nullish(v.object({ isValid: flag, hasKey: flag, digest: stringOrEmpty }), {}),
  files: listOf(fileShape),
  zones: listOf(zoneShape),
  hosts: listOf(hostShape),
  datastores: listOf(datastoreShape),
  hooks: listOf(v.object({ name: stringOrEmpty, command: stringOrEmpty, remote: stringOrEmpty })),
  /** The names in /var/lib/one. */
  home: listOf(v.string()),
  /** The optional daemons that are running. */
  daemons: listOf(v.string()),
  hasCrontab: flag,
  /** The system's crontabs that run OpenNebula's commands. */
  cronFiles: listOf(v.string()),
  /** The objects whose attributes point to the source. */
  references: listOf(v.object({ kind: stringOrEmpty, id: count, attributes: listOf(v.string()) })),
  /** IDs of the images whose file is on the source, but not in a datastore's directory. */
  outsideImages: listOf(count),
  onegateVms: count,
  wildVms: listOf(count),
  removedNetworks: listOf(count),
});

export type Inventory = v.InferOutput<typeof inventoryShape>;
export type SourceFile = v.InferOutput<typeof fileShape>;
export type SourceHost = v.InferOutput<typeof hostShape>;
export type SourceDatastore = v.InferOutput<typeof datastoreShape>;

export function parseInventory(report: JsonObject): Inventory {
  const inventory = checkShape(inventoryShape, report, "the source's inventory");
  checkVersion(inventory.version);
  return inventory;
}

/** Throws unless a server has reported a version such as 7.4.0. */
export function checkVersion(version: string): void {
  if (/^\d{1,3}\.\d{1,3}\.\d{1,3}$/.test(version)) return;
  throw new CodedError("MigrationFailed", "The source didn't report an OpenNebula version.");
}
