// Finds substitutions whose failure Bash discards despite `set -e`, so that a script continues with an empty value.
import { isObject, type Json, type JsonObject, getListAt, getStringAt } from "../util/jsonPath";
import { type BashScript, getLiteral } from "./bashSymbols";

/** Commands that only format their arguments, or read what the process or the clock always has. */
const infallibleCommands = [
  "",
  ...": basename date declare dirname echo nproc paste printf return shift".split(" "),
];

/** Commands that show their arguments to a user, where an empty value is harmless. */
const messageCommands = /^(say|stop|exit_with|abort_|warn|write_events?$)/;

/** Functions that summarize a log for a message about a failure that was already noticed. */
const summaryCommands = /(^|_)cause$/;

/** shfmt's operator for `>(...)`, which consumes output instead of producing a value. */
const outputOperator = 67;

function listNodes(node: Json | undefined, found: JsonObject[] = []): JsonObject[] {
  if (isObject(node)) found.push(node);
  if (isObject(node) || Array.isArray(node)) {
    for (const child of Object.values(node)) listNodes(child, found);
  }
  return found;
}

const getType = (node: Json | undefined): string => getStringAt(node, "Type");

/** Returns the command of a call: "" for an assignment, and "$" if it is computed. */
function getCommand(call: JsonObject): string {
  const [word] = getListAt(call, "Args");
  return word === undefined ? "" : getLiteral(word) || "$";
}

const listCommands = (node: Json | undefined): string[] =>
  listNodes(node)
    .filter((each) => getType(each) === "CallExpr")
    .map(getCommand);

/** Returns the infallible commands, and the functions that run nothing else. */
function listInfallible(trees: readonly Json[]): Set<string> {
  const functions = listNodes([...trees])
    .filter((node) => getType(node) === "FuncDecl")
    .map((node) => [getStringAt(node, "Name.Value"), listCommands(node["Body"])] as const);
  const found = new Set(infallibleCommands);
  for (let size = 0; size < found.size;) {
    size = found.size;
    for (const [name, commands] of functions) {
      if (commands.every((each) => found.has(each))) found.add(name);
    }
  }
  return found;
}

/** Returns the substitutions directly in a statement's words and redirections, not those of nested statements. */
function listSubstitutions(node: Json | undefined): JsonObject[] {
  if (Array.isArray(node)) return node.flatMap(listSubstitutions);
  if (!isObject(node) || "Cmd" in node) return [];
  if (getType(node) === "ProcSubst") return node["Op"] === outputOperator ? [] : [node];
  return getType(node) === "CmdSubst" ? [node] : Object.values(node).flatMap(listSubstitutions);
}

/** Returns the substitutions of a statement whose exit code nothing receives. */
function listUnchecked({ Cmd: command, Redirs: redirections }: JsonObject): JsonObject[] {
  if (!isObject(command)) return [];
  const found = listSubstitutions([command, redirections ?? []]);
  // A condition decides itself what an empty value means.
  if (["TestClause", "ArithmCmd", "CaseClause"].includes(getType(command))) return [];
  if (getType(command) !== "CallExpr") return found;
  // An assignment has the exit code of its last substitution, and `read` fails without input.
  if (getListAt(command, "Args").length === 0) return found.slice(0, -1);
  return getCommand(command) === "read" || messageCommands.test(getCommand(command)) ? [] : found;
}

function getLine(node: JsonObject): number {
  return isObject(node["Pos"]) ? Number(node["Pos"]["Line"]) : 0;
}

/**
 * Lists the places in Bash scripts where a failed command goes unnoticed, as FILE:LINE. To fix one, assign the output to
 * a variable first, follow `<(...)` with `wait $!`, or end the substitution with `|| true` if an empty value is valid.
 */
export function findIgnoredFailures(scripts: ReadonlyMap<string, BashScript>): string[] {
  const infallible = listInfallible([...scripts.values()].map(({ tree }) => tree));
  const canFail = (substitution: JsonObject): boolean => {
    const commands = listCommands(substitution);
    const isHarmless = (each: string) => infallible.has(each) || summaryCommands.test(each);
    return commands.at(-1) !== "true" && !commands.every(isHarmless);
  };
  return [...scripts].flatMap(([file, { text, tree }]) => {
    const lines = text.split("\n");
    const isAwaited = (node: JsonObject): boolean =>
      getType(node) === "ProcSubst" && /^ *wait \$!/.test(lines[getLine(node)] ?? "");
    const ignored = listNodes(tree).flatMap(listUnchecked).filter(canFail);
    return ignored.filter((node) => !isAwaited(node)).map((node) => `${file}:${getLine(node)}`);
  });
}
