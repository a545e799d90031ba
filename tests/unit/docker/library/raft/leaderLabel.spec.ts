import { itRunsRuby } from "../../../../support/scripts/rubyCases";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

/**
 * Prints the label changes that one-1 makes for each status of its oned. STATES holds the statuses of the other
 * replicas.
 */
const prelude = `
  class Cluster
    class Refused < StandardError; end
    LABELS = { 'one-0' => true }
    def labelled?(pod) = LABELS[pod]
    def label(pod, leads)
      LABELS[pod] = leads || nil
      puts "#{pod} #{leads ? 'leads' : 'does not'}"
    end
  end
  STATES = { 0 => nil, 2 => Status.new(2, 5, 9, 9) }
  class Members
    def statuses = STATES.tap { puts 'asks' }
    def others = [0, 2]
    def own = 1
    def needed = 1
    def pod(ordinal) = "one-#{ordinal}"
  end
  TIME = [0]
  FOLLOWERS = Struct.new(:heartbeat) { def find_confirmation(*) = heartbeat }.new
  LABEL = LeaderLabel.new(Members.new, Cluster.new, FOLLOWERS)
  LABEL.define_singleton_method(:now) { TIME.first }
  LABEL.define_singleton_method(:say) { |_| nil }
  def at(seconds, *status)
    TIME[0] = seconds
    LABEL.update(status.empty? ? nil : Status.new(*status))
  end
  def elected
    at(0, 1, 5, 9, 9)
    at(0.4, 3, 5, 9, 9)
  end`;

const labelMoved = "one-1 does not\none-1 leads\none-0 does not";

describe("The leader label", () => {
  itRunsRuby(ScriptSandbox.forSuite("ruby"), ["status", "leader_label"], prelude, [
    [
      "moves from a lost pod to the elected pod before any other replica is queried",
      "elected",
      labelMoved,
    ],
    [
      "stays while a quorum responds",
      "elected; at(1.5, 3, 5, 9, 9); at(4, 3, 5, 9, 9)",
      `${labelMoved}\nasks\nasks`,
    ],
    [
      "is removed when no replica has responded for 3 seconds",
      "elected; STATES[2] = nil; at(1.5, 3, 5, 9, 9); at(3.5, 3, 5, 9, 9)",
      `${labelMoved}\nasks\nasks\none-1 does not`,
    ],
    [
      "stays while writes are committed, even if the other replicas respond too slowly",
      "elected; STATES[2] = nil; at(1.5, 3, 5, 10, 10); at(3.5, 3, 5, 11, 11)",
      `${labelMoved}\nasks\nasks`,
    ],
    [
      "stays without writes while the followers accept heartbeats",
      "elected; STATES[2] = nil; FOLLOWERS.heartbeat = 3; at(3.5, 3, 5, 9, 9)",
      `${labelMoved}\nasks`,
    ],
    [
      "says once why it is withheld",
      "elected; STATES[2] = nil; def LABEL.say(text) = puts(text); at(3.5, 3, 5, 9, 9); at(3.7, 3, 5, 9, 9)",
      /asks\nwithholding the leader label: no quorum has confirmed term 5 for 3 s. No answer from: one-0, one-2\none-1 does not\n.*$/,
    ],
    [
      "is removed when another replica leads in a later term",
      "elected; FOLLOWERS.heartbeat = 1; STATES[2] = Status.new(3, 6, 9, 9); at(1.5, 3, 5, 9, 9); at(1.7, 3, 5, 9, 9)",
      `${labelMoved}\nasks\none-1 does not`,
    ],
    [
      "isn't set until an outdated database has been corrected",
      "FileUtils.touch(LeaderLabel::OLDER); elected; FileUtils.rm(LeaderLabel::OLDER); at(1, 3, 5, 9, 9)",
      "one-1 does not\nasks\none-1 leads",
    ],
    [
      "is removed when the local oned becomes a follower",
      "elected; at(0.8, 2, 6, 9, 9)",
      `${labelMoved}\none-1 does not`,
    ],
    [
      "is removed when the local oned doesn't respond for more than a second",
      "elected; at(0.8); at(1.5)",
      `${labelMoved}\none-1 does not`,
    ],
  ]);
});
