import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { transformSync } from "esbuild";
import { packageRoot } from "../../components/util";
import { takeIn, takeInClient } from "./bundleDependency";

const compiled = join(packageRoot(), "bin");

/** Makes the compiled package small, since most who install it want the component alone. */
function main(): void {
  const folders = ["cli", "components"].map((name) => join(compiled, name));
  const files = folders.flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: "utf8" }).map((name) => join(folder, name)),
  );
  for (const file of files.filter((name) => name.endsWith(".js"))) withoutComments(file);
  takeInClient();
  takeIn("lib/yaml/jsYaml.ts", "lib/yaml/jsYaml.js", "cjs");
}

/** Docstrings are in the declarations as well. */
function withoutComments(file: string): void {
  const { code } = transformSync(readFileSync(file, "utf8"), { target: "node20" });
  writeFileSync(file, code);
}

main();
