import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../components/util";

const unreleased = /^## (?:\[Unreleased\]|\[[^\]]+\] - unreleased)$/m;

/** Replaces the "Unreleased" heading with the version and its ISO 8601 date. */
export function markReleased(changelog: string, version: string, date: string): string {
  const heading = `## [${version}] - ${date}`;
  // An earlier, unpublished attempt has already done this.
  if (changelog.includes(`## [${version}] - `) && !unreleased.test(changelog)) return changelog;
  if (!unreleased.test(changelog)) {
    throw new Error(
      `CHANGELOG.md has no "## [Unreleased]" section. Add one with the changes in ${version}.`,
    );
  }
  return changelog.replace(unreleased, heading);
}

/** Adds the date to the version's heading. The first version is published without a changeset, so it has none yet. */
export function addReleaseDate(changelog: string, version: string, date: string): string {
  return changelog.replace(`## [${version}] - unreleased`, `## [${version}] - ${date}`);
}

/** Returns a version's section without its heading. */
export function extractReleaseNotes(changelog: string, version: string): string {
  const [, after = ""] = changelog.split(`## [${version}]`);
  return (after.split(/^## /m)[0] ?? "").replace(/^[^\n]*\n/, "").trim();
}

/**
 * Marks the newest section of CHANGELOG.md as released. --publish only adds the date. --notes prints the release notes.
 */
function main(): void {
  const root = packageRoot();
  const file = join(root, "CHANGELOG.md");
  const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8")) as {
    version: string;
  };
  const changelog = readFileSync(file, "utf8");
  if (process.argv.includes("--notes")) {
    process.stdout.write(`${extractReleaseNotes(changelog, version)}\n`);
  } else {
    const change = process.argv.includes("--publish") ? addReleaseDate : markReleased;
    writeFileSync(file, change(changelog, version, new Date().toISOString().slice(0, 10)));
  }
}

if (require.main === module) main();
