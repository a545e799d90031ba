import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

/** A front-end's SQLite database, and a data volume that has used this database before. */
const prelude = `
  export VOLUME_LOCK=1 OPENNEBULA_POD=one-0
  kept=$HOME/.opennebula-kubernetes
  mkdir -p $kept $HOME/{.one,backups} /run/lock/one /etc/opennebula/credentials /usr/lib/one/ruby/onedb/shared
  printf a-password >/etc/opennebula/credentials/oneadmin-password
  printf "LATEST_%sDB_VERSION = '7.4.0'\\n" "" LOCAL_ >/usr/lib/one/ruby/onedb/database_schema.rb
  touch /usr/lib/one/ruby/onedb/shared/1_to_2.rb
  hash=$(printf a-password | sha256sum | cut -d ' ' -f 1)
  query() { sqlite3 $HOME/one.db "$1"; }
  query "CREATE TABLE db_versioning (oid, version, timestamp); CREATE TABLE local_db_versioning (oid, version);
    INSERT INTO db_versioning VALUES (0, '7.4.0', 1600000000); INSERT INTO local_db_versioning VALUES (0, '7.4.0');
    CREATE TABLE user_pool (oid INTEGER PRIMARY KEY, body); INSERT INTO user_pool VALUES (0, '<PASSWORD>$hash</PASSWORD>'), (1, '');
    CREATE TABLE pool_control (tablename PRIMARY KEY, last_oid INTEGER); INSERT INTO pool_control VALUES ('user_pool', 1), ('vm_pool', 7), ('image_pool', 3);
    CREATE TABLE cluster_pool (oid INTEGER PRIMARY KEY, body); INSERT INTO cluster_pool VALUES (0, '<CLUSTER><TEMPLATE></TEMPLATE></CLUSTER>');
    CREATE TABLE history (vid, seq, stime, etime); INSERT INTO history VALUES (1, 0, 1700000000, 1700000500), (2, 0, 1700000400, 0)"
  echo key >$HOME/.one/one_key; echo serveradmin:x >$HOME/.one/sunstone_auth
  echo SQLite >$kept/database
  onedb() { echo "onedb $1"; return \${answer:-2}; }
  export -f onedb
  role() { TMPDIR=$(mktemp -d) bash $LIBRARY/roles/database 2>&1 || true; }
  numbers_now() { query "SELECT last_oid FROM pool_control WHERE tablename IN ('image_pool', 'vm_pool') ORDER BY tablename; SELECT body FROM cluster_pool"; }
`;

