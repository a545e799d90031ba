import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../components/util";

/** Updates the package version in the examples and the manual. */
function main(): void {
  const read = (file: string): string => readFileSync(join(packageRoot(), file), "utf8");
  const { version } = JSON.parse(read("package.json")) as { version: string };
  const [major = ""] = version.split(".");
  const write = (file: string, pattern: RegExp, text: string): void => {
    writeFileSync(join(packageRoot(), file), read(file).replace(pattern, text));
  };
  write("examples/template/package.json", /(?<="opennebula-kubernetes": ")[^"]+/, `^${version}`);
  const page = "docs/installation-configuration.md";
  write(page, /(?<=opennebula-kubernetes[@#]v)\d+\.\d+\.\d+/g, version);
  write(page, /(?<=\/tree\/v)\d+/, major);
  // Once the package is published, npx downloads it, so the demo needs no clone.
  write("docs/getting-started/demo.md", /^git clone .*\n(?=npx opennebula-kubernetes demo )/m, "");
  for (const file of ["README.md", page]) write(file, /^\*\*Not published yet\.\*\*.*\n\n/m, "");
}

main();
