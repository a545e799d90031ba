import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";
import { MariaDbServer } from "../../../../support/servers/mariaDbServer";

/** A front-end's database with two VMs, and a dump in which one VM has another name. */
const prelude = `
  export OPENNEBULA_DB_BACKEND=mysql OPENNEBULA_DB_HOST=db PLACE=$HOME
  kept=$HOME/.opennebula-kubernetes dump=/tmp/dump.sql
  mkdir -p $kept/restoring.set/home $HOME/{backups,.one,.ssh}
  printf '[client]\\nsocket=%s\\nuser=root\\n' "$SOCKET" >/tmp/client.cnf
  query() { mysql --defaults-file=/tmp/client.cnf -N -B "$@"; }
  query -e "DROP DATABASE IF EXISTS opennebula; CREATE DATABASE opennebula CHARACTER SET utf8mb4; USE opennebula;
    CREATE TABLE user_pool (oid INT PRIMARY KEY, body MEDIUMTEXT); INSERT INTO user_pool VALUES (0, 'oneadmin');
    CREATE TABLE pool_control (tablename VARCHAR(32) PRIMARY KEY, last_oid BIGINT UNSIGNED); INSERT INTO pool_control VALUES ('vm_pool', 7), ('user_pool', 3);
    CREATE TABLE cluster_pool (oid INT PRIMARY KEY, body MEDIUMTEXT); INSERT INTO cluster_pool VALUES (0, '<CLUSTER><TEMPLATE></TEMPLATE></CLUSTER>');
    CREATE TABLE vm_pool (oid INT PRIMARY KEY, name VARCHAR(99)); INSERT INTO vm_pool VALUES (1, 'web'), (2, 'from the dump')"
  # All tests share this dump.
  [[ -e $SOCKET.sql ]] || mysqldump --defaults-file=/tmp/client.cnf --hex-blob opennebula >$SOCKET.sql
  cp $SOCKET.sql $dump
  query opennebula -e "UPDATE vm_pool SET name = 'live' WHERE oid = 2"
  machines() { query opennebula -e "SELECT GROUP_CONCAT(name ORDER BY oid) FROM vm_pool"; }
`;

