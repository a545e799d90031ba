// Compiles the project with tsc, then bundles the CLI.
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, statSync } from "node:fs";
import { URL, fileURLToPath } from "node:url";

const fromRoot = (path) => fileURLToPath(new URL(`../${path}`, import.meta.url));
const run = (...args) => spawnSync(process.execPath, args, { stdio: "inherit" }).status ?? 1;

const compiler = fromRoot("node_modules/typescript-native/lib/tsc.js");
if (existsSync(compiler)) {
  process.exitCode = run(compiler, "-b");
  if (process.exitCode === 0 && !isBundleCurrent()) {
    process.exitCode = run("--import=tsx", fromRoot("scripts/build/bundleCli.ts"));
  }
} else {
  console.error(
    "The compiler isn't installed, because npm omits it with NODE_ENV=production. Run `npm ci --include=dev`.",
  );
  process.exitCode = 1;
}

/** Returns true if neither the compiled files nor the installed packages have changed since the CLI was bundled. */
function isBundleCurrent() {
  const getModified = (path) => statSync(fromRoot(path), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const bundledAt = getModified("bin/.bundled");
  const compiled = readdirSync(fromRoot("bin"), { recursive: true })
    .filter((file) => /\.m?js$/.test(file))
    .map((file) => `bin/${file}`);
  return [...compiled, "node_modules/.package-lock.json", "scripts/build/bundleCli.ts"].every(
    (path) => getModified(path) <= bundledAt,
  );
}
