import { join } from "node:path";
import { expect } from "chai";
import { HostMaintenanceHarness } from "../../../../support/hosts/hostMaintenance";
import { projectRoot } from "../../../../support/projectFiles";
import { fakeOnedPrelude, runRuby } from "../../../../support/scripts/ruby";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

const library = "/usr/local/lib/opennebula-kubernetes";
const fixture = join(projectRoot, "tests/fixtures/dying-hosts.rb");

describe("VM failover", () => {
  const scripts = ScriptSandbox.forSuite("gem:nokogiri");

  it("never causes split-brain under crashes, freezes and partitions, and restarts VMs in about 5 s", async function () {
    this.timeout(120_000);
    const script = `LIBRARY=${library} ruby "$FIXTURE" 1 4`;
    const { stdout, stderr } = await scripts.script(script, "", { FIXTURE: fixture }, 110);
    expect(stderr).to.equal("");
    const { recovered = 0, median, slowest } = JSON.parse(stdout) as Record<string, number>;
    expect(recovered).to.be.greaterThan(0);
    expect(median).to.be.lessThan(5.5);
    expect(slowest).to.be.lessThan(7);
  });

  describe("forecast", () => {
    const cloud = new HostMaintenanceHarness();
    const kvm1 = { host: "kvm1" };
    const forecast = async (
      vms: object,
      shared = true,
      host = {},
      args = "",
      secondHost = {},
    ): Promise<string | undefined> => {
      const state = { hosts: { kvm1: host, kvm2: secondHost }, machines: vms, shared };
      const { stdout, stderr } = await cloud.run(`caretaker.rb recover forecast ${args}`, state);
      expect(stderr).to.equal("");
      return stdout.split("\n").find((line) => line.includes("kvm1"));
    };

    it("counts the VMs that would fail over, and lists the others with the reason", async () => {
      const off = { ...kvm1, state: 8, sub: 0 };
      const starting = { ...kvm1, sub: 2 };
      const onOtherHost = { host: "kvm2" };
      expect(await forecast({ 1: kvm1, 2: off, 3: starting, 4: onOtherHost })).to.equal(
        "if kvm1 fails, 1 of 1 virtual machines start elsewhere",
      );
      const large = { ...kvm1, memory: 9000 };
      const optedOut = { ...kvm1, attributes: "<RECOVERY>no</RECOVERY>" };
      expect(await forecast({ 1: kvm1, 2: large, 3: optedOut })).to.equal(
        "if kvm1 fails, 1 of 3 virtual machines start elsewhere; " +
          'vm2 needs 9000 MB of memory, which no other host has free; vm3 has RECOVERY = "NO"',
      );
      expect(await forecast({ 1: { ...kvm1, locked: true } })).to.contain(
        "0 of 1 virtual machines start elsewhere; vm1 is locked and can't be moved until you run `onevm unlock`",
      );
    });

    it("places no VM on a host that hasn't mounted its shared storage", async () => {
      const other = { storage: "7 0" };
      const lost =
        "0 of 1 virtual machines start elsewhere; vm1 has its disks in datastore 0, which no other host can access";
      expect(await forecast({ 1: kvm1 }, true, {}, "", other)).to.contain(lost);
      expect(await forecast({ 1: kvm1 }, true, other)).to.contain(lost);
    });

    it("excludes hosts that are about to be removed", async () => {
      expect(await forecast({ 1: kvm1 }, true, {}, "--without kvm2")).to.equal(
        "if kvm1 fails, 0 of 1 virtual machines start elsewhere; vm1 has no other available host",
      );
      expect(await forecast({ 1: kvm1 }, true, {}, "--without kvm1")).to.equal(undefined);
    });

    it("counts no VMs if the fencing device is unusable", async () => {
      const fault = "its fencing device at 192.0.2.9 doesn't respond";
      expect(await forecast({ 1: kvm1 }, true, { fault })).to.equal(
        `if kvm1 fails, 0 of 1 virtual machines start elsewhere automatically, because ${fault}. ` +
          "After `npx opennebula-kubernetes hypervisors dead kvm1`, 1 of them do",
      );
    });

    it("reports VMs with local disks, and assigns capacity by priority", async () => {
      expect(await forecast({ 1: kvm1, 2: kvm1 }, false)).to.equal(
        "if kvm1 fails, 0 of 2 virtual machines start elsewhere; vm2, vm1: each has its disks on this host only",
      );
      const highPriority = "<RECOVERY_PRIORITY>9</RECOVERY_PRIORITY>";
      const large = { ...kvm1, memory: 6000 };
      const text = await forecast({
        1: large,
        2: { ...large, memory: 5000, attributes: highPriority },
      });
      expect(text).to.contain("1 of 2").and.to.contain("vm1 needs 6000 MB");
    });
  });

  it("restarts VMs after a power outage, two at a time, regardless of other failed VMs", async () => {
    // The host has been up for a minute. VMs 1 to 6 went down with it: 4 and 5 are locked, and the owner of 6 was
    // deleted. VM 7 was already off, 8 and 9 have failed, and 10 is stuck booting.
    const code = `
      nothing = JSON.generate(version: 1, domains: [], processes: [], images: [], files: [])
      Command.define_singleton_method(:ssh) { |_, *words, **| new(words.first == "ruby" ? nothing : "60.00 9", "", Struct.new(:success?).new(true)) }
      oned = PlayedOned.new("refusals" => [{ "method" => "vm.action", "values" => " 6$", "text" => "User not found" }])
      oned.add_host("kvm1")
      states = Hash.new([8, 0]).merge(8 => [3, 36], 9 => [3, 16], 10 => [3, 20])
      (1..10).each do |id|
        state, step = states[id]
        oned.add_machine(id, "vm#{id}", host: 0, state: state, lcm: step)
        oned.objects["vm"][id].records.last.merge!("ACTION" => 44, "RSTIME" => 5, "RETIME" => Time.now.to_i - 900)
        oned.call("one.vm.lock", id, 4) if [4, 5].include?(id)
      end
      restarts = Recovery::Restarts.new(oned)
      3.times do
        (1..6).each { |id| oned.objects["vm"][id].records.last["RETIME"] = Time.now.to_i if oned.objects["vm"][id].state == 8 }
        restarts.look
        puts "later"
        oned.pass(9)
      end`;
    const lines = (await runRuby(scripts, ["recovery/restarts"], fakeOnedPrelude + code)).split(
      "\n",
    );
    const summary = lines.map(
      (line) => /^kvm1: (\d+ \(vm\d+\) can't|restarting \d+ \(vm\d+\))/.exec(line)?.[0] ?? line,
    );
    expect(lines[0]).to.contain(
      "its owner was deleted: assign a new owner with `onevm chown 6 USER GROUP`",
    );
    expect(summary).to.deep.equal([
      ...[6, 5, 4].map((id) => `kvm1: ${id} (vm${id}) can't`),
      ...[3, 2, 1].flatMap((id) => [`kvm1: restarting ${id} (vm${id})`, "later"]),
    ]);
  });

  it("restarts monitoring of a host that is back, even if one connection fails", async () => {
    const code = `
      ended = Struct.new(:exitstatus) { def success? = exitstatus.zero? }
      answers = [["", "ssh: connect to host kvm1 port 22: Connection refused", ended.new(255)], ["5.00 1.00", "", ended.new(0)]]
      Command.define_singleton_method(:run) { |*, **| new(*answers.shift) }
      oned = PlayedOned.new
      oned.add_host("kvm1")
      cloud = Cloud.new(oned)
      Recovery::Monitoring.new(cloud).resume(Recovery::Host.all(cloud).first, 60)
      p oned.calls.map(&:first)`;
    expect(await runRuby(scripts, ["recovery/monitoring"], fakeOnedPrelude + code)).to.equal(
      '["host.update", "host.status", "host.status", "host.update"]',
    );
  });

  it("prints the command that restores a VM whose disks are lost", async () => {
    const code = `
      oned = PlayedOned.new
      oned.add_machine(7, "db")
      [0, 86_400].each { |time| oned.add_backup(7, 100, time: time) }
      machine = Struct.new(:id, :name)
      puts Recovery::Rescue.advice(Cloud.new(oned), "kvm1", [machine.new(7, "db; rm"), machine.new(8, "web")])`;
    expect(await runRuby(scripts, ["recovery/rescue"], fakeOnedPrelude + code)).to.equal(
      "their disks exist only on kvm1; if the host doesn't come back: `npx opennebula-kubernetes vm-backup restore 7` " +
        "for db; rm as of 1970-01-02T00:00:00Z, web: no backup",
    );
  });

  it("runs only once if a user and the watcher pod both start it", async () => {
    const code = `
      Lock.send(:remove_const, :PAUSE); Lock::PAUSE = 0.05
      host, done, oned = Struct.new(:id, :name).new(7, "kvm7"), Queue.new, PlayedOned.new
      oned.add_host("kvm7", id: 7, template: { "RECOVERED" => "web1 on kvm8" })
      cloud = Cloud.new(oned)
      first = Thread.new { Recovery::Rescue.in_turn(cloud, host) { done << 1; sleep 0.3; oned.call("one.host.status", 7, 2); "moved" } }
      done.pop
      second = Recovery::Rescue.in_turn(cloud, host) { "moved again" }
      again = Recovery::Rescue.in_turn(cloud, host, offline: true) { "the rest moved" }
      puts first.value, second, again`;
    expect(
      (await runRuby(scripts, ["recovery/rescue"], fakeOnedPrelude + code)).split("\n"),
    ).to.deep.equal([
      "kvm7: waiting for the failover that is already in progress",
      ...["moved", "web1 on kvm8", "the rest moved"],
    ]);
  });
});

describe("VM failover and OpenNebula's drivers", () => {
  const scripts = ScriptSandbox.forSuite("pgrep", "gem:nokogiri");

  it("kills the drivers' SSH connections to the failed host, and only those, during the failover", async () => {
    // A waiting shell serves as the ssh stub.
    const { stdout, stderr } = await scripts.script(`
      export LIBRARY=/usr/local/lib/opennebula-kubernetes ROLE=oned TMPDIR=/tmp
      cp "$(command -v bash)" /tmp/ssh
      connect() { exec /tmp/ssh -c 'exec {pipe}<> <(:); read -rt 20 -u "$pipe"' "$@"; }
      connect -n -o ControlMaster=auto oneadmin@dead.invalid bash -s &
      dead=$!
      connect alive.invalid migrate dead.invalid &
      alive=$!
      (. $LIBRARY/load recovery/connections && watch_failed_hosts) &
      role=$!
      ruby -r $LIBRARY/runtime/command -r $LIBRARY/recovery/connections -e '
        connections = Recovery::Connections.new("dead.invalid")
        puts connections.refuse
        connections.allow'
      wait $dead || echo "ended with $?"
      ls /run/one/dead
      kill $alive && echo "the other one goes on"
      kill $role`);
    expect(stdout, stderr).to.equal("true\nended with 137\nthe other one goes on\n");
  });

  it("detects a VM that an interrupted migration left on the target host", async () => {
    // The last migration of VMs 1 and 2 was interrupted by the failure of host 1. VMs 3 and 4 have other histories.
    const code = `
      $host = { version: 1, domains: [[1, 1], [2, 5]], processes: [], images: [], files: [] }
      class Command; def self.ssh(*, **)
        new(JSON.generate($host), "", Struct.new(:success?, :exitstatus).new(true, 0))
      end; end
      records = { 1 => [[1, 2], [2, 0], [1, 0]], 2 => [[1, 2], [2, 0], [1, 0]], 3 => [[2, 2], [1, 0]], 4 => [[1, 1], [2, 1], [1, 0]] }
      oned = PlayedOned.new
      oned.add_host("kvm2", id: 2)
      records.each do |id, places|
        oned.add_machine(id, "vm#{id}")
        oned.objects["vm"][id].records = places.map { |host, action| { "HID" => host, "ACTION" => action } }
      end
      migrations = Recovery::Migrations.new(Cloud.new(oned), 1, 1000)
      machine = Struct.new(:id, :since)
      records.each_key { |id| p migrations.obstacle(machine.new(id, 990)) }
      p migrations.obstacle(machine.new(1, 10))
      # libvirt has lost the domain, or doesn't respond.
      $host.merge!(domains: [], processes: [{ machine: 2, uuid: "", arriving: false, files: [] }])
      puts migrations.obstacle(machine.new(2, 990))[/and .*?,/]
      $host.merge!(domains: nil, processes: [])
      puts migrations.obstacle(machine.new(2, 990))`;
    expect(
      (await runRuby(scripts, ["recovery/migrations"], fakeOnedPrelude + code)).split("\n"),
    ).to.deep.equal([
      '"was migrating to kvm2 and is running there, unknown to OpenNebula: stop it on that host with `virsh --connect qemu:///system destroy one-1`"',
      ...["nil", "nil", "nil", "nil"],
      "and is running there,",
      "was migrating to kvm2 and may be running there: libvirt on kvm2 doesn't respond",
    ]);
  });
});
