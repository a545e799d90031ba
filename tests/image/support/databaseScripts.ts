import { readFixture } from "../../support/projectFiles";
import { formatExports, mariaDbEnvironment, startMariaDb } from "./mariaDb";
import type { Environment, Pod } from "./pod";
import type { RunningContainer } from "./runningContainer";

/**
 * Builds a script prefix that sets up a home directory for the `database` command. Its shell function `old` resets that
 * state.
 */
const buildScenario = (name: string, environment: Environment = {}): string =>
  [formatExports(environment), readFixture("homes/role.sh"), readFixture(`homes/${name}.sh`)].join(
    "\n",
  );

/** Environment variables that make the `database` command migrate from SQLite to MariaDB. */
export const migrationEnvironment = { ...mariaDbEnvironment, OPENNEBULA_DB_MIGRATE_FROM: "sqlite" };

export const sqliteUpgradeScript = buildScenario("upgraded-file");
export const mysqlUpgradeScript = buildScenario("upgraded-server", mariaDbEnvironment);
export const migrationScript = buildScenario("moved-file", migrationEnvironment);
export const passwordRotationScript = buildScenario("changed-password");

/** Starts MariaDB for `mysqlUpgradeScript`, and writes the credential files of an initialized front-end. */
export async function startMariaDbForUpgrade(pod: Pod): Promise<RunningContainer> {
  const server = await startMariaDb(pod);
  await pod.complete("prepare", mariaDbEnvironment);
  await pod.asRoot(
    "cd /pod/data/home/.one && for f in one_key sunstone_auth oneflow_auth onegate_auth; do echo oneadmin:x >$f; chown 9869 $f; done",
  );
  return server;
}

/** Builds a loop that kills the `database` command at every `stride`-th step, reruns it, and prints `report`. */
export const buildKillLoop = (lastStep: number, stride: number, report: string): string => `
for ((point = 1; point < ${lastStep}; point += ${stride})); do
  old; echo $point >/tmp/point; code=0
  BASH_ENV=/tmp/fault role || code=$?
  ((code != 0)) || break
  role || cat /tmp/log >&2; echo "${report}"
done`;