describe("The database check at startup", () => {
  const scripts = ScriptSandbox.forSuite("ruby", "sqlite3", "rsync");

  async function run(script: string): Promise<string> {
    const { stdout, stderr } = await scripts.script(`${prelude}${script}`);
    return `${stdout}${stderr}`.trim();
  }

  const recordIds =
    "(. $LIBRARY/load database/outdated; record_last_ids || record_last_ids); cat $kept/given\n";

  it("treats a database that was rolled back as restored, once", async () => {
    const output = await run(`${recordIds}
      query "UPDATE pool_control SET last_oid = 4 WHERE tablename = 'vm_pool'"
      role; role; numbers_now`);
    expect(output).to.match(
      /^image_pool 3\nvm_pool 7\n.*: the database is older than this volume, which records newer objects: treating the database as restored\n10003\n10007\n/,
    );
    expect(output).to.match(
      /<TEMPLATE><RESTORED_BACKUP><!\[CDATA\[1700000500\]\]><\/RESTORED_BACKUP><\/TEMPLATE>/,
    );
  });

  it("ends Sunstone's logins after a rollback, and keeps other documents", async () => {
    const output = await run(`${recordIds}
      query "UPDATE pool_control SET last_oid = 1; CREATE TABLE document_pool (type); INSERT INTO document_pool VALUES (100), (9869)"
      role; query "SELECT GROUP_CONCAT(type) FROM document_pool"`);
    expect(output).to.match(/\n100$/);
  });

  it("doesn't reuse IDs after a rollback to before the first VM", async () => {
    const output = await run(`${recordIds}
      query "DELETE FROM pool_control WHERE tablename <> 'user_pool'; DELETE FROM history"
      role; numbers_now`);
    expect(output).to.contain("\n10003\n10007\n").and.to.contain("CDATA[1600000000]");
  });

  /** Rolls the database back under a running oned, whose statements SQLite executes directly here. */
  const live = `
    . $LIBRARY/load database/outdated
    ruby() { [[ $* == *through_oned.rb ]] && query "$(cat)"; }
    record_last_ids || record_last_ids
    query "UPDATE pool_control SET last_oid = 4 WHERE tablename = 'vm_pool'"`;

  it("doesn't reuse IDs after a rollback while oned is running", async () => {
    const output = await run(`${live}
      record_last_ids; record_last_ids; cat $kept/given; record_last_ids || record_last_ids; cat $kept/given; numbers_now`);
    expect(output).to.match(
      /^image_pool 3\nvm_pool 7\nimage_pool 10003\nvm_pool 10007\n10003\n10007\n.*<RESTORED_BACKUP>/,
    );
  });

  it("leaves the correction of a rolled-back database to the leader", async () => {
    const output = await run(`${live}
      touch /run/one/members
      record_last_ids; record_last_ids; cat $kept/given; numbers_now
      touch /run/one/leader; record_last_ids || record_last_ids; numbers_now`);
    expect(output).to.match(/^image_pool 3\nvm_pool 7\n3\n4\n[^\n]*\n10003\n10007\n/);
  });

  it("restarts each oned after a rollback with several replicas, and has the next leader correct the database first", async () => {
    const output = await run(`${live}
      load raft/running
      mkdir -p $RAFT_RUN; touch /run/one/members
      query "CREATE TABLE logdb (applied)"
      record_last_ids; cat $RESTART_REQUEST 2>/dev/null || record_last_ids; cat $RESTART_REQUEST; rm $RESTART_REQUEST
      get_raft_status() { echo "$(cat /run/one/state) 5 9 9"; }
      echo 2 >/run/one/state
      detect_outdated_replica; sleep 1.5; ls $OUTDATED_MARKER; numbers_now
      echo 3 >/run/one/state
      for ((i = 0; i < 100; i++)); do [[ -e $OUTDATED_MARKER ]] || break; sleep 0.1; done
      numbers_now; ls $OUTDATED_MARKER $RESTART_REQUEST 2>&1 || true`);
    expect(output).to.match(/^older\n\S+older\n3\n4\n[^\n]*\n10003\n10007\n.*<RESTORED_BACKUP>/);
    expect(output).to.match(/newer objects: restarting oned/);
  });

  it("doesn't mistake the ID of a failed allocation for a rollback", async () => {
    const output = await run(`
      . $LIBRARY/load database/outdated
      last() { query "UPDATE pool_control SET last_oid = $1 WHERE tablename = 'vm_pool'"; }
      record_last_ids || record_last_ids; last 8; record_last_ids; last 7; record_last_ids; record_last_ids; cat $kept/given`);
    expect(output).to.equal("image_pool 3\nvm_pool 7");
  });

  it("keeps the recorded IDs on a full volume", async () => {
    const output = await run(`
      . $LIBRARY/load database/outdated
      record_last_ids || record_last_ids
      ln -s /dev/full $kept/given.new
      query "UPDATE pool_control SET last_oid = 8 WHERE tablename = 'vm_pool'"
      record_last_ids || record_last_ids || true
      head -c 40 $kept/given`);
    expect(output).to.match(/^(cat: .*\n)*image_pool 3\nvm_pool 7(\ncat: .*)*$/);
  });

  it("rolls back an interrupted restore that is no longer requested", async () => {
    const output = await run(`
      (PLACE=$HOME; . $LIBRARY/load backup/restored-files
        mkdir -p $SET $HOME/.ssh; touch -d '1 hour ago' $kept/database
        save_previous_data; echo second >$RESTORING_MARKER
        echo backup >$HOME/.one/one_key; echo backup >$HOME/one.db) 2>/dev/null
      role; cat $HOME/.one/one_key; ls $kept; numbers_now`);
    expect(output).to.equal(
      "oned: rolling back an interrupted restore that is no longer requested\nkey\ndatabase\n3\n7\n<CLUSTER><TEMPLATE></TEMPLATE></CLUSTER>",
    );
  });

  it("keeps a database that has been used since an interrupted restore", async () => {
    const output = await run(`
      (PLACE=$HOME; . $LIBRARY/load backup/restored-files
        mkdir -p $SET $HOME/.ssh; save_previous_data; echo second >$RESTORING_MARKER; touch -d '1 hour ago' $RESTORING_MARKER) 2>/dev/null
      query "UPDATE pool_control SET last_oid = 9 WHERE tablename = 'vm_pool'"
      role; ls $kept; numbers_now`);
    expect(output).to.equal("database\n3\n9\n<CLUSTER><TEMPLATE></TEMPLATE></CLUSTER>");
  });

  it("leaves a database with newer objects unchanged", async () => {
    const output = await run(`${recordIds}
      query "UPDATE pool_control SET last_oid = 8 WHERE tablename = 'vm_pool'"
      role; numbers_now`);
    expect(output).to.equal(
      "image_pool 3\nvm_pool 7\n3\n8\n<CLUSTER><TEMPLATE></TEMPLATE></CLUSTER>",
    );
  });

  it("doesn't start a new cloud if the database is missing, and keeps the service credentials", async () => {
    const output = await run("rm $HOME/one.db; answer=1 role; ls $HOME/.one");
    expect(output).to.match(
      /database SQLite is empty, but this front-end previously had users in it\. .*\none_key\nsunstone_auth$/,
    );
  });

  it("doesn't start a new cloud if the database is lost before the second start", async () => {
    const output = await run(`rm $kept/database; ${recordIds} rm $HOME/one.db; answer=1 role`);
    expect(output).to.contain(
      "database SQLite is empty, but this front-end previously had users in it. ",
    );
  });

  it("suggests the pre-upgrade copy after an image rollback", async () => {
    const output = await run(
      `query "UPDATE db_versioning SET version = '7.6.0'"; touch $HOME/backups/before-upgrade-7.4.0-to-7.6.0.db; answer=3 role`,
    );
    expect(output).to.match(
      /since the upgrade: kubectl exec one-0 -c sshd -- cp \S+to-7\.6\.0\.db \S+one\.db$/,
    );
  });

  it("doesn't treat the database as empty if onedb fails", async () => {
    const output = await run(
      `query "UPDATE db_versioning SET version = '7.2.0'"; answer=1 role; ls $HOME/.one`,
    );
    expect(output).to.match(/failed to query the database version .*\none_key\nsunstone_auth$/);
  });

  // A new front-end that reuses the settings, and so the database server, of another front-end.
  it("doesn't upgrade another front-end's database", async () => {
    const output = await run(
      `query "UPDATE db_versioning SET version = '7.2.0'"; rm $HOME/.one/*; role; ls $HOME/backups`,
    );
    expect(output).to.match(
      /^\S+ the database has users, but its encryption key \S+one_key is missing[^\n]*$/,
    );
  });
});
