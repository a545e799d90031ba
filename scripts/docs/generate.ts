import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../components/util";
import { renderAlertReference } from "./alertReference";
import { renderChangeReference } from "./changeReference";
import { renderCliReference } from "./cliReference";
import { renderCompatibility } from "./compatibility";
import { renderConfigurationReference } from "./configurationReference";
import { renderMetricReference } from "./metricReference";
import { renderPackageIndex } from "./packageIndex";
import { renderProjectFile } from "./projectFile";
import { renderTableOfContents } from "./tableOfContents";

/** The files that `npm run docs` writes, each with the function that returns its content. */
export const generatedFiles: Readonly<Record<string, () => string | Promise<string>>> = {
  // Before the configuration reference, which documents the exported types.
  "index.ts": renderPackageIndex,
  "docs/reference/configuration.md": renderConfigurationReference,
  "docs/reference/cli.md": renderCliReference,
  "docs/reference/alerts.md": renderAlertReference,
  "docs/reference/metrics.md": renderMetricReference,
  "docs/reference/opennebula-changes.md": renderChangeReference,
  "docs/reference/compatibility.md": renderCompatibility,
  // After the pages above, whose titles it reads.
  "docs/README.md": renderTableOfContents,
  "Pulumi.yaml": renderProjectFile,
};

async function generate(): Promise<void> {
  for (const [file, content] of Object.entries(generatedFiles)) {
    writeFileSync(join(packageRoot(), file), await content());
  }
}

if (require.main === module) void generate();
