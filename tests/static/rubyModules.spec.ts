import { readFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { expect } from "chai";
import { projectRoot } from "../support/projectFiles";
import { listImageScripts } from "../support/scripts/imageScripts";

const docker = join(projectRoot, "docker");

/** The shared directory. Its code is in no module, so that other directories use it unqualified. */
const common = "runtime";

/** A Ruby class, module, method or constant, and the file that defines it. */
interface Definition {
  readonly line: string;
  readonly name: string;
  readonly file: string;
}

/**
 * Returns a directory's Ruby module name, such as VmBackup for vm-backup. The `login` driver belongs in the OpenNebula
 * module.
 */
function getModuleName(directory: string): string {
  if (directory === "login") return "OpenNebula";
  return directory.replaceAll(/(?:^|-)(\w)/g, (_, letter: string) => letter.toUpperCase());
}

function listRubyFiles(): string[] {
  return [...listImageScripts().values()].filter((file) =>
    /^(#!\/usr\/bin\/ruby|require(_relative)? '|module )/m.test(read(file)),
  );
}

const read = (file: string): string => readFileSync(file, "utf8");

/** Lists the definitions in a file at the given indentation. */
function listDefinitions(file: string, indentation: number): Definition[] {
  const start = " ".repeat(indentation);
  const pattern = new RegExp(`^${start}(?:(?:class|module|def) ([\\w.]+)|([A-Z]\\w*) = ).*`, "gm");
  return [...read(file).matchAll(pattern)].map(([line, name = "", constant = name]) => ({
    line: line.trim(),
    name: constant,
    file: relative(docker, file),
  }));
}

describe("the container image's Ruby code", () => {
  const files = listRubyFiles();
  const getDirectory = (file: string): string => basename(dirname(file));

  it("is defined in the module named after its directory", () => {
    const others = files.filter((file) => getDirectory(file) !== common);
    const outside = others.flatMap((file) =>
      listDefinitions(file, 0).filter(
        ({ line }) => line !== `module ${getModuleName(getDirectory(file))}`,
      ),
    );
    expect(outside).to.deep.equal([]);
    expect(others).to.have.length.greaterThan(100);
  });

  it("defines each name only once", () => {
    const filesByName = new Map<string, Set<string>>();
    for (const file of files) {
      const isCommon = getDirectory(file) === common;
      const prefix = isCommon ? "" : `${getModuleName(getDirectory(file))}::`;
      for (const { name } of listDefinitions(file, isCommon ? 0 : 2)) {
        filesByName.set(
          prefix + name,
          (filesByName.get(prefix + name) ?? new Set()).add(relative(docker, file)),
        );
      }
    }
    const duplicates = [...filesByName].filter(([, all]) => all.size > 1);
    expect(duplicates.map(([name, all]) => `${name}: ${[...all].join(" ")}`)).to.deep.equal([]);
  });
});
