import { expect } from "chai";
import { MaintainedHosts } from "../../support/maintainedHosts";

describe("A maintenance", () => {
  const cloud = new MaintainedHosts();

  it("empties a host, live where machines run, and large ones first", async () => {
    const machines = {
      1: { host: "kvm1" },
      2: { host: "kvm1", memory: 4096 },
      3: { host: "kvm1", state: 8, sub: 0 },
      4: { host: "kvm2" },
    };
    const { code, lines, changes } = await cloud.maintain("drain kvm1", machines);
    expect(code, lines.join("\n")).to.equal(0);
    expect(lines.at(-1)).to.equal("kvm1: out of service, and empty");
    expect(changes).to.deep.equal([
      "mark kvm1 drain",
      "disable kvm1",
      "migrate 2 to kvm3 while it runs",
      "migrate 3 to kvm2",
      "migrate 1 to kvm2 while it runs",
    ]);
  });

  it("moves no machine whose disks would be deleted, since both hosts share the folder", async () => {
    const hosts = { kvm1: { disk: "nfs" }, kvm2: { disk: "nfs" } };
    for (const driver of ["local", "ssh", "ceph"]) {
      const machines = { 1: { host: "kvm1", driver } };
      const { code, lines, changes } = await cloud.maintain("drain kvm1", machines, hosts);
      expect([code, changes]).to.deep.equal([1, []]);
      expect(lines[0]).to.contain(
        "1 (vm1) can't move: it would lose its disks: kvm1 and kvm2 share",
      );
    }
    const dark = { ...hosts, kvm2: { disk: "nfs", silent: true } };
    const { lines, changes } = await cloud.maintain("drain kvm1", { 1: { host: "kvm1" } }, dark);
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

  it("moves machines only where their requirements are met, and to no host that is emptied too", async () => {
    const machines = { 1: { host: "kvm1", requires: "CLUSTER_ID = 1" }, 2: { host: "kvm2" } };
    const { changes } = await cloud.maintain("drain kvm1 kvm2", machines);
    expect(changes.filter((call) => call.startsWith("migrate"))).to.deep.equal([
      "migrate 1 to kvm3 while it runs",
      "migrate 2 to kvm3 while it runs",
    ]);
  });

  it("ends with what is left, and goes on from there", async () => {
    const error = "Fri May  8 10:30:00 2026: MIGRATE: Host key\n  verification failed.";
    const machines = {
      1: { host: "kvm1", fails: true, memory: 2048, error },
      2: { host: "kvm1" },
      3: { host: "kvm1", fails: true },
    };
    const failed = await cloud.maintain("drain kvm1", machines);
    expect(failed.code).to.equal(1);
    expect(failed.lines.at(-1)).to.equal(
      "failed: kvm1 is out of service, and still has 1 (vm1): it couldn't be migrated: MIGRATE: Host key verification failed.; " +
        "3 (vm3): it couldn't be migrated: OpenNebula gives no reason. Run the same command again when that is corrected, or `resume`.",
    );
    // The other one isn't held up.
    expect(failed.changes.join("\n")).to.contain("migrate 2 to ");
    const hosts = { kvm1: { state: 4, maintenance: "drain" }, kvm2: {} };
    const { code, changes } = await cloud.maintain("drain kvm1", { 1: { host: "kvm1" } }, hosts);
    expect([code, changes]).to.deep.equal([
      0,
      ["mark kvm1 drain", "migrate 1 to kvm2 while it runs"],
    ]);
  });

  it("tries another host where the first choice can't take a machine", async () => {
    const machines = { 1: { host: "kvm1", unfit: ["kvm2"] }, 2: { host: "kvm3" } };
    const hosts = { kvm1: {}, kvm2: {}, kvm3: {} };
    const { code, changes } = await cloud.maintain("drain kvm1", machines, hosts);
    expect(code).to.equal(0);
    expect(changes.at(-1)).to.equal("migrate 1 to kvm3 while it runs");
  });

  it("is over only when the last machine has arrived", async () => {
    const { lines } = await cloud.maintain("drain kvm1", { 1: { host: "kvm1", moves: 4 } });
    const looks = lines.filter((line) => line === "kvm1: waiting for 1 (vm1)");
    expect(looks).to.have.length(1);
  });

  it("ends with the host in service again", async () => {
    const hosts = { kvm1: { state: 4, maintenance: "drain" } };
    const { code, lines, changes } = await cloud.maintain("resume kvm1", {}, hosts);
    expect([code, lines]).to.deep.equal([0, ["kvm1: in service"]]);
    expect(changes).to.deep.equal(["enable kvm1", "mark kvm1"]);
  });

  it("says what is wrong with a command", async () => {
    for (const [words, text] of [
      ["drain", "failed: `drain` doesn't take these words:"],
      ["stop kvm1", "failed: 'stop kvm1' isn't one of these:"],
      ["drain kvm9", "failed: kvm9 isn't a host of OpenNebula"],
      ["patch", "failed: patches need `enrolment.login`"],
    ] as const) {
      const { code, lines } = await cloud.maintain(words, {});
      expect([code, lines[0]?.slice(0, text.length)]).to.deep.equal([1, text]);
    }
  });

  it("says that a host can't be patched, and patches the others", async () => {
    const [waits, none] = ['WAITING_PATCHES="3"', 'WAITING_PATCHES="0"'];
    const locked = "failed: apt (process 7) has been installing packages for 600 s";
    const hosts = {
      kvm1: { count: [75, locked] },
      kvm2: { count: [0, waits], patch: [75, locked] },
      kvm3: { count: [0, waits], patch: [0, none] },
      kvm4: { count: [0, 'WAITING_PATCHES=""'] },
      kvm5: { count: [0, none] },
    };
    const names = Object.keys(hosts).join(" ");
    const { code, lines, changes } = await cloud.maintain(`patch ${names}`, {}, hosts);
    expect(code, lines.join("\n")).to.equal(1);
    expect(lines).to.include.members([
      `kvm1: ${locked.slice(8)}. It keeps its virtual machines, and isn't patched`,
      `kvm2: ${locked.slice(8)}. It isn't patched`,
      "kvm3: is patched, and in service",
    ]);
    expect(lines.join("\n")).to.contain("kvm4: its package manager doesn't say which patches");
    expect(changes.filter((call) => /^(disable|offline|enable)/.test(call))).to.deep.equal([
      "disable kvm2",
      "enable kvm2",
      "disable kvm3",
      "offline kvm3",
      "enable kvm3",
      "enable kvm3",
    ]);
  });

  it("deletes a machine that a killed test of a patched host has left, and nobody else's", async () => {
    const mark = (id: number) => `<TEMPORARY>patch-trial ${id}</TEMPORARY>`;
    const off = { host: "kvm2", name: "patch-trial", state: 8, sub: 0 };
    const machines = {
      1: { ...off, attributes: mark(1), owner: 0, name: "renamed" },
      2: { ...off, attributes: mark(2), owner: 5 },
      3: { ...off, owner: 0 },
      // Somebody's copy of such a machine.
      4: { ...off, attributes: mark(1), owner: 0 },
    };
    const hosts = { kvm1: { count: [0, 'WAITING_PATCHES="3"'] }, kvm2: {} };
    const { code, lines, changes } = await cloud.maintain("patch kvm1", machines, hosts);
    expect(code, lines.join("\n")).to.equal(0);
    expect(changes.filter((call) => call.includes("terminate"))).to.deep.equal([
      "terminate-hard 1",
      "terminate-hard 99",
    ]);
  });
});
