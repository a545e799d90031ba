import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import * as path from "node:path";
import { programEnvironment } from "../../../lib/evaluate/runtime/environment";
import { warn } from "../../../lib/terminal/output";
import { Failure } from "../../../lib/util/errors";
import { withoutGit } from "../../../lib/util/git";
import { dependencies, finds, linkModules, type OwnPackage, ownPackages } from "./workspaces";

/** Another commit of a repository beside the working tree. */
export interface Commit {
  /** Folder of the working tree. */
  readonly root: string;
  /** Folder of the other commit. */
  readonly place: string;
  /** Name by which the user refers to the commit. */
  readonly ref: string;
  /** True if it differs from the working tree below a folder of the repository. */
  readonly differs: (folder: string) => boolean;
}

type Command = readonly [string, ...string[]];

/** The files that name a language's packages, the folders that hold them, and how they are installed. */
interface Packages {
  /** The first that exists counts. */
  readonly locks: readonly string[];
  readonly folders: readonly [string, ...string[]];
  readonly install: (lock: string, text: string) => readonly Command[];
}

const node: Readonly<Record<string, Command>> = {
  "package-lock.json": ["npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund"],
  "pnpm-lock.yaml": ["pnpm", "install", "--frozen-lockfile", "--ignore-scripts"],
  "yarn.lock": ["yarn", "install", "--frozen-lockfile", "--ignore-scripts"],
  "bun.lock": ["bun", "install", "--frozen-lockfile", "--ignore-scripts"],
  "bun.lockb": ["bun", "install", "--frozen-lockfile", "--ignore-scripts"],
};
// Yarn 2 and newer have other options, and say in the lock file that it is theirs.
const newerYarn: Command = ["yarn", "install", "--immutable", "--mode=skip-build"];

const isWindows = process.platform === "win32";
const python = isWindows ? "venv\\Scripts\\python.exe" : "venv/bin/python";

const languages: readonly Packages[] = [
  {
    locks: [...Object.keys(node), "package.json"],
    folders: ["node_modules"],
    install: (lock, text) => {
      const command = /^__metadata:/m.test(text) ? newerYarn : node[lock];
      return command === undefined ? [] : [command];
    },
  },
  {
    locks: ["requirements.txt"],
    folders: ["venv", ".venv"],
    install: () => [
      [isWindows ? "python" : "python3", "-m", "venv", "venv"],
      [python, "-m", "pip", "install", "-q", "-r", "requirements.txt"],
    ],
  },
];

/**
 * Brings the packages of each folder from the top to `within`: those of the working tree where both need the same, else
 * the commit's. Packages of the repository itself are always the commit's.
 */
export function bringPackages(commit: Commit, within: string): void {
  const parts = within === "" ? [] : within.split(path.sep);
  const folders = ["", ...parts.map((_, i) => path.join(...parts.slice(0, i + 1)))];
  const needed = ownPackages(commit.root, within);
  const changed = changedPackages(commit, needed);
  for (const packages of languages) {
    const installed = folders.filter((folder) => bring(commit, packages, folder, changed));
    // An installation at the top brings those of the packages below it as well.
    if (installed.length > 0) continue;
    for (const { folder } of changed) link(commit, path.join(folder, packages.folders[0]), changed);
  }
  // SDKs that `pulumi package add` generates are rarely committed.
  for (const folder of folders) link(commit, path.join(folder, "sdks"));
  for (const own of needed) build(commit, own);
}

/** Packages that differ, or need a package that does. */
function changedPackages(commit: Commit, needed: readonly OwnPackage[]): OwnPackage[] {
  const folders = new Set<string>();
  for (const { folder } of needed) {
    const isChanged =
      commit.differs(folder) ||
      needed.some((other) => other.neededBy === folder && folders.has(other.folder));
    if (isChanged) folders.add(folder);
  }
  return needed.filter(({ folder }) => folders.has(folder));
}

/** Returns true if they had to be installed. */
function bring(
  commit: Commit,
  { locks, folders, install }: Packages,
  folder: string,
  changed: readonly OwnPackage[],
): boolean {
  const there = path.join(commit.place, folder);
  const lock = locks.find((name) => fs.existsSync(path.join(there, name)));
  if (lock === undefined) return false;
  const isSame = [lock, "package.json"].every((name) =>
    sameDependencies(commit, path.join(folder, name)),
  );
  const linked = folders.filter((name) => isSame && link(commit, path.join(folder, name), changed));
  if (linked.length > 0) return false;
  const text = fs.readFileSync(path.join(there, lock), "utf8");
  const commands = install(lock, text);
  // It may take a minute, and the command has said nothing yet.
  if (commands.length > 0) warn(`Installs the packages of ${commit.ref}.\n`);
  for (const command of commands) run(command, there, commit.ref);
  return commands.length > 0;
}

function link(commit: Commit, folder: string, changed: readonly OwnPackage[] = []): boolean {
  const [from, to] = [path.join(commit.root, folder), path.join(commit.place, folder)];
  if (!fs.existsSync(from) || fs.existsSync(to)) return false;
  const own = changed
    .filter(({ linkedIn }) => path.join(linkedIn, "node_modules") === folder)
    .map((one) => [one.name, path.join(commit.place, one.folder)] as const);
  linkModules(from, to, new Map(own));
  return true;
}

function sameDependencies({ root, place, differs }: Commit, file: string): boolean {
  const [one, other] = [path.join(root, file), path.join(place, file)];
  if (!fs.existsSync(one) || !fs.existsSync(other)) {
    return fs.existsSync(one) === fs.existsSync(other);
  }
  const [a, b] = [fs.readFileSync(one, "utf8"), fs.readFileSync(other, "utf8")];
  if (path.basename(file) === "requirements.txt") {
    // An environment has links to the working tree's copy of local packages.
    const local = b.matchAll(/^(?:-e\s+|--editable[\s=]+)?(\.{1,2}(?:\/[^\s[#;]*)?)(?=\s|\[|$)/gm);
    return a === b && ![...local].some(([, to = ""]) => differs(path.join(file, "..", to)));
  }
  if (path.basename(file) !== "package.json" || a === b) return a === b;
  return JSON.stringify(dependencies(a)) === JSON.stringify(dependencies(b));
}

// Compiled files are rarely committed.
function build({ root, place, ref }: Commit, own: OwnPackage): void {
  const { name, folder, neededBy, linkedIn } = own;
  const [link, source] = [
    path.join(place, linkedIn, "node_modules", name),
    path.join(place, folder),
  ];
  if (!fs.existsSync(link) || fs.realpathSync(link) !== fs.realpathSync(source)) return;
  const isMissing = !finds(path.join(place, neededBy), name);
  if (isMissing && finds(path.join(root, neededBy), name)) {
    run(
      ["npm", "run", "build", "--if-present"],
      source,
      ref,
      programEnvironment(process.env, true),
    );
  }
}

function run([command, ...args]: Command, folder: string, ref: string, env = process.env): void {
  try {
    execFileSync(command, args, {
      cwd: folder,
      env: withoutGit(env),
      stdio: ["ignore", "ignore", "pipe"],
      // npm and its like are files for the shell there. No word of ours needs quotes.
      shell: isWindows,
    });
  } catch {
    throw new Failure(
      `The packages of ${ref} can't be installed: "${command} ${args.join(" ")}" fails there.`,
    );
  }
}
