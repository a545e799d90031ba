import { docker, eventually } from "../support/docker";
import { databaseImage } from "../support/otherImages";
import type { Environment, Pod } from "./pod";
import type { Running } from "./running";

/** Environment variables that point an entrypoint command at the server of `startMariaDb`. */
export const serverEnvironment = {
  OPENNEBULA_DB_BACKEND: "mysql",
  OPENNEBULA_DB_HOST: "127.0.0.1",
  OPENNEBULA_DB_NAME: "opennebula",
};

// On disk, every schema change would wait for fsync.
const dataTmpfs = "/var/lib/mysql:uid=999,gid=999";
const unusedTmpfs = "/var/tmp";

/** Starts MariaDB with a data directory that survives restarts of the container. */
export function startLastingServer(pod: Pod): Promise<Running> {
  return startServer(pod, "Database-1", unusedTmpfs);
}

/** Starts MariaDB in the pod's network, with an empty database and the user oneadmin. */
export async function startServer(
  pod: Pod,
  password = "Database-1",
  tmpfs = dataTmpfs,
): Promise<Running> {
  await pod.write("database/username", "oneadmin");
  await pod.write("database/password", password);
  const environment = {
    MARIADB_DATABASE: "opennebula",
    MARIADB_USER: "oneadmin",
    MARIADB_PASSWORD_FILE: "/secrets/password",
  };
  const server = await pod.companion(await databaseImage(), environment, tmpfs);
  await eventually("MariaDB accepts connections", async () => {
    return (await server.run("healthcheck.sh")).code === 0;
  });
  return server;
}

/** Runs SQL as the server's root user and returns the rows. */
export async function administer(server: Running, statements: string): Promise<string> {
  const command = ["mariadb", "-N", "-e", statements];
  return (await docker(["exec", "--user", "0", server.container, ...command])).trim();
}

/** Formats environment variables as shell `export` lines. */
export function exported(environment: Environment): string {
  return Object.entries(environment)
    .map(([key, value]) => `export ${key}=${value}`)
    .join("\n");
}
