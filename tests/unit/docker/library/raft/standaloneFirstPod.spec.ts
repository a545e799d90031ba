import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

/**
 * Three pods, each with its own home directory. The ConfigMap and the volumes of the last two pods are in epoch 12ab.
 */
const prelude = `
  export OPENNEBULA_POD=one-1 OPENNEBULA_REPLICAS=3 OPENNEBULA_HEADLESS=one-headless
  for each in 0 1 2; do mkdir -p /tmp/pod$each/.opennebula-kubernetes; done
  export HOME=/tmp/pod1
  . $LIBRARY/load raft/standalone
  mkdir -p $RAFT_RUN
  echo 'joined 12ab' | tee $MARKER >/tmp/pod2/.opennebula-kubernetes/raft
  echo machines >/tmp/pod0/one.db
  first() { echo "$1" >/tmp/pod0/.opennebula-kubernetes/raft; }
  silent=
  run_in_replica() { [[ -z $silent || $1 != 0 ]] && (cd /tmp/pod$1 && bash -c "$2"); }
  find_leader() { [[ -n \${leads:-} ]]; }
  asks() { checked_epoch=; if is_behind 12ab; then echo stands by; else echo goes on; fi; }
`;

describe("A replica after the first pod has run standalone", () => {
  const scripts = ScriptSandbox.forSuite();

  for (const [title, script, expected] of [
    ["stands by while the first pod has a database but no marker file", "asks", "stands by"],
    ["stands by while the first pod creates a new zone", "first 'seed 34cd'; asks", "stands by"],
    ["stands by while the first pod restarts", "asks; silent=yes; asks", "stands by\nstands by"],
    [
      "stands by if the first pod never responded but was allowed to run standalone",
      "silent=yes; echo 12ab >$MAY_BE_BEHIND; asks",
      "stands by",
    ],
    ["starts if the first pod is in the same zone", "first 'joined 12ab'; asks", "goes on"],
    ["starts if the first pod is unreachable", "silent=yes; asks", "goes on"],
    ["starts if the first pod has a new volume", "rm /tmp/pod0/one.db; asks", "goes on"],
    [
      "stands by if the first pod has lost its volume since running standalone",
      "echo 12ab >$MARKER-handed; rm /tmp/pod0/one.db; asks",
      "stands by",
    ],
    ["starts if there is a leader", "leads=yes; asks", "goes on"],
    [
      "stops standing by when the first pod has rejoined the zone",
      "asks; first 'joined 12ab'; asks; silent=yes; asks",
      "stands by\ngoes on\ngoes on",
    ],
  ] as const) {
    it(title, async () => {
      const { stdout, stderr } = await scripts.script(`${prelude}${script}`);
      expect(stdout.trim(), stderr).to.equal(expected);
    });
  }

  it("must be marked as outdated before the first pod creates a zone", async () => {
    const { stdout, stderr } = await scripts.script(`${prelude}
      waits() { if are_peers_behind 12ab; then echo makes a zone; else echo waits; fi; }
      OPENNEBULA_POD=one-0
      waits
      for each in 1 2; do echo 12ab >/tmp/pod$each/.opennebula-kubernetes/raft-behind; done
      waits`);
    expect(stdout, stderr).to.equal("waits\nmakes a zone\n");
  });
});

describe("The first pod creating the next zone", () => {
  const scripts = ScriptSandbox.forSuite();

  it("resumes after a crash that happened before the ConfigMap recorded the zone", async () => {
    const { stdout, stderr } = await scripts.script(`
      export OPENNEBULA_POD=one-0 OPENNEBULA_REPLICAS=3 OPENNEBULA_HEADLESS=one-headless HOME=/tmp/pod0
      for each in 0 1 2; do mkdir -p /tmp/pod$each/.opennebula-kubernetes; done
      echo machines >$HOME/one.db
      sed '/^trap /,$d' $LIBRARY/raft/join-zone >/tmp/functions
      . /tmp/functions
      mkdir -p $RAFT_RUN
      echo 12ab | tee $RAFT_RUN/epoch /tmp/pod1/.opennebula-kubernetes/raft-behind >/tmp/pod2/.opennebula-kubernetes/raft-behind
      run_in_replica() { (cd /tmp/pod$1 && bash -c "$2"); }
      find_leader() { false; }
      create_zone() { write_marker seed 34cd; exit; }
      record_epoch() { echo "the zone $1 takes the place of $2"; }
      (try_join)
      try_join || true`);
    expect(stdout, stderr).to.equal("the zone 34cd takes the place of 12ab\n");
  });
});

