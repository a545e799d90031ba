import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

/** A volume on which an earlier cutover was interrupted during its restore. */
const prelude = `
  PLACE=$HOME
  . $LIBRARY/load migration/cutover
  mkdir -p $KEPT
  echo "latest of migration-old" >$RESTORING_MARKER
  touch -d '-1 hour' $RESTORING_MARKER
  mark_handed_back() { verdict=disowned; }
  verdict=kept
`;

describe("The data of a failed cutover", () => {
  const scripts = ScriptSandbox.forSuite();

  for (const [verdict, condition, change] of [
    ["disowned", "no oned has used it", ""],
    ["kept", "oned has run since", "touch $KEPT/database"],
    ["kept", "it has replaced other data", "echo saved >$ROLLBACK_MARKER"],
    ["kept", "its restore has finished", "rm $RESTORING_MARKER"],
    ["kept", "it is from an ordinary restore", "echo latest of one >$RESTORING_MARKER"],
    ["kept", "the same cutover resumes", "echo latest of migration-new >$RESTORING_MARKER"],
  ] as const) {
    it(`is ${verdict} if ${condition}`, async () => {
      const { stdout, stderr } = await scripts.script(`${prelude}${change}
        disown_failed_cutover "latest of migration-new"
        echo $verdict`);
      expect(stdout.trim(), stderr).to.equal(verdict);
    });
  }
});
