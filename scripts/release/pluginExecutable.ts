import { execFileSync } from "node:child_process";
import { chmodSync, copyFileSync, cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildSync } from "esbuild";
import { packageName, packageRoot } from "../../components/util";
import { withTemporaryFolder } from "./tempDir";

const { platform, arch } = process;
const executable = `pulumi-resource-${packageName}${platform === "win32" ? ".exe" : ""}`;

/** What Pulumi calls the platforms and processors of Node in the names of archives. */
const pulumiNames = new Map([
  ["win32", "windows"],
  ["x64", "amd64"],
]);

/**
 * Writes the component as an executable into the folder, with the files that it reads, and returns its path. It is the
 * Node that runs this, with the compiled package inside, so machines need no Node.
 */
export function writeExecutable(folder: string): string {
  const root = packageRoot();
  mkdirSync(folder, { recursive: true });
  for (const name of ["package.json", "schema.json", "LICENSE", "docker", "release/images.json"]) {
    cpSync(join(root, name), join(folder, name), { recursive: true });
  }
  const file = join(folder, executable);
  copyFileSync(process.execPath, file);
  chmodSync(file, 0o755);
  const isMac = platform === "darwin";
  if (isMac) execFileSync("codesign", ["--remove-signature", file]);
  withTemporaryFolder((scratch) => {
    const segment = isMac ? ["--macho-segment-name", "NODE_SEA"] : [];
    runNode([
      join(root, "node_modules", "postject", "dist", "cli.js"),
      ...[file, "NODE_SEA_BLOB", writeBlob(root, scratch)],
      ...["--sentinel-fuse", "NODE_SEA_FUSE_fce680ab2cc467b6e072b8b5df1996b2", ...segment],
    ]);
  });
  // macOS starts nothing that isn't signed.
  if (isMac) execFileSync("codesign", ["--sign", "-", file]);
  return file;
}

/** The package and all that it imports, in the form that Node takes into itself. */
function writeBlob(root: string, scratch: string): string {
  const main = join(scratch, "host.js");
  buildSync({
    entryPoints: [join(root, "bin", "plugin.js")],
    bundle: true,
    platform: "node",
    target: `node${process.versions.node}`,
    // The Kubernetes client is an ES module that passes this to `createRequire`, and the bundle is CommonJS.
    define: { "import.meta.url": "__filename" },
    logLevel: "error",
    outfile: main,
  });
  const output = join(scratch, "host.blob");
  const config = join(scratch, "host.json");
  const settings = { main, output, disableExperimentalSEAWarning: true, useCodeCache: true };
  writeFileSync(config, JSON.stringify(settings));
  runNode(["--experimental-sea-config", config]);
  return output;
}

// Its words are shown only when it fails.
function runNode(args: readonly string[]): void {
  execFileSync(process.execPath, args, { stdio: "pipe" });
}

/** Packs the folder under the name by which Pulumi looks for this platform's executable, and returns its path. */
export function pack(folder: string, target: string): string {
  const { version } = JSON.parse(readFileSync(join(packageRoot(), "package.json"), "utf8")) as {
    version: string;
  };
  const system = [platform, arch].map((name) => pulumiNames.get(name) ?? name).join("-");
  const archive = join(target, `pulumi-resource-${packageName}-v${version}-${system}.tar.gz`);
  mkdirSync(target, { recursive: true });
  execFileSync("tar", ["-czf", archive, "-C", folder, "."]);
  return archive;
}

/** Writes the archive of this platform into the folder that is named. */
function main([target = "plugins"]: readonly string[]): void {
  withTemporaryFolder((folder) => {
    writeExecutable(folder);
    process.stdout.write(`${pack(folder, target)}\n`);
  });
}

if (require.main === module) main(process.argv.slice(2));