describe("The first pod with a volume restored from a snapshot", () => {
  const scripts = ScriptSandbox.forSuite("sqlite3");

  /** Runs the script in a deployment where the other two pods have seen VM IDs up to 40. */
  async function run(script: string): Promise<string> {
    const { stdout, stderr } = await scripts.script(`
      export OPENNEBULA_POD=one-0 OPENNEBULA_REPLICAS=3 OPENNEBULA_HEADLESS=one-headless HOME=/tmp/pod0
      for each in 0 1 2; do
        mkdir -p /tmp/pod$each/{.one,.opennebula-kubernetes}
        echo key >/tmp/pod$each/.one/one_key; echo vm_pool 40 >/tmp/pod$each/.opennebula-kubernetes/given
      done
      sqlite3 $HOME/one.db "CREATE TABLE pool_control (tablename, last_oid); INSERT INTO pool_control VALUES ('vm_pool', 7)"
      . $LIBRARY/load raft/standalone
      run_in_replica() { (cd /tmp/pod$1 && bash -c "$2"); }
      ${script}
      reject_outdated_seed && echo makes a zone`);
    return `${stdout}${stderr}`.trim();
  }

  it("doesn't make the other replicas copy its older database", async () => {
    expect(await run("")).to.match(/^\S+ one-1 has a newer database than this pod, whose volume/);
  });

  for (const [title, script] of [
    [
      "creates the zone once its database has caught up",
      `sqlite3 $HOME/one.db "UPDATE pool_control SET last_oid = 40"`,
    ],
    [
      "creates the zone if the other databases belong to another cloud",
      "echo other >$HOME/.one/one_key",
    ],
  ] as const) {
    it(title, async () => {
      expect(await run(script)).to.equal("makes a zone");
    });
  }
});

describe("The first pod with a lost volume", () => {
  const scripts = ScriptSandbox.forSuite();

  for (const [title, script, expected] of [
    ["continues with the database of the other replicas", "", "goes on with 12ab"],
    [
      "rejects databases that predate the scale-down to one replica",
      "echo 12ab >/tmp/pod2/.opennebula-kubernetes/raft-handed",
      "has no database, and the databases of the other pods predate the scale-down of `replicas` to 1. Restore a backup",
    ],
    [
      "may restore a backup over databases that predate the scale-down",
      "echo 12ab >/tmp/pod2/.opennebula-kubernetes/raft-handed; is_restore_requested() { true; }",
      "goes on with 12ab",
    ],
  ] as const) {
    it(title, async () => {
      const { stdout, stderr } = await scripts.script(`
        export OPENNEBULA_POD=one-0 OPENNEBULA_REPLICAS=3 OPENNEBULA_HEADLESS=one-headless HOME=/tmp/pod0 PLACE=/tmp/pod0
        for each in 0 1 2; do mkdir -p /tmp/pod$each/.opennebula-kubernetes; done
        . $LIBRARY/load raft/new-zone
        echo 'joined 12ab' | tee /tmp/pod1/.opennebula-kubernetes/raft >/tmp/pod2/.opennebula-kubernetes/raft
        run_in_replica() { (cd /tmp/pod$1 && bash -c "$2"); }
        record_epoch() { echo "goes on with $1"; }
        ${script}
        (initialize_epoch) || true`);
      expect(stdout + stderr).to.contain(expected);
    });
  }
});

describe("A pod that was one of several replicas", () => {
  const scripts = ScriptSandbox.forSuite("sqlite3");

  it("runs standalone only with a marker file of the same zone that is less than a day old", async () => {
    const { stdout } = await scripts.script(`
      kept=$HOME/.opennebula-kubernetes note=$kept/raft-complete
      mkdir $kept
      starts() {
        echo 'joined 12ab' >$kept/raft
        if bash $LIBRARY/raft/leave-zone 2>/dev/null; then echo alone; else echo refused; fi
      }
      sqlite3 $HOME/one.db "CREATE TABLE logdb (log_index INTEGER, timestamp INTEGER, applied TEXT, sqlcmd TEXT)"
      starts
      echo 34cd >$note; starts
      echo 12ab >$note; touch -d '2 days ago' $note; starts
      touch $note; starts
      starts`);
    expect(stdout).to.equal("refused\nrefused\nrefused\nalone\nrefused\n");
  });

  it("removes the marker file when it rejoins the other replicas", async () => {
    const { stdout } = await scripts.script(`
      export OPENNEBULA_POD=one-0 OPENNEBULA_REPLICAS=3 OPENNEBULA_HEADLESS=one-headless
      note=$HOME/.opennebula-kubernetes/raft-complete
      mkdir $HOME/.opennebula-kubernetes
      echo 12ab >$note
      bash $LIBRARY/raft/join-zone 2>/dev/null &
      while [[ -e $note ]]; do sleep 0.1; done
      kill $!`);
    expect(stdout).to.equal("");
  });
});
