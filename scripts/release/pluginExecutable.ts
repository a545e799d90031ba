import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildSync } from "esbuild";
import { packageName, packageRoot } from "../../components/util";
import { withTempDir } from "./tempDir";

const { platform, arch } = process;
const executable = `pulumi-resource-${packageName}${platform === "win32" ? ".exe" : ""}`;

/** Pulumi's archive names for Node.js platforms and architectures, where they differ. */
const pulumiNames = new Map([
  ["win32", "windows"],
  ["x64", "amd64"],
]);

/**
 * Writes the plugin and its data files to a directory, and returns the path of the executable. It is a single
 * executable application built from the running Node.js binary, so users don't need Node.js.
 */
export function writeExecutable(directory: string): string {
  const root = packageRoot();
  mkdirSync(directory, { recursive: true });
  for (const name of [
    "package.json",
    "schema.json",
    "LICENSE",
    "docker",
    "components/image/published.json",
  ]) {
    cpSync(join(root, name), join(directory, name), { recursive: true });
  }
  const file = join(directory, executable);
  withTempDir((tempDir) => {
    buildExecutable(root, tempDir, file);
  });
  // macOS only runs signed executables.
  if (platform === "darwin") execFileSync("codesign", ["--sign", "-", file]);
  return file;
}

/** Bundles the plugin with its dependencies and Node.js into one file. */
function buildExecutable(root: string, tempDir: string, output: string): void {
  const main = join(tempDir, "host.js");
  buildSync({
    entryPoints: [join(root, "bin", "plugin", "release.js")],
    bundle: true,
    platform: "node",
    target: `node${process.versions.node}`,
    logLevel: "error",
    outfile: main,
  });
  const config = join(tempDir, "host.json");
  const settings = { main, output, disableExperimentalSEAWarning: true, useCodeCache: true };
  writeFileSync(config, JSON.stringify(settings));
  // The output is only shown on failure.
  execFileSync(process.execPath, ["--build-sea", config], { stdio: "pipe" });
}

/**
 * Archives a directory under the name that Pulumi expects for this platform's plugin, and returns the archive's path.
 */
export function pack(directory: string, target: string): string {
  const { version } = JSON.parse(readFileSync(join(packageRoot(), "package.json"), "utf8")) as {
    version: string;
  };
  const system = [platform, arch].map((name) => pulumiNames.get(name) ?? name).join("-");
  const archive = join(target, `pulumi-resource-${packageName}-v${version}-${system}.tar.gz`);
  mkdirSync(target, { recursive: true });
  execFileSync("tar", ["-czf", archive, "-C", directory, "."]);
  return archive;
}

/** Writes this platform's plugin archive to the given directory. */
function main([target = "plugins"]: readonly string[]): void {
  withTempDir((directory) => {
    writeExecutable(directory);
    process.stdout.write(`${pack(directory, target)}\n`);
  });
}

if (require.main === module) main(process.argv.slice(2));
