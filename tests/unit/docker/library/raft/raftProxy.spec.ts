import { itRunsRuby } from "../../../../support/scripts/rubyCases";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

/**
 * `call` takes oned's arguments: leader, commit index and term, then index and term of the record and of the previous
 * record.
 */
const prelude = `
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

const recordAndHeartbeat = "passed(call(0, 7, 4, 8, 3, 7, 3, sql: 'x'), call(0, 8, 4, 0, 0, 0, 0))";

const sender = (stateAndTerm: string): string => `statuses('one-0' => [${stateAndTerm}, 8, 7, 3])`;
const bothRejected = "refused\nrefused";

describe("The Raft proxy", () => {
  itRunsRuby(ScriptSandbox.forSuite("ruby"), ["raft_proxy"], prelude, [
    [
      "forwards calls that don't concern the log",
      "passed(HEARTBEAT.sub('replicate', 'info')); puts ASKED.size",
      "unchanged\n0",
    ],
    [
      "holds back a repeated log record while oned stores the first copy, but no heartbeat or vote request",
      `record = call(0, 7, 4, 8, 4, 7, 4, sql: 'x')
      repeated = PROXY.serialize_records(record) do
        [HEARTBEAT, VOTE].each { |body| PROXY.serialize_records(body) { puts 'forwarded' } }
        Thread.new { PROXY.serialize_records(record) { puts 'repeated' } }.tap { |thread| thread.join(0.05); puts 'stored' }
      end
      repeated.join`,
      "forwarded\nforwarded\nstored\nrepeated",
    ],
    [
      "rejects vote requests while there is a leader",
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
      "restarts the election timer in the candidate's term if oned grants the vote",
      `Control.define_method(:postpone_election) { |term| puts "term #{term}" }
      [BAD, GOOD].each { |answer| PROXY.note(call(5, 2, 9, 4).sub('replicate', 'voterequest'), answer) }`,
      "term 5",
    ],
    [
      "forwards vote requests as soon as the leader has stepped down",
      `statuses('one-0' => [3, 4, 9, 9, 4])
      PROXY.note(HEARTBEAT, GOOD)
      passed(VOTE)
      statuses('one-0' => [2, 5, 9, 9, 4])
      passed(VOTE)`,
      "refused\nunchanged",
    ],
    [
      "forwards the leader's records, and verifies the leader only once",
      `statuses('one-0' => [3, 4, 8, 7, 4])
      passed(call(0, 7, 4, 8, 4, 7, 3, sql: 'x' * 9999), call(0, 8, 4, 9, 4, 8, 4, sql: 'x'))
      puts ASKED.size`,
      "unchanged\nunchanged\n1",
    ],
    [
      "rejects records from a sender that has stepped down",
      `${sender("2, 4")}; ${recordAndHeartbeat}`,
      bothRejected,
    ],
    [
      "rejects records from the leader of an earlier term",
      `${sender("3, 3")}; ${recordAndHeartbeat}`,
      bothRejected,
    ],
    ["rejects records from a candidate", `${sender("1, 4")}; ${recordAndHeartbeat}`, bothRejected],
    ["rejects records from an unresponsive sender", recordAndHeartbeat, bothRejected],
    [
      "rejects records if the term has another leader, even if the sender is unaware of it",
      `statuses('one-0' => [3, 4, 8, 7, 3], 'one-2' => [3, 4, 8, 7, 4])
      PROXY.admit(call(2, 7, 4, 8, 4, 7, 3, sql: 'x'))
      passed(call(0, 7, 4, 8, 3, 7, 3, sql: 'x'), call(2, 7, 4, 9, 4, 8, 4, sql: 'x'))`,
      "refused\nunchanged",
    ],
    [
      "forwards the new leader's records if terms restart with a restored database",
      `statuses('one-2' => [3, 4, 8, 7, 4])
      PROXY.admit(call(2, 7, 4, 8, 4, 7, 3, sql: 'x'))
      PROXY.note(call(2, 7, 4, 8, 4, 7, 3, sql: 'x'), GOOD)
      statuses('one-0' => [3, 4, 3, 3, 4], 'one-2' => [2, 4, 3, 3, 4], '127.0.0.1' => [2, 4, 2, 2, 3])
      passed(call(0, 2, 4, 3, 4, 2, 3, sql: 'x'), call(0, 3, 4, 0, 0, 0, 0))`,
      "unchanged\ncommitted 0",
    ],
    [
      "forwards calls from a deposed leader, which learns the new term from the response",
      `statuses('one-0' => [3, 3, 8, 7, 3])
      PROXY.admit(call(0, 7, 3, 8, 3, 7, 3, sql: 'x'))
      statuses('one-2' => [3, 4, 8, 7, 4])
      PROXY.admit(call(2, 7, 4, 8, 4, 7, 3, sql: 'x'))
      passed(call(0, 0, 3, 0, 0, 0, 0))`,
      "unchanged",
    ],
    [
      "keeps the commit index if the last local record is the leader's",
      "statuses('one-0' => [3, 4, 9, 9, 4], '127.0.0.1' => [2, 4, 9, 7, 4]); passed(HEARTBEAT)",
      "unchanged",
    ],
    [
      "caps the commit index at the records that oned has accepted from this leader",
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
