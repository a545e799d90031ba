import { join } from "node:path";
import { expect } from "chai";
import { projectRoot } from "../../../../support/projectFiles";
import { runRuby } from "../../../../support/scripts/ruby";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

const library = "/usr/local/lib/opennebula-kubernetes";
const fixture = join(projectRoot, "tests/fixtures/leased-hosts.rb");

/** Output of sanlock 3.8.5 on a host that holds lease 1 and sees lease 2. */
const sanlockStatus = `daemon kvm1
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
const storedLease =
  "read_leader done 0\nowner_id 2\nowner_generation 5\ntimestamp 700\nio_timeout 10\n";

/**
 * One poll of the hosts. `answers` has output and exit code by host name; `records` has OpenNebula's lease records by
 * host ID.
 */
interface Poll {
  readonly answers: Readonly<Record<string, readonly [string, number]>>;
  readonly records?: readonly string[];
  /** Transfer driver of the shared datastore 101. */
  readonly driver?: string;
  /** The NFS_AUTO_ENABLE attribute of datastore 101. */
  readonly automount?: string;
}

/** Prints, for each poll in LOOKS, the commands that are sent to hosts and the records that are stored. */
const pollScript = `
  Answer = Struct.new(:out, :code) do
    def success? = code.zero?
    def absent? = code == 255
  end
  class Pretended
    def initialize(driver) = @driver = driver
    def call(method, *values)
      return "#{puts "host #{values[0]}: #{Nokogiri::XML(values[1]).text.strip.sub(/ \\d{9,} /, " BOOTED ")}"}" if method == "one.host.update"
      "<P><DATASTORE><ID>101</ID><TYPE>1</TYPE><TM_MAD>#{@driver}</TM_MAD><BASE_PATH>/var/lib/one//datastores/101</BASE_PATH><CLUSTERS><ID>0</ID></CLUSTERS><TEMPLATE><SHARED>YES</SHARED><NFS_AUTO_ENABLE>#{$look["automount"]}</NFS_AUTO_ENABLE></TEMPLATE></DATASTORE></P>"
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

const cases: readonly (readonly [string, Poll, readonly string[]])[] = [
  [
    "use a lease file that exactly one host creates",
    { answers: { kvm1: [missing, 0], kvm2: [missing, 0] } },
    [`kvm1: make ${file}`, `kvm1: hold ${file} 1`],
  ],
  [
    "use a lease file on an automounted datastore only once it is mounted",
    { answers: { kvm1: [missing, 0] }, automount: "YES" },
    [`kvm1: make ${file} mount`, `kvm1: hold ${file} 1`],
  ],
  [
    "are acquired if the lease file exists",
    { answers: { kvm1: [free, 0] } },
    [`kvm1: hold ${file} 1`],
  ],
  [
    "aren't acquired on a host that hasn't mounted the datastore",
    {
      answers: { kvm1: [missing, 0], kvm2: [sanlockStatus.replace(":1:", ":2:"), 0] },
      records: ["", "x"],
    },
    [
      `host 0: ${file} is missing on this host but exists on kvm2; mount the datastore on both`,
      `kvm1: holds no sanlock lease: ${file} is missing on this host but exists on kvm2; mount the datastore on both`,
      "host 1: no other host can see it yet",
      "kvm2: holds no sanlock lease: no other host can see it yet",
    ],
  ],
  [
    "aren't recorded until another host sees them",
    { answers: { kvm1: [sanlockStatus, 0], kvm2: ["", 255] }, records: ["", ""] },
    [
      "host 0: no other host can see it yet",
      "kvm1: holds no sanlock lease: no other host can see it yet",
    ],
  ],
  [
    "are recorded only once",
    { answers: { kvm1: [sanlockStatus, 0], kvm2: [witness, 0] }, records: ["3 BOOTED 145"] },
    [`kvm2: hold ${file} 2`],
  ],
  ...["space_dead=1", "file", "number"].map((cause): readonly [string, Poll, readonly string[]] => {
    const lost = {
      "space_dead=1": sanlockStatus.replace("space_dead=0", cause),
      file: `file is missing\n${sanlockStatus}`,
      number: sanlockStatus.replace("opennebula:1:", "opennebula:7:"),
    }[cause];
    return [
      `lose their record before they are reacquired (${cause})`,
      { answers: { kvm1: [lost ?? "", 0] }, records: ["3 9 145"] },
      [
        "host 0: it is being reacquired",
        "kvm1: holds no sanlock lease: it is being reacquired",
        "kvm1: free",
      ],
    ];
  }),
  [
    "keep their record while a watchdog is about to reset the host",
    { answers: { kvm1: ["", 1] }, records: ["3 9 145"] },
    [],
  ],
];

