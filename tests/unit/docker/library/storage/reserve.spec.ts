import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

/** Simulates a volume that is full while its probe file links to /dev/full. Only deleting the reserve frees space. */
const prelude = `
  . $LIBRARY/load storage/reserve
  probe=$HOME/.opennebula-kubernetes/raft-probe
  mkdir -p "\${probe%/*}"
  fill() { ln -sf /dev/full "$probe"; }
  rm() { if [[ $* == "-f $HOME/reserve" ]]; then command rm -f "$HOME/reserve" "$probe"; elif [[ ! -L $probe ]]; then command rm "$@"; fi; }
  df() { printf 'Avail\\n %sM\\n' "$room"; }
  state() { if [[ -e $HOME/reserve ]]; then stat -c %s "$HOME/reserve"; else echo none; fi; }
`;

describe("The space reserve on the data volume", () => {
  const scripts = ScriptSandbox.forSuite();

  it("is created if there is ample free space, and released when the volume is full", async () => {
    const { stdout, stderr } = await scripts.script(`${prelude}
      room=639 && maintain_reserve "$HOME" && state
      room=640 && maintain_reserve "$HOME" && state
      fill && maintain_reserve "$HOME" && state
      room=64 && maintain_reserve "$HOME" && state
      room=64000 && fill && maintain_reserve "$HOME" && state`);
    expect(stdout.trim().split("\n")).to.deep.equal(["none", "67108864", "none", "none", "none"]);
    expect(stderr).to.match(
      /^oned: the data volume is full: .*Delete images, or increase stor.*\n$/,
    );
  });

  it("is released before the last megabytes are used", async () => {
    const { stdout } = await scripts.script(`${prelude}
      : >"$HOME/reserve"
      for room in 8 7; do maintain_reserve "$HOME" && state; done`);
    expect(stdout).to.equal("0\nnone\n");
  });

  it("lets OpenNebula start on a full volume", async () => {
    const { code, stderr } = await scripts.script(`${prelude}
      : >"$HOME/reserve" && fill
      wait_for_free_space "$HOME"`);
    expect([code, stderr]).to.match(/^0,oned: the data volume is full: OpenNebula is now using/);
  });

  it("once released, makes startup fail once with the cause and then wait for free space", async () => {
    const { code, stdout, stderr } = await scripts.script(`${prelude}
      fill
      (wait_for_free_space "$HOME") || echo $?
      (sleep 0.5 && command rm "$probe") &
      wait_for_free_space "$HOME" && echo started
      fill
      (wait_for_free_space "$HOME") || echo $?`);
    expect([code, stdout]).to.deep.equal([0, "75\nstarted\n75\n"]);
    expect(stderr).to.match(
      /^(oned: the data volume is full, so OpenNebula can't start\. .*\n){2}$/,
    );
  });

  it("isn't released for other volume errors", async () => {
    const { code, stdout } = await scripts.script(`${prelude}
      : >"$HOME/reserve" && mkdir "$probe"
      wait_for_free_space "$HOME" && state && get_write_error "$HOME"`);
    expect([code, stdout]).to.match(/^0,0\n.*Is a directory/);
  });
});
