import { expect } from "chai";
import { raftLogColumns } from "../../../../support/scripts/raftLog";
import { itRunsRuby } from "../../../../support/scripts/rubyCases";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

const scripts = ScriptSandbox.forSuite("ruby", "sqlite3");

describe("A replica's Raft log before oned starts", () => {
  const rows = [
    ["is kept if it matches the leader's log", "7 3 1\n8 3 0", "7 3\n8 3", "same"],
    ["is kept if it is a prefix of the leader's log", "7 3 1", "7 3", "same"],
    ["is truncated at records that no other replica has", "7 3 1\n8 3 0\n9 3 0", "7 3", "cut 8"],
    [
      "is truncated at records that another leader replaced",
      "7 3 1\n8 3 0\n9 3 0",
      "7 3\n8 3\n9 4",
      "cut 9",
    ],
    ["is replaced if a conflicting record was applied", "7 3 1\n8 3 0", "7 4\n8 4", "other"],
    ["is replaced if the leader has purged its records", "7 3 1\n8 3 0", "", "other"],
    ["waits for the leader of the latest term", "7 3 1\n8 6 0", "7 3\n8 5", "later"],
  ] as const;
  let results: string[] = [];

  before(async () => {
    const compare = ([, localLog, leaderLog]: (typeof rows)[number]): string =>
      `ruby --disable=gems $LIBRARY/raft/compare_log.rb 5 <<<'${localLog}\n\n${leaderLog}'`;
    results = (await scripts.script(rows.map(compare).join("\n"))).stdout.split("\n");
  });

  for (const [index, [title, , , result]] of rows.entries()) {
    it(title, () => {
      expect(results[index]).to.equal(result);
    });
  }

  it("is read from the newest applied record, and can be truncated", async () => {
    const { stdout, stderr } = await scripts.script(
      `sqlite3 ~/one.db "CREATE TABLE logdb ${raftLogColumns};
        INSERT INTO logdb VALUES (0, 0, '', 0, 0, '1'), (9, 2, '', 0, 0, '1'), (10, 2, '', 0, 0, '0'), (11, 3, '', 0, 0, '0')"
      . $LIBRARY/load raft/log
      list_log_tail
      ! has_skipped_record
      truncate_raft_log 11
      list_records 9 4 | cut -d ' ' -f 1,2
      sqlite3 ~/one.db "INSERT INTO logdb VALUES (11, 3, '', 1, 0, '1')"
      has_skipped_record && echo skipped`,
    );
    expect(stdout, stderr).to.equal("9 2 1\n10 2 0\n11 3 0\n9 2\n10 2\nskipped\n");
  });
});

describe("A replica with a diverged database", () => {
  /** Runs nine checks on a replica with these log records (index, term, applied) and these Raft states. */
  const prelude = `
    def watched(records, own, *states)
      File.write(DatabaseEpoch::MARKER, 'joined 12ab')
      rows = records.map { |index, term, applied| "(#{index}, #{term}, '', 0, 0, '#{applied}')" }.join(', ')
      system('sqlite3', Database::FILE, "DROP TABLE IF EXISTS logdb; CREATE TABLE logdb ${raftLogColumns}; INSERT INTO logdb VALUES #{rows}")
      others = states.each_with_index.to_h { |state, place| [place, state && Status.new(state, 4, 9, 9)] }
      members = Struct.new(:statuses, :needed, :own) { def pod(own) = "one-#{own}" }.new(others, 1, 1)
      cluster = Class.new { def event(*event) = puts(event.first(2).join(' ')) }.new
      divergence = Divergence.new(members, cluster)
      ticks = 0
      divergence.define_singleton_method(:now) { ticks += 3 }
      divergence.define_singleton_method(:warn) { |text| puts text }
      goes_on = (1..9).all? do
        (Thread.list - [Thread.current]).each(&:join)
        divergence.update(Status.new(own, 4, 9, 9))
      end
      puts goes_on ? 'goes on' : 'ends', File.read(DatabaseEpoch::MARKER), Dir['/run/one/raft/*'].map { |file| File.basename(file) }.sort
    end
    SKIPPED = [[7, 3, 1], [8, 4, 0], [9, 4, 1]]`;
  const exits =
    /^raft: .*Replacing it with a copy of the leader's\none-1 DatabaseDiverged\nends\ndiverged 12ab\ndiverged\nunfit/;

  const keepsRunning = "goes on\njoined 12ab";

  itRunsRuby(scripts, ["status", "divergence"], prelude, [
    ["exits as a follower", "watched(SKIPPED, 2, 3, 2)", new RegExp(`${exits.source}\nunsure$`)],
    ["exits as the leader", "watched(SKIPPED, 3, 2, 2)", exits],
    [
      "exits if a committed record stays unapplied",
      "watched([[7, 3, 1], [8, 4, 0]], 2, 3, 2)",
      exits,
    ],
    [
      "keeps running if the unapplied record isn't committed",
      "watched([[9, 3, 1], [10, 4, 0]], 2, 3, 2)",
      keepsRunning,
    ],
    [
      "keeps running but reports not ready if it is needed for quorum",
      "watched(SKIPPED, 2, 3, nil)",
      /when the other replicas have quorum.*\none-1 DatabaseDiverged\ngoes on\njoined 12ab\ndiverged/,
    ],
    [
      "allows time to apply a record that was committed while the checks were delayed",
      `divergence = Divergence.new(nil, nil)
      divergence.define_singleton_method(:records) { |_| [10, 9] }
      [[0, 3, 9], [14, 2, 12]].each do |time, state, commit|
        divergence.define_singleton_method(:now) { time }
        puts divergence.update(Status.new(state, 4, 12, commit))
      end`,
      "true\ntrue",
    ],
    [
      "logs once why its database can't be checked",
      `def Database.ask(_) = ["Too many connections\\n", false]
      watched([[9, 4, 1]], 2, 3, 2)`,
      /^raft: failed to check .*: Too many connections\ngoes on\njoined 12ab\nunsure$/,
    ],
    [
      "keeps running if its log has no gaps",
      "watched([[8, 4, 1], [9, 4, 1]], 2, 3, 2)",
      keepsRunning,
    ],
  ]);

  itRunsRuby(
    scripts,
    ["cluster"],
    `CLUSTER = Cluster.allocate
    CLUSTER.define_singleton_method(:ask) do |method, path, body = nil, *|
      puts "#{method} #{path} #{JSON.generate(body)}"
      { 'metadata' => { 'name' => 'one-1', 'uid' => 'an-identity' } }
    end`,
    [
      [
        "is reported in a pod event",
        "CLUSTER.event('one-1', 'DatabaseDiverged', 'a record was skipped')",
        /^POST \/api\/v1\/namespaces\/\w*\/events .*"uid":"an-identity".*"reason":"DatabaseDiverged"/m,
      ],
    ],
  );
});
