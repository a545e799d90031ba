import { readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { projectRoot } from "../projectFiles";
import { runForOutput } from "../util/runCommand";
import { createTempDir } from "../util/tempDir";

const manifest = readFileSync(join(projectRoot, "package.json"), "utf8");

/** The Git tag of the current version. */
export const releaseTag = `v${(JSON.parse(manifest) as { version: string }).version}`;

/** Clones the committed sources, creates the release tags in the clone, and returns its directory. */
export async function createReleasedRepository(): Promise<string> {
  const directory = createTempDir();
  await runForOutput("git", ["clone", "--quiet", projectRoot, directory]);
  symlinkSync(join(projectRoot, "node_modules"), join(directory, "node_modules"));
  const author = { NAME: "Release", EMAIL: "release@example.net" };
  const identity = Object.entries(author).flatMap(([name, value]) =>
    ["AUTHOR", "COMMITTER"].map((role) => [`GIT_${role}_${name}`, value] as const),
  );
  const env = { ...process.env, ...Object.fromEntries(identity) };
  await runForOutput(
    join(directory, "scripts/release/tag"),
    [releaseTag, releaseTag.replace(/\..*/, "")],
    {
      env,
      seconds: 240,
    },
  );
  return directory;
}

/** Returns the command in docs/installation-configuration.md that starts with `prefix`. */
export function findInstallCommand(prefix: string): string {
  const page = readFileSync(join(projectRoot, "docs", "installation-configuration.md"), "utf8");
  const commands = page.matchAll(/^(?:.*\| `)?([a-z]+ [^`\n]+?)(?:` *\|)?$/gm);
  const found = [...commands].map(([, command = ""]) => command);
  const command = found.find((candidate) => candidate.startsWith(prefix));
  if (command === undefined) throw new Error(`No installation command starts with ${prefix}`);
  return command;
}
