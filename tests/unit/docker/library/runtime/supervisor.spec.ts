import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

const prefix = "Sat Dec 26 06:16:09 2026 [Z0]";
const logFailure = (reason: string) =>
  `echo "${prefix}[DrM][E]: Unable to start driver 'monitord': ${reason}" >&2`;
const shutDown = "echo Could not start the Information Manager >&2; exit 255";
const timeOut = `${logFailure("Driver initialization time out")}; ${shutDown}`;

describe("The supervisor of oned", () => {
  const scripts = ScriptSandbox.forSuite("stdbuf");

  const supervise = (oned: string) =>
    scripts.script(
      `. $LIBRARY/load runtime/supervisor
      kill_hung_oned() { :; }
      supervise_oned bash -c "$ONED"`,
      "",
      { ONED: oned },
    );

  it("reports a driver timeout as temporary, after oned's whole log", async () => {
    const { code, stderr } = await supervise(timeOut);
    expect(code).to.equal(75);
    expect(stderr).to.match(/Manager\noned: a driver didn't start in time \('monitord'\)/);
  });

  it("reports why the database has ended oned", async () => {
    const line = "oned: the database has failed, and oned ends: error 13: database or disk is full";
    const { code, stderr } = await supervise(`echo "${line}" >&2; kill -KILL $$`);
    expect(code).to.equal(137);
    expect(stderr).to.match(/its database failed \(error 13: database or disk is full\)\. .*\n$/);
  });

  it("reports a driver timeout as temporary if oned then hangs and is killed", async () => {
    const hang = `${logFailure("Driver initialization time out")}; kill -KILL $$`;
    expect((await supervise(hang)).code).to.equal(75);
  });

  it("reports a driver timeout as temporary while the first replica creates the zone", async () => {
    const { code, stderr } = await scripts.script(
      `sed -i 's|supervise_oned [^ ]* -f|supervise_oned bash -c "$ONED"|' $LIBRARY/raft/solo.sh
      . $LIBRARY/load raft/solo
      : >/etc/one/oned.conf
      kill_hung_oned() { :; }
      port_open() { false; }
      run_with_solo_oned true`,
      "",
      { ONED: timeOut },
    );
    expect(code, stderr).to.equal(75);
  });

  it("names a driver that is broken", async () => {
    const reason = "Driver initialization failed, expected INIT SUCCESS message";
    const { code, stderr } = await supervise(`${logFailure(reason)}; ${shutDown}`);
    expect(code).to.equal(255);
    expect(stderr).to.include(`oned: failed to start driver 'monitord': ${reason}.`);
  });

  it("ignores a driver timeout that a user's text imitates", async () => {
    const line = `${prefix}[ReM][D]: one.vm.rename ${prefix}[DrM][E]: Unable to start driver 'a': Driver initialization time out`;
    const { code, stderr } = await supervise(`echo "${line}" >&2; exit 3`);
    expect([code, stderr]).to.deep.equal([3, `${line}\n`]);
  });

  it("passes SIGTERM on, and waits until oned has shut down", async () => {
    const oned = `trap 'sleep 0.1; echo stopped >&2; exit 0' TERM
      sleep 0.2; kill -TERM $PPID; while sleep 0.05; do :; done`;
    const { code, stderr } = await supervise(oned);
    expect([code, stderr]).to.deep.equal([0, "stopped\n"]);
  });

  // A stopping replica kills its oned just before the kubelet sends SIGTERM. Only some rounds hit that moment.
  it("exits if SIGTERM arrives as oned dies, while the gate still runs", async () => {
    const { code, stdout, stderr } = await scripts.script(
      `. $LIBRARY/load runtime/supervisor
      kill_hung_oned() { :; }
      mkfifo $TMPDIR/started
      set -m
      for ((round = 0; round < 30; round++)); do
        {
          { sleep 20; echo "round $round hangs"; } &
          supervise_oned bash -c 'echo $$ >$TMPDIR/started; exec sleep 60'
        } &
        supervisor=$!
        read -r oned <$TMPDIR/started
        pause 0.05
        kill -KILL $oned
        pause 0.000$((round % 10))
        kill -TERM $supervisor || true
        wait $supervisor || true
        kill -KILL -- -$supervisor
      done`,
    );
    expect([code, stdout], stderr).to.deep.equal([0, ""]);
  });
});
