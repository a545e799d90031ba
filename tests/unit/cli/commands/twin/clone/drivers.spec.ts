import { createHash } from "node:crypto";
import { expect } from "chai";
import { driverSentences, packagedIn } from "../../../../../../cli/commands/twin/clone/drivers";

const digest = (text: string): string => createHash("sha256").update(text).digest("hex");
const packaged = (version: string, files: Readonly<Record<string, string>>) =>
  packagedIn(
    [version, ...Object.entries(files).map(([path, text]) => `${digest(text)}  ${path}`)].join(
      "\n",
    ),
  );

describe("a user's own drivers", () => {
  const files = ["changed", "kept", "taken", "gone", "new"].map((path) => ({
    path,
    content: "mine",
  }));
  const before = packaged("7.2.0", { changed: "a", kept: "a", taken: "a", gone: "a" });
  const after = packaged("7.4.0", { changed: "b", kept: "a", taken: "mine" });

  it("are compared with those of both packages", () => {
    expect(driverSentences(files, before, after)).to.deep.equal([
      "Your `changed` differs from the new package's, which has changed since 7.2.0: compare the two.",
      "Your `kept` differs from the new package's.",
      "Your `gone` replaces a file that 7.4.0 no longer has.",
    ]);
  });
});
