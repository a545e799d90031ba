import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { createRequire } from "node:module";
import * as path from "node:path";
import { packageName } from "../../../components/util";
import { buildProgramEnvironment, resolveEntryPoint } from "../../lib/evaluate/runtime/languages";
import { detectToolchain, locateUvEnvironment } from "../../lib/evaluate/runtime/python";
import { warn } from "../../lib/terminal/output";
import { tryOrUndefined, UsageError } from "../../lib/util/errors";
import { omitGitVariables } from "../../lib/util/git";
import { type Project, readProject } from "../../lib/yaml/project";

/** A checkout of another commit, and the working tree that it is compared with. */
export interface CommitCheckout {
  /** The root of the working tree. */
  readonly root: string;
  /** The root of the checkout. */
  readonly checkoutDir: string;
  readonly ref: string;
  /** Returns true if the commit differs from the working tree at a path of the repository. */
  readonly differs: (directory: string) => boolean;
}

type Command = readonly [string, ...string[]];

/** A language's lock files, dependency directories and install commands. */
interface PackageEcosystem {
  /** Names of the lock files, in order of preference. The first file that exists is used. */
  readonly locks: readonly string[];
  readonly directories: readonly [string, ...string[]];
  readonly install: (lock: string, text: string) => readonly Command[];
}

const nodeInstallers: Readonly<Record<string, Command>> = {
  "package-lock.json": ["npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund"],
  "pnpm-lock.yaml": ["pnpm", "install", "--frozen-lockfile", "--ignore-scripts"],
  "yarn.lock": ["yarn", "install", "--frozen-lockfile", "--ignore-scripts"],
  "bun.lock": ["bun", "install", "--frozen-lockfile", "--ignore-scripts"],
  "bun.lockb": ["bun", "install", "--frozen-lockfile", "--ignore-scripts"],
};
// Yarn 2 and later take different options, and are recognized by `__metadata` in the lock file.
const newerYarn: Command = ["yarn", "install", "--immutable", "--mode=skip-build"];

// As a git dependency, this package is compiled by an install script.
const gitDependency = new RegExp(`"node_modules/${packageName}": \\{[^}]*"resolved": "git\\+`);
const npmWithScripts: Command = ["npm", "ci", "--allow-git=root", "--no-audit", "--no-fund"];

const isWindows = process.platform === "win32";

const node: PackageEcosystem = {
  locks: [...Object.keys(nodeInstallers), "package.json"],
  directories: ["node_modules"],
  install: (lock, text) => {
    if (gitDependency.test(text)) return [npmWithScripts];
    const command = /^__metadata:/m.test(text) ? newerYarn : nodeInstallers[lock];
    return command === undefined ? [] : [command];
  },
};

function describePip(environment = "venv"): PackageEcosystem {
  const python = path.join(environment, isWindows ? "Scripts/python.exe" : "bin/python");
  return {
    locks: ["requirements.txt"],
    directories: [environment, ".venv"],
    install: () => [
      [isWindows ? "python" : "python3", "-m", "venv", environment],
      [python, "-m", "pip", "install", "-q", "-r", "requirements.txt"],
    ],
  };
}

/**
 * Provides the dependencies of each directory from the repository root down to `projectDir` and to the program. Links the
 * working tree's dependencies if they are the same, and installs the commit's otherwise. Workspace packages always match
 * the commit.
 */
export function provideDependencies(commit: CommitCheckout, projectDir: string): void {
  // The evaluation reports an invalid project file.
  const project = tryOrUndefined(() => readProject(path.join(commit.checkoutDir, projectDir)));
  const main = project && path.relative(commit.checkoutDir, resolveEntryPoint(project).folder);
  const targets = [...new Set([projectDir, main ?? projectDir])].filter((each) =>
    isInCheckout(commit, each),
  );
  const directories = [...new Set(targets.flatMap(listAncestors))].filter((directory) =>
    fs.existsSync(path.join(commit.checkoutDir, directory)),
  );
  const needed = targets.flatMap((target) => listWorkspacePackages(commit.root, target));
  const changed = listChangedPackages(commit, needed);
  const { virtualenv = "venv" } = project?.options ?? {};
  // An environment outside the checkout is the user's own.
  const pip = isInCheckout(commit, virtualenv) ? [describePip(virtualenv)] : [];
  for (const ecosystem of [node, ...pip]) {
    const installed = directories.filter((directory) =>
      linkOrInstall(commit, ecosystem, directory, changed),
    );
    // An install at the root also covers the workspace packages below it.
    if (installed.length > 0) continue;
    for (const { directory } of changed) {
      link(commit, path.join(directory, ecosystem.directories[0]), changed);
    }
  }
  // Link the working tree's `sdks` directories, because the output of `pulumi package add` is rarely committed.
  for (const directory of directories) link(commit, path.join(directory, "sdks"));
  for (const workspace of needed) build(commit, workspace);
  if (project?.language === "python") installLocked(commit, project);
}

function isInCheckout({ checkoutDir }: CommitCheckout, location: string): boolean {
  return `${path.resolve(checkoutDir, location)}${path.sep}`.startsWith(checkoutDir + path.sep);
}

/** Lists the directories from the repository root down to a relative directory. */
function listAncestors(directory: string): string[] {
  const parts = directory === "" ? [] : directory.split(path.sep);
  return ["", ...parts.map((_, i) => path.join(...parts.slice(0, i + 1)))];
}

