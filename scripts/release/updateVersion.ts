import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../components/util";

/** Writes the package's new version wherever users copy it from. */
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
  // From the first release on, npx fetches the package, and the demo its image.
  write("docs/getting-started/demo.md", /^git clone .*\n(?=npx opennebula-kubernetes demo )/m, "");
  for (const file of ["README.md", page]) write(file, /^\*\*Not released yet\.\*\*.*\n\n/m, "");
}

main();
