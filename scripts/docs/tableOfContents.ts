import { readFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../components/util";
import { renderGeneratedPage, formatLink } from "./markdown";

function readDocsFile(path: string): string {
  return readFileSync(join(packageRoot(), "docs", path), "utf8");
}

/** Returns the manual's pages by section, as paths below docs/. The site builds its sidebar from the same list. */
export function readSections(): Readonly<Record<string, readonly string[]>> {
  return JSON.parse(readDocsFile("pages.json")) as Record<string, string[]>;
}

/** Returns the manual's start page as Markdown. */
export function renderTableOfContents(): string {
  return renderGeneratedPage("Documentation", [
    "The first three sections cover the core: deploy the OpenNebula front-end on Kubernetes, connect hosts, and preview changes. Read the optional sections when you need them. During an outage, start with the [incident runbook](operations/runbook.md).",
    "",
    "- `up`, `preview` and `destroy` mean either plain `pulumi` or the optional CLI, `npx opennebula-kubernetes`. Text that applies only to the CLI says so. Other commands, such as `status` and `check`, belong to the CLI.",
    "- TypeScript fragments are [inputs of the component](getting-started/deploy.md#add-inputs-and-secrets). In a clone, [translate them to stack files](getting-started/stack-files.md).",
    "- Examples assume that the front-end and its namespace are named `one`, and the stack `dev`.",
    "",
    ...Object.entries(readSections()).flatMap(([section, pages]) => [
      `## ${section}`,
      "",
      ...pages.map((page) => `- ${formatLink(readTitle(page), page)}`),
      "",
    ]),
  ]);
}

function readTitle(page: string): string {
  const title = /^# (.+)$/m.exec(readDocsFile(page))?.[1];
  if (title === undefined) throw new Error(`docs/${page} has no title. Start it with "# Title".`);
  return title;
}
