import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

/** `$first` sets whether the first pod responds over SSH, and `$solo` whether its oned runs in solo mode. */
const prelude = `
  export OPENNEBULA_POD=one-1 OPENNEBULA_REPLICAS=3 OPENNEBULA_HEADLESS=one-headless
  . $LIBRARY/load raft/stand-by
  mkdir -p $RAFT_RUN
  is_first_solo() { [[ $solo == yes ]]; }
  run_in_replica() { [[ $first == yes ]]; }
  has_servers() { return 0; }
  ready() { if [[ -e $STANDBY ]]; then echo ready; else echo waits; fi; }
`;

describe("A replica that has no zone yet", () => {
  const scripts = ScriptSandbox.forSuite();

  it("reports ready until Kubernetes has replaced the first pod, even if that pod can't start", async () => {
    const { stdout, stderr } = await scripts.script(`${prelude}
      first=yes solo=yes; stand_by; ready
      solo=no; stand_by; ready
      first=no; stand_by; ready`);
    expect(stdout, stderr).to.equal("ready\nwaits\nready\n");
  });
});
