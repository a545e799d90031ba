// Merges the inputs of an inspection with the changes that the user has made since the previous one.
import { isDeepStrictEqual } from "node:util";
import type { Setting } from "../../../components/configuration";
import type { ExtraVolume } from "../../../components/extras";
import type { Hypervisor } from "../../../components/hypervisors";
import type { ProxiedService } from "../../../components/network";
import type { RemotesFile } from "../../../components/remotes";
import type { InputName } from "../../lib/pulumi/componentValues";
import { asObject, getString, isObject, type Json } from "../../lib/util/json";

/** Three versions of a value. Each is undefined where the value is missing. */
export interface Versions {
  /** What the previous inspection derived from the source. */
  readonly base: Json | undefined;
  /** What the stack has now. */
  readonly current: Json | undefined;
  /** What this inspection derives. */
  readonly planned: Json | undefined;
}

/** A three-way merge in which the user's changes win. A deleted list entry returns, because the source still has it. */
export class InputMerge {
  /** The paths of the user's entries and changes. */
  readonly kept: string[] = [];

  /** Without a base, the user's changes can't be told from the source's, so only additions are kept. */
  constructor(private readonly hasBase: boolean) {}

  merge(path: string, { base, current, planned }: Versions): Json | undefined {
    if (isDeepStrictEqual(current, base) || isDeepStrictEqual(current, planned)) return planned;
    if (Array.isArray(current) && current.every(isObject)) {
      return this.mergeEntries(path, { base, current, planned });
    }
    // An encrypted value is an object too.
    if (isObject(current) && !("secure" in current) && !("secure" in asObject(planned))) {
      const [before, after] = [asObject(base), asObject(planned)];
      const fields = Object.keys({ ...after, ...current }).flatMap((key) => {
        const versions = { base: before[key], current: current[key], planned: after[key] };
        const value = this.merge(`${path}.${key}`, versions);
        return value === undefined ? [] : [[key, value] as const];
      });
      return Object.fromEntries(fields);
    }
    if (planned !== undefined && !this.hasBase) return planned;
    this.kept.push(path);
    return current;
  }

  private mergeEntries(path: string, versions: Versions): Json[] {
    const lists = [versions.base, versions.current, versions.planned].map((list) =>
      Array.isArray(list) ? list : [],
    );
    const repeated = new Set(lists.flatMap(listRepeatedNames));
    const [bases, currents, plans] = lists.map((list) => indexEntries(list, repeated));
    return [...new Set([...(plans?.keys() ?? []), ...(currents?.keys() ?? [])])].flatMap((key) => {
      const [base, current, planned] = [bases?.get(key), currents?.get(key), plans?.get(key)];
      if (current === undefined || isDeepStrictEqual(current, base)) return planned ?? [];
      const entryPath = `${path}[${getName(current)}]`;
      // The fields of two independent entries may exclude each other, as `content` and `existingSecret` do.
      const isIndependent =
        this.hasBase && base === undefined && path !== ("hypervisors" satisfies InputName);
      if (planned !== undefined && !isIndependent) {
        return this.merge(entryPath, { base, current, planned }) ?? [];
      }
      this.kept.push(entryPath);
      return current;
    });
  }
}

/** The fields that identify an entry in one of the planned lists. */
const nameFields: readonly [
  keyof Hypervisor & keyof ExtraVolume,
  keyof Setting,
  keyof Setting & keyof RemotesFile,
  keyof ProxiedService,
] = ["name", "file", "path", "servicePort"];

function getName(entry: Json): string {
  return nameFields
    .map((field) => asObject(entry)[field])
    .filter((part) => typeof part === "string" || typeof part === "number")
    .join(":");
}

function listRepeatedNames(entries: readonly Json[]): string[] {
  const names = entries.map(getName).sort();
  return names.filter((name, index) => name === names[index - 1] || /_ATTR(IBUTE)?$/.test(name));
}

/** Keys the entries by name. The settings of one list, whose name is in `repeated`, differ only by value. */
function indexEntries(entries: readonly Json[], repeated: ReadonlySet<string>): Map<string, Json> {
  const index = new Map<string, Json>();
  for (const entry of entries) {
    const name = getName(entry);
    let key = JSON.stringify([
      name,
      repeated.has(name) && getString(entry, "value" satisfies keyof Setting),
    ]);
    while (index.has(key)) key += "+";
    index.set(key, entry);
  }
  return index;
}
