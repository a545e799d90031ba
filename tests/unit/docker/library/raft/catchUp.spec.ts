import { expect } from "chai";
import { raftLogColumns, encodeRaftSql } from "../../../../support/scripts/raftLog";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

const noFederationIndex = "18446744073709551615";

/** A Raft log record, and the user that the record creates. */
type Row = readonly [index: number, term: number, applied: 0 | 1, user: string];

/** Returns a script that creates a database with these log records and the users of the applied records. */
function createDatabase(home: string, rows: readonly Row[]): string {
  const statements = [[7, 3, 1, "seventh"] as const, ...rows].flatMap(
    ([index, term, applied, user]) => {
      const insert = `INSERT INTO users VALUES ('${user}');`;
      const record = `INSERT INTO logdb VALUES (${index}, ${term}, '${encodeRaftSql(insert)}', ${applied}, ${noFederationIndex}, '${applied}');`;
      return applied === 1 ? [record, insert] : [record];
    },
  );
  const tables = `CREATE TABLE logdb ${raftLogColumns}; CREATE TABLE users (name TEXT UNIQUE);`;
  return `mkdir -p ${home} && sqlite3 ${home}/one.db "${tables}${statements.join("")}"\n`;
}

/** Simulates the leader with a second directory, and records the calls to its oned. */
const prelude = `
  . $LIBRARY/load runtime/waiting database/live raft/log raft/catch-up
  run_in_replica() { echo part >>/tmp/calls && shift && HOME=/tmp/leader "$@"; }
  get_raft_address() { echo "address-$1"; }
  get_ordinal() { echo 2; }
  call_oned() { shift && echo $* >>/tmp/calls; }
`;

/** The calls to the leader that end a catch-up. */
const finalCalls = ["address-0 one.zone.resetserver 0 2", "address-0 one.cluster.update 0 1"];

describe("Raft log catch-up of a restarted replica", () => {
  const scripts = ScriptSandbox.forSuite("ruby", "sqlite3");

  async function runCatchUp(
    localRows: readonly Row[],
    leaderRows: readonly Row[],
    script: string,
  ): Promise<{ log: string; users: string; calls: string[] }> {
    const { stdout, stderr } = await scripts.script(
      `${createDatabase("/var/lib/one", localRows)}${createDatabase("/tmp/leader", leaderRows)}${prelude}${script}
      sqlite3 ~/one.db "SELECT group_concat(log_index || '/' || term || '/' || applied || '/' || (timestamp > 0)
        || '/' || (fed_index = ${noFederationIndex}), ' ') FROM logdb; SELECT group_concat(name, ' ') FROM users"
      cat /tmp/calls`,
    );
    const [log = stderr, users = "", ...calls] = stdout.trim().split("\n");
    return { log, users, calls };
  }

  it("writes all missing records and applies them up to the commit index", async () => {
    const leaderRows: readonly Row[] = [
      [8, 3, 1, "eighth"],
      [9, 4, 1, "it''s"],
      [10, 4, 0, "tenth"],
    ];
    const { log, users, calls } = await runCatchUp(
      [[8, 3, 0, "eighth"]],
      leaderRows,
      "fetch_records 0 7 && catch_up 0 9",
    );
    expect(log).to.equal("7/3/1/1/1 8/3/1/1/1 9/4/1/1/1 10/4/0/0/1");
    expect(users).to.equal("seventh eighth it's");
    expect(calls).to.deep.equal(["part", ...finalCalls]);
  });

  it("fetches many records in batches", async () => {
    const leaderRows = [8, 9, 10, 11, 12].map((index): Row => [index, 4, 1, `user-${index}`]);
    const { users, calls } = await runCatchUp(
      [],
      leaderRows,
      `eval "$(declare -f fetch_records is_batch_full | sed 's/\\$BATCH_SIZE/2/; s/== BATCH_SIZE/== 2/')"
      fetch_records 0 7 && catch_up 0 12`,
    );
    expect(users).to.equal("seventh user-8 user-9 user-10 user-11 user-12");
    // Each batch starts with the last record of the previous batch.
    expect(calls).to.deep.equal([...Array<string>(6).fill("part"), ...finalCalls]);
  });

  describe("if the leader has purged records between older and newer ones", () => {
    const leaderRows: readonly Row[] = [
      [8, 3, 1, "eighth"],
      [11, 4, 1, "eleventh"],
    ];

    it("copies no record after the gap", async () => {
      const { users } = await runCatchUp([], leaderRows, "fetch_records 0 7 && catch_up 0 11");
      expect(users).to.equal("seventh eighth");
    });

    it("asks for a copy of the database", async () => {
      const join = `load raft/compare-log
        find_leader() { echo 0 3 4 11; }
        write_marker() { echo "$*" >>/tmp/calls; }
        is_consistent 12ab >/dev/null || true`;
      const { users, calls } = await runCatchUp([], leaderRows, join);
      expect(users).to.equal("seventh");
      expect(calls).to.deep.equal(["part", "diverged 12ab"]);
    });
  });

  describe("without a leader", () => {
    // The other follower has record 9, and knows that record 8 is committed.
    const join = `load raft/compare-log
      list_peers() { echo 0 1; }
      is_election_pending() { false; }
      get_raft_status() { [[ $1 == address-0 ]] && echo 2 5 9 8; }
      is_consistent 12ab`;
    const others: readonly Row[] = [
      [8, 4, 1, "eighth"],
      [9, 4, 0, "ninth"],
    ];

    it("copies the records from the replica with the longest log", async () => {
      const { log, users } = await runCatchUp([], others, join);
      expect(log).to.equal("7/3/1/1/1 8/4/1/1/1 9/4/0/0/1");
      expect(users).to.equal("seventh eighth");
    });

    it("never replaces a local record, which may be committed", async () => {
      const { log, users } = await runCatchUp([[8, 3, 0, "own"]], others, join);
      expect(log).to.equal("7/3/1/1/1 8/3/0/0/1");
      expect(users).to.equal("seventh");
    });
  });

  it("leaves the records to oned if the database rejects one of them", async () => {
    const leaderRows: readonly Row[] = [
      [8, 4, 1, "eighth"],
      [9, 4, 1, "ninth"],
    ];
    const { log, calls } = await runCatchUp(
      [],
      leaderRows,
      `sqlite3 ~/one.db "INSERT INTO users VALUES ('ninth')"
      fetch_records 0 7 && catch_up 0 9`,
    );
    expect(log).to.equal("7/3/1/1/1");
    expect(calls).to.deep.equal(["part", ...finalCalls]);
  });
});
