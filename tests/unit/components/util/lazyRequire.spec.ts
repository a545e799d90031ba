import { expect } from "chai";
import { outputOf } from "../../../support/command";
import { projectFolder } from "../../../support/projectFiles";

const program = `
  require("./bin/stack/quickly.js");
  const pulumi = require("@pulumi/pulumi");
  const loaded = () => Object.keys(require.cache).some((file) => /typescript[.]js$|arborist.lib.index.js$/.test(file));
  const before = loaded();
  pulumi.runtime.serializeFunction(() => 42).then(({ text }) => {
    console.log(JSON.stringify([before, loaded(), text.includes("() => 42")]));
  });
`;

describe("modules that are loaded late", () => {
  it("are loaded as soon as something of them is used, and no sooner", async () => {
    const options = { cwd: projectFolder };
    const text = await outputOf(process.execPath, ["-e", program], options);
    expect(JSON.parse(text)).to.deep.equal([false, true, true]);
  });
});
