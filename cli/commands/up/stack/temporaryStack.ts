import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { fileOfStack, withoutSalt } from "../../../lib/evaluate/config/stackConfig";
import type { Place } from "../../../lib/pulumi/cli/runner";
import type { Answer, Tools } from "../../../lib/pulumi/commandContext";
import { writeWhole } from "../../../lib/util/atomicWrite";
import { readProject } from "../../../lib/yaml/projectFile";

/**
 * Runs a preview of a stack that doesn't exist. Pulumi needs it for that, so it is made and taken away again, and its file is
 * as it was: a preview leaves nothing behind. `run` calls its argument as soon as the stack is made.
 */
export async function passingStack(
  stack: string,
  place: Place,
  { pulumi }: Tools,
  run: (isMade: () => void) => Promise<Answer>,
): Promise<Answer> {
  const project = readProject(place.folder);
  const name = stack.slice(stack.lastIndexOf("/") + 1);
  const file = fileOfStack(project, stack) ?? join(project.stackFolder, `Pulumi.${name}.yaml`);
  const read = () => (existsSync(file) ? readFileSync(file, "utf8") : undefined);
  const before = read();
  let made = before;
  const selected = await pulumi.ask(["stack", "--show-name"], place);
  try {
    return await run(() => {
      made = read();
    });
  } finally {
    const words = ["stack", "rm", "--yes", "--preserve-config", "--stack", stack];
    const removed = await pulumi.ask(words, place);
    const now = read();
    // Pulumi keeps a stack that somebody has deployed meanwhile, and that one needs its file.
    if (removed.code === 0 && now !== undefined && now !== before) {
      // A preview takes long, and people go on writing.
      const text = now === made ? before : withoutSalt(now);
      if (text === undefined) rmSync(file);
      else writeWhole(file, text);
    }
    const former = selected.stdout.trim().split("\n").at(-1) ?? "";
    if (selected.code === 0 && former !== "") {
      await pulumi.ask(["stack", "select", "--stack", former], place);
    }
  }
}
