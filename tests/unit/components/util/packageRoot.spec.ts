import { expect } from "chai";
import { packageName, packageRoot } from "../../../../components/util";
import { projectFolder } from "../../../support/projectFiles";
import { scratchForEach } from "../../../support/scratch";

describe("packageRoot", () => {
  const directory = scratchForEach();

  it("finds the root from the source files", () => {
    expect(packageRoot()).to.equal(projectFolder);
  });

  it("finds the root from the compiled files, and skips other packages", () => {
    directory.write("package.json", JSON.stringify({ name: packageName }));
    directory.write("bin/package.json", JSON.stringify({ name: "other" }));
    expect(packageRoot(directory.at("bin", "components"))).to.equal(directory.path);
  });

  it("throws if there is no package root", () => {
    expect(() => packageRoot(directory.path)).to.throw(`${packageName} was not found above`);
  });
});
