import { expect } from "chai";
import { kubectl, waitForJob } from "../../../support/kubernetes/kubectl";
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
cat >>/etc/one/oned.conf <<'END'
VM_RESTRICTED_ATTR = "OF_THE_SOURCE"
ONEGATE_ENDPOINT = "http://169.254.16.9:5030"
TM_MAD_CONF = [ NAME = "array", LN_TARGET = "NONE", CLONE_TARGET = "SELF", SHARED = "yes" ]
END
sed -i 's/^NETWORK_SIZE.*/NETWORK_SIZE = 126/; /^VM_RESTRICTED_ATTR *= *"CPU_COST"/d' /etc/one/oned.conf
cd /var/lib/one
printf '%s\\n' :tproxy: '- :service_port: 5030' '  :remote_addr: ${address}' '  :remote_port: 5030' >>remotes/etc/vnm/OpenNebulaNetwork.conf
echo 'export MIGRATE_OPTIONS="--unsafe --auto-converge"' >>remotes/etc/vmm/kvm/kvmrc
printf '#!/bin/sh\\nTOKEN=hook-canary\\necho hooked\\n' >remotes/hooks/notify && chmod +x remotes/hooks/notify
mkdir -p remotes/tm/array /mnt/images && printf '#!/bin/sh\\necho cloned\\n' >remotes/tm/array/clone && chmod +x remotes/tm/array/clone
rm -rf datastores/1 && ln -s /mnt/images datastores/1 && echo notes >notes.txt
chown -R oneadmin: /var/lib/one /mnt/images`;

/** Starts an operation after the cutover's idle check, with a driver that never gets to it. */
const interruptOperation = `cat >/usr/local/sbin/systemctl <<'END' && chmod +x /usr/local/sbin/systemctl
#!/bin/sh
if [ "$1" = disable ]; then
  kill -STOP $(pgrep -u oneadmin -f one_vmm_exec)
  su oneadmin -c 'onevm poweroff --hard 1; until onevm show 1 | grep -q SHUTDOWN_POWEROFF; do :; done'
