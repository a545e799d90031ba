import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../components/util";
import { alertReference } from "./alertReference";
import { cliReference } from "./cliReference";
import { reference } from "./configurationReference";
import { metricReference } from "./metricReference";
import { projectFile } from "./projectFile";
import { tableOfContents } from "./tableOfContents";

/** The files that `npm run docs` writes, each with the function that returns its content. */
export const generated: Readonly<Record<string, () => string | Promise<string>>> = {
  "docs/reference/configuration.md": reference,
  "docs/reference/cli.md": cliReference,
  "docs/reference/alerts.md": alertReference,
  "docs/reference/metrics.md": metricReference,
  // After the pages above, whose titles it reads.
  "docs/README.md": tableOfContents,
  "Pulumi.yaml": projectFile,
};

async function generate(): Promise<void> {
  for (const [file, content] of Object.entries(generated)) {
    writeFileSync(join(packageRoot(), file), await content());
  }
}

if (require.main === module) void generate();
