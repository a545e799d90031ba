import * as fs from "node:fs";
import { createRequire } from "node:module";
import * as path from "node:path";
import { tryOrUndefined } from "../../../lib/util/errors";

/** A package in the same repository, which `node_modules` only links to. */
export interface WorkspacePackage {
  readonly name: string;
  /** The package's directory, relative to the repository root. */
  readonly directory: string;
  /** The directory whose `node_modules` links to this package, and the directory of the package that depends on it. */
  readonly linkedIn: string;
  readonly neededBy: string;
}

/** Lists the workspace packages that the package in `directory` needs, with dependencies before dependents. */
export function listWorkspacePackages(root: string, directory: string): WorkspacePackage[] {
  const found: WorkspacePackage[] = [];
  const seen = new Set([directory]);
  const visit = (neededBy: string): void => {
    for (const name of readDependencyNames(path.join(root, neededBy))) {
      const link = findWorkspaceLink(root, neededBy, name);
      if (link === undefined) continue;
      if (!seen.has(link.directory)) {
        seen.add(link.directory);
        visit(link.directory);
      }
      found.push({ ...link, name, neededBy });
    }
  };
  visit(directory);
  return found;
}

/** Returns the dependencies of all kinds from the content of a package.json. */
export function parseDependencies(text: string): Record<string, unknown> {
  const content = JSON.parse(text) as Record<string, object | undefined>;
  const kinds = ["dependencies", "devDependencies", "optionalDependencies", "peerDependencies"];
  return Object.assign({}, ...kinds.map((kind) => content[kind])) as Record<string, unknown>;
}

function readDependencyNames(directory: string): string[] {
  const file = path.join(directory, "package.json");
  return fs.existsSync(file) ? Object.keys(parseDependencies(fs.readFileSync(file, "utf8"))) : [];
}

function findWorkspaceLink(root: string, from: string, name: string) {
  for (let linkedIn = from; ; linkedIn = path.dirname(linkedIn)) {
    const link = path.join(root, linkedIn, "node_modules", name);
    if (fs.existsSync(link)) {
      const directory = path.relative(fs.realpathSync(root), fs.realpathSync(link));
      const isWorkspace = !/(^|[\\/])(\.\.|node_modules)([\\/]|$)/.test(directory);
      return isWorkspace ? { directory, linkedIn } : undefined;
    }
    if (linkedIn === "." || linkedIn === "") return undefined;
  }
}

/** Links a `node_modules` directory into another location. `overrides` maps package names to different link targets. */
export function linkModules(from: string, to: string, overrides: Map<string, string>): void {
  if (overrides.size === 0) {
    fs.symlinkSync(from, to, "junction");
    return;
  }
  fs.mkdirSync(to, { recursive: true });
  for (const entry of fs.readdirSync(from)) {
    const [source, target] = [path.join(from, entry), path.join(to, entry)];
    const scoped = [...overrides].filter(([name]) => name.startsWith(`${entry}/`));
    const inScope = new Map(scoped.map(([name, link]) => [name.slice(entry.length + 1), link]));
    if (inScope.size > 0) linkModules(source, target, inScope);
    else fs.symlinkSync(overrides.get(entry) ?? source, target, "junction");
  }
}

/** Returns true if Node.js can resolve a package from a directory. An unbuilt package has no entry point. */
export function canResolvePackage(directory: string, name: string): boolean {
  const require = createRequire(path.join(directory, "package.json"));
  return tryOrUndefined(() => require.resolve(name)) !== undefined;
}
