import { join } from "node:path";
import { expect } from "chai";
import { Library } from "../../support/library";
import { projectFolder } from "../../support/projectFiles";
import { rubyOutput } from "../../support/ruby";

const library = "/usr/local/lib/opennebula-kubernetes";
const fixture = join(projectFolder, "tests/fixtures/leased-hosts.rb");

/** What sanlock 3.8.5 shows of a host that holds lease 1, and knows lease 2. */
const shown = `daemon kvm1
    use_watchdog=1
    monotime=11850
p -1 status
    ci=2
s opennebula:1:/var/lib/one/datastores/101/hypervisor-leases:0
    list=spaces
    io_timeout=10
    host_generation=3
    space_dead=0
    external_used=1
    renewal_last_success=11840
1 timestamp 11840
    last_live=11840
    owner_generation=3
    timestamp=11840
2 timestamp 700
    last_live=11700
    owner_generation=5
    timestamp=700
`;
const stored = "read_leader done 0\nowner_id 2\nowner_generation 5\ntimestamp 700\nio_timeout 10\n";

/** A look at hosts. The answers are output and exit code, by the host's name; the records are OpenNebula's, by its number. */
interface Look {
  readonly answers: Readonly<Record<string, readonly [string, number]>>;
  readonly records?: readonly string[];
  /** Of the datastore 101, which is shared. */
  readonly driver?: string;
}

/** Prints, for each look in LOOKS, what it has hosts do and what it writes down. */
const looks = `
  Answer = Struct.new(:out, :code) do
    def success? = code.zero?
    def absent? = code == 255
  end
  class Pretended
    def initialize(driver) = @driver = driver
    def call(method, *values)
      return "#{puts "host #{values[0]}: #{Nokogiri::XML(values[1]).text.strip.sub(/ \\d{9,} /, " BOOTED ")}"}" if method == "one.host.update"
      "<P><DATASTORE><ID>101</ID><TYPE>1</TYPE><TM_MAD>#{@driver}</TM_MAD><BASE_PATH>/var/lib/one//datastores/101</BASE_PATH><CLUSTERS><ID>0</ID></CLUSTERS><TEMPLATE><SHARED>YES</SHARED></TEMPLATE></DATASTORE></P>"
    end
  end
  Recovery::Leases.define_singleton_method(:ask) do |host, *words|
    next Answer.new(*$look["answers"].fetch(host.name)) if words.first == "look"
    puts "#{host.name}: #{words.join(" ")}"
    Answer.new("", 0)
  end
  def host(id, record)
    Recovery::Host.new Nokogiri::XML("<HOST><ID>#{id}</ID><NAME>kvm#{id + 1}</NAME><STATE>2</STATE><CLUSTER_ID>0</CLUSTER_ID><TEMPLATE><RECOVERY_LEASE>#{record.to_s.sub("BOOTED", (Time.now.to_i - 11_850).to_s)}</RECOVERY_LEASE></TEMPLATE></HOST>").root
  end
  printed = JSON.parse(ENV.fetch("LOOKS")).map do |look|
    $look, $stdout = look, StringIO.new
    hosts = look["answers"].keys.each_with_index.map { |_, id| host(id, look.fetch("records", [])[id]) }
    Recovery::Leases.new(Pretended.new(look.fetch("driver", "shared"))).look(hosts)
    $stdout.string.lines.map(&:chomp)
  end
  $stdout = STDOUT
  puts JSON.generate(printed)`;

const file = "/var/lib/one/datastores/101/hypervisor-leases";
const free = "daemon kvm\n    use_watchdog=1\n    monotime=90\n";
const missing = `file is missing\n${free}`;
const witness = `${free}1 timestamp 80\n    last_live=80\n    owner_generation=3\n`;

