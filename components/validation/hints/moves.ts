import type { Group } from "./foreignValues";
import { isMap, plainPath, plant } from "./suggestInput";
import { yamlMembers } from "./yamlLine";

/** What to write for values that belong elsewhere than to the group at this path. */
export function movedText(found: Group, path: string, args: unknown): string {
  const above = plainPath(path);
  const bases = new Map<string, Record<string, unknown>>();
  for (const [target, value] of Object.entries(found)) {
    const base = baseOf(target, above, args);
    const tree = bases.get(base) ?? {};
    bases.set(base, tree);
    plant(tree, target.slice(base === "" ? 0 : base.length + 1).split("."), value);
  }
  const lines = [...bases].map(([base, tree]) => {
    const members = Object.entries(tree).map(
      ([key, value]) => `\`${yamlMembers({ [key]: value })}\``,
    );
    return members.join(" and ") + whereText(base, above);
  });
  return `write ${lines.join(", and ")}`;
}

function whereText(base: string, above: string): string {
  if (base === above) return "";
  return base === "" ? ` beside \`${above.split(".")[0] ?? ""}\`` : ` below \`${base}\``;
}

/** The deepest group around a place that is written already. */
function baseOf(target: string, above: string, args: unknown): string {
  const groups = target.split(".").slice(0, -1);
  const paths = groups.map((_, index) => groups.slice(0, index + 1).join("."));
  const isThere = (path: string): boolean =>
    path === above ||
    isMap(path.split(".").reduce<unknown>((at, key) => (isMap(at) ? at[key] : undefined), args));
  return paths.filter(isThere).at(-1) ?? "";
}
