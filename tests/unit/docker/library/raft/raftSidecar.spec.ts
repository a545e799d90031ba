import { itRunsRuby } from "../../../../support/scripts/rubyCases";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

const scripts = ScriptSandbox.forSuite("ruby");

// A status consists of Raft state, term, last log index, commit index and term of the last record.
describe("A Raft leader", () => {
  const prelude = `
    Status.define_singleton_method(:ask) { |*call| puts call.join(' ') }
    def looks(*looks, own: [3, 4, 9, 9, 4])
      members = Struct.new(:statuses).new
      record = EmptyRecord.new(members)
      time = 0
      record.define_singleton_method(:now) { time += 10 }
      looks.each do |others|
        members.statuses = others.transform_values { |status| status && Status.new(*status) }
        record.update(Status.new(*own))
      end
    end`;
  const behind = "{ 0 => [2, 4, 7, 7, 4], 2 => [2, 4, 9, 9, 4] }";
  const call = "127.0.0.1 one.cluster.update 0  1";

  itRunsRuby(scripts, ["empty_record"], prelude, [
    [
      "writes an empty record if a lagging follower makes no progress",
      `looks(${behind}, ${behind})`,
      call,
    ],
    [
      "writes no empty record if all followers are up to date",
      `looks(*[{ 0 => [2, 4, 9, 9, 4] }] * 2)`,
      "",
    ],
    [
      "writes no empty record while followers make progress",
      `looks(${behind}, { 0 => [2, 4, 8, 8, 4] })`,
      "",
    ],
    ["writes no empty record for an unresponsive follower", `looks(${behind}, { 0 => nil })`, ""],
    [
      "writes no empty record after becoming a follower",
      `looks(${behind}, ${behind}, own: [2, 4, 9, 9, 4])`,
      "",
    ],
  ]);
});

describe("A Raft follower", () => {
  // Simulates two minutes. Other replicas are [state, last log index]; `own` is [state, last accepted index].
  const prelude = `
    def watched(*others, own: [2, 7])
      others = others.each_with_index.to_h { |(state, last), place| [place, state && Status.new(state, 4, last, 9, 4)] }
      members = Struct.new(:statuses, :needed).new(others, 1)
      time = accepted = 0
      proxy = Object.new.tap { |each| each.define_singleton_method(:same) { |term| term == 4 ? accepted : 0 } }
      proxy.define_singleton_method(:forget) { puts 'forgets' }
      Replication.define_method(:now) { time }
      replication = Replication.new(members, proxy)
      goes_on = (0..13).all? do |look|
        time += 10
        state, accepted = own.map { |each| each.respond_to?(:call) ? each.call(look) : each }
        status = state && Status.new(state, 4, accepted, 9, 4)
        replication.update(status).tap { (Thread.list - [Thread.current]).each(&:join) }
      end
      puts goes_on ? 'goes on' : "ends after #{time} s", File.exist?(Replication::CAUGHT_UP) ? 'ready' : 'not ready'
    end`;

  const accepting = (last: string): string =>
    `watched([3, 99], [2, 99], own: [2, ->(look) { ${last} }])`;

  itRunsRuby(scripts, ["replication"], prelude, [
    [
      "rejoins the zone if it receives no records for a minute",
      "watched([3, 99], [2, 99])",
      /^raft: this replica isn't catching up after log record 7: .*\nends after 80 s\nnot ready$/,
    ],
    [
      "rejoins the zone if it receives records, but stays as far behind",
      "Members = Struct.new(:needed) { def statuses = { 0 => Status.new(3, 4, $index + 500, 9, 4), 1 => Status.new(2, 4, $index + 500, 9, 4) } }; $index = 0; " +
        "Replication.define_method(:now) { $index }; replication = Replication.new(Members.new(1), Class.new { def same(_) = $index }.new); " +
        "$index += 1 while $index < 999 && replication.update(Status.new(2, 4, $index, 9, 4)).tap { (Thread.list - [Thread.current]).each(&:join) }; puts $index",
      /isn't catching up.*\n6\d$/,
    ],
    ["is ready if it has the leader's records", "watched([3, 7], [2, 7])", "goes on\nready"],
    ["isn't ready while it catches up", accepting("7 + look / 5"), "goes on\nnot ready"],
    ["isn't ready when it falls behind", accepting("look < 9 ? 99 : 70"), "goes on\nnot ready"],
    [
      "stays ready without a leader",
      "FileUtils.touch(Replication::CAUGHT_UP); watched([2, 99], [2, 99])",
      "goes on\nready",
    ],
    [
      "keeps running if it is needed for quorum",
      "watched([3, 99], [nil, 0])",
      "goes on\nnot ready",
    ],
    [
      "isn't ready while its oned doesn't respond, and must catch up again",
      "watched([3, 7], [2, 7], own: [->(look) { look < 13 ? 2 : nil }, 7])",
      "forgets\ngoes on\nnot ready",
    ],
    ["is ready once it is the leader", "watched([2, 7], [2, 7], own: [3, 7])", "goes on\nready"],
  ]);
});

