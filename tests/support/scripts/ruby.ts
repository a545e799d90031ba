import { join } from "node:path";
import { expect } from "chai";
import { projectRoot } from "../projectFiles";
import type { ScriptSandbox } from "./scriptSandbox";

/** Ruby code that loads `PlayedOned`, an in-process fake that a program can use in place of `Oned`. */
export const fakeOnedPrelude = `require "${join(projectRoot, "tests/fixtures/in_place")}"\n`;

/** Runs Ruby code with these files of docker/library loaded, and returns its stdout. */
export async function runRuby(
  scripts: ScriptSandbox,
  files: readonly string[],
  code: string,
  variables: NodeJS.ProcessEnv = {},
): Promise<string> {
  const directory = "/usr/local/lib/opennebula-kubernetes";
  const options = files.map((file) => `-r ${directory}/${file}`).join(" ");
  const env = { ...variables, CODE: code };
  const { stdout, stderr } = await scripts.script(`ruby ${options} -e "$CODE"`, "", env);
  expect(stderr).to.equal("");
  return stdout.trim();
}
