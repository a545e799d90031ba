import { expect } from "chai";
import { contents, images } from "../../image/images";
import { podForChapter } from "../../image/testPod";
import { fixture } from "../../support/projectFiles";

const killedMoves = `contents() { ${contents}; }\n${fixture("killed-moves.sh")}`;

describe("migration of the datastores to a dedicated volume", () => {
  const pod = podForChapter();

  it("completes at the next start, at whichever step it was killed", async () => {
    await pod.complete("prepare");
    await pod.asRoot(images);
    const before = await pod.asRoot(`cd /pod/data/home/datastores && ${contents}`);
    await pod.giveDatastores();
    const { code, stdout, stderr } = await pod.asRole("prepare", killedMoves);
    expect(code, stderr).to.equal(0);
    const [killPoints = "0", ...outcomes] = stdout.trim().split("\n---\n");
    expect(Number(killPoints)).to.be.within(30, 200);
    expect([...new Set(outcomes)].sort()).to.deep.equal(
      ["moved", "there"].map((outcome) => `${outcome}\n${before.trim()}`),
    );
  });
});
