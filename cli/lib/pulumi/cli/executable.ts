import { existsSync, realpathSync } from "node:fs";
import { homedir } from "node:os";
import { basename, delimiter, dirname, join } from "node:path";
import { preferInstalledCommands, isExecutable } from "../../util/executables";
import { readPackageIdentity } from "../../util/packageJson";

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
export function findPulumi(baseEnv: NodeJS.ProcessEnv): Executable {
  const path = preferInstalledCommands(baseEnv["PATH"]);
  const onPath = { file: "pulumi", env: { ...baseEnv, PATH: path } };
  const launcherVersion = readLauncherVersion(path);
  if (launcherVersion === undefined) return { ...onPath, needsDownload: false };
  const home = baseEnv["PULUMI_HOME"] || join(baseEnv["HOME"] || homedir(), ".pulumi");
  const directory = join(home, "versions", baseEnv["PULUMI_VERSION"] || launcherVersion, "bin");
  const file = join(directory, "pulumi");
  if (!isExecutable(file)) return { ...onPath, needsDownload: true };
  // Add the Pulumi CLI's directory to PATH, because its language host executables are installed beside it.
  return { file, env: { ...baseEnv, PATH: directory + delimiter + path }, needsDownload: false };
}

/** Returns the version of the npm package `pulumi`, if the first `pulumi` on PATH is that package's launcher. */
function readLauncherVersion(path: string): string | undefined {
  const directory = path.split(delimiter).find((entry) => isExecutable(join(entry, "pulumi")));
  if (directory === undefined) return undefined;
  // Find the npm package behind the `pulumi` command, which is a symlink with npm and a shell script with pnpm.
  const packages = [
    dirname(realpathSync(join(directory, "pulumi"))),
    ...(basename(directory) === ".bin" ? [join(directory, "..", "pulumi")] : []),
  ];
  const manifest = packages
    .map((packageDir) => join(packageDir, "package.json"))
    .filter((file) => existsSync(file))
    .map(readPackageIdentity)
    .find((identity) => identity?.name === "pulumi");
  return manifest?.version;
}