const table: readonly (readonly [string, Look, readonly string[]])[] = [
  [
    "begin with a file that one host makes",
    { answers: { kvm1: [missing, 0], kvm2: [missing, 0] } },
    [`kvm1: make ${file}`, `kvm1: hold ${file} 1`],
  ],
  ["are taken where the file is", { answers: { kvm1: [free, 0] } }, [`kvm1: hold ${file} 1`]],
  [
    "aren't taken where the datastore isn't mounted",
    { answers: { kvm1: [missing, 0], kvm2: [shown.replace(":1:", ":2:"), 0] }, records: ["", "x"] },
    [
      `host 0: ${file} isn't there, but on kvm2; mount the datastore on both`,
      `kvm1: holds no lease: ${file} isn't there, but on kvm2; mount the datastore on both`,
      "host 1: no other host sees it yet",
      "kvm2: holds no lease: no other host sees it yet",
    ],
  ],
  [
    "are written down when another host sees them",
    { answers: { kvm1: [shown, 0], kvm2: ["", 255] }, records: ["", ""] },
    ["host 0: no other host sees it yet", "kvm1: holds no lease: no other host sees it yet"],
  ],
  [
    "are written down once",
    { answers: { kvm1: [shown, 0], kvm2: [witness, 0] }, records: ["3 BOOTED 145"] },
    [`kvm2: hold ${file} 2`],
  ],
  ...["space_dead=1", "file", "number"].map((what): readonly [string, Look, readonly string[]] => {
    const lost = {
      "space_dead=1": shown.replace("space_dead=0", what),
      file: `file is missing\n${shown}`,
      number: shown.replace("opennebula:1:", "opennebula:7:"),
    }[what];
    return [
      `lose their record before they are taken anew (${what})`,
      { answers: { kvm1: [lost ?? "", 0] }, records: ["3 9 145"] },
      ["host 0: it is taken anew", "kvm1: holds no lease: it is taken anew", "kvm1: free"],
    ];
  }),
  [
    "keep their record while a watchdog is about to reset the host",
    { answers: { kvm1: ["", 1] }, records: ["3 9 145"] },
    [],
  ],
];

