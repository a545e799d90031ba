import { expect } from "chai";
import { listDatastoreFiles, createDatastoreFiles } from "../../image/support/datastoreFiles";
import { usePod } from "../../image/support/suiteHooks";
import { readFixture } from "../../support/projectFiles";

const killedMoves = `contents() { ${listDatastoreFiles}; }\n${readFixture("killed-moves.sh")}`;

describe("migration of the datastores to a dedicated volume", () => {
  const pod = usePod();

  it("completes at the next start, at whichever step it was killed", async () => {
    await pod.complete("prepare");
    await pod.asRoot(createDatastoreFiles);
    const before = await pod.asRoot(`cd /pod/data/home/datastores && ${listDatastoreFiles}`);
    await pod.attachDatastores();
    const { code, stdout, stderr } = await pod.runWithMountsOf("prepare", killedMoves);
    expect(code, stderr).to.equal(0);
    const [killPoints = "0", ...outcomes] = stdout.trim().split("\n---\n");
    expect(Number(killPoints)).to.be.within(30, 200);
    expect([...new Set(outcomes)].sort()).to.deep.equal(
      ["moved", "there"].map((outcome) => `${outcome}\n${before.trim()}`),
    );
  });
});
