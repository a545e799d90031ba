import { expect } from "chai";
import { getStartupOverhead } from "../../../../../../cli/commands/upgradeTwin/report/measureCloneStartupOverhead";

const buildStatus = (name: string, second: number) => {
  const startedAt = `2026-12-22T03:00:0${second}Z`;
  return { name, state: { terminated: { startedAt } } };
};
const pod = {
  status: {
    initContainerStatuses: [
      buildStatus("cut-off", 1),
      buildStatus("twin", 3),
      buildStatus("prepare", 4),
    ],
  },
};
const log = `2026-12-22T03:00:05.1Z prepare: simulating the drivers
2026-12-22T03:00:06.6Z prepare: the drivers are simulated`;

describe("getStartupOverhead", () => {
  it("sums the clone-only init containers and the setup of simulated drivers", () => {
    expect(getStartupOverhead(pod, "after", log)).to.equal(4.5);
    expect(getStartupOverhead(pod, "back", log)).to.equal(3.5);
    expect(getStartupOverhead(pod, "after", "")).to.equal(3);
  });
});
