// Compares two versions of a configuration file, key by key, in the notation of the input `settings`.
import { isDeepStrictEqual } from "node:util";
import { isObject, type Json, tryParseJson } from "../../lib/util/json";
import { CORE_SCHEMA, loadAll } from "../../lib/yaml/jsYaml";

export interface Difference {
  readonly path: string;
  readonly action: "set" | "ins" | "rm";
  readonly value?: string;
}

/** The keys of a file in oned.conf's syntax, by path. A block such as `VM_MAD/"kvm"` has a map, and other keys a list of values. */
export type OnedConf = Map<string, string[] | Map<string, string>>;

const token = /"(?:[^"\\]|\\[^])*"?|#.*|[[\],=\n]|[^\s"#[\],=]+/g;
/** Blocks that onecfg tells apart by their NAME. */
const namedBlock = /^(IM_MAD|VM_MAD|\w+_MAD_CONF)$/;
/** Keys of which oned reads every occurrence. Of the others, it reads the first. */
const listKey = /_ATTR(IBUTE)?$/;

export function parseOnedConf(text: string): OnedConf {
  const tokens = (text.match(token) ?? []).filter((each) => !each.startsWith("#"));
  const conf: OnedConf = new Map();
  let block: { name: string; keys: Map<string, string> } | undefined;
  tokens.forEach((current, index) => {
    if (current === "]" && block !== undefined) {
      const { name, keys } = block;
      const path = namedBlock.test(name) ? `${name}/"${keys.get("NAME") ?? ""}"` : name;
      if (!conf.has(path)) conf.set(path, keys);
      block = undefined;
    }
    if (current !== "=") return;
    const [key, next] = [(tokens[index - 1] ?? "").toUpperCase(), tokens[index + 1] ?? ""];
    const value = /^[\n,\]]$/.test(next)
      ? ""
      : next.replace(/^"([^]*)"$/, "$1").replaceAll('\\"', '"');
    const values = conf.get(key);
    if (next === "[") block = { name: key, keys: new Map() };
    else if (block !== undefined) block.keys.set(key, block.keys.get(key) ?? value);
    else if (Array.isArray(values)) values.push(value);
    else conf.set(key, [value]);
  });
  return conf;
}

/** Returns a value of oned.conf, such as ("FEDERATION", "MODE"). */
export function getOnedValue(conf: OnedConf, key: string, member = ""): string | undefined {
  const found = conf.get(key);
  return Array.isArray(found) ? found[0] : found?.get(member);
}

export function compareOnedConf(before: OnedConf, after: OnedConf): Difference[] {
  return [...new Set([...before.keys(), ...after.keys()])].flatMap((path): Difference[] => {
    const [old, current] = [before.get(path), after.get(path)];
    if (current instanceof Map) {
      return compareBlock(path, old instanceof Map ? old : new Map<string, string>(), current);
    }
    const oldValues = Array.isArray(old) ? old : [];
    if (listKey.test(path)) return compareLists(path, oldValues, current ?? []);
    return current === undefined
      ? [{ path, action: "rm" }]
      : compareValues(path, oldValues[0], current[0]);
  });
}

function compareBlock(path: string, before: Map<string, string>, after: Map<string, string>) {
  // onecfg finds a new block by its name, so that comes first.
  const keys = new Set(["NAME", ...before.keys(), ...after.keys()]);
  return [...keys].flatMap((key) =>
    compareValues(`${path}/${key}`, before.get(key), after.get(key)),
  );
}

/** Throws if the text isn't YAML. Aliases are rejected, because a few lines of them can expand to gigabytes. */
export function parseYaml(text: string): Json {
  return (loadAll(text, { schema: CORE_SCHEMA, maxAliases: 0 })[0] as Json | undefined) ?? {};
}

export function compareYaml(
  before: Json | undefined,
  after: Json | undefined,
  path = "",
): Difference[] {
  if (isObject(before) && isObject(after)) {
    const [old, current] = [new Map(Object.entries(before)), new Map(Object.entries(after))];
    return [...new Set([...old.keys(), ...current.keys()])].flatMap((key) =>
      compareYaml(old.get(key), current.get(key), path === "" ? key : `${path}/${key}`),
    );
  }
  // Setting a whole list would drop the restrictions that the pod adds to it.
  return isStringList(before) && isStringList(after)
    ? compareLists(path, before, after)
    : compareValues(path, before, after, true);
}

function isStringList(value: Json | undefined): value is string[] {
  return Array.isArray(value) && value.every((item) => typeof item === "string");
}

function compareLists(path: string, before: readonly string[], after: readonly string[]) {
  const subtract = (
    action: Difference["action"],
    from: readonly string[],
    others: ReadonlySet<string>,
  ) =>
    [...new Set(from)]
      .filter((item) => !others.has(item))
      .map((item) => ({ path, action, value: formatValue(item, true) }));
  return [...subtract("ins", after, new Set(before)), ...subtract("rm", before, new Set(after))];
}

function compareValues(path: string, before?: Json, after?: Json, isTyped = false): Difference[] {
  if (isDeepStrictEqual(before, after)) return [];
  if (after === undefined) return [{ path, action: "rm" }];
  return [
    { path, action: before === undefined ? "ins" : "set", value: formatValue(after, isTyped) },
  ];
}

// `settings` reads a value as JSON if it can. In oned.conf, a number means the same with and without quotes.
function formatValue(value: Json, isTyped: boolean): string {
  if (typeof value !== "string") return JSON.stringify(value);
  const isPlain = tryParseJson(value) === undefined || (!isTyped && /^-?\d+$/.test(value));
  return isPlain ? value : JSON.stringify(value);
}
