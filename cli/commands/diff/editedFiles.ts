import * as fs from "node:fs";
import * as path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { resolveEntryPoint } from "../../lib/evaluate/runtime/languages";
import { findStackFile } from "../../lib/evaluate/stackConfig";
import type { EditedFile } from "../../lib/plan/uncertainty/edits";
import { tryOrUndefined } from "../../lib/util/errors";
import { runGit } from "../../lib/util/git";
import { normalizeScript } from "../../lib/util/syntax";
import { loadAll } from "../../lib/yaml/jsYaml";
import { readProject } from "../../lib/yaml/project";
import { getRepositoryRoot } from "./checkout";
import { createNameMatcher, readText, sourceFiles } from "./programText";

const documentation = /\.md$|(^|\/)\.git(hub\/|lab-ci\.yml$|ignore$)/;
// A program can compute the names of these files, or a library can load them.
const dataFiles = /\.(jsonc?|ya?ml|toml|ini|conf|cfg|env|txt|xml|pem|crt|pub|te?mpl(ate)?|tpl|j2)$/;
const dependencyFiles = /(^|\/)(package(-lock)?\.json|pnpm-lock\.yaml|go\.(mod|sum)|[^/]+\.lock)$/;
const legalFiles = /(^|\/)(LICEN[CS]E|NOTICE|COPYING)(\.txt)?$/;

/** Lists the files that differ between the checkout that contains `before` and the one that contains `after`. */
export function listEditedFiles(before: string, after: string, stack: string): EditedFile[] {
  const [oldRoot, root] = [getRepositoryRoot(before), getRepositoryRoot(after)];
  const base = runGit(oldRoot, "rev-parse", "HEAD").trim();
  const names =
    runGit(root, "diff", "-z", "--name-only", "--no-renames", base, "--") +
    runGit(root, "ls-files", "-z", "--others", "--exclude-standard", "--exclude=node_modules");
  const project = readProject(fs.realpathSync(after));
  const { folder } = resolveEntryPoint(project);
  const isNamed = createNameMatcher(root, path.relative(root, project.directory));
  return names
    .split("\0")
    .slice(0, -1)
    .map((name) => {
      const from = (directory: string) =>
        path.relative(directory, path.join(root, name)).replaceAll("\\", "/");
      const read = () => [oldRoot, root].map((directory) => readText(path.join(directory, name)));
      const [, owner = stack] = /^Pulumi\.(.+)\.(ya?ml|json)$/.exec(path.basename(name)) ?? [];
      const isData = () =>
        dataFiles.test(name) &&
        !legalFiles.test(name) &&
        !from(project.directory).startsWith("../");
      const mayBeRead = () =>
        sourceFiles.test(name) || dependencyFiles.test(name) || isData() || isNamed(name);
      return {
        paths: [from(project.directory), from(folder)],
        mayAffectProgram: () =>
          owner === stack &&
          !documentation.test(name) &&
          mayBeRead() &&
          !isEquivalent(name, read()),
        isData: !sourceFiles.test(name) && !dependencyFiles.test(name),
        hasCallbacks: () => read().some((text = "") => /\.apply/i.test(text)),
      };
    });
}

/** Lists the files that git ignores although the program depends on them. `shared` are those that both revisions got. */
export function listIgnoredInputs(directory: string, stack: string, shared: readonly string[]) {
  const root = getRepositoryRoot(directory);
  const project = readProject(fs.realpathSync(directory));
  const file =
    findStackFile(project, stack) ?? path.join(project.stackConfigDir, `Pulumi.${stack}.yaml`);
  // In CI, an ignored stack configuration file is missing. The command fails for a file that isn't ignored.
  const isIgnored = tryOrUndefined(() => runGit(root, "check-ignore", "--", file)) !== undefined;
  const isNamed = createNameMatcher(root, path.relative(root, project.directory));
  return {
    stackFile: isIgnored ? path.basename(file) : undefined,
    others: shared.filter((name) => /(^|\/)\.env$/.test(name) || isNamed(name)),
  };
}

/** Returns true if two versions of a file are known to differ only in comments and formatting. */
export function isEquivalent(name: string, versions: readonly (string | undefined)[]): boolean {
  const [before, after] = versions.map((text) => text && normalize(name, text));
  return before !== undefined && isDeepStrictEqual(before, after);
}

// Matches a string literal in its first group, or else a comment.
const pythonComments = /("""[^]*?"""|'''[^]*?'''|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*')|#.*/g;

function normalize(name: string, text: string): unknown {
  if (/\.[cm]?[jt]s$/.test(name)) return normalizeScript(text);
  // Aliases can make a small YAML file take hours to compare.
  if (/\.(ya?ml|json)$/.test(name) && !/(^|[\s[{,])&\S/.test(text)) {
    return tryOrUndefined(() => loadAll(text));
  }
  if (!name.endsWith(".py")) return text;
  return text
    .replace(pythonComments, (_, literal?: string) => (literal ? JSON.stringify(literal) : ""))
    .split("\n")
    .flatMap((line) => line.trimEnd() || []);
}
