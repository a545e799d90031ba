import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

/** Three pods with new volumes, while the ConfigMap has epoch 12ab. `joins N` runs one join attempt of pod N. */
const prelude = `
  export OPENNEBULA_REPLICAS=3 OPENNEBULA_HEADLESS=one-headless
  for each in 0 1 2; do mkdir -p /tmp/pod$each/.opennebula-kubernetes; done
  sed '/^trap /,$d' $LIBRARY/raft/join-zone >/tmp/functions
  joins() (
    export OPENNEBULA_POD=one-$1 HOME=/tmp/pod$1 ROLE=one-$1
    . /tmp/functions
    mkdir -p $RAFT_RUN
    echo 12ab >$RAFT_RUN/epoch
    is_restore_requested() { [[ -n \${restore:-} ]]; }
    find_leader() { false; }
    run_in_replica() { if [[ $2 == *standby* ]]; then [[ " $waiting " == *" $1 "* ]]; else (cd /tmp/pod$1 && bash -c "$2"); fi; }
    create_zone() { say "makes a zone in the place of $1"; }
    try_join || true
    [[ ! -e $STANDBY ]] || say "counts as ready"
  )
`;

describe("Replicas that have all lost their volumes", () => {
  const scripts = ScriptSandbox.forSuite("sqlite3");

  async function run(script: string): Promise<string> {
    const { stdout, stderr } = await scripts.script(`${prelude}${script}`);
    return `${stdout}${stderr}`.replace(/^.*waiting for a leader.*\n/gm, "").trim();
  }

  it("report the loss", async () => {
    expect(await run("joins 1; joins 0")).to.match(
      /^one-0: the volumes of all pods are new, .* Restore a backup/,
    );
  });

  it("don't continue with databases that predate the scale-down to one replica", async () => {
    const output = await run(`
      for each in 1 2; do echo joined 12ab >/tmp/pod$each/.opennebula-kubernetes/raft; done
      echo 12ab >/tmp/pod2/.opennebula-kubernetes/raft-handed; joins 0`);
    expect(output).to.match(
      /^one-0: the first pod has no database, and the databases of the other pods predate the scale-down of `replicas` to 1/,
    );
  });

  it("restore a backup: the other pods report ready so that the first pod is replaced and runs the restore", async () => {
    expect(await run("restore=yes; joins 1; rm /run/one/raft/standby; waiting='1 2'; joins 0")).to
      .equal(`one-1: counts as ready
one-0: updating the database of all replicas
one-0: makes a zone in the place of 12ab`);
  });

  // Otherwise a killed pod would continue with a partial copy, or the ConfigMap would record a zone that no volume has.
  it("change no database if the marker file can't be written to a full volume", async () => {
    const output = await run(`
      export OPENNEBULA_POD=one-0 HOME=/tmp/pod0 ROLE=one-0
      . /tmp/functions
      is_restore_requested() { false; }
      has_database() { true; }
      reject_foreign_database() { :; }
      archive_database() { :; }
      load_copy() { echo "replaces the database"; }
      run_with_solo_oned() { :; }
      /usr/local/bin/entrypoint() { :; }
      record_epoch() { echo "names the zone"; }
      echo joined 12ab >$MARKER
      mkdir -p $MARKER.new $INCOMING_DIR $RAFT_RUN
      install_copy 12ab || true
      (create_zone 12ab || true) || true`);
    expect(output).not.to.match(/replaces|names the zone/);
    expect(output).to.match(/failed to write \S+raft, for the reason above\./);
  });

  it("don't restore while a replica may still be running", async () => {
    expect(await run("restore=yes; waiting=1; joins 0")).to.equal(
      "one-0: waiting until enough pods are on standby for the new database",
    );
  });
});
