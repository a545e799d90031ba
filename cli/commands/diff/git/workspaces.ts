import * as fs from "node:fs";
import { createRequire } from "node:module";
import * as path from "node:path";

/** A package of the same repository, to which node_modules has only a link. */
export interface OwnPackage {
  readonly name: string;
  /** Its folder, relative to the repository's. */
  readonly folder: string;
  /** Folder of the `node_modules` that has the link, and of the package that needs it. */
  readonly linkedIn: string;
  readonly neededBy: string;
}

/**
 * The repository's own packages that the package in a folder needs. A package comes after the packages that it needs.
 */
export function ownPackages(root: string, folder: string): OwnPackage[] {
  const found: OwnPackage[] = [];
  const seen = new Set([folder]);
  const visit = (neededBy: string): void => {
    for (const name of dependenciesOf(path.join(root, neededBy))) {
      const own = linkOf(root, neededBy, name);
      if (own === undefined) continue;
      if (!seen.has(own.folder)) {
        seen.add(own.folder);
        visit(own.folder);
      }
      found.push({ ...own, name, neededBy });
    }
  };
  visit(folder);
  return found;
}

/** Dependencies in package.json, whatever their kind. */
export function dependencies(text: string): Record<string, unknown> {
  const content = JSON.parse(text) as Record<string, object | undefined>;
  const kinds = ["dependencies", "devDependencies", "optionalDependencies", "peerDependencies"];
  return Object.assign({}, ...kinds.map((kind) => content[kind])) as Record<string, unknown>;
}

function dependenciesOf(folder: string): string[] {
  const file = path.join(folder, "package.json");
  return fs.existsSync(file) ? Object.keys(dependencies(fs.readFileSync(file, "utf8"))) : [];
}

function linkOf(
  root: string,
  from: string,
  name: string,
): Pick<OwnPackage, "folder" | "linkedIn"> | undefined {
  for (let linkedIn = from; ; linkedIn = path.dirname(linkedIn)) {
    const link = path.join(root, linkedIn, "node_modules", name);
    if (fs.existsSync(link)) {
      const folder = path.relative(fs.realpathSync(root), fs.realpathSync(link));
      const isOwn = !/(^|[\\/])(\.\.|node_modules)([\\/]|$)/.test(folder);
      return isOwn ? { folder, linkedIn } : undefined;
    }
    if (linkedIn === "." || linkedIn === "") return undefined;
  }
}

/** Links a `node_modules` into another folder. `own` has the packages that are linked from elsewhere, by name. */
export function linkModules(from: string, to: string, own: ReadonlyMap<string, string>): void {
  if (own.size === 0) {
    fs.symlinkSync(from, to, "junction");
    return;
  }
  fs.mkdirSync(to, { recursive: true });
  for (const entry of fs.readdirSync(from)) {
    const [source, target] = [path.join(from, entry), path.join(to, entry)];
    const scoped = [...own].filter(([name]) => name.startsWith(`${entry}/`));
    const inScope = new Map(scoped.map(([name, place]) => [name.slice(entry.length + 1), place]));
    if (inScope.size > 0) linkModules(source, target, inScope);
    else fs.symlinkSync(own.get(entry) ?? source, target, "junction");
  }
}

/** True if Node finds a package from this folder. A package that isn't compiled yet has no entry point. */
export function finds(folder: string, name: string): boolean {
  try {
    createRequire(path.join(folder, "package.json")).resolve(name);
    return true;
  } catch {
    return false;
  }
}
