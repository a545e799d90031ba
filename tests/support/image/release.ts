import { projectRoot } from "../projectFiles";
import { runForOutput } from "../util/runCommand";
import { createTempDir } from "../util/tempDir";

/** The commit of the previous release. Upgrade tests start from it, and benchmarks compare with it. */
export const previousRelease = "7ddab446";

/** The oldest release whose Pulumi state, data volume and backups every later release must open. */
export const oldestRelease = "76ec1bd1";

/** The last release that authenticates no monitoring, and encrypts neither replication nor database connections. */
export const releaseWithoutTls = "efa39d4c";

/** The last release whose pods stop without waiting for running operations. */
export const releaseWithoutDrain = "31d5adb1";

/** Extracts paths of a commit, or its whole tree, into a temporary directory. Throws if the clone lacks the commit. */
export async function extractCommit(commit: string, ...paths: readonly string[]): Promise<string> {
  const directory = createTempDir();
  const script = 'umask 022 && git archive "$@" | tar -x --no-same-permissions -C "$0"';
  const args = ["-o", "pipefail", "-c", script, directory, commit, ...paths];
  await runForOutput("bash", args, { cwd: projectRoot });
  return directory;
}

/** Extracts a commit, installs its dependencies, which also compiles it, and returns its directory. */
export async function compileCommit(commit: string): Promise<string> {
  const directory = await extractCommit(commit);
  await runForOutput("npm", ["ci", "--no-audit", "--no-fund"], { cwd: directory, seconds: 900 });
  return directory;
}
