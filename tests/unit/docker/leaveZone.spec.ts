import { expect } from "chai";
import { Library } from "../../support/library";

describe("What runs before oned", () => {
  const scripts = Library.forChapter();

  it("leaves the folder in which OpenNebula's drivers make temporary files, and empties it", async () => {
    const { stdout, stderr } = await scripts.script(`
      export TMPDIR=/tmp/oned
      mkdir $TMPDIR && touch $TMPDIR/onedb.log
      bash $LIBRARY/raft/leave-zone && find $TMPDIR -printf '%f '`);
    expect([stdout, stderr]).to.deep.equal(["oned ", ""]);
  });
});
