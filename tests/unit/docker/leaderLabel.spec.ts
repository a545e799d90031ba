import { Library } from "../../support/library";
import { testRuby } from "../../support/rubyTable";

/** What one-1 writes to the cluster, for each look at its own oned; the others' states are in STATES. */
const setting = `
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
  LABEL = LeaderLabel.new(Members.new, Cluster.new)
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

const taken = "one-1 does not\none-1 leads\none-0 does not";

describe("The leader's label", () => {
  testRuby(Library.forChapter("ruby"), ["status", "leader_label"], setting, [
    ["goes to the elected pod, and off a lost one, before any other is asked", "elected", taken],
    [
      "stays while a majority answers",
      "elected; at(1.5, 3, 5, 9, 9); at(4, 3, 5, 9, 9)",
      `${taken}\nasks\nasks`,
    ],
    [
      "goes when none has answered for three seconds",
      "elected; STATES[2] = nil; at(1.5, 3, 5, 9, 9); at(3.5, 3, 5, 9, 9)",
      `${taken}\nasks\nasks\none-1 does not`,
    ],
    [
      "stays while writes are committed, even if the others answer too slowly",
      "elected; STATES[2] = nil; at(1.5, 3, 5, 10, 10); at(3.5, 3, 5, 11, 11)",
      `${taken}\nasks\nasks`,
    ],
    [
      "goes when another one leads in a later term",
      "elected; STATES[2] = Status.new(3, 6, 9, 9); at(1.5, 3, 5, 9, 9)",
      `${taken}\nasks\none-1 does not`,
    ],
    [
      "waits until a database that is older than the cloud is corrected",
      "FileUtils.touch(LeaderLabel::OLDER); elected; FileUtils.rm(LeaderLabel::OLDER); at(1, 3, 5, 9, 9)",
      "one-1 does not\nasks\none-1 leads",
    ],
    ["goes when its own oned follows", "elected; at(0.8, 2, 6, 9, 9)", `${taken}\none-1 does not`],
    [
      "goes when its own oned doesn't answer for more than a second",
      "elected; at(0.8); at(1.5)",
      `${taken}\none-1 does not`,
    ],
  ]);
});
