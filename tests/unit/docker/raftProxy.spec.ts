import { Library } from "../../support/library";
import { testRuby } from "../../support/rubyTable";

/** What oned sends: leader, committed index, term; index and term of a record, and of the one before it. */
const setting = `
  def call(*numbers, sql: '')
    params = numbers.each_with_index.map { |number, place| place.even? ? "<i4>#{number}</i4>" : "<i8>#{number}</i8>" }
    values = ['<string>oneadmin:a-password</string>', *params, '<i8>-1</i8>', "<string>#{sql}</string>"]
    "<methodCall><methodName>one.zone.replicate</methodName><params>" +
      values.map { |value| "<param><value>#{value}</value></param>" }.join + '</params></methodCall>'
  end
  GOOD, BAD = [1, 0].map { |value| "<array><data><value><boolean>#{value}</boolean></value></data></array>" }
  STATUSES = {}
  ASKED = []
  Status.define_singleton_method(:of) { |host| ASKED << host; STATUSES[host] && new(*STATUSES[host]) }
  PROXY = RaftProxy.new(Struct.new(:own) { def host(ordinal) = "one-#{ordinal}" }.new(1))
  def passed(*bodies)
    bodies.each do |body|
      found = PROXY.admit(body)
      puts found.nil? ? 'refused' : found == body ? 'unchanged' : "committed #{found[/<i8>(\\d+)/, 1]}"
    end
  end
  def statuses(found) = STATUSES.update(found)
  HEARTBEAT = call(0, 9, 4, 0, 0, 0, 0)
  VOTE = HEARTBEAT.sub('replicate', 'voterequest')`;

const both = "passed(call(0, 7, 4, 8, 3, 7, 3, sql: 'x'), call(0, 8, 4, 0, 0, 0, 0))";

const sender = (stateAndTerm: string): string => `statuses('one-0' => [${stateAndTerm}, 8, 7, 3])`;
const refused = "refused\nrefused";

describe("Calls from other pods", () => {
  testRuby(Library.forChapter("ruby"), ["raft_proxy"], setting, [
    [
      "pass if they aren't about the log",
      "passed(HEARTBEAT.sub('replicate', 'info')); puts ASKED.size",
      "unchanged\n0",
    ],
    [
      "ask for votes in vain while there is a leader",
      `statuses('one-0' => [3, 4, 9, 9, 4])
      PROXY.note(HEARTBEAT, BAD)
      passed(VOTE)
      PROXY.note(HEARTBEAT, GOOD)
      passed(VOTE)
      PROXY.define_singleton_method(:now) { super() + 2 }
      passed(VOTE)
      statuses('127.0.0.1' => [3, 5, 9, 9, 4])
      passed(VOTE)`,
      "unchanged\nrefused\nunchanged\nrefused",
    ],
    [
      "restart the election timer in the candidate's term if oned grants the vote",
      `Control.define_method(:postpone_election) { |term| puts "term #{term}" }
      [BAD, GOOD].each { |answer| PROXY.note(call(5, 2, 9, 4).sub('replicate', 'voterequest'), answer) }`,
      "term 5",
    ],
    [
      "ask for votes at once if the leader has stepped down",
      `statuses('one-0' => [3, 4, 9, 9, 4])
      PROXY.note(HEARTBEAT, GOOD)
      passed(VOTE)
      statuses('one-0' => [2, 5, 9, 9, 4])
      passed(VOTE)`,
      "refused\nunchanged",
    ],
    [
      "request votes at once if the leader rejects connections, but not if it is only slow",
      `PROXY.note(HEARTBEAT, GOOD)
      passed(VOTE)
      Status.define_singleton_method(:of) { |_| sleep 0.5; nil }
      PROXY.note(HEARTBEAT, GOOD)
      passed(VOTE)`,
      "unchanged\nrefused",
    ],
    [
      "pass if the leader sends a record, and it is asked once",
      `statuses('one-0' => [3, 4, 8, 7, 4])
      passed(call(0, 7, 4, 8, 4, 7, 3, sql: 'x' * 9999), call(0, 8, 4, 9, 4, 8, 4, sql: 'x'))
      puts ASKED.size`,
      "unchanged\nunchanged\n1",
    ],
    ["are refused if the sender steps down", `${sender("2, 4")}; ${both}`, refused],
    ["are refused if it leads in an earlier term", `${sender("3, 3")}; ${both}`, refused],
    ["are refused if it is a candidate", `${sender("1, 4")}; ${both}`, refused],
    ["are refused if it doesn't answer", both, refused],
    [
      "are refused if the term has another leader, even if the sender doesn't know that",
      `statuses('one-0' => [3, 4, 8, 7, 3], 'one-2' => [3, 4, 8, 7, 4])
      PROXY.admit(call(2, 7, 4, 8, 4, 7, 3, sql: 'x'))
      passed(call(0, 7, 4, 8, 3, 7, 3, sql: 'x'), call(2, 7, 4, 9, 4, 8, 4, sql: 'x'))`,
      "refused\nunchanged",
    ],
    [
      "pass from the new leader if terms start again with a restored database",
      `statuses('one-2' => [3, 4, 8, 7, 4])
      PROXY.admit(call(2, 7, 4, 8, 4, 7, 3, sql: 'x'))
      PROXY.note(call(2, 7, 4, 8, 4, 7, 3, sql: 'x'), GOOD)
      statuses('one-0' => [3, 4, 3, 3, 4], 'one-2' => [2, 4, 3, 3, 4], '127.0.0.1' => [2, 4, 2, 2, 3])
      passed(call(0, 2, 4, 3, 4, 2, 3, sql: 'x'), call(0, 3, 4, 0, 0, 0, 0))`,
      "unchanged\ncommitted 0",
    ],
    [
      "pass from a former leader, which learns of the new term by the answer",
      `statuses('one-0' => [3, 3, 8, 7, 3])
      PROXY.admit(call(0, 7, 3, 8, 3, 7, 3, sql: 'x'))
      statuses('one-2' => [3, 4, 8, 7, 4])
      PROXY.admit(call(2, 7, 4, 8, 4, 7, 3, sql: 'x'))
      passed(call(0, 0, 3, 0, 0, 0, 0))`,
      "unchanged",
    ],
    [
      "commit all if the last record is the leader's",
      "statuses('one-0' => [3, 4, 9, 9, 4], '127.0.0.1' => [2, 4, 9, 7, 4]); passed(HEARTBEAT)",
      "unchanged",
    ],
    [
      "commit no more than the records that oned has taken from this leader",
      `statuses('one-0' => [3, 4, 9, 9, 4], '127.0.0.1' => [2, 4, 9, 7, 3])
      passed(HEARTBEAT)
      [[8, GOOD], [9, BAD], [9, GOOD]].each do |index, answer|
        PROXY.note(call(0, 7, 4, index, 4, index - 1, 4, sql: 'x'), answer)
        passed(HEARTBEAT)
      end`,
      "committed 0\ncommitted 8\ncommitted 8\nunchanged",
    ],
  ]);
});
