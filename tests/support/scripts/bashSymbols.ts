import { readFileSync } from "node:fs";
import { join } from "node:path";
import { projectRoot } from "../projectFiles";
import { isObject, type Json, type JsonObject, getListAt, getStringAt } from "../util/jsonPath";
import { runForOutput } from "../util/runCommand";
import { listImageScripts } from "./imageScripts";

/** The symbols that a Bash file defines and uses. */
export interface BashSymbols {
  readonly functions: Set<string>;
  readonly constants: Set<string>;
  readonly calls: Set<string>;
  /** Constants that the file reads, except environment variables. */
  readonly reads: Set<string>;
  /** Files that the file loads directly. */
  readonly loads: Set<string>;
  /** The comment above the first line of code. */
  readonly headerComment: string;
}

const entrypoint = "../entrypoint";

/** A Bash file and its syntax tree, as shfmt writes it. */
export interface BashScript {
  readonly text: string;
  readonly tree: Json;
}

export async function parseBash(text: string): Promise<BashScript> {
  const tree = await runForOutput("shfmt", ["-ln=bash", "--to-json"], { input: text });
  return { text, tree: JSON.parse(tree) as Json };
}

/** Parses the entrypoint and every Bash script of the image with shfmt, and returns them by file. */
export async function readBashTrees(): Promise<ReadonlyMap<string, BashScript>> {
  const first: [string, string] = [entrypoint, join(projectRoot, "docker/entrypoint")];
  const all = new Map<string, BashScript>();
  for (const [file, path] of [first, ...listImageScripts()]) {
    const text = readFileSync(path, "utf8");
    if (/^(#!.*bash|# shellcheck shell=bash)/.test(text)) all.set(file, await parseBash(text));
  }
  return all;
}

/** Returns the symbols of each script, by the name that `load` takes: the file without its extension. */
export function listSymbols(
  scripts: ReadonlyMap<string, BashScript>,
): ReadonlyMap<string, BashSymbols> {
  return new Map(
    [...scripts].map(([file, script]) => [file.replace(/\.sh$/, ""), parseSymbols(script)]),
  );
}

function parseSymbols({ text, tree }: BashScript): BashSymbols {
  const [headerComment = ""] = /^(#.*\n)*/.exec(text) ?? [];
  const sets = { functions: new Set<string>(), constants: new Set<string>() };
  const used = { calls: new Set<string>(), reads: new Set<string>() };
  const symbols = { ...sets, ...used, loads: new Set<string>(), headerComment };
  collect(tree, symbols, false);
  return symbols;
}

const isConstant = (name: string): boolean =>
  /^[A-Z]/.test(name) && !/^(OPENNEBULA_|SSH_AUTH_SOCK$|TZ$)/.test(name);
const assigningCommands = ["read", "mapfile", "printf"];

function collect(node: Json | undefined, symbols: BashSymbols, isArithmetic: boolean): void {
  if (Array.isArray(node)) {
    for (const item of node) collect(item, symbols, isArithmetic);
    return;
  }
  if (!isObject(node)) return;
  const type = getStringAt(node, "Type");
  if (type === "FuncDecl") symbols.functions.add(getStringAt(node, "Name.Value"));
  // A variable with a default value comes from the environment.
  const read =
    type === "ParamExp" && !isObject(node["Exp"]) ? getStringAt(node, "Param.Value") : "";
  if (type === "CallExpr") collectCall(node, symbols);
  const inner = isArithmetic || type === "ArithmCmd" || type === "ArithmExp";
  for (const name of [read, inner && type === "Lit" ? getStringAt(node, "Value") : ""]) {
    if (isConstant(name)) symbols.reads.add(name);
  }
  for (const item of ["Assigns", "Args"].flatMap((key) => getListAt(node, key))) {
    const name = getStringAt(item, "Name.Value");
    if (isConstant(name)) symbols.constants.add(name);
  }
  for (const [key, value] of Object.entries(node)) {
    if (key !== "Comments") collect(value, symbols, inner);
  }
}

function collectCall(call: JsonObject, symbols: BashSymbols): void {
  const [command = "", ...args] = getListAt(call, "Args").map(getLiteral);
  symbols.calls.add(command);
  // The first argument in `. "$LIBRARY/load" FILE...` isn't a literal, so it yields "".
  if (command === "load" || command === ".") for (const file of args) symbols.loads.add(file);
  if (assigningCommands.includes(command)) {
    for (const name of args.filter(isConstant)) symbols.constants.add(name);
  }
}

/** Returns the text of a literal word, or "" if the word contains expansions or quotes. */
export function getLiteral(word: JsonObject): string {
  const parts = getListAt(word, "Parts");
  return parts.length === 1 && getStringAt(parts[0], "Type") === "Lit"
    ? getStringAt(parts[0], "Value")
    : "";
}

/**
 * Lists the symbols of other files that a file uses without loading them. Symbols that its header comment mentions are
 * provided by the caller and don't count.
 */
export function findUnloadedSymbols(file: string, all: ReadonlyMap<string, BashSymbols>): string[] {
  const fileSymbols = all.get(file);
  if (fileSymbols === undefined) return [];
  const loaded = new Set([entrypoint, file, "load", "runtime/messages"]);
  for (const item of loaded) for (const next of all.get(item)?.loads ?? []) loaded.add(next);
  const isUnloaded = (name: string, kind: "functions" | "constants"): boolean => {
    const has = (candidate: string): boolean => all.get(candidate)?.[kind].has(name) === true;
    return [...all.keys()].some(has) && ![...loaded].some(has);
  };
  return [
    ...[...fileSymbols.calls].filter((name) => isUnloaded(name, "functions")),
    ...[...fileSymbols.reads].filter((name) => isUnloaded(name, "constants")),
  ].filter((name) => !new RegExp(`\\b${name}\\b`).test(fileSymbols.headerComment));
}
