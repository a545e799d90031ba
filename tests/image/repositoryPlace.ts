import { join } from "node:path";
import { outputOf } from "../support/command";
import { projectFolder } from "../support/projectFiles";
import { temporaryFolder } from "../support/scratch";
import type { Environment, Pod } from "./pod";

/** The path of the backup repository in the pod, and the front-end's restic host name. */
export const repositoryPlace: Environment = {
  OPENNEBULA_BACKUP_REPOSITORY: "/repository",
  OPENNEBULA_BACKUP_HOST: "clouds/one",
};

/** Environment variables of the backup commands. */
export const backupEnvironment: Environment = {
  ...repositoryPlace,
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
export async function makeRepository(pod: Pod, password: string): Promise<void> {
  const directory = temporaryFolder();
  const generator = join(projectFolder, "tests", "fixtures", "restic", "make.js");
  const env = { ...process.env, RESTIC_PASSWORD: password };
  await outputOf(process.execPath, [generator, directory], { env });
  const files = await outputOf("bash", [
    "-c",
    'cd "$1" && tar -c -- * | base64',
    "bash",
    directory,
  ]);
  const unpack = "base64 -d | tar -x --no-same-owner && chown -R 9869:9869 -- *";
  await pod.asRoot(`cd /pod/repository && ${unpack}`, files);
}
