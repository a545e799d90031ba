import { expect } from "chai";
import { Library } from "../../support/library";

/** A front-end whose volume remembers its database, and that database as it is now. */
const setting = `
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

describe("A volume whose database", () => {
  const scripts = Library.forChapter("ruby", "sqlite3");

  async function said(script: string): Promise<string> {
    const { stdout, stderr } = await scripts.script(`${setting}${script}`);
    return `${stdout}${stderr}`.trim();
  }

  const noted = "(. $LIBRARY/load database/age; note_numbers || note_numbers); cat $kept/given\n";

  it("was put back from an older copy has it count as restored, once", async () => {
    const found = await said(`${noted}
      query "UPDATE pool_control SET last_oid = 4 WHERE tablename = 'vm_pool'"
      role; role; numbers_now`);
    expect(found).to.match(
      /^image_pool 3\nvm_pool 7\n.*: the database is older than this volume, which knows of later objects: it counts as restored\n10003\n10007\n/,
    );
    expect(found).to.match(
      /<TEMPLATE><RESTORED_BACKUP><!\[CDATA\[1700000500\]\]><\/RESTORED_BACKUP><\/TEMPLATE>/,
    );
  });

  it("was put back from before its first machine gives no number twice", async () => {
    const found = await said(`${noted}
      query "DELETE FROM pool_control WHERE tablename <> 'user_pool'; DELETE FROM history"
      role; numbers_now`);
    expect(found).to.contain("\n10003\n10007\n").and.to.contain("CDATA[1600000000]");
  });

  /** What a running oned carries out, here by SQLite itself. */
  const live = `
    . $LIBRARY/load database/age
    ruby() { [[ $* == *through_oned.rb ]] && query "$(cat)"; }
    note_numbers || note_numbers
    query "UPDATE pool_control SET last_oid = 4 WHERE tablename = 'vm_pool'"`;

  it("is replaced by an older one while oned runs gives no number twice", async () => {
    const found = await said(`${live}
      note_numbers; note_numbers; cat $kept/given; note_numbers || note_numbers; cat $kept/given; numbers_now`);
    expect(found).to.match(
      /^image_pool 3\nvm_pool 7\nimage_pool 10003\nvm_pool 10007\n10003\n10007\n.*<RESTORED_BACKUP>/,
    );
  });

  it("is replaced so beside one of several pods leaves that to the leader", async () => {
    const found = await said(`${live}
      touch /run/one/members
      note_numbers; note_numbers; cat $kept/given; numbers_now
      touch /run/one/leader; note_numbers || note_numbers; numbers_now`);
    expect(found).to.match(/^image_pool 3\nvm_pool 7\n3\n4\n[^\n]*\n10003\n10007\n/);
  });

  it("is replaced so under several pods has each oned start again, and the next leader corrects it first", async () => {
    const found = await said(`${live}
      load raft/running
      mkdir -p $RAFT_RUN; touch /run/one/members
      query "CREATE TABLE logdb (applied)"
      note_numbers; cat $UNFIT 2>/dev/null || note_numbers; cat $UNFIT; rm $UNFIT
      raft_status() { echo "$(cat /run/one/state) 5 9 9"; }
      echo 2 >/run/one/state
      notice_age; sleep 1.5; ls $OLDER; numbers_now
      echo 3 >/run/one/state
      for ((i = 0; i < 100; i++)); do [[ -e $OLDER ]] || break; sleep 0.1; done
      numbers_now; ls $OLDER $UNFIT 2>&1 || true`);
    expect(found).to.match(/^older\n\S+older\n3\n4\n[^\n]*\n10003\n10007\n.*<RESTORED_BACKUP>/);
    expect(found).to.match(/oned starts again with it/);
  });

  it("takes a number back that it refused has lost none", async () => {
    const found = await said(`
      . $LIBRARY/load database/age
      last() { query "UPDATE pool_control SET last_oid = $1 WHERE tablename = 'vm_pool'"; }
      note_numbers || note_numbers; last 8; note_numbers; last 7; note_numbers; note_numbers; cat $kept/given`);
    expect(found).to.equal("image_pool 3\nvm_pool 7");
  });

  it("has gone on loses no number on a full volume", async () => {
    const found = await said(`
      . $LIBRARY/load database/age
      note_numbers || note_numbers
      ln -s /dev/full $kept/given.new
      query "UPDATE pool_control SET last_oid = 8 WHERE tablename = 'vm_pool'"
      note_numbers || note_numbers || true
      head -c 40 $kept/given`);
    expect(found).to.match(/^(cat: .*\n)*image_pool 3\nvm_pool 7(\ncat: .*)*$/);
  });

  it("was to be replaced by a restore that was taken back comes back", async () => {
    const found = await said(`
      (PLACE=$HOME; . $LIBRARY/load backup/restored-files
        mkdir -p $SET $HOME/.ssh; touch -d '1 hour ago' $kept/database
        keep_former; echo second >$BEGUN
        echo backup >$HOME/.one/one_key; echo backup >$HOME/one.db) 2>/dev/null
      role; cat $HOME/.one/one_key; ls $kept; numbers_now`);
    expect(found).to.equal(
      "oned: a restore was interrupted, and isn't wanted any more: what was there before it is put back\nkey\ndatabase\n3\n7\n<CLUSTER><TEMPLATE></TEMPLATE></CLUSTER>",
    );
  });

  it("was replaced so, and has gone on since, stays", async () => {
    const found = await said(`
      (PLACE=$HOME; . $LIBRARY/load backup/restored-files
        mkdir -p $SET $HOME/.ssh; keep_former; echo second >$BEGUN; touch -d '1 hour ago' $BEGUN) 2>/dev/null
      query "UPDATE pool_control SET last_oid = 9 WHERE tablename = 'vm_pool'"
      role; ls $kept; numbers_now`);
    expect(found).to.equal("database\n3\n9\n<CLUSTER><TEMPLATE></TEMPLATE></CLUSTER>");
  });

  it("has gone on leaves it as it is", async () => {
    const found = await said(`${noted}
      query "UPDATE pool_control SET last_oid = 8 WHERE tablename = 'vm_pool'"
      role; numbers_now`);
    expect(found).to.equal(
      "image_pool 3\nvm_pool 7\n3\n8\n<CLUSTER><TEMPLATE></TEMPLATE></CLUSTER>",
    );
  });

  it("is gone begins no new cloud, and keeps the logins of its daemons", async () => {
    const found = await said("rm $HOME/one.db; answer=1 role; ls $HOME/.one");
    expect(found).to.match(
      /the database SQLite is empty, and this front-end had users there: .*\none_key\nsunstone_auth$/,
    );
  });

  it("is gone before its second start begins no new cloud either", async () => {
    const found = await said(`rm $kept/database; ${noted} rm $HOME/one.db; answer=1 role`);
    expect(found).to.contain("the database SQLite is empty, and this front-end had users there: ");
  });

  it("was upgraded, and the upgrade taken back, has a way back to the copy", async () => {
    const found = await said(
      `query "UPDATE db_versioning SET version = '7.6.0'"; touch $HOME/backups/before-upgrade-7.4.0-to-7.6.0.db; answer=3 role`,
    );
    expect(found).to.match(
      /came after it: kubectl exec one-0 -c sshd -- cp \S+to-7\.6\.0\.db \S+one\.db$/,
    );
  });

  it("fails in the middle of onedb's question doesn't count as empty", async () => {
    const found = await said(
      `query "UPDATE db_versioning SET version = '7.2.0'"; answer=1 role; ls $HOME/.one`,
    );
    expect(found).to.match(/can't be asked for its version .*\none_key\nsunstone_auth$/);
  });

  // A new front-end with the settings of another one, whose database is on a server.
  it("isn't its own doesn't upgrade it", async () => {
    const found = await said(
      `query "UPDATE db_versioning SET version = '7.2.0'"; rm $HOME/.one/*; role; ls $HOME/backups`,
    );
    expect(found).to.match(/^\S+ the database has users, but \S+one_key is missing[^\n]*$/);
  });
});
