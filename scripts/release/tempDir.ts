import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Calls `use` with an empty temporary directory, and deletes the directory afterwards. */
export function withTempDir(use: (directory: string) => void): void {
  const directory = mkdtempSync(join(tmpdir(), "opennebula-release-"));
  try {
    use(directory);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
