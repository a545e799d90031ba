import { expect } from "chai";
import { eventually } from "../support/util/eventually";
import type { RunningContainer } from "./support/runningContainer";
import { usePod } from "./support/suiteHooks";

const warn = { OPENNEBULA_ON_FAILURE: "warn" };

describe("supervision of auxiliary services", () => {
  const pod = usePod();
  let oned: RunningContainer;

  before(async () => {
    oned = await pod.boot();
  });

  const breakConfig = () => pod.asRoot("sed -i '1i: [' /pod/etc/oneflow-server.conf");
  const repairConfig = () => pod.asRoot("sed -i 1d /pod/etc/oneflow-server.conf");

  it("restarts a failed service and reports the failure in its health check", async () => {
    await breakConfig();
    const oneflow = await pod.start("oneflow", warn, "no");
    await eventually("OneFlow has exited", async () =>
      (await oneflow.log()).includes("restarting in 2 s"),
    );
    const { code, stdout } = await oneflow.run("healthy", "oneflow");
    await repairConfig();
    expect(code).to.equal(1);
    expect(stdout).to.match(
      /^oneflow (is down:|isn't responding on port 2474;) the process exited \d+ times, last at .*: .+\n$/,
    );
    await oneflow.waitUntilHealthy("oneflow");
    expect(await oneflow.stop(30)).to.be.oneOf([0, 143]);
  });

  it("isn't needed for the health check to report an unresponsive service", async () => {
    const { code, stdout } = await oned.run("healthy", "guacd");
    expect(code).to.equal(1);
    expect(stdout).to.match(/^guacd isn't responding on port 4823/);
  });

  it("is disabled by default, so the container exits with the service", async () => {
    await breakConfig();
    const { code } = await pod.run("oneflow");
    await repairConfig();
    expect(code).not.to.equal(0);
  });

  it("doesn't apply to oned", async () => {
    await oned.stop();
    await pod.asRoot("mv /pod/etc/oned.conf /pod/etc/away");
    const { code } = await pod.run("oned", warn);
    await pod.asRoot("mv /pod/etc/away /pod/etc/oned.conf");
    expect(code).not.to.equal(0);
  });
});
