import { readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { outputOf } from "./command";
import { projectFolder } from "./projectFiles";
import { temporaryFolder } from "./scratch";

const manifest = readFileSync(join(projectFolder, "package.json"), "utf8");

/** The tag of this version's release. */
export const tag = `v${(JSON.parse(manifest) as { version: string }).version}`;

/** A repository with what is committed here and the tags that a release makes; answers with its folder. */
export async function releasedRepository(): Promise<string> {
  const folder = temporaryFolder();
  await outputOf("git", ["clone", "--quiet", projectFolder, folder]);
  symlinkSync(join(projectFolder, "node_modules"), join(folder, "node_modules"));
  const author = { NAME: "Release", EMAIL: "release@example.net" };
  const identity = Object.entries(author).flatMap(([name, value]) =>
    ["AUTHOR", "COMMITTER"].map((role) => [`GIT_${role}_${name}`, value] as const),
  );
  const env = { ...process.env, ...Object.fromEntries(identity) };
  await outputOf(join(folder, "scripts/release/tag"), [tag, tag.replace(/\..*/, "")], {
    env,
    seconds: 240,
  });
  return folder;
}

/** The command for installation with this beginning, as docs/installation-configuration.md has it. */
export function installation(beginning: string): string {
  const page = readFileSync(join(projectFolder, "docs", "installation-configuration.md"), "utf8");
  const commands = page.matchAll(/^(?:.*\| `)?([a-z]+ [^`\n]+?)(?:` *\|)?$/gm);
  const found = [...commands].map(([, command = ""]) => command);
  const command = found.find((one) => one.startsWith(beginning));
  if (command === undefined) throw new Error(`no command begins with ${beginning}`);
  return command;
}
