import { getIfKnown, type Problems } from "../validation";
import { isKeyWithin } from "./keyPath";
import type { ResolvedSetting } from "./settings";

/** `max_connections` of the bundled database, less a reserve for backups and commands. */
const bundledConnections = 280;
/** With fewer connections, docker/library/database/check.sh doesn't recognize a running front-end. */
export const recognizableConnections = 20;

/** Settings that determine the number of database connections. */
export interface PoolSettings {
  readonly configurationChanges: readonly ResolvedSetting[];
  readonly database?: object | undefined;
  readonly replicas: number;
}

/** Returns the setting that sizes oned's pool of MySQL connections, and the total of oned and onemonitord. */
export function findConnectionPool({ configurationChanges, database }: PoolSettings) {
  const [oned, monitord] = ["oned", "monitord"].map((name) =>
    configurationChanges
      .filter(
        ({ file, path }) => file === `/etc/one/${name}.conf` && isKeyWithin("DB/CONNECTIONS", path),
      )
      .at(-1),
  );
  const value = getIfKnown(oned?.value);
  if (database === undefined || oned === undefined || value === undefined) return undefined;
  const size = parseSize(value);
  const total = size + parseSize(getIfKnown(monitord?.value) ?? "15");
  return { property: `${oned.input}.value`, value, size, total };
}

function parseSize(value: string): number {
  return Number(/^"?(\d+)"?$/.exec(value.trim())?.[1] ?? 0);
}

/** Rejects a pool size with which oned can't work. The preflight misses it, because it uses SQLite. */
export function checkConnectionPool(problems: Problems, settings: PoolSettings): void {
  const pool = findConnectionPool(settings);
  if (pool === undefined) return;
  const { database = {}, replicas } = settings;
  problems.check(pool.property, pool.value, () => {
    if (pool.size === 0) return "is not a number of connections. Use a positive integer.";
    const max = Math.floor(bundledConnections / replicas) - (pool.total - pool.size);
    return "bundled" in database && pool.size > max
      ? `is more connections than the bundled database accepts. Use at most ${max}.`
      : undefined;
  });
}
