import { expect } from "chai";
import { usePod } from "../../image/support/suiteHooks";
import { createTempDir, TempDir } from "../../support/util/tempDir";

const settings = ["NETWORK_SIZE 126", "VNC_PORTS/START 6000", "SESSION_EXPIRATION_TIME 600"];

describe("entrypoint command preflight", () => {
  const pod = usePod({ each: true });

  /** Runs the command with an oned that exits while a shell condition holds. `$starts` counts its starts. */
  async function runPreflight(failsIf: string) {
    await pod.asRoot("install -d -o 9869 /pod/data/{home,log} && cp /usr/bin/oned /pod/tmp/");
    const lines = settings.map((setting) => `/etc/one/oned.conf set ${setting}\n`);
    await pod.write("settings/settings", lines.join(""));
    const script = `#!/bin/bash
echo >>/tmp/starts
starts=$(wc -l </tmp/starts)
if ${failsIf}; then echo '[E]: Driver initialization time out'; exit 255; fi
exec /tmp/oned "$@"\n`;
    const wrapper = new TempDir(createTempDir()).write("oned", script, 0o755);

    const flags = ["-v", `${wrapper}:/usr/bin/oned:ro`];
    const { code, stdout, stderr } = await pod.run(
      "preflight",
      { OPENNEBULA_DAEMONS: "" },
      ...flags,
    );
    return { code, output: stdout + stderr };
  }

  it("names the entry with which oned always exits", async () => {
    const { code, output } = await runPreflight("grep -q '^ *START *= *6000' /etc/one/oned.conf");
    expect(code, output).to.equal(1);
    expect(output).to.contain("set VNC_PORTS/START): with this entry, oned exits");
  });

  it("blames no entry for a node that was busy during the first starts", async () => {
    const { code, output } = await runPreflight("((starts <= 3))");
    expect(code, output).to.equal(0);
  });
});
