import { fixture } from "../support/projectFiles";
import { exported, serverEnvironment, startServer } from "./databaseServer";
import type { Environment, Pod } from "./pod";
import type { Running } from "./running";

/**
 * Builds a script prefix that sets up a home directory for the `database` command. Its shell function `old` resets that
 * state.
 */
const buildScenario = (name: string, environment: Environment = {}): string =>
  [exported(environment), fixture("homes/role.sh"), fixture(`homes/${name}.sh`)].join("\n");

/** Environment variables that make the `database` command migrate from SQLite to MariaDB. */
export const moving = { ...serverEnvironment, OPENNEBULA_DB_MIGRATE_FROM: "sqlite" };

export const upgradedFile = buildScenario("upgraded-file");
export const upgradedServer = buildScenario("upgraded-server", serverEnvironment);
export const movedFile = buildScenario("moved-file", moving);
export const changedPassword = buildScenario("changed-password");

/** Starts MariaDB for `mysqlUpgradeScript`, and writes the credential files of an initialized front-end. */
export async function startOldServer(pod: Pod): Promise<Running> {
  const server = await startServer(pod);
  await pod.complete("prepare", serverEnvironment);
  await pod.asRoot(
    "cd /pod/data/home/.one && for f in one_key sunstone_auth oneflow_auth onegate_auth; do echo oneadmin:x >$f; chown 9869 $f; done",
  );
  return server;
}

/** Builds a loop that kills the `database` command at every `stride`-th step, reruns it, and prints `report`. */
export const killed = (lastStep: number, stride: number, report: string): string => `
for ((point = 1; point < ${lastStep}; point += ${stride})); do
  old; echo $point >/tmp/point; code=0
  BASH_ENV=/tmp/fault role || code=$?
  ((code != 0)) || break
  role || cat /tmp/log >&2; echo "${report}"
done`;
