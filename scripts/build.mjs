// Compiles the project.
import { spawnSync } from "node:child_process";
import { existsSync, statSync } from "node:fs";
import { URL, fileURLToPath } from "node:url";

const at = (path) => fileURLToPath(new URL(`../${path}`, import.meta.url));
const run = (...args) => spawnSync(process.execPath, args, { stdio: "inherit" }).status ?? 1;

const compiler = at("node_modules/typescript-native/lib/tsc.js");
if (existsSync(compiler)) {
  process.exitCode = run(compiler, "-b");
  if (process.exitCode === 0 && !hasClient()) {
    process.exitCode = run("--import=tsx", at("scripts/build/bundleKubernetesClient.ts"));
  }
} else {
  console.error(
    "The compiler isn't installed, since npm leaves it out with NODE_ENV=production: run `npm ci --include=dev`.",
  );
  process.exitCode = 1;
}

/** True if the module with the Kubernetes client has the installed one in it. Without it, that is a small file. */
function hasClient() {
  const { size, mtimeMs } = statSync(at("bin/cli/lib/kubernetes/clientNode.mjs"));
  const library = statSync(at("node_modules/@kubernetes/client-node/package.json"));
  return size > 100_000 && mtimeMs > library.mtimeMs;
}
