import { expect } from "chai";
import { HostMaintenanceHarness } from "../../../../support/hosts/hostMaintenance";

describe("Host maintenance", () => {
  const cloud = new HostMaintenanceHarness();

  it("drains a host, live-migrating running VMs and starting with the largest", async () => {
    const vms = {
      1: { host: "kvm1" },
      2: { host: "kvm1", memory: 4096 },
      3: { host: "kvm1", state: 8, sub: 0 },
      4: { host: "kvm2" },
    };
    const { code, lines, changes } = await cloud.maintain("drain kvm1", vms);
    expect(code, lines.join("\n")).to.equal(0);
    expect(lines.at(-1)).to.equal("kvm1: in maintenance mode and empty");
    expect(changes).to.deep.equal([
      "mark kvm1 drain",
      "disable kvm1",
      "migrate 2 to kvm3 while it runs",
      "migrate 3 to kvm2",
      "migrate 1 to kvm2 while it runs",
    ]);
  });

  it("doesn't migrate a VM that would lose its disks because both hosts share the directory", async () => {
    const hosts = { kvm1: { disk: "nfs" }, kvm2: { disk: "nfs" } };
    for (const driver of ["local", "ssh", "ceph"]) {
      const vms = { 1: { host: "kvm1", driver } };
      const { code, lines, changes } = await cloud.maintain("drain kvm1", vms, hosts);
      expect([code, changes]).to.deep.equal([1, []]);
      expect(lines[0]).to.contain(
        "1 (vm1) can't be migrated: it would lose its disks: kvm1 and kvm2 share",
      );
    }
    const unreachable = { ...hosts, kvm2: { disk: "nfs", silent: true } };
    const { lines, changes } = await cloud.maintain(
      "drain kvm1",
      { 1: { host: "kvm1" } },
      unreachable,
    );
    expect([
      lines[0]?.match(/may lose its disks, .*: No route to host/)?.length,
      changes,
    ]).to.deep.equal([1, []]);
    const shared = await cloud.maintain(
      "drain kvm1",
      { 1: { host: "kvm1", driver: "shared" } },
      hosts,
    );
    expect(shared.code, shared.lines.join("\n")).to.equal(0);
  });

  it("migrates VMs only to hosts that meet their requirements and aren't being drained", async () => {
    const vms = { 1: { host: "kvm1", requires: "CLUSTER_ID = 1" }, 2: { host: "kvm2" } };
    const { changes } = await cloud.maintain("drain kvm1 kvm2", vms);
    expect(changes.filter((call) => call.startsWith("migrate"))).to.deep.equal([
      "migrate 1 to kvm3 while it runs",
      "migrate 2 to kvm3 while it runs",
    ]);
  });

  it("fails with the list of remaining VMs, and resumes on the next run", async () => {
    const error = "Fri May  8 10:30:00 2026: MIGRATE: Host key\n  verification failed.";
    const vms = {
      1: { host: "kvm1", fails: true, memory: 2048, error },
      2: { host: "kvm1" },
      3: { host: "kvm1", fails: true },
    };
    const failed = await cloud.maintain("drain kvm1", vms);
    expect(failed.code).to.equal(1);
    expect(failed.lines.at(-1)).to.equal(
      "failed: kvm1 is in maintenance mode, but still has 1 (vm1): it couldn't be migrated: MIGRATE: Host key verification failed.; " +
        "3 (vm3): it couldn't be migrated: OpenNebula reports no reason. Fix the cause and run the same command again, or run `resume`.",
    );
    // The failures don't block the other VM.
    expect(failed.changes.join("\n")).to.contain("migrate 2 to ");
    const hosts = { kvm1: { state: 4, maintenance: "drain" }, kvm2: {} };
    const { code, changes } = await cloud.maintain("drain kvm1", { 1: { host: "kvm1" } }, hosts);
    expect([code, changes]).to.deep.equal([
      0,
      ["mark kvm1 drain", "migrate 1 to kvm2 while it runs"],
    ]);
  });

  it("tries another host if the first choice can't run the VM", async () => {
    const vms = { 1: { host: "kvm1", unfit: ["kvm2"] }, 2: { host: "kvm3" } };
    const hosts = { kvm1: {}, kvm2: {}, kvm3: {} };
    const { code, changes } = await cloud.maintain("drain kvm1", vms, hosts);
    expect(code).to.equal(0);
    expect(changes.at(-1)).to.equal("migrate 1 to kvm3 while it runs");
  });

  it("waits until the last VM has migrated", async () => {
    const { lines } = await cloud.maintain("drain kvm1", { 1: { host: "kvm1", moves: 4 } });
    const waitLines = lines.filter((line) => line === "kvm1: waiting for 1 (vm1)");
    expect(waitLines).to.have.length(1);
  });

  it("enables the host again on resume", async () => {
    const hosts = { kvm1: { state: 4, maintenance: "drain" } };
    const { code, lines, changes } = await cloud.maintain("resume kvm1", {}, hosts);
    expect([code, lines]).to.deep.equal([0, ["kvm1: in service"]]);
    expect(changes).to.deep.equal(["enable kvm1", "mark kvm1"]);
  });

  it("reports invalid commands and arguments", async () => {
    for (const [argv, text] of [
      ["drain", "failed: invalid arguments for `drain`. Usage:"],
      ["stop kvm1", "failed: unknown command 'stop kvm1'. Usage:"],
      ["drain kvm9", "failed: kvm9 isn't an OpenNebula host"],
      ["patch", "failed: patching requires `enrolment.login`"],
    ] as const) {
      const { code, lines } = await cloud.maintain(argv, {});
      expect([code, lines[0]?.slice(0, text.length)]).to.deep.equal([1, text]);
    }
  });

  it("reports hosts that can't be patched, and patches the others", async () => {
    const [pending, none] = ['WAITING_PATCHES="3"', 'WAITING_PATCHES="0"'];
    const locked = "failed: apt (process 7) has been installing packages for 600 s";
    const hosts = {
      kvm1: { count: [75, locked] },
      kvm2: { count: [0, pending], patch: [75, locked] },
      kvm3: { count: [0, pending], patch: [0, none] },
      kvm4: { count: [0, 'WAITING_PATCHES=""'] },
      kvm5: { count: [0, none] },
    };
    const names = Object.keys(hosts).join(" ");
    const { code, lines, changes } = await cloud.maintain(`patch ${names}`, {}, hosts);
    expect(code, lines.join("\n")).to.equal(1);
    expect(lines).to.include.members([
      `kvm1: ${locked.slice(8)}. The host keeps its VMs and isn't patched`,
      `kvm2: ${locked.slice(8)}. The host isn't patched`,
      "kvm3: is patched, and in service",
    ]);
    expect(lines.join("\n")).to.contain(
      "kvm4: its package manager doesn't report the pending patches",
    );
    expect(changes.filter((call) => /^(disable|offline|enable)/.test(call))).to.deep.equal([
      "disable kvm2",
      "enable kvm2",
      "disable kvm3",
      "offline kvm3",
      "enable kvm3",
      "enable kvm3",
    ]);
  });

  it("deletes the test VM that a killed patch run left behind, and no other VMs", async () => {
    const marker = (id: number) => `<TEMPORARY>patch-trial ${id}</TEMPORARY>`;
    const off = { host: "kvm2", name: "patch-trial", state: 8, sub: 0 };
    const vms = {
      1: { ...off, attributes: marker(1), owner: 0, name: "renamed" },
      2: { ...off, attributes: marker(2), owner: 5 },
      3: { ...off, owner: 0 },
      // A user's clone of the test VM.
      4: { ...off, attributes: marker(1), owner: 0 },
    };
    const hosts = { kvm1: { count: [0, 'WAITING_PATCHES="3"'] }, kvm2: {} };
    const { code, lines, changes } = await cloud.maintain("patch kvm1", vms, hosts);
    expect(code, lines.join("\n")).to.equal(0);
    expect(changes.filter((call) => call.includes("terminate"))).to.deep.equal([
      "terminate-hard 1",
      "terminate-hard 99",
    ]);
  });
});
