import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("The leave-zone script", () => {
  const scripts = ScriptSandbox.forSuite();

  it("empties but keeps the temporary directory, which OpenNebula's drivers need", async () => {
    const { stdout, stderr } = await scripts.script(`
      export TMPDIR=/tmp/oned
      mkdir $TMPDIR && touch $TMPDIR/onedb.log
      bash $LIBRARY/raft/leave-zone && find $TMPDIR -printf '%f '`);
    expect([stdout, stderr]).to.deep.equal(["oned ", ""]);
  });
});
