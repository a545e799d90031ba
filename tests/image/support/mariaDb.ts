import { buildDatabaseImage } from "../../support/image/auxiliaryImages";
import { docker } from "../../support/image/docker";
import { eventually } from "../../support/util/eventually";
import type { Environment, Pod } from "./pod";
import type { RunningContainer } from "./runningContainer";

/** Environment variables that point an entrypoint command at the server of `startMariaDb`. */
export const mariaDbEnvironment = {
  OPENNEBULA_DB_BACKEND: "mysql",
  OPENNEBULA_DB_HOST: "127.0.0.1",
  OPENNEBULA_DB_NAME: "opennebula",
};

// On disk, every schema change would wait for fsync.
const dataTmpfs = "/var/lib/mysql:uid=999,gid=999";
const unusedTmpfs = "/var/tmp";

/** Starts MariaDB with a data directory that survives restarts of the container. */
export function startPersistentMariaDb(pod: Pod): Promise<RunningContainer> {
  return startMariaDb(pod, "Database-1", unusedTmpfs);
}

/** Starts MariaDB in the pod's network, with an empty database and the user oneadmin. */
export async function startMariaDb(
  pod: Pod,
  password = "Database-1",
  tmpfs = dataTmpfs,
): Promise<RunningContainer> {
  await pod.write("database/username", "oneadmin");
  await pod.write("database/password", password);
  const environment = {
    MARIADB_DATABASE: "opennebula",
    MARIADB_USER: "oneadmin",
    MARIADB_PASSWORD_FILE: "/secrets/password",
    // A test may write options for the server to database/my.cnf.
    MYSQL_HOME: "/secrets",
  };
  const server = await pod.startSidecar(await buildDatabaseImage(), environment, tmpfs);
  await eventually("MariaDB accepts connections", async () => {
    return (await server.run("healthcheck.sh")).code === 0;
  });
  return server;
}

/** Runs SQL as the server's root user and returns the rows. */
export async function runSqlAsRoot(server: RunningContainer, statements: string): Promise<string> {
  const command = ["mariadb", "-N", "-e", statements];
  return (await docker(["exec", "--user", "0", server.container, ...command])).trim();
}

/** Formats environment variables as shell `export` lines. */
export function formatExports(environment: Environment): string {
  return Object.entries(environment)
    .map(([key, value]) => `export ${key}=${value}`)
    .join("\n");
}
