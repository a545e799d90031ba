// Strips comments from the compiled component to keep the npm package small. The declaration files keep the doc comments.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { transformSync } from "esbuild";
import { packageRoot } from "../../components/util";

const directory = join(packageRoot(), "bin", "components");
for (const name of readdirSync(directory, { recursive: true, encoding: "utf8" })) {
  if (!name.endsWith(".js")) continue;
  const file = join(directory, name);
  writeFileSync(file, transformSync(readFileSync(file, "utf8"), { target: "node26" }).code);
}
