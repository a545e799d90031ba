import { readFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../../components/util";

/** Returns the version of this npm package. */
export function readPackageVersion(): string {
  const manifest = readFileSync(join(packageRoot(), "package.json"), "utf8");
  return (JSON.parse(manifest) as { version: string }).version;
}