describe("OpenNebula's tables on a database server", function () {
  this.timeout(120_000);
  const scripts = ScriptSandbox.forSuite(
    "mariadbd",
    "mariadb-install-db",
    "mysql",
    "mysqldump",
    "jq",
    "rsync",
    "gem:nokogiri",
    "sqlite3",
  );
  const server = MariaDbServer.forSuite();

  async function run(script: string): Promise<string> {
    const { stdout, stderr } = await scripts.script(`${prelude}${script}`, "", {
      SOCKET: server.socket,
    });
    return `${stdout}${stderr}`.trim();
  }

  const interruptedUpgrade = `
    printf '%s\\n' db:3306/opennebula $dump >$kept/upgrading
    (. $LIBRARY/load database/upgrade; clear_upgrade) 2>/dev/null || echo refused
    machines`;

  it("are restored from the dump after an interrupted upgrade", async () => {
    expect(await run(interruptedUpgrade)).to.equal("web,from the dump");
  });

  for (const [title, damage] of [
    ["is missing", "rm $dump"],
    ["is truncated", "sed -i '$d' $dump"],
    ["has a row that the server rejects", `sed -i "s/(1,'web')/(1,'web','more')/" $dump`],
  ] as const) {
    it(`stay unchanged if the dump ${title}`, async () => {
      expect(await run(`${damage}${interruptedUpgrade}`)).to.equal("refused\nweb,live");
    });
  }

  for (const collation of ["latin1_swedish_ci", "utf8mb3_unicode_ci", "utf8mb4_bin"]) {
    it(`keep ${collation} and their text in a new database`, async () => {
      const output = await run(`
        query_as_oned() { query opennebula --default-character-set=$(query opennebula -e "SELECT @@character_set_database") -e "$1"; }
        query -e "DROP DATABASE opennebula; CREATE DATABASE opennebula COLLATE ${collation}"
        query_as_oned "CREATE TABLE system_attributes (a INT); CREATE TABLE user_pool (oid INT, body TEXT); INSERT INTO user_pool VALUES (0, 'Ángel 東京')"
        mysqldump --defaults-file=/tmp/client.cnf --default-character-set=utf8mb4 opennebula >$dump
        query -e "DROP DATABASE opennebula; CREATE DATABASE opennebula CHARACTER SET utf8mb4"
        . $LIBRARY/load database/dump twin/copy
        load_dump $dump 2>/dev/null
        query_as_oned "SELECT @@collation_database, body FROM user_pool"
        export_rows /tmp/rows
        ruby -r$LIBRARY/undo/database -e 'puts [$stdin.read.chomp].pack("H*"), Undo::ServerDatabase.new(ARGV[0], "opennebula").rows("user_pool")[0]["body"]' /tmp/client.cnf </tmp/rows/user_pool`);
      expect(output).to.equal(`${collation}\tÁngel 東京\nÁngel 東京\nÁngel 東京`);
    });
  }

  it("determine the database's character set after an interrupted or discarded load", async () => {
    const output = await run(`
      . $LIBRARY/load database/check
      for change in "CREATE TABLE system_attributes (a INT) CHARACTER SET latin1" "DROP TABLE system_attributes"; do
        query opennebula -e "$change"
        try_database 2>/dev/null
        query opennebula -e "SELECT @@character_set_database"
      done`);
    expect(output).to.equal("latin1\nutf8mb4");
  });

  // The database may have been created manually or on another server.
  it("can be updated if their collation differs from the server's default", async () => {
    const output = await run(`
      query opennebula -e "CREATE TABLE network_pool (oid INT, body MEDIUMTEXT COLLATE utf8mb4_unicode_ci);
        INSERT INTO network_pool VALUES (4, '<VNET><AR_POOL><AR><SIZE>9</SIZE></AR></AR_POOL></VNET>')"
      . $LIBRARY/load database/restore-sql
      asked() { query opennebula -e "$1"; }
      print_skip_addresses_sql "" network_pool asked | query opennebula
      asked "SELECT body LIKE '%<NEXT_INDEX><![CDATA[4]]>%' FROM network_pool"
      ruby -r$LIBRARY/undo/database -e '
        Answer = Struct.new(:text) { def at_xpath(_path) = self }
        cloud = Object.new; def cloud.document(_name) = Answer.new("mysql")
        def cloud.call(_name, statement, _shared) = puts("#{statement};")
        Undo::Writer.new(cloud).exchange("network_pool", "oid = 4", "body", $stdin.read.chomp, "changed")' \
        <<<"$(asked "SELECT body FROM network_pool")" | query opennebula
      asked "SELECT body FROM network_pool"`);
    expect(output).to.equal("1\nchanged");
  });

  it("are replaced by a restore, which keeps another application's tables", async () => {
    const output = await run(`
      query opennebula -e "CREATE TABLE orders (id INT PRIMARY KEY); INSERT INTO orders VALUES (5); CREATE TABLE opennebula_kubernetes (made INT); CREATE TABLE old_vm_pool (oid INT)"
      printf '%s\\n' db:3306/opennebula $dump >$kept/upgrading
      echo of-the-file >$HOME/one.db
      mv $dump $kept/restoring.set/database.sql
      . $LIBRARY/load backup/restored-files
      save_previous_data 2>/dev/null
      restore_set
      machines
      query opennebula -e "SHOW TABLES; SELECT * FROM orders; SELECT last_oid FROM pool_control; SELECT body LIKE '%<RESTORED_BACKUP><![CDATA[1%' FROM cluster_pool"
      ls $kept $HOME
      grep -c live $HOME/backups/before-restore-*/database.sql`);
    const tables = "cluster_pool\norders\npool_control\nuser_pool\nvm_pool";
    expect(output.split("\n").slice(0, 10).join("\n")).to.equal(
      `web,from the dump\n${tables}\n5\n10003\n10007\n1`,
    );
    expect(output)
      .to.match(/\n1$/)
      .and.not.to.match(/\n(upgrading|one\.db)\n/);
  });

  it("aren't replaced if their copy fails, even if the cleanup fails too", async () => {
    const output = await run(`
      . $LIBRARY/load backup/restored-files
      copy_previous_data() { false; }
      rm() { false; }
      if (save_previous_data 2>/dev/null); then echo continued; else echo stopped; fi`);
    expect(output).to.equal("stopped");
  });

  // The dump also contains the table of another application, which keeps writing.
  const foreignTables = `
    query opennebula -e "CREATE TABLE orders (id INT); INSERT INTO orders VALUES (5)"
    mysqldump --defaults-file=/tmp/client.cnf --hex-blob opennebula >$dump
    query opennebula -e "INSERT INTO orders VALUES (6); UPDATE vm_pool SET name = 'later' WHERE oid = 2"
    orders() { query opennebula -e "SELECT COUNT(*) FROM orders; SHOW TABLES" | paste -sd ' '; }`;

  it("are upgraded without affecting another application's tables", async () => {
    const output = await run(`${foreignTables}
      . $LIBRARY/load database/upgrade
      create_database $STAGING_DB && create_database $REPLACED_DB && query $STAGING_DB <$dump
      query $STAGING_DB -e "CREATE TABLE migrated (a INT); UPDATE vm_pool SET name = 'upgraded'"
      swap_upgraded_tables
      drop_staging_databases
      machines; orders; query -e "SHOW DATABASES LIKE 'opennebula%'"`);
    expect(output).to.equal(
      "upgraded,upgraded\n2 cluster_pool migrated orders pool_control user_pool vm_pool\nopennebula",
    );
  });

  it("are rolled back after an interrupted upgrade without losing another application's changes", async () => {
    const output = await run(`${foreignTables}
      . $LIBRARY/load database/upgrade
      DUMP=$dump set_upgrade_marker
      query opennebula -e "CREATE TABLE new_pool (oid INT, body TEXT); DROP TABLE user_pool; CREATE TABLE invoices (a INT)"
      clear_upgrade 2>/dev/null
      machines; orders`);
    expect(output).to.equal(
      "web,live\n2 cluster_pool invoices orders pool_control user_pool vm_pool",
    );
  });

  it("stay unchanged if a user has restored them after an interrupted upgrade", async () => {
    const output = await run(`
      . $LIBRARY/load database/upgrade
      DUMP=$dump set_upgrade_marker
      query opennebula -e "DROP TABLE opennebula_kubernetes_changing"
      clear_upgrade 2>&1 | cut -d ' ' -f 2-7; ls $kept; machines
      DUMP=$dump set_upgrade_marker; clear_upgrade 2>/dev/null; machines; query opennebula -e "SHOW TABLES LIKE '%changing'"`);
    expect(output).to.equal(
      "the database upgrade was interrupted, but\nrestoring.set\nweb,live\nweb,from the dump",
    );
  });

  it("are reused if only the data volume was lost", async () => {
    const output = await run(`
      . $LIBRARY/load backup/restored-files
      mkdir -p $SET/home/.one; echo key >$SET/home/.one/one_key
      own() { if should_keep_server_database; then echo yes; else echo no; fi; }
      own; query opennebula -e "$(HOME=$SET/home get_cloud_id | sed "s/.*/CREATE TABLE opennebula_kubernetes_cloud SELECT '&' AS cloud/")"; own
      OPENNEBULA_RESTORE_FORCE=yes; own; REPEATED_RESTORE=yes; own
      touch $kept/database; own`);
    expect(output).to.equal("no\nyes\nno\nyes\nno");
  });

  // Two front-ends have the same settings by mistake, and one of them is upgrading the database.
  it("have upgrade copies and a marker table that only the upgrading front-end deletes", async () => {
    const output = await run(`
      . $LIBRARY/load database/upgrade
      left() { query -e "SHOW DATABASES LIKE 'opennebula%'; SELECT COUNT(*) FROM information_schema.tables WHERE table_name = '$UPGRADE_TABLE'"; }
      create_database $STAGING_DB; print_upgrade_marker_sql "" | query_database; clear_upgrade; left
      mkdir $SCRATCH; clear_upgrade; left; ls $HOME`);
    expect(output).to.equal("opennebula\nopennebula_upgrade\n1\nopennebula\n0\nbackups");
  });

  it("aren't reused while SQLite has newer data", async () => {
    const output = await run(`${interruptedMigration}
      echo SQLite >$DATABASE_MARKER
      (migrate_from_sqlite) || ls $HOME/one.db
      rm $HOME/one.db; (migrate_from_sqlite) && echo goes on`);
    expect(output).to.match(
      /^\S+one\.db\ngoes on\n.*both database .* and .*one\.db already have users\. To migrate the file, empty the database/,
    );
  });

  it("are replaced with another replica's copy without affecting another application's tables", async () => {
    const output = await run(`${foreignTables}
      mkdir -p /run/one $HOME/joining
      cp /tmp/client.cnf /run/one/database.cnf; echo opennebula >/run/one/database.cnf.name
      rm /tmp/client.cnf; mv $dump $HOME/joining/one.db; echo key >$HOME/.one/one_key
      . $LIBRARY/load raft/member-database
      query() { live_client mysql -N -B -e "\${!#}"; }
      load_copy
      machines; orders`);
    expect(output).to.equal(
      "web,live\n2 cluster_pool opennebula_kubernetes_cloud orders pool_control user_pool vm_pool",
    );
  });

  // Sets up a migration of two SQLite users that was killed when the server had one of them.
  const interruptedMigration = `
    sqlite3 $HOME/one.db "CREATE TABLE user_pool (oid INT); INSERT INTO user_pool VALUES (0), (1)"
    . $LIBRARY/load database/sqlite-migration
    client() { "$1" --defaults-file=/tmp/client.cnf "\${@:2}"; }`;

  it("aren't used after a partial migration from SQLite", async () => {
    const output = await run(`${interruptedMigration}
      query opennebula -e "CREATE TABLE opennebula_kubernetes (made INT)"
      (migrate_from_sqlite) || ls $HOME/one.db`);
    expect(output).to.match(/^\S+one\.db\n.*contains only part of .*migrateFrom to "sqlite"/);
  });

  it("aren't backed up during a migration or an upgrade", async () => {
    const output = await run(`
      mkdir -p /run/one; cp /tmp/client.cnf /run/one/database.cnf; echo opennebula >/run/one/database.cnf.name
      export SET=$HOME/set; mkdir $SET
      . $LIBRARY/load backup/set
      copy() { rm -f $SET/*; { (copy_database) 2>&1 || true; } | sed 's/.*: the database/the database/'; ls $SET; }
      copy
      query opennebula -e "CREATE TABLE opennebula_kubernetes (made INT)"; copy
      query opennebula -e "DROP TABLE opennebula_kubernetes"; touch $kept/upgrading; copy`);
    const errors = ["moved", "upgraded"].map(
      (operation) =>
        `the database is being ${operation}. The next backup will include the complete database.`,
    );
    expect(output).to.equal(["database.sql", ...errors].join("\n"));
  });

  it("are all backed up once, the history first, and identically while they don't change", async () => {
    const output = await run(`
      mkdir -p /run/one; cp /tmp/client.cnf /run/one/database.cnf; echo opennebula >/run/one/database.cnf.name
      export SET=$HOME/set; mkdir $SET
      . $LIBRARY/load backup/set
      query opennebula -e 'CREATE TABLE history (vid INT); CREATE TABLE \`-my orders\` (id INT);
        CREATE TABLE host_monitoring (hid INT, last_mon_time INT); INSERT INTO host_monitoring VALUES (1, 20), (2, 10)'
      copy_database; mv $SET/database.sql /tmp/first.sql; sleep 1; copy_database; cmp $SET/database.sql /tmp/first.sql
      sed -n 's/^CREATE TABLE .\\(.*\\). ($/\\1/p' /tmp/first.sql
      query -e "DROP DATABASE opennebula; CREATE DATABASE opennebula"; query opennebula </tmp/first.sql
      machines; query opennebula -e "SELECT GROUP_CONCAT(hid) FROM host_monitoring"`);
    const others = ["-my orders", "cluster_pool", "pool_control", "user_pool"];
    const tables = ["history", "vm_pool", ...others, "host_monitoring"];
    expect(output.split("\n")).to.deep.equal([...tables, "web,live", "2,1"]);
  });

  it("count as fully migrated until SQLite is used again", async () => {
    const output = await run(`${interruptedMigration}
      get_database_address >$MIGRATED_MARKER; (OPENNEBULA_DB_BACKEND= migrate_from_sqlite); ls $HOME
      get_database_address >$MIGRATED_MARKER; (migrate_from_sqlite) 2>/dev/null; ls $HOME`);
    expect(output).to.equal("backups\none.db\nbackups");
  });

  // A test clone of a front-end has the same settings.
  it("aren't touched while another front-end is connected", async () => {
    const output = await run(`
      . $LIBRARY/load database/check
      query opennebula -e "CREATE TABLE processes (id INT AUTO_INCREMENT PRIMARY KEY, host VARCHAR(99), db VARCHAR(64), time INT);
        INSERT INTO processes (host, db, time) VALUES ('198.51.100.1:5000', 'opennebula', 0)"
      query_server() { sed 's/information_schema.processlist/opennebula.processes/g; s/CONNECTION_ID()/1/' | query; }
      connect() { query opennebula -e "INSERT INTO processes (host, db, time) SELECT '$1', '$2', seq + $3 FROM seq_1_to_40"; }
      connect 198.51.100.1:1 opennebula 0; connect 198.51.100.2:1 other 0; connect 198.51.100.3:1 opennebula 60
      find_other_front_end; echo nobody
      connect 2001:db8::4:1 opennebula 0
      find_other_front_end
      SECONDS=0; pause() { SECONDS=61; }; (refuse_second) 2>&1 | cut -d ' ' -f 2-`);
    expect(output).to.match(
      /^nobody\n2001:db8::4\nwaiting for the client .*\ndatabase db:3306\/opennebula is in use by another front-end at 2001:db8::4, and/,
    );
  });

  it("report an unknown user count if the query fails", async () => {
    const output = await run(`
      . $LIBRARY/load backup/restored-files
      users
      query opennebula -e "RENAME TABLE user_pool TO gone; CREATE VIEW user_pool AS SELECT * FROM gone; DROP TABLE gone"
      users 2>/dev/null
      query opennebula -e "DROP VIEW user_pool; DROP TABLE vm_pool, cluster_pool, pool_control; CREATE TABLE orders (id INT)"
      users`);
    expect(output).to.equal("1\nunknown\nnone");
  });
});
