import { expect } from "chai";
import { Library } from "../../support/library";

/** `first` is what the first pod answers by SSH, `solo` whether its oned runs as the only one. */
const setting = `
  export OPENNEBULA_POD=one-1 OPENNEBULA_REPLICAS=3 OPENNEBULA_HEADLESS=one-headless
  . $LIBRARY/load raft/stand-by
  mkdir -p $RAFT_RUN
  is_first_solo() { [[ $solo == yes ]]; }
  run_in() { [[ $first == yes ]]; }
  has_servers() { return 0; }
  ready() { if [[ -e $STANDBY ]]; then echo ready; else echo waits; fi; }
`;

describe("A pod that has no zone yet", () => {
  const scripts = Library.forChapter();

  it("counts as ready until Kubernetes has replaced the first pod, also one that can't start", async () => {
    const { stdout, stderr } = await scripts.script(`${setting}
      first=yes solo=yes; stand_by; ready
      solo=no; stand_by; ready
      first=no; stand_by; ready`);
    expect(stdout, stderr).to.equal("ready\nwaits\nready\n");
  });
});
