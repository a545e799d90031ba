import table from "../long/shards.json";

/** A part of the long tests that runs on its own. All its specs belong to one level. */
export interface Shard {
  /** Prefixes of spec paths, relative to tests/long and in running order. A spec belongs to the shard with the longest matching prefix. */
  readonly specs: readonly string[];
  /** The feature directories and files that the specs test. A change to one makes the shard's result stale. */
  readonly covers: readonly string[];
  /** Whether a release waits for the shard. */
  readonly blocksRelease?: boolean;
  /** Whether the specs inject faults that only the stub packages can simulate. */
  readonly stubs?: boolean;
  /** Whether the specs build their own image, and don't need the shared test image. */
  readonly buildsImage?: boolean;
  /** Number of specs that share the cluster at a time, for specs that mostly wait and measure no time. Default: 1. */
  readonly jobs?: number;
}

/** The shards by name. The long workflow reads the same file. */
export const shards: Readonly<Record<string, Shard>> = table;

/** Returns the shard with this name. */
export function getShard(name: string): Shard {
  const shard = shards[name];
  if (shard === undefined) {
    throw new Error(`Unknown shard "${name}". Use one of: ${Object.keys(shards).join(", ")}.`);
  }
  return shard;
}

/** Returns the shard of a spec, given its path relative to tests/long. */
export function findShardOf(spec: string): Shard | undefined {
  const matches = Object.values(shards).flatMap((shard) =>
    shard.specs
      .filter((prefix) => spec.startsWith(prefix))
      .map(({ length }) => ({ shard, length })),
  );
  return matches.sort((a, b) => b.length - a.length)[0]?.shard;
}
