import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { fileOfStack, withoutSalt } from "../../../lib/evaluate/config/stackConfig";
import type { Place } from "../../../lib/pulumi/cli/runner";
import type { Answer, Tools } from "../../../lib/pulumi/commandContext";
import { writeWhole } from "../../../lib/util/atomicWrite";
import { readProject } from "../../../lib/yaml/projectFile";

/**
 * Runs a preview of a stack that doesn't exist yet. Pulumi requires a stack, so `run` creates one and calls
 * `onCreated`. The stack is then removed and its configuration file restored, so that the preview leaves nothing
 * behind.
 */
export async function passingStack(
  stack: string,
  execOptions: Place,
  { pulumi }: Tools,
  run: (onCreated: () => void) => Promise<Answer>,
): Promise<Answer> {
  const project = readProject(execOptions.folder);
  const name = stack.slice(stack.lastIndexOf("/") + 1);
  const file = fileOfStack(project, stack) ?? join(project.stackFolder, `Pulumi.${name}.yaml`);
  const read = () => (existsSync(file) ? readFileSync(file, "utf8") : undefined);
  const before = read();
  let afterCreate = before;
  const selected = await pulumi.ask(["stack", "--show-name"], execOptions);
  try {
    return await run(() => {
      afterCreate = read();
    });
  } finally {
    const args = ["stack", "rm", "--yes", "--preserve-config", "--stack", stack];
    const removed = await pulumi.ask(args, execOptions);
    const current = read();
    // `stack rm` fails if the stack was deployed in the meantime. That stack still needs its configuration file.
    if (removed.code === 0 && current !== undefined && current !== before) {
      // Keep edits that the user made during the preview.
      const text = current === afterCreate ? before : withoutSalt(current);
      if (text === undefined) rmSync(file);
      else writeWhole(file, text);
    }
    const previous = selected.stdout.trim().split("\n").at(-1) ?? "";
    if (selected.code === 0 && previous !== "") {
      await pulumi.ask(["stack", "select", "--stack", previous], execOptions);
    }
  }
}
