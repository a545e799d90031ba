import { cpSync, readdirSync, readFileSync, symlinkSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { build } from "esbuild";
import type * as Client from "../../../cli/lib/kubernetes/client";
import type * as Context from "../../../cli/lib/pulumi/commandContext";
import type * as Run from "../../../cli/run";
import type * as Package from "../../../index";
import { extractCommit } from "../image/release";
import { projectRoot } from "../projectFiles";
import { createTempDir } from "../util/tempDir";

/** The code of one release, loaded into the test process. */
export interface Release {
  readonly directory: string;
  readonly exports: typeof Package;
  readonly dispatch: typeof Run.dispatch;
  readonly toErrorResult: typeof Context.toErrorResult;
  readonly KubeApi: typeof Client.KubeApi;
}

const sources = ["cli", "components"];
const paths = ["index.ts", "docker", "package.json", "schema.json"];

/** Lists the files below a directory whose paths match. */
export function listFiles(directory: string, pattern: RegExp): string[] {
  return readdirSync(directory, { recursive: true, encoding: "utf8" })
    .filter((file) => pattern.test(file))
    .sort()
    .map((file) => join(directory, file));
}

/** Returns the text of a release's README and manual. */
export function readManual({ directory }: Release): string {
  const pages = [join(directory, "README.md"), ...listFiles(join(directory, "docs"), /\.md$/)];
  return pages.map((page) => readFileSync(page, "utf8")).join("\n");
}

/** Loads a commit with its manual and examples. */
export async function loadRelease(commit: string): Promise<Release> {
  const inputs = ["README.md", "docs", "examples", "Pulumi.*.yaml"];
  return compile(await extractCommit(commit, ...sources, ...paths, ...inputs));
}

/** Loads a private copy of the work tree, whose classes a test may patch. */
export function loadWorkTree(): Promise<Release> {
  const directory = createTempDir();
  for (const path of paths) {
    cpSync(join(projectRoot, path), join(directory, path), { recursive: true });
  }
  return compile(directory, projectRoot);
}

// Skips the type check and shares the installed dependencies, because `npm ci` takes a minute.
async function compile(directory: string, root = directory): Promise<Release> {
  symlinkSync(join(projectRoot, "node_modules"), join(directory, "node_modules"));
  const files = sources.flatMap((source) => listFiles(join(root, source), /\.ts$/));
  await build({
    entryPoints: [join(root, "index.ts"), ...files],
    outdir: join(directory, "bin"),
    platform: "node",
    format: "cjs",
  });
  const load = createRequire(join(directory, "bin", "index.js"));
  return {
    directory,
    exports: load("./index.js") as typeof Package,
    dispatch: (load("./cli/run.js") as typeof Run).dispatch,
    toErrorResult: (load("./cli/lib/pulumi/commandContext.js") as typeof Context).toErrorResult,
    KubeApi: (load("./cli/lib/kubernetes/client.js") as typeof Client).KubeApi,
  };
}
