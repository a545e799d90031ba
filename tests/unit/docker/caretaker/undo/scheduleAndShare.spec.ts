import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("The database copies for undo", () => {
  const scripts = ScriptSandbox.forSuite("ruby");

  it("are taken periodically while sshd runs, and a repeated failure is logged once", async () => {
    const { stdout, stderr } = await scripts.script(
      `chmod +x /usr/local/bin/entrypoint
      nc() { :; }
      export -f nc
      echo 'echo "$*" >>/run/one/calls; echo "failed: the disk is full" >&2; exit 1' >$LIBRARY/roles/undo
      ROLE=sshd bash $LIBRARY/undo/schedule &
      for ((try = 0; try < 400; try++)); do [[ $(cat /run/one/calls 2>/dev/null) != *copy*copy* ]] || break; sleep 0.05; done
      kill $! && wait $! || true
      head -n 2 /run/one/calls`,
      "",
      { OPENNEBULA_UNDO_SECONDS: "1" },
    );
    expect(stdout, stderr).to.equal("copy\ncopy\n");
    expect(
      stderr.match(/sshd: the history of deleted objects can't be recorded: .*full/g),
    ).to.have.length(1);
  });

  it("are fetched from another replica onto a new volume, together with its call records", async () => {
    const { stdout, stderr } = await scripts.script(
      `printf 'OPENNEBULA_REPLICAS=3\nOPENNEBULA_HEADLESS=pods\nOPENNEBULA_POD=one-0\n' >/run/one/members
      mkdir -p /etc/opennebula/hostkey memory && echo key >/etc/opennebula/hostkey/ssh_host_key.pub
      touch memory/newest.gz memory/of-0
      # The second pod is unreachable, and the third responds.
      ssh() {
        [[ $* == *@one-2.pods* ]] || return 255
        if [[ $* == *tar* ]]; then tar -C memory -c --exclude='of-*' .; else echo 'notes of one-2'; fi
      }
      export -f ssh
      bash $LIBRARY/undo/share memory
      bash $LIBRARY/undo/share notes
      cd $HOME/undo && ls && cat of-2`,
    );
    expect(stdout, stderr).to.equal("newest.gz\nof-2\nnotes of one-2\n");
  });
});
