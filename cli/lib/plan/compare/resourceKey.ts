import { className } from "../../evaluate/resources/resource";

/**
 * The key of the resource that a URN stands for, by which it is found in any stack: its chain of types below the stack, and
 * its name, such as "a:b:C$d:e:F::one".
 */
export function keyOf(urn: string): string {
  return urn
    .split("::")
    .slice(2)
    .join("::")
    .replace(/^pulumi:pulumi:Stack\$/, "");
}

/** A resource as sentences call it, such as "ConfigMap settings". */
export function shownKey(key: string): string {
  const [chain, name] = parts(key);
  return `${className(chain)} ${name}`;
}

/** The former key of a child whose parent was renamed, as the engine infers it. */
export function inheritedKey(child: string, parent: string, formerParent: string): string {
  const [[chain, name], [, above], [formerChain, formerAbove]] = [
    parts(child),
    parts(parent),
    parts(formerParent),
  ];
  const type = chain.slice(chain.lastIndexOf("$") + 1);
  const formerName = name.startsWith(above) ? formerAbove + name.slice(above.length) : name;
  return `${formerChain}$${type}::${formerName}`;
}

function parts(key: string): [typeChain: string, name: string] {
  const end = key.indexOf("::");
  return [key.slice(0, end), key.slice(end + 2)];
}
