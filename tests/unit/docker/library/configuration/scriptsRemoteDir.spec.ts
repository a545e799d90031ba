import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("The driver directory on hosts (SCRIPTS_REMOTE_DIR)", () => {
  const scripts = ScriptSandbox.forSuite();

  for (const [version, configuration, directory] of [
    ["7.4.0", "SCRIPTS_REMOTE_DIR=/var/tmp/one", "/var/tmp/one"],
    ["7.4.0", '#  SCRIPTS_REMOTE_DIR=/a\nSCRIPTS_REMOTE_DIR = "/srv/drivers/" # b', "/srv/drivers"],
    ["7.0.2", "PORT = 2633", "/var/tmp/one"],
    ["7.6.0", "PORT = 2633", "/one-remotes"],
    ["7.10.0", "PORT = 2633", "/one-remotes"],
  ] as const) {
    it(`ends in ${directory} for ${version} with ${JSON.stringify(configuration)}`, async () => {
      const { stdout, stderr } = await scripts.script(
        `. $LIBRARY/load configuration/remotes
        mkdir -p $PRISTINE/remotes && echo ${version} >$PRISTINE/remotes/VERSION
        find_scripts_remote_dir <(cat)`,
        configuration,
      );
      expect(stderr).to.equal("");
      expect(stdout.slice(-directory.length - 1)).to.equal(`${directory}\n`);
    });
  }
});
