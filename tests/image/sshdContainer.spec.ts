import { expect } from "chai";
import { eventually } from "../support/util/eventually";
import type { RunningContainer } from "./support/runningContainer";
import { usePod } from "./support/suiteHooks";

describe("sshd container", () => {
  const pod = usePod();
  let sshd: RunningContainer;

  before(() => pod.complete("prepare"));

  beforeEach(async () => {
    sshd = await pod.start("sshd", {}, "no");
    await sshd.waitUntilHealthy("sshd");
  });

  async function waitForExitCode(): Promise<number> {
    await eventually("the container exits", async () => (await sshd.state("Running")) === "false");
    return Number(await sshd.state("ExitCode"));
  }

  it("exits and logs the reason if the SSH server exits", async () => {
    await sshd.run("bash", "-c", "pkill -KILL -o -f ssh_gate[.]rb");
    expect(await waitForExitCode()).not.to.equal(0);
    expect(await sshd.log()).to.match(/^sshd: the SSH server exited with code \d+;/m);
  });

  it("exits promptly on SIGTERM, without an error", async () => {
    expect(await sshd.stop(30)).to.equal(0);
    expect(await sshd.log()).not.to.contain("exited with code");
  });
});
