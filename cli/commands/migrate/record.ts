import * as v from "valibot";
import type { Backend } from "../../lib/pulumi/state/backend";
import { tryParseJson } from "../../lib/util/json";
import { checkShape, listOf, recordOf, type Shape, stringOrEmpty } from "../../lib/util/shape";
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

const recordShape: Shape<MigrationRecord> = v.object({
  id: stringOrEmpty,
  staging: stringOrEmpty,
  source: stringOrEmpty,
  servers: listOf(v.string()),
  digest: stringOrEmpty,
  state: v.fallback(v.picklist(states), "draft"),
  version: stringOrEmpty,
  accepted: listOf(v.string()),
  claims: recordOf(v.string()),
});

export function readRecord({ configuration }: Backend): MigrationRecord | undefined {
  const record = tryParseJson(configuration?.values[recordKey]?.value ?? "");
  if (record === undefined) return undefined;
  return checkShape(recordShape, record, `${recordKey} in the stack configuration`);
}

export async function writeRecord(backend: Backend, record: MigrationRecord): Promise<void> {
  await backend.queryOrThrow(["config", "set", "--plaintext", recordKey, JSON.stringify(record)]);
}
