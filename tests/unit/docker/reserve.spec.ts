import { expect } from "chai";
import { Library } from "../../support/library";

/** A volume that is full as long as its probe leads to /dev/full. The reserve is all that can go. */
const volume = `
  . $LIBRARY/load storage/reserve
  probe=$HOME/.opennebula-kubernetes/raft-probe
  mkdir -p "\${probe%/*}"
  fill() { ln -sf /dev/full "$probe"; }
  rm() { if [[ $* == "-f $HOME/reserve" ]]; then command rm -f "$HOME/reserve" "$probe"; elif [[ ! -L $probe ]]; then command rm "$@"; fi; }
  df() { printf 'Avail\\n %sM\\n' "$room"; }
  state() { if [[ -e $HOME/reserve ]]; then stat -c %s "$HOME/reserve"; else echo none; fi; }
`;

describe("The reserve on the data volume", () => {
  const scripts = Library.forChapter();

  it("is made where there is much more room, and used when the volume is full", async () => {
    const { stdout, stderr } = await scripts.script(`${volume}
      room=639 && keep_reserve "$HOME" && state
      room=640 && keep_reserve "$HOME" && state
      fill && keep_reserve "$HOME" && state
      room=64 && keep_reserve "$HOME" && state
      room=64000 && fill && keep_reserve "$HOME" && state`);
    expect(stdout.trim().split("\n")).to.deep.equal(["none", "67108864", "none", "none", "none"]);
    expect(stderr).to.match(/^oned: the data volume is full: .*Delete images, or raise stor.*\n$/);
  });

  it("lets OpenNebula start on a full volume", async () => {
    const { code, stderr } = await scripts.script(`${volume}
      : >"$HOME/reserve" && fill
      wait_for_room "$HOME"`);
    expect([code, stderr]).to.match(/^0,oned: the data volume is full: OpenNebula now uses/);
  });

  it("once used, lets the start tell the reason, and wait for room from then on", async () => {
    const { code, stdout, stderr } = await scripts.script(`${volume}
      fill
      (wait_for_room "$HOME") || echo $?
      (sleep 0.5 && command rm "$probe") &
      wait_for_room "$HOME" && echo started
      fill
      (wait_for_room "$HOME") || echo $?`);
    expect([code, stdout]).to.deep.equal([0, "75\nstarted\n75\n"]);
    expect(stderr).to.match(
      /^(oned: the data volume is full, so OpenNebula can't start: .*\n){2}$/,
    );
  });

  it("has no part in other faults of the volume", async () => {
    const { code, stdout } = await scripts.script(`${volume}
      : >"$HOME/reserve" && mkdir "$probe"
      wait_for_room "$HOME" && state && write_error "$HOME"`);
    expect([code, stdout]).to.match(/^0,0\n.*Is a directory/);
  });
});
