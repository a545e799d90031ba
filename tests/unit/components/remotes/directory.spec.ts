import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect } from "chai";
import { resolveFiles } from "../../../../components/remotes";
import { Problems } from "../../../../components/validation";
import { createTempDir } from "../../../support/util/tempDir";

function read(
  files: Readonly<Record<string, string>>,
  links: Readonly<Record<string, string>> = {},
) {
  const directory = createTempDir();
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), content);
  }
  for (const [name, target] of Object.entries(links)) symlinkSync(target, join(directory, name));
  const problems = new Problems();
  const found = resolveFiles(problems, "remotes", [{ path: "tm/array", directory }]);
  return { found, problems: problems.all.join("\n") };
}

describe("a local directory", () => {
  it("yields its files in order, follows links inside it, and omits hidden names", () => {
    const { found, problems } = read(
      { mv: "a", "lib/common.sh": "b", ".git/config": "c" },
      { cp: "mv" },
    );
    expect(problems).to.equal("");
    expect(found.map(({ path, bytes }) => `${path} ${String(bytes)}`)).to.deep.equal([
      "tm/array/cp a",
      "tm/array/lib/common.sh b",
      "tm/array/mv a",
    ]);
  });

  const mebibyte = "x".repeat(2 ** 20);
  const many = (count: number, content: string) =>
    Object.fromEntries(Array.from({ length: count }, (_, index) => [index, content]));
  const cases = [
    ["has no files", {}, {}],
    ["has the link key, whose target isn't inside it", { a: "" }, { key: "/etc/passwd" }],
    ["has the link loop", { a: "" }, { loop: "." }],
    ['"a b" is not a valid file path', { "a b": "" }, {}],
    ['"mv" has Windows line endings', { mv: "#!/bin/sh\r\n" }, {}],
    ["exceeds the limit of 1 MiB", { a: `${mebibyte}x` }, {}],
    ["limit of 4 MiB", many(5, mebibyte), {}],
    ["limit of 1000 files", many(1001, ""), {}],
  ] as const;
  for (const [message, files, links] of cases) {
    it(`is rejected: ${message}`, () => {
      expect(read(files, links).problems)
        .to.contain("remotes[0].directory: ")
        .and.to.contain(message);
    });
  }
});