fi
exec /usr/bin/systemctl "$@"
END`;

// The tests share one cloud and run in order.
describe("Migrating a package installation with SQLite", function () {
  this.timeout(900_000);
  const remains = new Cleanup();
  let source: SourceServer;
  let host: KvmHost;
  let migration: Migration;
  let request: (port: number) => Promise<string>;
  let qemu: string;

  const readQemuPid = () => host.runAsRoot("pgrep -f '[g]uest=one-0,'");
  const reachesOneGate = async () => (await request(5030)).includes('"ID":"0"');
  const readSourceFiles = () =>
    source.runAsRoot(
      "find /etc/one /var/lib/one/{remotes,.one} /var/tmp -type f -exec md5sum {} + | sort | md5sum",
    );

  before(async function () {
    await requireRealHosts(this);
    host = await addServer(remains, 0, createDatastoreDirectory());
    source = await SourceServer.boot(remains);
    await source.runAsRoot(buildCustomization(source.address));
    host.host.write(".ssh/known_hosts", await source.readKnownHost());
    await source.start();
    await source.run(`onehost create ${host.host.address} -i ${hostDriver} -v ${hostDriver}
      printf '%s\\n' NAME=notify TYPE=api CALL=one.group.allocate COMMAND=notify >/tmp/hook && onehook create /tmp/hook`);
    await eventually(
      "the host is monitored",
      async () => (await source.run("onehost list --no-header -l STAT")) === "on",
      120,
    );
    const guests = new Guests((script) => source.run(script));
    await guests.prepare(host);
    request = await guests.attachClient(host, await guests.start(host, host.host.address));
    qemu = await readQemuPid();
    await eventually("the guest reaches OneGate", reachesOneGate);
    migration = await Migration.create(remains, "migration-packages");
  });

  after(() => remains.run());

  it("inspects it without a change, and blocks until a file that stays behind is accepted", async () => {
    const files = await readSourceFiles();
    const blocked = await migration.migrate(["inspect", source.location]);
    expect(blocked).to.have.property("code", 1);
    expect(blocked.output).to.contain("--accept file:/var/lib/one/notes.txt");
    expect((await migration.migrate(["cutover", "--yes"])).output).to.contain(
      "Nothing was stopped",
    );
    const output = await migration.succeed(
      "inspect",
      source.location,
      "--accept",
      "file:/var/lib/one/notes.txt",
    );
    expect(output + migration.project.configText).not.to.contain("hook-canary");
    expect(await readSourceFiles()).to.equal(files);
  });

  it("rehearses while it runs", async () => {
    expect(await migration.succeed("rehearse")).to.contain(
      "1 VM, 1 network and 2 users are unchanged",
    );
    expect(await reachesOneGate()).to.equal(true);
  });

  it("stops nothing if the new front-end can't start with the database", async () => {
    const change = (sql: string) => source.run(`sqlite3 -cmd '.timeout 60000' ~/one.db "${sql}"`);
    await change("INSERT INTO db_versioning VALUES (99, '99.0.0', 0, '')");
    const { code, output } = await migration.migrate(["cutover", "--yes"]);
    await change("DELETE FROM db_versioning WHERE oid = 99");
    expect(code, output).to.equal(1);
    expect(output, output).to.contain("no usable schema").and.contain("Nothing was stopped");
    expect(await reachesOneGate()).to.equal(true);
  });

  it("cuts over in spite of kills, without a lost write or a restart of the VM", async () => {
    await migration.expectNoLostWrite(source.address, migration.address, async () => {
      for (const step of ["Copying the images", "Copying the database"]) {
        expect((await migration.migrate(["cutover", "--yes"], step)).output).to.contain(step);
      }
      await source.runAsRoot("mv /mnt/images /mnt/away && install -d -o oneadmin /mnt/images");
      const { output } = await migration.migrate(["cutover", "--yes"]);
      await source.runAsRoot("mv -T /mnt/away /mnt/images");
      expect(output, output)
        .to.contain("of image 0 is missing")
        .and.contain("migrate back --stack");
      expect(await migration.succeed("cutover", "--yes")).to.contain(
        "Verified: 1 image file, 1 host, 1 VM",
      );
    });
    expect(await readQemuPid()).to.equal(qemu);
    await eventually("the guest reaches OneGate", reachesOneGate);
  });

  it("leaves a source that can't start", async () => {
    expect(await source.succeeds("systemctl is-enabled opennebula")).to.equal(false);
    expect(
      await source.succeeds("rm -f /run/lock/one/one; su oneadmin -c 'timeout 30 oned -f'"),
    ).to.equal(false);
    expect(await source.runAsRoot("cat /var/log/one/oned.log")).to.contain("moved-to-kubernetes");
  });

  it("has the settings, drivers and hook, and starts a VM from the old image", async () => {
    const facts =
      await migration.run(`grep -E '^(NETWORK_SIZE|VM_RESTRICTED_ATTR=(OF_THE|CPU_COST)|TM_MAD_CONF.*array)' ~/config
      . ~/remotes/etc/vmm/kvm/kvmrc; echo "$MIGRATE_OPTIONS"; ~/remotes/tm/array/clone; onehost list --no-header -l ID`);
    expect(facts.split("\n").map((line) => line.trim())).to.deep.equal([
      "NETWORK_SIZE=126",
      "TM_MAD_CONF=CLONE_TARGET=SELF,LN_TARGET=NONE,NAME=array,SHARED=yes",
      "VM_RESTRICTED_ATTR=OF_THE_SOURCE",
      "--unsafe --auto-converge",
      "cloned",
      "0",
    ]);
    await migration.run("onegroup create hooked");
    await eventually("the hook has run", async () =>
      (await migration.run("onehook log --hook-id 0")).includes("SUCCESS"),
    );
    expect(await migration.guests.start(host, host.host.address)).to.equal(1);
  });

  it("doesn't register the host again at another address, and `check` reports a duplicate", async () => {
    const second = host.host.address.replace(/\d+$/, "250");
    await host.runAsRoot(`ip address add ${second}/24 dev eth0`);
    const { configText } = migration.project;
    const declared = { imDriver: hostDriver, vmDriver: hostDriver };
    migration.project.setInput("hypervisors", [
      { ...declared, name: host.host.address },
      { ...declared, name: "kvm1", address: second },
    ]);
    const failure = await migration.project.stack.up().then(() => "", String);
    migration.project.configText = configText;
    expect(failure).to.contain(`is the same server as ${host.host.address}`);
    await migration.run(`onehost create ${second} -i dummy -v ${hostDriver}`);
    const kinds = await migration.run("entrypoint check | jq -r '.findings[].kind'");
    await migration.run(`onehost delete ${second}`);
    expect(kinds).to.equal("duplicate-host");
  });

  it("goes back with the changes, and the host works with the old front-end", async () => {
    await migration.run("oneimage clone guest later");
    await eventually(
      "the clone is ready",
      async () => !(await migration.run("oneimage list --no-header -l STAT")).includes("lock"),
    );
    await migration.expectNoLostWrite(migration.address, source.address, async () => {
      expect((await migration.migrate(["back", "--yes"], "Copying the images")).output).to.contain(
        "Copying",
      );
      await migration.succeed("back", "--yes");
    });
    expect(await source.run("ls /mnt/images | wc -l")).to.equal("2");
    await eventually("the guest reaches OneGate", reachesOneGate);
    expect(
      await new Guests((script) => source.run(script)).start(host, host.host.address),
    ).to.equal(2);
    expect(await readQemuPid()).to.equal(qemu);
  });

  it("blocks the next cutover while the disk of an undeployed VM is missing", async () => {
    await source.run("onevm undeploy --hard 2");
    const guests = new Guests((script) => source.run(script));
    await eventually(
      "the VM is undeployed",
      async () => (await guests.read(2, "STATE")) === "9",
      120,
    );
    await migration.succeed("inspect", source.location);
    await source.run("mv ~/datastores/0/2 /tmp/2");
    const { output } = await migration.migrate(["cutover", "--yes"]);
    await source.run("mv /tmp/2 ~/datastores/0/2");
    expect(output, output).to.contain("0/2/disk.0 of VM 2").and.contain("Nothing was stopped");
  });

  it("moves again without a login of the pod, and settles the operation that it interrupts", async () => {
    migration.project.setInput("vmBackup", { schedule: "0 0 29 2 *" });
    await source.runAsRoot(interruptOperation);
    await source.run("mv ~/.ssh/authorized_keys ~/.ssh/authorized_keys.off");
    await migration.expectNoLostWrite(source.address, migration.address, async () => {
      expect(await migration.succeed("cutover", "--yes"))
        .to.contain("pass through this workstation")
        .and.contain("Settled: the cutover interrupted an operation of VM 1")
        .and.contain("Verified: 2 image files, 1 host, 3 VMs");
    });
    expect(await readQemuPid()).to.equal(qemu);
  });

  it("starts and backs up the undeployed VM after the source is deleted", async () => {
    const { name, guests } = migration;
    await source.remove();
    await migration.run(
      "for id in 0 1; do onevm update $id --append <<<BACKUP=NO; done; onevm deploy 2 0",
    );
    await eventually("the VM runs", async () => (await guests.read(2, "LCM_STATE")) === "3", 120);
    await kubectl(["create", "job", "-n", name, `--from=cronjob/${name}-vm-backup`, "now"]);
    await waitForJob(name, "now");
    expect(await guests.read(2, "BACKUPS/BACKUP_IDS/ID")).to.match(/^\d+$/);
  });

  it("moves to a new server with `back --to`, and rejects one that has data", async () => {
    const server = await SourceServer.boot(remains);
    await server.runAsRoot(buildCustomization(server.address));
    // With the same password, the test's client would write to this server's own database.
    await server.run("echo oneadmin:Another-password >~/.one/one_auth");
    await server.start();
    await server.run("oneuser create tenant A-password-of-a-tenant");
    const refused = await migration.migrate(["back", "--to", server.location, "--yes"]);
    expect(refused.output).to.contain("would be overwritten").and.not.contain("Stopping");
    await server.run("oneuser delete tenant");

    await migration.expectNoLostWrite(migration.address, server.address, async () => {
      const late = migration.migrate(["back", "--to", server.location, "--yes"]);
      await eventually("the first check has passed", () => migration.isHeld());
      await server.run("onegroup create late");
      expect((await late).output)
        .to.contain("would be overwritten")
        .and.not.contain("Copying");
      await eventually("the server runs again with its data", () =>
        server.succeeds("su oneadmin -c 'onegroup delete late'"),
      );
      await migration.succeed("back", "--to", server.location, "--yes");
    });
    const second = await migration.migrate(["back", "--to", host.host.address, "--yes"]);
    expect(second.output).to.contain(`was handed to ${server.location}`);
    await eventually(
      "the host is monitored",
      async () => (await server.run("onehost list --no-header -l STAT")) === "on",
      240,
      2000,
    );
    const guests = new Guests((script) => server.run(script));
    expect(await guests.start(host, host.host.address)).to.equal(3);
    expect(await readQemuPid()).to.equal(qemu);
  });
});
