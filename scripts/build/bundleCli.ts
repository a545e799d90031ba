// Replaces the compiled entry points of the CLI with bundles. Commands share modules with the component, which imports the Pulumi
// SDKs. Tree shaking drops those imports, and with them a second of start-up time.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { build, type BuildOptions, type Plugin } from "esbuild";
import { packageRoot } from "../../components/util";

const root = packageRoot();
const { dependencies, peerDependencies } = JSON.parse(
  readFileSync(join(root, "package.json"), "utf8"),
) as Record<string, object>;
const installed = Object.keys({ ...dependencies, ...peerDependencies });

const common: BuildOptions = {
  absWorkingDir: root,
  outbase: ".",
  outdir: "bin",
  bundle: true,
  platform: "node",
  target: "node26",
  legalComments: "inline",
  logLevel: "error",
};

/** Keeps the package's runtime dependencies out of the bundles, and lets esbuild drop unused imports of them. */
const externals: Plugin = {
  name: "externals",
  setup(bundler) {
    bundler.onResolve({ filter: /^[^.]/ }, ({ path }) =>
      installed.some((name) => `${path}/`.startsWith(`${name}/`))
        ? { external: true, sideEffects: false }
        : undefined,
    );
  },
};

/** Leaves out the commands, which the registry imports lazily. The top-level help needs only their descriptions. */
const withoutCommands: Plugin = {
  name: "without-commands",
  setup(bundler) {
    bundler.onResolve({ filter: /^\./ }, ({ kind, path }) =>
      kind === "dynamic-import" ? { path, namespace: "omitted" } : undefined,
    );
    bundler.onLoad({ filter: /./, namespace: "omitted" }, () => ({ contents: "" }));
  },
};

async function main(): Promise<void> {
  const entryPoints = [
    "./cli/run.ts",
    "./cli/lib/evaluate/runtime/nodeRunner.ts",
    "./cli/lib/evaluate/runtime/originPreload.ts",
    "./components/yaml/index.ts",
  ];
  await build({ ...common, entryPoints, format: "cjs", plugins: [externals] });
  await build({
    ...common,
    entryPoints: ["./cli/rootCommand.ts"],
    format: "cjs",
    plugins: [withoutCommands, externals],
  });
  writeFileSync(join(root, "bin", ".bundled"), "");
}

void main();
