// Replaces the compiled entry points of the CLI with bundles. Commands share modules with the component, which imports the Pulumi
// SDKs. Tree shaking drops those imports, and with them a second of start-up time.
import { readFileSync, statSync, writeFileSync } from "node:fs";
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
  target: "node20",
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
    // Relative to bin/cli/run.js, the only bundle that uses the client.
    bundler.onResolve({ filter: /\/clientNode\.mjs$/ }, () => ({
      path: "../components/kubeClient/clientNode.mjs",
      external: true,
    }));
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

/** Bundles the 2 MB of the Kubernetes client's 50 MB that the CLI uses, which load in 0.1 s instead of 1 s. */
async function bundleKubernetesClient(): Promise<void> {
  // The compiler's own output is a small file of re-exports.
  const output = statSync(join(root, "bin/components/kubeClient/clientNode.mjs"));
  const library = statSync(join(root, "node_modules/@kubernetes/client-node/package.json"));
  if (output.size > 100_000 && output.mtimeMs > library.mtimeMs) return;
  await build({
    ...common,
    entryPoints: ["./components/kubeClient/clientNode.mts"],
    outExtension: { ".js": ".mjs" },
    format: "esm",
    minify: true,
    // Some of the client's dependencies are CommonJS and need `require`.
    banner: {
      js: 'import { createRequire } from "node:module"; const require = createRequire(import.meta.url);',
    },
  });
}

async function main(): Promise<void> {
  const entryPoints = [
    "./cli/run.ts",
    "./cli/lib/evaluate/runtime/nodeRunner.ts",
    "./components/yaml/index.ts",
  ];
  await build({ ...common, entryPoints, format: "cjs", plugins: [externals] });
  await build({
    ...common,
    entryPoints: ["./cli/rootCommand.ts"],
    format: "cjs",
    plugins: [withoutCommands, externals],
  });
  await bundleKubernetesClient();
  writeFileSync(join(root, "bin", ".bundled"), "");
}

void main();
