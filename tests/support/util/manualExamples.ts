import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { projectRoot } from "../projectFiles";

/** Returns the Markdown files in a directory and its subdirectories, except the site's package. */
export function listPages(directory: string): string[] {
  return readdirSync(join(projectRoot, directory), { withFileTypes: true }).flatMap((entry) => {
    const path = `${directory}/${entry.name}`;
    if (entry.isDirectory()) return path === "docs/site" ? [] : listPages(path);
    return path.endsWith(".md") ? [path] : [];
  });
}

/** Returns the TypeScript blocks of a Markdown file, whose path starts at the project's root. */
export function readExamples(page: string): string[] {
  const text = readFileSync(join(projectRoot, page), "utf8");
  return [...text.matchAll(/^( *)```(?:ts|typescript)\n([^]*?)^ *```$/gm)].map(
    ([, indent = "", block = ""]) => block.replaceAll(new RegExp(`^${indent}`, "gm"), ""),
  );
}

/** Returns the README's program. Each fragment of inputs, such as `replicas: 3,`, overrides the inputs before it. */
export function readReadmeProgram(...fragments: readonly string[]): string {
  const [program = ""] = readExamples("README.md");
  const endOfInputs = /^(?=\}\);$)/m;
  if (!endOfInputs.test(program)) throw new Error("README.md doesn't begin with a program.");
  const type = 'Partial<import("opennebula-kubernetes").OpenNebulaArgs>';
  // The function checks the fragment's property names, which the compiler doesn't do for a spread literal.
  const spreads = fragments.map((fragment) => `...((): ${type} => ({\n${fragment}\n}))(),\n`);
  return program.replace(endOfInputs, () => spreads.join(""));
}