/** Installs with uv or Poetry. The working tree's environment can't be linked, because it imports that tree's packages. */
function installLocked(commit: CommitCheckout, project: Project): void {
  const { folder } = resolveEntryPoint(project);
  const toolchain = detectToolchain(project, folder);
  const environment = locateUvEnvironment(project, folder);
  const env = {
    ...buildProgramEnvironment(process.env, true),
    VIRTUAL_ENV: undefined,
    CONDA_PREFIX: undefined,
    UV_PROJECT_ENVIRONMENT: environment,
    POETRY_VIRTUALENVS_CREATE: "true",
    POETRY_VIRTUALENVS_IN_PROJECT: "true",
  };
  if (toolchain === "poetry") run(["poetry", "install", "-n"], folder, commit.ref, env);
  if (toolchain === "uv" && isInCheckout(commit, environment) && !fs.existsSync(environment)) {
    run(["uv", "sync"], folder, commit.ref, env);
  }
}

/** Lists the workspace packages that differ, or that depend on a package that differs. */
function listChangedPackages(
  commit: CommitCheckout,
  needed: readonly WorkspacePackage[],
): WorkspacePackage[] {
  const directories = new Set<string>();
  for (const { directory } of needed) {
    const isChanged =
      commit.differs(directory) ||
      needed.some((other) => other.neededBy === directory && directories.has(other.directory));
    if (isChanged) directories.add(directory);
  }
  return needed.filter(({ directory }) => directories.has(directory));
}

/** Links or installs one directory's dependencies. Returns true if they had to be installed. */
function linkOrInstall(
  commit: CommitCheckout,
  { locks, directories, install }: PackageEcosystem,
  directory: string,
  changed: readonly WorkspacePackage[],
): boolean {
  const cwd = path.join(commit.checkoutDir, directory);
  const lock = locks.find((name) => fs.existsSync(path.join(cwd, name)));
  if (lock === undefined) return false;
  const isSame = [lock, "package.json"].every((name) =>
    hasSameDependencies(commit, path.join(directory, name)),
  );
  const linked = directories.filter(
    (name) => isSame && link(commit, path.join(directory, name), changed),
  );
  if (linked.length > 0) return false;
  const text = fs.readFileSync(path.join(cwd, lock), "utf8");
  const commands = install(lock, text);
  // Tell the user about the installation, which can take a minute without any other output.
  if (commands.length > 0) warn(`Installing the dependencies of ${commit.ref}.\n`);
  const env = commands.includes(npmWithScripts)
    ? buildProgramEnvironment(process.env, true)
    : process.env;
  for (const command of commands) run(command, cwd, commit.ref, env);
  return commands.length > 0;
}

function link(
  commit: CommitCheckout,
  directory: string,
  changed: readonly WorkspacePackage[] = [],
): boolean {
  const [from, to] = [path.join(commit.root, directory), path.join(commit.checkoutDir, directory)];
  if (!fs.existsSync(from) || fs.existsSync(to)) return false;
  const overrides = changed
    .filter(({ linkedIn }) => path.join(linkedIn, "node_modules") === directory)
    .map(
      (workspace) => [workspace.name, path.join(commit.checkoutDir, workspace.directory)] as const,
    );
  linkModules(from, to, new Map(overrides));
  return true;
}

function hasSameDependencies(
  { root, checkoutDir, differs }: CommitCheckout,
  file: string,
): boolean {
  const [current, committed] = [path.join(root, file), path.join(checkoutDir, file)];
  if (!fs.existsSync(current) || !fs.existsSync(committed)) {
    return fs.existsSync(current) === fs.existsSync(committed);
  }
  const [a, b] = [fs.readFileSync(current, "utf8"), fs.readFileSync(committed, "utf8")];
  if (path.basename(file) === "requirements.txt") {
    // Reuse the virtual environment only if its local packages are unchanged too: it links to the working tree.
    const local = b.matchAll(/^(?:-e\s+|--editable[\s=]+)?(\.{1,2}(?:\/[^\s[#;]*)?)(?=\s|\[|$)/gm);
    return a === b && ![...local].some(([, to = ""]) => differs(path.join(file, "..", to)));
  }
  if (path.basename(file) !== "package.json" || a === b) return a === b;
  return JSON.stringify(parseDependencies(a)) === JSON.stringify(parseDependencies(b));
}

// Builds a workspace package in the checkout if its entry point is missing, as build output is rarely committed.
function build({ root, checkoutDir, ref }: CommitCheckout, workspace: WorkspacePackage): void {
  const { name, directory, neededBy, linkedIn } = workspace;
  const link = path.join(checkoutDir, linkedIn, "node_modules", name);
  const source = path.join(checkoutDir, directory);
  if (!fs.existsSync(link) || fs.realpathSync(link) !== fs.realpathSync(source)) return;
  const isMissing = !canResolvePackage(path.join(checkoutDir, neededBy), name);
  if (isMissing && canResolvePackage(path.join(root, neededBy), name)) {
    const env = buildProgramEnvironment(process.env, true);
    run(["npm", "run", "build", "--if-present"], source, ref, env);
  }
}

function run([command, ...args]: Command, directory: string, ref: string, env = process.env): void {
  try {
    execFileSync(command, args, {
      cwd: directory,
      env: omitGitVariables(env),
      stdio: ["ignore", "ignore", "pipe"],
      // On Windows, npm and similar tools are batch files. None of the arguments need quoting.
      shell: isWindows,
    });
  } catch {
    const failed = `"${command} ${args.join(" ")}" failed`;
    throw new UsageError("InstallFailed", `Can't install the dependencies of ${ref}: ${failed}.`);
  }
}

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
function listWorkspacePackages(root: string, directory: string): WorkspacePackage[] {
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
function parseDependencies(text: string): Record<string, unknown> {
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
function linkModules(from: string, to: string, overrides: Map<string, string>): void {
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
function canResolvePackage(directory: string, name: string): boolean {
  const require = createRequire(path.join(directory, "package.json"));
  return tryOrUndefined(() => require.resolve(name)) !== undefined;
}
