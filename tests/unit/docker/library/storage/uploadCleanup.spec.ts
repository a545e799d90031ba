import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("Images that were uploaded through Sunstone", () => {
  const scripts = ScriptSandbox.forSuite();

  it("are deleted long after oned has copied them, and other files are kept", async () => {
    const upload = "0123456789abcdef0123456789abcde";
    const result = await scripts.script(`
      . $LIBRARY/load storage/uploads
      mkdir ${upload}d
      touch -d '7 hours ago' ${upload}a ${upload}b notes ${upload}ab ${upload}d
      touch -d '5 hours ago' ${upload}c
      sleep() { ls; exit; }
      remove_uploads .`);
    expect([result.code, result.stderr]).to.deep.equal([0, ""]);
    expect(result.stdout.split("\n").filter(Boolean)).to.have.members([
      `${upload}ab`,
      `${upload}c`,
      `${upload}d`,
      "notes",
    ]);
  });
});
