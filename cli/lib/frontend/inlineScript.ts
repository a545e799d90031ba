import { readFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../../components/util";

/** Ruby's option for a file that each former image has, too. */
const client = ["-r", "/usr/local/lib/opennebula-kubernetes/runtime/oned.rb"];

/** The command that runs programs below `docker` as one. They go along, since images of former releases lack them. */
export function program(...files: readonly string[]): string[] {
  const folder = join(packageRoot(), "docker");
  const text = files.map((file) => readFileSync(join(folder, file), "utf8")).join("\n");
  // Kubernetes takes commands in an address, and proxies refuse long ones.
  return ["ruby", ...client, "-e", text.replace(/^require_relative .*\n|^ *#.*\n|^ +/gm, "")];
}
