import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("A Job's SSH login to the front-end", () => {
  const scripts = ScriptSandbox.forSuite();

  it("succeeds during key rotation while only the front-end has the next keys", async () => {
    const { stdout, stderr, code } = await scripts.script(
      `
      mkdir -p ~/bin /etc/opennebula/{credentials,hostkey}
      cat >~/bin/ssh <<'END'
      known=no
      while (($#)); do
        [[ $1 != -i || $(<"$2") != second ]] || identity=known
        [[ $1 != UserKnownHostsFile=* ]] || ! grep -qx 'front-end other host' "\${1#*=}" || known=yes
        shift
      done
      [[ \${identity:-} == known && $known == yes ]]
END
      chmod +x ~/bin/ssh; sed -i '1s/^ */#!\\/bin\\/bash\\n/' ~/bin/ssh; PATH=~/bin:$PATH
      cd /etc/opennebula
      printf first >credentials/ssh-private-key; printf 'a host' >hostkey/ssh_host_key.pub
      . $LIBRARY/load runtime/front-end
      OPENNEBULA_FRONT_END=one-0
      (write_identity; run_in_front_end true) || echo refused
      printf second >credentials/next-ssh-private-key-0; echo 'other host' >credentials/next-host-keys
      wait_for_front_end; echo in`,
      "",
      { OPENNEBULA_WAIT_SECONDS: "0" },
    );
    expect([stdout, code], stderr).to.deep.equal(["refused\nin\n", 0]);
  });
});
