import { join } from "node:path";
import { projectRoot } from "../../support/projectFiles";
import { type CommandResult, runForOutput } from "../../support/util/runCommand";
import { createTempDir } from "../../support/util/tempDir";
import type { Environment, Pod } from "./pod";

/** The path of the backup repository in the pod, and the front-end's restic host name. */
export const repositoryEnvironment: Environment = {
  OPENNEBULA_BACKUP_REPOSITORY: "/repository",
  OPENNEBULA_BACKUP_HOST: "clouds/one",
};

/** Environment variables of the backup commands. */
export const backupEnvironment: Environment = {
  ...repositoryEnvironment,
  OPENNEBULA_FRONT_END: "127.0.0.1",
  OPENNEBULA_BACKUP_RETENTION: "--keep-last 2",
  OPENNEBULA_WAIT_SECONDS: "20",
  OPENNEBULA_LOCK_SECONDS: "5",
};

/** Runs a script on a pod's volumes, with restic configured for the pod's repository. */
export function withRestic(pod: Pod, password: string, script: string): Promise<string> {
  const exports = `export RESTIC_PASSWORD=${password} RESTIC_CACHE_DIR=/pod/cache RESTIC_REPOSITORY=/pod/repository`;
  return pod.asRoot(`${exports}\n${script}`);
}

/**
 * Creates a repository with cheap key derivation. With the default parameters, every restic call takes an extra 0.3
 * seconds.
 */
export async function createFastRepository(pod: Pod, password: string): Promise<void> {
  const directory = createTempDir();
  const generator = join(projectRoot, "tests", "fixtures", "restic", "make.js");
  const env = { ...process.env, RESTIC_PASSWORD: password };
  await runForOutput(process.execPath, [generator, directory], { env });
  const files = await runForOutput("bash", [
    "-c",
    'cd "$1" && tar -c -- * | base64',
    "bash",
    directory,
  ]);
  const unpack = "base64 -d | tar -x --no-same-owner && chown -R 9869:9869 -- *";
  await pod.asRoot(`cd /pod/repository && ${unpack}`, files);
}

/** Backs up a database that the SQL in `change` has modified, and runs `backup-verify` on the backup. */
export async function verifyModifiedDatabase(pod: Pod, change: string): Promise<CommandResult> {
  const database = "/pod/data/home/one.db";
  await pod.asRoot(`cp -a ${database} /pod/one.db && sqlite3 ${database} "${change}"`);
  await pod.complete("backup", backupEnvironment);
  await pod.asRoot(`cp -a /pod/one.db ${database}`);
  return pod.run("backup-verify", backupEnvironment);
}