/** Polls in which a host holds no sanlock lease, with the reported reason. */
const rejections: readonly (readonly [Poll, RegExp])[] = [
  // The watchdog timeout has already passed.
  [
    { answers: { kvm1: ["", 1] }, records: ["3 9 0"] },
    /^host 0: sanlock isn't running on the host; run/,
  ],
  [
    { answers: { kvm1: ["", 127] } },
    /^host 0: sanlock isn't installed on the host; run the `prepareCommand`/,
  ],
  [
    { answers: { kvm1: [free.replace("dog=1", "dog=0"), 0] } },
    /sanlock uses no watchdog on the host/,
  ],
  [{ answers: { kvm1: ["obstacle it has no watchdog\n", 1] } }, /^host 0: it has no watchdog$/],
  [{ answers: { kvm1: [sanlockStatus, 0] }, driver: "ceph" }, /no file-based system datastore/],
];

describe("Host sanlock leases", () => {
  const scripts = ScriptSandbox.forSuite("gem:nokogiri");

  const ruby = async (file: string, code: string, variables = {}): Promise<string[]> =>
    (await runRuby(scripts, [`recovery/${file}`], code, variables)).split("\n");

  let printed: readonly (readonly string[])[] = [];
  before(async () => {
    const all = [...cases.map(([, poll]) => poll), ...rejections.map(([poll]) => poll)];
    const lines = await ruby("leases", pollScript, { LOOKS: JSON.stringify(all) });
    printed = JSON.parse(lines.join("\n")) as string[][];
  });

  it("prevent split-brain under resets, freezes and partitions, and confirm fencing within 3 minutes", async function () {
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

  it("are parsed from sanlock's output", async () => {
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
    expect(
      await ruby("sanlock", code, { SHOWN: sanlockStatus, STORED: storedLease }),
    ).to.deep.equal([
      '[1, "/var/lib/one/datastores/101/hypervisor-leases", true, true, false, false]',
      ...["[3, 3]", "[145, 205]", "true"],
      "false",
      "true",
      ...["150", "0", "0"],
      ...["nil", "nil", "false"],
    ]);
  });

  it("confirm fencing if the fencing device is unavailable, and otherwise the first confirmation wins", async () => {
    const code = `
      host = Struct.new(:name, :uuid, :fault, :tried).new("kvm1")
      def does(name, &work) = Object.new.tap { |one| one.define_singleton_method(name) { |*| work.call } }
      works, broken = does(:switch_off) { nil }, does(:switch_off) { raise Problem, "its fencing device is unavailable" }
      over, waits = does(:check) { nil }, does(:check) { raise Recovery::Later.new("its lease runs", 7) }
      [[works, waits], [broken, over], [nil, over], [broken, waits], [broken, nil], [nil, nil]].each do |power, expiry|
        puts Recovery::Proofs.new({ "kvm1" => power }.compact, expiry).find(host, [])
      rescue Problem => e
        puts [e.message, *(e.seconds if e.is_a?(Recovery::Later))].join(": ")
      end`;
    const expired = "its sanlock lease has expired, so its watchdog has reset it";
    expect(await ruby("expiry", code)).to.deep.equal([
      ...["its fencing device reports that it is powered off", expired, expired],
      ...[
        "its fencing device is unavailable, and its lease runs: 7",
        "its fencing device is unavailable",
      ],
      "it has neither `powerControl` nor a sanlock lease",
    ]);
  });

  it("block a manual failover of a host that is still renewing its lease", async () => {
    const code = `
      oned = Object.new
      oned.define_singleton_method(:call) { |*| "<HOST><ID>1</ID><STATE>2</STATE><TEMPLATE><RECOVERY_LEASE>#{ENV["RECORD"]}</RECOVERY_LEASE></TEMPLATE></HOST>" }
      Recovery::Leases.define_singleton_method(:ask) { |*| Struct.new(:out).new($answer) }
      host = Struct.new(:id, :name, :lease_number).new(1, "kvm2", 2)
      shown, stored = ENV.values_at("SHOWN", "STORED")
      # Unchanged for 150 seconds, just renewed, and unreadable.
      [shown + stored, shown + stored.sub("700", "720"), shown].each do |answer|
        $answer = answer
        p Recovery::Expiry.new(oned).refuse_renewed(host, [host])
      rescue Problem => e
        puts e.message
      end`;
    const env = { SHOWN: sanlockStatus, STORED: storedLease };
    expect(await ruby("expiry", code, { ...env, RECORD: "5 9 145" })).to.deep.equal([
      "nil",
      "kvm2 was still renewing its sanlock lease 0 s ago, so it may be running. If it is powered off, try again in a minute",
      "nil",
    ]);
    expect(await ruby("expiry", code, env)).to.deep.equal(["nil", "nil", "nil"]);
  });

  for (const [index, [title, , expected]] of cases.entries()) {
    it(title, () => {
      expect(printed[index]).to.deep.equal(expected);
    });
  }

  it("are reported as unavailable with the reason", () => {
    for (const [index, [, reason]] of rejections.entries()) {
      expect(printed[cases.length + index]?.[0]).to.match(reason);
    }
  });
});
