import { className } from "../../evaluate/resources/resource";

/**
 * Returns a URN without its stack and project, such as "a:b:C$d:e:F::one", which identifies the resource in any stack.
 */
export function keyOf(urn: string): string {
  return urn
    .split("::")
    .slice(2)
    .join("::")
    .replace(/^pulumi:pulumi:Stack\$/, "");
}

/** Formats a key for a plan, such as "ConfigMap settings". */
export function shownKey(key: string): string {
  const [chain, name] = splitKey(key);
  return `${className(chain)} ${name}`;
}

/** Returns the previous key of a child whose parent has an alias, as the Pulumi engine infers it. */
export function inheritedKey(child: string, parent: string, oldParent: string): string {
  const [[chain, name], [, parentName], [oldChain, oldParentName]] = [
    splitKey(child),
    splitKey(parent),
    splitKey(oldParent),
  ];
  const type = chain.slice(chain.lastIndexOf("$") + 1);
  const oldName = name.startsWith(parentName)
    ? oldParentName + name.slice(parentName.length)
    : name;
  return `${oldChain}$${type}::${oldName}`;
}

function splitKey(key: string): [typeChain: string, name: string] {
  const end = key.indexOf("::");
  return [key.slice(0, end), key.slice(end + 2)];
}
