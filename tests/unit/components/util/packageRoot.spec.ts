import { expect } from "chai";
import { packageName, packageRoot } from "../../../../components/util";
import { projectFolder } from "../../../support/projectFiles";
import { scratchForEach } from "../../../support/scratch";

describe("folder of the package", () => {
  const folder = scratchForEach();

  it("is found from the sources", () => {
    expect(packageRoot()).to.equal(projectFolder);
  });

  it("is found from the compiled files, which lie deeper, and isn't that of another package", () => {
    folder.write("package.json", JSON.stringify({ name: packageName }));
    folder.write("bin/package.json", JSON.stringify({ name: "other" }));
    expect(packageRoot(folder.at("bin", "components"))).to.equal(folder.path);
  });

  it("is an error that says so when there is none", () => {
    expect(() => packageRoot(folder.path)).to.throw(
      `The folder of ${packageName} was not found above`,
    );
  });
});
