import { expect } from "chai";
import { Cleanup } from "../../../support/mocha/cleanup";
import { eventually } from "../../../support/util/eventually";
import { hostDriver, type KvmHost } from "../../cluster/faults/kvmHost";
import {
  addServer,
  createDatastoreDirectory,
  requireRealHosts,
} from "../../cluster/faults/realCloud";
import { Guests } from "../hosts/guests";
import { Migration } from "./migration";
import { SourceServer } from "./sourceServer";

const buildCustomization = (address: string) => `
printf '%s\\n' 'VM_RESTRICTED_ATTR = "OF_THE_SOURCE"' 'ONEGATE_ENDPOINT = "http://${address}:5030"' >>/etc/one/oned.conf
sed -i 's/^NETWORK_SIZE.*/NETWORK_SIZE = 126/' /etc/one/oned.conf
cd /var/lib/one
printf '#!/bin/sh\\necho hooked\\n' >remotes/hooks/notify && chmod +x remotes/hooks/notify
chown -R oneadmin: /var/lib/one`;

// The tests share one cloud and run in order.
describe("Migrating OpenNebula 6.10 with an upgrade", function () {
  this.timeout(900_000);
  const remains = new Cleanup();
  let source: SourceServer;
  let host: KvmHost;
  let migration: Migration;
  let qemu: string;

  const readQemuPid = () => host.runAsRoot("pgrep -f '[g]uest=one-0,'");
  const isMonitored = async () => (await source.run("onehost list --no-header -l STAT")) === "on";

  before(async function () {
    await requireRealHosts(this);
    host = await addServer(remains, 0, createDatastoreDirectory());
    source = await SourceServer.boot(remains, [], "6.10");
    await source.runAsRoot(buildCustomization(source.address));
    host.host.write(".ssh/known_hosts", await source.readKnownHost());
    await source.start();
    await source.runAsRoot("systemctl enable --now opennebula-scheduler");
    await source.run(`onehost create ${host.host.address} -i ${hostDriver} -v ${hostDriver}
      printf '%s\\n' NAME=notify TYPE=api CALL=one.group.allocate COMMAND=notify >/tmp/hook && onehook create /tmp/hook`);
    await eventually("the host is monitored", isMonitored, 120);
    const guests = new Guests((script) => source.run(script));
    await guests.prepare(host);
    await guests.start(host, host.host.address);
    await source.run(
      "printf '%s\\n' NAME=filtered VN_MAD=ebtables BRIDGE=filtered | onevnet create",
    );
    qemu = await readQemuPid();
    migration = await Migration.create(remains, "migration-upgrade");
  });

  after(() => remains.run());

  it("names what 7.0 removes before anything stops", async () => {
    const { code, output } = await migration.migrate(["inspect", source.location]);
    // 6.10 keeps no packaged copy of these two files to compare them with.
    const names = [
      "removed-networks",
      "file:/etc/one/defaultrc",
      "file:/etc/one/onegate-server.conf",
    ];
    expect([code, output.match(/(?<=--accept )\S+(?=: )/g)], output).to.deep.equal([1, names]);
    expect((await migration.migrate(["cutover", "--yes"])).output).to.contain(
      "Nothing was stopped",
    );
    await migration.succeed(
      "inspect",
      source.location,
      ...names.flatMap((name) => ["--accept", name]),
    );
  });

  it("rehearses the upgrade while the source runs", async () => {
    expect(await migration.succeed("rehearse")).to.match(/1 VM, .* are unchanged/);
    expect(await isMonitored()).to.equal(true);
  });

  it("cuts over without a lost write or a restart of the VM", async () => {
    await migration.expectNoLostWrite(source.address, migration.address, async () => {
      expect(await migration.succeed("cutover", "--yes"))
        .to.contain("Verified: 1 image file, 1 host, 1 VM")
        .and.not.contain("pass through this workstation");
    });
    expect(await readQemuPid()).to.equal(qemu);
    expect(await source.succeeds("pgrep -x 'oned|mm_sched'")).to.equal(false);
    expect(await migration.guests.read(0, "TEMPLATE/CONTEXT/ONEGATE_ENDPOINT")).not.to.contain(
      source.address,
    );
  });

  it("has the settings and the hook, and starts a VM from the old image", async () => {
    expect(
      await migration.run("grep -E '^(NETWORK_SIZE|VM_RESTRICTED_ATTR=OF_THE)' ~/config"),
    ).to.match(/^NETWORK_SIZE=126\s+VM_RESTRICTED_ATTR=OF_THE_SOURCE$/);
    await migration.run("onegroup create hooked");
    await eventually("the hook has run", async () =>
      (await migration.run("onehook log --hook-id 0")).includes("SUCCESS"),
    );
    expect(await migration.guests.start(host, host.host.address)).to.equal(1);
    await migration.run("onevm terminate --hard 1");
    await eventually(
      "the VM is gone",
      async () => (await migration.guests.read(1, "STATE")) === "6",
    );
  });

  it("rolls back only without the changes, and the host works with 6.10 again", async () => {
    const refused = await migration.migrate(["back", "--yes"]);
    expect(
      [refused.code, refused.output.includes("Nothing was stopped")],
      refused.output,
    ).to.deep.equal([1, true]);
    await migration.succeed("back", "--yes", "--discard-changes");
    await eventually("the host is monitored", isMonitored, 120);
    expect(await source.succeeds("pgrep -x mm_sched")).to.equal(true);
    const guests = new Guests((script) => source.run(script));
    expect(await guests.start(host, host.host.address)).to.equal(1);
    expect(await readQemuPid()).to.equal(qemu);
  });
});
