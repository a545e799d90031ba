import { readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { outputOf } from "./command";
import { projectFolder } from "./projectFiles";
import { temporaryFolder } from "./scratch";

const manifest = readFileSync(join(projectFolder, "package.json"), "utf8");

/** The Git tag of the current version. */
export const tag = `v${(JSON.parse(manifest) as { version: string }).version}`;

/** Clones the committed sources, creates the release tags in the clone, and returns its directory. */
export async function releasedRepository(): Promise<string> {
  const directory = temporaryFolder();
  await outputOf("git", ["clone", "--quiet", projectFolder, directory]);
  symlinkSync(join(projectFolder, "node_modules"), join(directory, "node_modules"));
  const author = { NAME: "Release", EMAIL: "release@example.net" };
  const identity = Object.entries(author).flatMap(([name, value]) =>
    ["AUTHOR", "COMMITTER"].map((role) => [`GIT_${role}_${name}`, value] as const),
  );
  const env = { ...process.env, ...Object.fromEntries(identity) };
  await outputOf(join(directory, "scripts/release/tag"), [tag, tag.replace(/\..*/, "")], {
    env,
    seconds: 240,
  });
  return directory;
}

/** Returns the command in docs/installation-configuration.md that starts with `prefix`. */
export function installation(prefix: string): string {
  const page = readFileSync(join(projectFolder, "docs", "installation-configuration.md"), "utf8");
  const commands = page.matchAll(/^(?:.*\| `)?([a-z]+ [^`\n]+?)(?:` *\|)?$/gm);
  const found = [...commands].map(([, command = ""]) => command);
  const command = found.find((candidate) => candidate.startsWith(prefix));
  if (command === undefined) throw new Error(`No installation command starts with ${prefix}`);
  return command;
}
