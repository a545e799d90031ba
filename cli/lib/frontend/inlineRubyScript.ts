import { readFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../../components/util";

/** Ruby options that load the oned client library, which every released image contains. */
const client = ["-r", "/usr/local/lib/opennebula-kubernetes/runtime/oned.rb"];

/** Builds a command that runs Ruby files from `docker/` as one inline script, because older images lack those files. */
export function buildInlineRubyCommand(...files: readonly string[]): string[] {
  const directory = join(packageRoot(), "docker");
  const script = files.map((file) => readFileSync(join(directory, file), "utf8")).join("\n");
  // The exec API passes the command in the URL, and proxies reject long URLs, so strip comments and indentation.
  return ["ruby", ...client, "-e", script.replace(/^require_relative .*\n|^ *#.*\n|^ +/gm, "")];
}
