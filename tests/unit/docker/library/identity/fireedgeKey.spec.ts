import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("FireEdge's key", () => {
  const scripts = ScriptSandbox.forSuite("ruby", "openssl");

  /** Starts the pod once for each "PASSWORD GENERATION", and returns the key after each start. */
  async function listKeys(setUp: string, ...starts: string[]): Promise<string[]> {
    const { code, stdout, stderr } = await scripts.script(`
      mkdir -p ~/.one /etc/opennebula/credentials
      . $LIBRARY/load identity/fireedge-key
      start() {
        printf %s "$1" >/etc/opennebula/credentials/oneadmin-password
        OPENNEBULA_FIREEDGE_KEY_GENERATION=$2 write_fireedge_key ~
        cat ~/.one/fireedge_key; echo
      }
      ${setUp}
      ${starts.map((start) => `start ${start}`).join("\n")}`);
    expect(code, stderr).to.equal(0);
    return stdout.trim().split("\n");
  }

  it("stays as an earlier release wrote it until its generation changes, and never comes back", async () => {
    const keys = await listKeys("printf OLD >~/.one/fireedge_key", "a 1", "a 2", "b 2", "a 1");
    expect(keys[0]).to.equal("OLD");
    expect(keys[1])
      .to.match(/^[0-9A-F]{32}$/)
      .and.to.equal(keys[2]);
    expect(new Set(keys).size).to.equal(3);
  });

  it("is replaced if a restore has brought back a rotated one", async () => {
    const restore = "start a 2 >/dev/null; printf OLD >~/.one/fireedge_key";
    expect((await listKeys(restore, "a 2"))[0]).to.match(/^[0-9A-F]{32}$/);
  });

  it("is the same in all zones with the same password and generation", async () => {
    const keys = await listKeys(
      "OPENNEBULA_FEDERATION=master",
      "'a&b' 1",
      "c 1",
      "'a&b' 2",
      "'a&b' 1",
    );
    expect(keys[0])
      .to.match(/^[0-9A-F]{32}$/)
      .and.to.equal(keys[3]);
    expect(new Set(keys).size).to.equal(3);
  });
});
