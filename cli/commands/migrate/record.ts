import type { Backend } from "../../lib/pulumi/state/backend";
import { getObject, getString, getStrings, tryParseJson } from "../../lib/util/json";
import type { Choices } from "./plan";

const recordKey = "migration:record";
const states = ["draft", "inspected", "stopping", "moved", "returned"] as const;

/** What the stack configuration remembers of a migration, between its commands. */
export interface MigrationRecord extends Choices {
  /** The restic host name of this attempt's backups, which also marks the source's fence. */
  readonly id: string;
  /** Namespace of the staging pod. */
  readonly staging: string;
  readonly source: string;
  /** Addresses of the source's Raft servers. */
  readonly servers: readonly string[];
  readonly digest: string;
  /** "stopping" is set before the source is touched, and "moved" once the new front-end has its data. */
  readonly state: (typeof states)[number];
}

export function readRecord({ configuration }: Backend): MigrationRecord | undefined {
  const record = tryParseJson(getString(configuration?.values, recordKey, "value") ?? "");
  if (record === undefined) return undefined;
  const read = (key: string): string => getString(record, key) ?? "";
  const claims = Object.keys(getObject(record, "claims")).map(
    (id) => [id, getString(record, "claims", id) ?? ""] as const,
  );
  return {
    id: read("id"),
    staging: read("staging"),
    source: read("source"),
    servers: getStrings(record, "servers"),
    digest: read("digest"),
    state: states.find((state) => state === read("state")) ?? "draft",
    version: read("version"),
    accepted: getStrings(record, "accepted"),
    claims: Object.fromEntries(claims),
  };
}

export async function writeRecord(backend: Backend, record: MigrationRecord): Promise<void> {
  await backend.queryOrThrow(["config", "set", "--plaintext", recordKey, JSON.stringify(record)]);
}