/** Reasons why a host holds none. */
const refused: readonly (readonly [Look, RegExp])[] = [
  // Its watchdog had its time.
  [{ answers: { kvm1: ["", 1] }, records: ["3 9 0"] }, /^host 0: sanlock doesn't run there; run/],
  [{ answers: { kvm1: ["", 127] } }, /^host 0: sanlock isn't installed there; run the output/],
  [{ answers: { kvm1: [free.replace("dog=1", "dog=0"), 0] } }, /sanlock uses no watchdog there/],
  [{ answers: { kvm1: ["obstacle it has no watchdog\n", 1] } }, /^host 0: it has no watchdog$/],
  [{ answers: { kvm1: [shown, 0] }, driver: "ceph" }, /no system datastore with files/],
];

describe("Leases of hypervisors", () => {
  const scripts = Library.forChapter("ruby");

  const ruby = async (file: string, code: string, variables = {}): Promise<string[]> =>
    (await rubyOutput(scripts, [`recovery/${file}`], code, variables)).split("\n");

  let printed: readonly (readonly string[])[] = [];
  before(async () => {
    const all = [...table.map(([, look]) => look), ...refused.map(([look]) => look)];
    const lines = await ruby("leases", looks, { LOOKS: JSON.stringify(all) });
    printed = JSON.parse(lines.join("\n")) as string[][];
  });

  it("let no machine run twice, whatever is reset, frozen or cut off, and prove a death in three minutes", async function () {
    this.timeout(120_000);
    const script = `LIBRARY=${library} ruby "$FIXTURE" 1 3`;
    const { stdout, stderr } = await scripts.script(script, "", { FIXTURE: fixture }, 110);
    expect(stderr).to.equal("");
    const found = JSON.parse(stdout) as Record<string, number>;
    expect(found["recovered"]).to.be.greaterThan(2);
    expect(found["resets"]).to.be.greaterThan(0);
    // The watchdog may need 140 seconds.
    expect(found["quickest"]).to.be.greaterThan(120);
    expect(found["slowest"]).to.be.lessThan(180);
  });

  it("are read as sanlock shows them", async () => {
    const code = `
      view = ->(text) { Recovery::Sanlock.new(text) }
      shown, stored = ENV.values_at("SHOWN", "STORED")
      one = view.(shown)
      p [one.number, one.file, one.watchdog?, one.held?, one.lost?, one.file_missing?]
      leases = [one.lease, view.("watchdog iTCO_wdt\\n" + shown).lease]
      p leases.map(&:generation), leases.map(&:seconds), (Time.now.to_i - 11_850 - one.lease.booted).abs < 5
      p view.(shown.sub("external_used=1", "external_used=0")).held?
      p view.(shown.sub("space_dead=0", "space_dead=1")).lost?
      p view.(shown + stored).age(2), view.(shown + stored.sub("700", "720")).age(2), view.(shown + stored.sub("5", "6")).age(2)
      p view.(shown).age(2), view.(shown + stored).age(3), view.("").held?`;
    expect(await ruby("sanlock", code, { SHOWN: shown, STORED: stored })).to.deep.equal([
      '[1, "/var/lib/one/datastores/101/hypervisor-leases", true, true, false, false]',
      ...["[3, 3]", "[145, 205]", "true"],
      "false",
      "true",
      ...["150", "0", "0"],
      ...["nil", "nil", "false"],
    ]);
  });

  it("count where power control is away, and the first proof counts where it isn't", async () => {
    const code = `
      host = Struct.new(:name, :uuid, :fault, :tried).new("kvm1")
      def does(name, &work) = Object.new.tap { |one| one.define_singleton_method(name) { |*| work.call } }
      works, broken = does(:switch_off) { nil }, does(:switch_off) { raise Problem, "its power control is away" }
      over, waits = does(:check) { nil }, does(:check) { raise Recovery::Later.new("its lease runs", 7) }
      [[works, waits], [broken, over], [nil, over], [broken, waits], [broken, nil], [nil, nil]].each do |power, expiry|
        puts Recovery::Proofs.new({ "kvm1" => power }.compact, expiry).find(host, [])
      rescue Problem => e
        puts [e.message, *(e.seconds if e.is_a?(Recovery::Later))].join(": ")
      end`;
    const over = "its lease has run out, so its watchdog has reset it";
    expect(await ruby("expiry", code)).to.deep.equal([
      ...["its power control says that it is off", over, over],
      ...["its power control is away, and its lease runs: 7", "its power control is away"],
      "it has neither `powerControl` nor a lease",
    ]);
  });

  it("have a person wait who says that a host is dead which renews its lease", async () => {
    const code = `
      oned = Object.new
      oned.define_singleton_method(:call) { |*| "<HOST><ID>1</ID><STATE>2</STATE><TEMPLATE><RECOVERY_LEASE>#{ENV["RECORD"]}</RECOVERY_LEASE></TEMPLATE></HOST>" }
      Recovery::Leases.define_singleton_method(:ask) { |*| Struct.new(:out).new($answer) }
      host = Struct.new(:id, :name, :lease_number).new(1, "kvm2", 2)
      shown, stored = ENV.values_at("SHOWN", "STORED")
      # Unchanged for 150 seconds, renewed just now, and not to be read.
      [shown + stored, shown + stored.sub("700", "720"), shown].each do |answer|
        $answer = answer
        p Recovery::Expiry.new(oned).refuse_renewed(host, [host])
      rescue Problem => e
        puts e.message
      end`;
    const given = { SHOWN: shown, STORED: stored };
    expect(await ruby("expiry", code, { ...given, RECORD: "5 9 145" })).to.deep.equal([
      "nil",
      "kvm2 was still renewing its lease 0 s ago, so it may run. If it is off, try again in a minute",
      "nil",
    ]);
    expect(await ruby("expiry", code, given)).to.deep.equal(["nil", "nil", "nil"]);
  });

  for (const [place, [title, , expected]] of table.entries()) {
    it(title, () => {
      expect(printed[place]).to.deep.equal(expected);
    });
  }

  it("are refused with the reason", () => {
    for (const [place, [, reason]] of refused.entries()) {
      expect(printed[table.length + place]?.[0]).to.match(reason);
    }
  });
});
