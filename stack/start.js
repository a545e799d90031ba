// Runs the compiled program if it is up to date, and otherwise the sources through tsx. Pulumi's own TypeScript support would
// recompile the whole component on every preview and update, which takes longer than everything else.
const { existsSync, readdirSync, statSync } = require("node:fs");
const { join } = require("node:path");

const root = join(__dirname, "..");
// The compiler writes this file last, even if nothing has changed.
const compiled = join(root, "bin", ".tsbuildinfo");

function isCompiled() {
  if (!existsSync(compiled)) return false;
  const { mtimeMs } = statSync(compiled);
  const sources = ["components", "stack"].flatMap((directory) =>
    readdirSync(join(root, directory), { recursive: true }).map((file) => join(directory, file)),
  );
  return ["index.ts", "tsconfig.json", ...sources.filter((file) => file.endsWith(".ts"))].every(
    (file) => statSync(join(root, file)).mtimeMs <= mtimeMs,
  );
}

if (isCompiled()) {
  module.exports = require("../bin/stack/index.js");
} else {
  require("tsx/cjs");
  module.exports = require("./index.ts");
}
