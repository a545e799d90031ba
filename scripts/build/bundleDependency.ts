import { join } from "node:path";
import { buildSync } from "esbuild";
import { packageRoot } from "../../components/util";

/** Puts what the commands use of a library in the place of the module that imports it. */
export function takeIn(source: string, target: string, format: "esm" | "cjs"): void {
  // Some libraries of an ES module are CommonJS, whose `require` it lacks.
  const requires =
    'import { createRequire } from "node:module"; const require = createRequire(import.meta.url);';
  buildSync({
    entryPoints: [join(packageRoot(), "cli", source)],
    outfile: join(packageRoot(), "bin", "cli", target),
    bundle: true,
    platform: "node",
    target: "node20",
    format,
    minify: true,
    banner: format === "esm" ? { js: requires } : {},
    legalComments: "inline",
    logLevel: "error",
  });
}

/** The Kubernetes client: 2 of 50 MB, which load in a tenth of a second instead of one. */
export function takeInClient(): void {
  takeIn("lib/kubernetes/clientNode.mts", "lib/kubernetes/clientNode.mjs", "esm");
}
