import { expect } from "chai";
import { patchFile } from "../../../../support/scripts/patches";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("OpenNebula's patched monitoring agent", () => {
  const scripts = ScriptSandbox.forSuite("ruby");

  it("survives a VM's signal before it has a handler, and handles later ones", async () => {
    const launcher = `STDIN=\`cat -\`
      ruby --disable=gems -e '
        Process.kill("USR1", $$) && sleep(0.1)
        trap("USR1") { puts "handled" }
        Process.kill("USR1", $$) && sleep(0.1)'`;
    const { stdout } = await scripts.script(
      `mkdir -p remotes/im && echo "$LAUNCHER" >remotes/im/run_monitord_client
      bash remotes/im/run_monitord_client || echo killed
      ${patchFile("remotes/im/run_monitord_client", "agent-ignore-signal")}
      bash remotes/im/run_monitord_client`,
      "",
      { LAUNCHER: launcher },
    );
    expect(stdout).to.equal("killed\nhandled\n");
  });
});
