import { mkdirSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import type { Context } from "mocha";
import { skipBecause } from "../mocha/skip";
import { projectRoot } from "../projectFiles";
import { runCommand, runForOutput } from "../util/runCommand";
import { createTempDir } from "../util/tempDir";

/** The commit of the previous release. Upgrade tests start from it. */
export const previousRelease = "60ba8b1b";

/** Release 0.1.0, which derived its secrets from oned's key. */
export const firstRelease = "962337d4";

/** The commit with which benchmarks compare. The variable selects another one than the previous release. */
export const baseline = process.env["OPENNEBULA_TEST_BASELINE"] ?? previousRelease;

/** The oldest release whose Pulumi state, data volume and backups every later release must open. */
export const oldestRelease = "76ec1bd1";

/** Skips the current test or suite if the clone lacks a commit, as a shallow clone does. */
export async function requireCommit(context: Context, commit: string): Promise<void> {
  const { code } = await runCommand("git", ["cat-file", "-e", commit], { cwd: projectRoot });
  if (code !== 0) {
    skipBecause(context, `this clone lacks commit ${commit}. Run \`git fetch --unshallow\``);
  }
}

/** Extracts paths of a commit, or its whole tree, into a temporary directory. Throws if the clone lacks the commit. */
export async function extractCommit(commit: string, ...paths: readonly string[]): Promise<string> {
  const directory = createTempDir();
  const script = 'umask 022 && git archive "$@" | tar -x --no-same-permissions -C "$0"';
  const args = ["-o", "pipefail", "-c", script, directory, commit, ...paths];
  await runForOutput("bash", args, { cwd: projectRoot });
  return directory;
}

/** Returns a checkout of a commit that is compiled with its own dependencies. All runs share it, so don't modify it. */
export async function compileCommit(commit: string): Promise<string> {
  const id = await runForOutput("git", ["rev-parse", commit], { cwd: projectRoot });
  const directory = join(homedir(), ".cache/opennebula-kubernetes-ci/releases", id.trim());
  mkdirSync(directory, { recursive: true });
  const script = `[ -e .complete ] || { umask 022 && git -C "$0" archive "$1" | tar -x --no-same-permissions &&
    npm ci --no-audit --no-fund && touch .complete; }`;
  const args = [".", "bash", "-o", "pipefail", "-c", script, projectRoot, commit];
  await runForOutput("flock", args, { cwd: directory, seconds: 900 });
  return directory;
}
