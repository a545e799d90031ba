import { objectAt, textAt } from "../../util/json";
import { fieldChanges } from "./fields";
import { chosenPaths, replacingPaths } from "./replacement";
import { keyOf } from "./resourceKey";
import { type Declared, kindOf } from "./snapshot";
import type { Step } from "./step";

/**
 * Finds what the engine replaces because it deletes another resource first: everything with an input from that resource
 * that can't change in place, and then what depends on those in the same way. A mere `dependsOn` replaces nothing.
 */
export function cascadeFrom(
  replaced: readonly Replaced[],
  declared: readonly Declared[],
): Map<string, string> {
  const gone = new Map(
    replaced.filter(isDeletedFirst).flatMap(({ before }) => (before ? [entryOf(before)] : [])),
  );
  const cascade = new Map<string, string>();
  for (let found = -1; found < cascade.size;) {
    found = cascade.size;
    for (const resource of declared) {
      const why = cascade.has(resource.key) ? undefined : reasonIn(resource, gone);
      if (why === undefined) continue;
      cascade.set(resource.key, why);
      gone.set(...entryOf(resource));
    }
  }
  return cascade;
}

function entryOf(resource: Declared): [key: string, shown: string] {
  return [resource.key, `${kindOf(resource)} ${resource.name}`];
}

type Replaced = Pick<Step, "before" | "after" | "changes" | "replacedBy">;

/**
 * True if the former resource is deleted before the new one is created. Kubernetes can't have two objects of one name,
 * so the provider deletes first, unless `deleteBeforeReplace` says otherwise. The provider isn't asked if an option of
 * the program causes the replacement.
 */
export function isDeletedFirst({ before, after, changes, replacedBy }: Replaced): boolean {
  if (before === undefined || after === undefined) return false;
  const [old, now] = [objectAt(before.inputs, "metadata"), objectAt(after.inputs, "metadata")];
  const isSame = ["name", "namespace"].every((key) => old[key] === now[key]);
  const isNamed = after.type.startsWith("kubernetes:") && textAt(now, "name") !== undefined;
  const isAsked = replacingPaths(after, changes).some((path) => replacedBy.includes(path));
  const { deletedFirst } = after.lifecycle ?? {};
  return deletedFirst ?? (isNamed && isSame && isAsked && !after.type.endsWith("Patch"));
}

function reasonIn(resource: Declared, gone: ReadonlyMap<string, string>): string | undefined {
  const { type, inputs, provider, lifecycle, sources = {} } = resource;
  const manager = provider && gone.get(provider.key);
  const host = gone.get(keyOf(lifecycle?.deletedWith ?? ""));
  if (manager !== undefined) return `belongs to ${manager}, which is deleted first`;
  if (host !== undefined) return `deletedWith ${host}, which is deleted first`;
  for (const [input, keys] of Object.entries(sources)) {
    const source = keys.map((key) => gone.get(key)).find((one) => one !== undefined);
    const value = inputs[input];
    if (source === undefined || value === undefined) continue;
    if (type.endsWith("Patch") && input !== "metadata") continue;
    // Every object has a name, given or generated.
    const isNamed = type.startsWith("kubernetes:") && input === "metadata";
    const fields = fieldChanges({ [input]: value }, { [input]: {} });
    const isChosen = chosenPaths(resource, inputs, { ...inputs, [input]: null }).length > 0;
    if (isNamed || isChosen || replacingPaths(resource, fields).length > 0) {
      return `takes ${input} from ${source}, which is deleted first`;
    }
  }
  return undefined;
}
