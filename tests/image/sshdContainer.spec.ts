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
    for (const service of ["sshd", "ssh-agent"]) await sshd.waitUntilHealthy(service);
  });

  async function waitForExitCode(): Promise<number> {
    await eventually("the container exits", async () => (await sshd.state("Running")) === "false");
    return Number(await sshd.state("ExitCode"));
  }

  for (const [label, process] of [
    ["the SSH server", "-f ssh_gate[.]rb"],
    ["the SSH agent", "-x ssh-agent"],
  ] as const) {
    it(`exits and logs the reason if ${label} exits`, async () => {
      await sshd.run("bash", "-c", `pkill -KILL -o ${process}`);
      expect(await waitForExitCode()).not.to.equal(0);
      expect(await sshd.log()).to.match(new RegExp(`^sshd: ${label} exited with code \\d+;`, "m"));
    });
  }

  it("reports which of its two processes failed to start", async () => {
    await sshd.stop();
    await pod.asRoot("cd /pod/data/home/.ssh && mv id_rsa away");
    const output = await pod.expectFailure("sshd");
    await pod.asRoot("cd /pod/data/home/.ssh && mv away id_rsa");
    expect(output).to.match(/^ssh-agent: the SSH agent rejected .*id_rsa/m);
    expect(output).to.match(/^sshd: the SSH agent exited with code 1;/m);
  });

  it("exits promptly on SIGTERM, without an error", async () => {
    expect(await sshd.stop(30)).to.equal(0);
    expect(await sshd.log()).not.to.contain("exited with code");
  });
});