describe("The first pod during a scale-down to one replica", () => {
  // The other pods have already stopped, and the ConfigMap doesn't record that this pod's log is complete.
  const prelude = `
    def stops(before, now)
      before, now = [before, now].map { |status| Status.new(*status, 9, 9) }
      Status.define_singleton_method(:of) { |_| now }
      members = Struct.new(:own, :others, :needed) { def pod(ordinal) = "one-#{ordinal}" }.new(0, [1, 2], 1)
      cluster = Struct.new(:replicas, :record) { def stopped?(_) = true }.new(1, {})
      leave = Leave.new(members, cluster, Struct.new(:current).new('12ab'), Struct.new(:hears_leader?).new(false))
      [before, now].each { |status| leave.notice(status) }
      leave.step(now)
      puts %w[/run/one/raft/left /var/lib/one/.opennebula-kubernetes/raft-complete].count { |file| File.exist?(file) }
      FileUtils.rm_f('/var/lib/one/.opennebula-kubernetes/raft-complete')
    end`;
  const stops = "raft: this pod is stopping\n2";

  itRunsRuby(scripts, ["leave"], prelude, [
    ["stops if it is the leader", "stops([3, 4], [3, 4])", stops],
    ["stops if it was the leader until the other pods stopped", "stops([3, 4], [1, 4])", stops],
    ["keeps running if it was never the leader", "stops([1, 4], [1, 4])", "0"],
    ["keeps running if it was the leader only in an earlier term", "stops([3, 3], [1, 4])", "0"],
  ]);
});

describe("A force-deleted pod", () => {
  const prelude = `
    OWN, OTHER = %w[an-identity another].map { |uid| { 'metadata' => { 'uid' => uid } } }
    def watched(found, *changes)
      cluster = Struct.new(:found, :all) do
        def pod(_) = found
        def changes(*) = all.each { |change| yield change }
      end
      members = Struct.new(:own) { def pod(ordinal) = "one-#{ordinal}" }.new(1)
      pod = ReplacedPod.new(members, cluster.new(found, changes))
      pod.follow
      puts pod.replaced? ? 'ends' : 'goes on'
    end`;
  const exits = "raft: this pod was deleted: stopping oned\nends";

  itRunsRuby(scripts, ["replaced_pod"], prelude, [
    ["exits if no pod has its name", "watched(nil)", exits],
    ["exits if another pod has its name", "watched(OTHER)", exits],
    ["exits as soon as it sees the deletion", "watched(OWN, ['DELETED', OWN])", exits],
    ["exits if it missed the deletion event", "watched(OWN, ['MODIFIED', OTHER])", exits],
    ["keeps running while its Pod object exists", "watched(OWN, ['MODIFIED', OWN])", "goes on"],
  ]);
});
