import { existsSync, readFileSync, realpathSync } from "node:fs";
import { homedir } from "node:os";
import { basename, delimiter, dirname, join } from "node:path";
import { jsonIn, textAt } from "../../util/json";
import { installedFirst, isExecutable } from "../../util/pulumiBinaries";

/** How to start the Pulumi CLI. */
export interface Executable {
  readonly file: string;
  readonly env: NodeJS.ProcessEnv;
  /** True if `file` is the launcher of the npm package `pulumi`, which downloads the CLI when it is first called. */
  readonly needsDownload: boolean;
}

/**
 * Finds the Pulumi CLI: an installed one, else the one that the npm package `pulumi` has downloaded. That package's launcher is
 * bypassed, because it forwards no signals: it would exit on Ctrl-C and leave the update running.
 */
export function findPulumi(given: NodeJS.ProcessEnv): Executable {
  const path = installedFirst(given["PATH"]);
  const onPath = { file: "pulumi", env: { ...given, PATH: path } };
  const launcherVersion = readLauncherVersion(path);
  if (launcherVersion === undefined) return { ...onPath, needsDownload: false };
  const home = given["PULUMI_HOME"] || join(given["HOME"] || homedir(), ".pulumi");
  const directory = join(home, "versions", given["PULUMI_VERSION"] || launcherVersion, "bin");
  const file = join(directory, "pulumi");
  if (!isExecutable(file)) return { ...onPath, needsDownload: true };
  // As the launcher does: the language hosts are in the same directory.
  return { file, env: { ...given, PATH: directory + delimiter + path }, needsDownload: false };
}

/** The version of the npm package `pulumi`, if the first `pulumi` on a PATH is its launcher. */
function readLauncherVersion(path: string): string | undefined {
  const directory = path.split(delimiter).find((one) => isExecutable(join(one, "pulumi")));
  if (directory === undefined) return undefined;
  // npm links to the launcher, also from a global directory; pnpm writes a shell script into node_modules/.bin.
  const packages = [
    dirname(realpathSync(join(directory, "pulumi"))),
    ...(basename(directory) === ".bin" ? [join(directory, "..", "pulumi")] : []),
  ];
  const manifest = packages
    .map((one) => join(one, "package.json"))
    .filter((file) => existsSync(file))
    .map((file) => jsonIn(readFileSync(file, "utf8")))
    .find((one) => textAt(one, "name") === "pulumi");
  return textAt(manifest, "version");
}
