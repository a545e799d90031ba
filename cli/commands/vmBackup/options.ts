import { checkOwn, chosenAction } from "../../lib/args/subcommands";
import type { readLine } from "../../lib/pulumi/stackOptions";
import { Failure } from "../../lib/util/errors";
import { declaration } from "./actions";

type Action = keyof typeof declaration.actions;
type Line = Pick<
  ReturnType<typeof readLine<typeof declaration.options>>,
  "words" | (typeof passedOn)[number]
>;

/** A request about backups of virtual machines. */
export interface VmBackupRequest {
  readonly action: Action;
  /** Arguments of the front-end's role vm-backup. */
  readonly words: readonly string[];
}

/** Options of the front-end's role. */
const passedOn = ["in-place", "disk", "bridge", "from-copy", "as-of"] as const;

const machine = "Name the virtual machine";

/** What is missing where an action has too few words. */
const needed: Readonly<Record<Action, readonly string[]>> = {
  list: [],
  restore: [machine],
  file: [machine, "Name the virtual machine and the path of the file in it"],
  export: [machine],
};

/** What a command line asks for. */
export function requestIn(line: Line): VmBackupRequest {
  const [, ...words] = line.words;
  const action = chosenAction(declaration, line.words);
  const missing = needed[action][words.length];
  if (missing !== undefined) throw new Failure(`${missing} after ${action}.`);
  checkOwn(declaration, action, line);
  const options = passedOn.flatMap((name) => {
    const value = line[name];
    if (value === true) return [`--${name}`];
    return typeof value === "string" ? [`--${name}=${value}`] : [];
  });
  return { action, words: [...words, ...options] };
}
