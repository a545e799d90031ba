import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";
import { createRandom } from "../../../../support/util/random";

const seed = Number(process.env["OPENNEBULA_TEST_SEED"] ?? 1);
const rounds = Number(process.env["OPENNEBULA_TEST_ROUNDS"] ?? 3);
/** Approximate number of shell commands in a restore. */
const commandCount = 300;

/** Script that kills a forced restore at each point in PLACES, then either resumes the restore or rolls it back. */
const prelude = `
  export OPENNEBULA_POD=one-0 OPENNEBULA_RESTORE_FORCE=yes OPENNEBULA_RESTORE_SNAPSHOT=latest
  mkdir -p /usr/share/opennebula-kubernetes/remotes /tmp/given
  echo 7.4.0 >/usr/share/opennebula-kubernetes/remotes/VERSION
  sed -i "s,VOLUME=/data,VOLUME=/tmp/data," $LIBRARY/storage/volume.sh
  cat >>$LIBRARY/backup/repository.sh <<'END'
  run_repository_task() { [[ $1 != fetch ]] || { cp -a /tmp/given/. "$2" && echo 0a1b2c3d; }; }
END
  tables() {
    sqlite3 "$1" "CREATE TABLE user_pool (oid INTEGER PRIMARY KEY, name); INSERT INTO user_pool VALUES (0, '$2');
      CREATE TABLE pool_control (tablename PRIMARY KEY, last_oid INTEGER); CREATE TABLE cluster_pool (oid INTEGER PRIMARY KEY, body)"
  }
  home() {
    mkdir -p $1/{.one,.ssh,.opennebula-kubernetes}
    echo $2 | tee $1/.one/one_key $1/.ssh/known_hosts >/dev/null
    echo SQLite >$1/.opennebula-kubernetes/database
  }
  home /tmp/given/home backup; tables /tmp/given/database.sqlite backup
  (cd /tmp/given; find . -type f -exec sha256sum {} + | jq -Rn '{version: "7.4.0", cloud: "a", time: "2026-01-31T12:00:00Z",
    checksums: ([inputs | capture("^(?<value>[0-9a-f]+)  ./(?<key>.*)$")] | from_entries)}' >/tmp/manifest; mv /tmp/manifest manifest.json)
  home /tmp/former live; tables /tmp/former/one.db live; echo first >/tmp/former/.opennebula-kubernetes/restored
  # Runs the restore for a request. With a number, kills the restore and its children before that command.
  restore() {
    (export OPENNEBULA_RESTORE_REQUEST=$1 TMPDIR=/tmp/role ROLE=restore; mkdir -p $TMPDIR
      setsid -w bash -c 'set -T; count=0; trap "((++count != $1)) || kill -KILL 0" DEBUG; . $LIBRARY/roles/restore' - "\${2:-0}") >/tmp/log 2>&1
  }
  # Prints the origin of the front-end's data, which is a single word if the data is consistent.
  found() {
    (cd /tmp/data/home; { cat .one/one_key .ssh/known_hosts; sqlite3 one.db "SELECT name FROM user_pool"; ls .opennebula-kubernetes | grep restoring || true; } | sort -u | paste -sd ' ')
  }
  begin() { rm -rf /tmp/data; mkdir -p /tmp/data; cp -a /tmp/former /tmp/data/home; }
  for place in PLACES; do
    begin; restore second $place || true; restore second || cat /tmp/log; again=$(found)
    begin; restore second $place || true; restore first || cat /tmp/log; former=$(found)
    echo "$place: $again, $former"
  done`;

describe("A restore that is killed at a random point", function () {
  this.timeout(600_000);
  const scripts = ScriptSandbox.forSuite("jq", "sqlite3", "rsync", "setsid");

  it(`resumes at the next start or is rolled back completely (seed ${String(seed)})`, async () => {
    const random = createRandom(seed);
    const killPoints = Array.from(
      { length: rounds },
      () => 1 + Math.floor(random() * commandCount),
    );
    const script = prelude.replace("PLACES", killPoints.join(" "));
    const { stdout, stderr } = await scripts.script(script, "", {}, 590);
    const expected = killPoints.map((killPoint) => `${String(killPoint)}: backup, live`);
    expect(stdout.trim().split("\n"), stderr).to.deep.equal(expected);
  });
});
