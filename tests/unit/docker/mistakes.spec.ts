import { expect } from "chai";
import { Library } from "../../support/library";
import { rubyOutput } from "../../support/ruby";

/** Ruby for a cloud in which kvm2 was just switched off, and kvm1 is silent. */
const setting = `
  Host = Struct.new(:name, :watched?)
  Control = Struct.new(:states) { def off? = states.size > 1 ? states.shift : states.first }
  class Recovery::Mistakes
    def now = @time.to_f
    def sleep(seconds) = @time = now + seconds
  end
  nobody = Object.new
  def nobody.silent(hosts, **) = hosts
  def nobody.heard(hosts, _) = hosts.to_h { |host| [host, :silent] }
  # What the power control of kvm1 says before and after the order, and whether the host is in service.
  judge = lambda do |states, watched: true, order: true, dead: false|
    powers = { "kvm1" => states && Recovery::Power.new(Control.new(states)), "kvm2" => Recovery::Power.new(Control.new([true])) }.compact
    apart = Recovery::Apart.new(powers)
    apart.note("kvm2", ["kvm1"]) if dead
    mistakes = Recovery::Mistakes.new(nobody, apart)
    others = [Host.new("kvm1", watched)]
    mistakes.prepare(Host.new("kvm2"), others) if order
    puts mistakes.find(Host.new("kvm2"), others) ? "refused" : "proven"
  end`;

describe("A power control that doesn't know its server", () => {
  const scripts = Library.forChapter("ruby");
  const rows: readonly (readonly [string, string, string])[] = [
    ["another host went off by the same order", "[false, true]", "refused"],
    ["another host was off before", "[true]", "proven"],
    ["another host is silent and on", "[false]", "refused"],
    ["another host goes off later, by an order of its own", "[false, false, true]", "proven"],
    ["both were off before anybody looked", "[true], order: false", "refused"],
    ["both were off, and are known to be two", "[true], order: false, dead: true", "proven"],
    ["a silent host has none", "nil", "refused"],
    ["a host is being repaired", "nil, watched: false", "proven"],
    ["one in repair went off by the same order", "[true], watched: false", "refused"],
    [
      "one in repair was silent, and nobody ordered",
      "nil, watched: false, order: false",
      "refused",
    ],
    [
      "one in repair is known to be dead",
      "nil, watched: false, order: false, dead: true",
      "proven",
    ],
  ];
  let printed: readonly string[] = [];
  before(async () => {
    const calls = rows.map(([, given]) => `judge.call(${given})`).join("\n");
    const files = ["runtime/oned", "recovery/mistakes"];
    printed = (await rubyOutput(scripts, files, `${setting}\n${calls}`)).split("\n");
  });
  for (const [place, [title, , wanted]] of rows.entries()) {
    it(`${wanted === "proven" ? "proves" : "doesn't prove"} a death if ${title}`, () => {
      expect(printed[place]).to.equal(wanted);
    });
  }
});
