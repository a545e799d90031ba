import { expect } from "chai";
import { runRuby } from "../../../../support/scripts/ruby";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

/** Ruby for a cloud in which kvm2 was just powered off and kvm1 is unresponsive. */
const prelude = `
  Host = Struct.new(:name, :watched?)
  Control = Struct.new(:states) { def off? = states.size > 1 ? states.shift : states.first }
  class Recovery::Mistakes
    def now = @time.to_f
    def sleep(seconds) = @time = now + seconds
  end
  nobody = Object.new
  def nobody.silent(hosts, **) = hosts
  def nobody.heard(hosts, _) = hosts.to_h { |host| [host, :silent] }
  # Takes the power states of kvm1 before and after the power-off command, and whether the host is in service.
  judge = lambda do |states, watched: true, order: true, dead: false|
    powers = { "kvm1" => states && Recovery::Power.new(Control.new(states)), "kvm2" => Recovery::Power.new(Control.new([true])) }.compact
    apart = Recovery::Apart.new(powers)
    apart.note("kvm2", ["kvm1"]) if dead
    mistakes = Recovery::Mistakes.new(nobody, apart)
    others = [Host.new("kvm1", watched)]
    mistakes.prepare(Host.new("kvm2"), others) if order
    puts mistakes.find(Host.new("kvm2"), others) ? "refused" : "proven"
  end`;

describe("A fencing device that can't identify its server", () => {
  const scripts = ScriptSandbox.forSuite("ruby");
  const rows: readonly (readonly [string, string, string])[] = [
    ["the same command powered off another host", "[false, true]", "refused"],
    ["another host was already off", "[true]", "proven"],
    ["another host is unresponsive but on", "[false]", "refused"],
    ["another host is powered off later by a separate command", "[false, false, true]", "proven"],
    ["both hosts were off before the first check", "[true], order: false", "refused"],
    [
      "both hosts were off and are known to be distinct",
      "[true], order: false, dead: true",
      "proven",
    ],
    ["an unresponsive host has no fencing device", "nil", "refused"],
    ["another host is in maintenance", "nil, watched: false", "proven"],
    ["the same command powered off a host in maintenance", "[true], watched: false", "refused"],
    [
      "a host in maintenance is unresponsive and no command was sent",
      "nil, watched: false, order: false",
      "refused",
    ],
    [
      "a host in maintenance is known to have failed",
      "nil, watched: false, order: false, dead: true",
      "proven",
    ],
  ];
  let printed: readonly string[] = [];
  before(async () => {
    const calls = rows.map(([, args]) => `judge.call(${args})`).join("\n");
    const files = ["runtime/oned", "recovery/mistakes"];
    printed = (await runRuby(scripts, files, `${prelude}\n${calls}`)).split("\n");
  });
  for (const [index, [title, , expected]] of rows.entries()) {
    it(`${expected === "proven" ? "confirms" : "doesn't confirm"} fencing if ${title}`, () => {
      expect(printed[index]).to.equal(expected);
    });
  }
});
