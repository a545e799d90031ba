import { chownSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { pushDatabaseImage } from "../../../support/image/auxiliaryImages";
import { applyManifests, kubectl } from "../../../support/kubernetes/kubectl";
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
import { SourceServer, units } from "./sourceServer";

const name = "migration-raft";

/** Like one-deploy: a MariaDB server beside each oned, and links to the datastores on shared storage. */
const buildSetUp = (onegate: string) => `systemctl start mariadb
mysql -e "CREATE DATABASE opennebula; GRANT ALL ON opennebula.* TO oneadmin@localhost IDENTIFIED BY 'a#b]c'"
perl -0pi -e 's/^DB = \\[.*?\\]/DB = [ BACKEND = "mysql", SERVER = "localhost", PORT = 0, USER = "oneadmin", PASSWD = "a#b]c", DB_NAME = "opennebula" ]/ms' /etc/one/oned.conf
echo 'ONEGATE_ENDPOINT = "http://${onegate}:5030"' >>/etc/one/oned.conf
cd /var/lib/one && rm -rf datastores/{0,1} && ln -s /mnt/shared/{0,1} datastores/`;

function buildVolume(id: number, directory: string): object[] {
  const common = { accessModes: ["ReadWriteMany"], storageClassName: "" };
  const [size, volumeName] = [{ storage: "1Gi" }, `${name}-${id}`];
  const hostPath = { path: join(directory, String(id)) };
  return [
    {
      apiVersion: "v1",
      kind: "PersistentVolume",
      metadata: { name: volumeName },
      spec: { ...common, capacity: size, hostPath },
    },
    {
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata: { name: `shared-${id}`, namespace: name },
      spec: { ...common, volumeName, resources: { requests: size } },
    },
  ];
}

// The tests share one cloud and run in order.
describe("Migrating three servers with Raft, MariaDB and shared datastores", function () {
  this.timeout(900_000);
  const remains = new Cleanup();
  let servers: readonly [SourceServer, SourceServer, SourceServer];
  let first: SourceServer;
  let host: KvmHost;
  let migration: Migration;
  let qemu: string;

  const readQemuPid = () => host.runAsRoot("pgrep -f '[g]uest=one-0,'");
  const hasQuorum = async () =>
    (await first.run("onezone show 0 || true")).match(/leader|follower/g)?.length === 3;

  async function formZone(): Promise<void> {
    for (const [id, { address }] of servers.entries()) {
      await first.run(`onezone server-add 0 --name server-${id} --rpc http://${address}:2633/RPC2`);
    }
    await first.runAsRoot(
      `systemctl stop ${units} && mysqldump opennebula >/mnt/shared/dump && tar -C /var/lib/one -cf /mnt/shared/home .one vms`,
    );
    for (const [id, server] of servers.entries()) {
      await server.runAsRoot(`mysql opennebula </mnt/shared/dump && tar -C /var/lib/one -xf /mnt/shared/home
        sed -i -E 's/^( *SERVER_ID *= *)-1/\\1${id}/' /etc/one/oned.conf`);
    }
    await Promise.all(servers.map((server) => server.start()));
    await eventually("the zone has a leader", hasQuorum, 120, 1000);
  }

  before(async function () {
    await requireRealHosts(this);
    const directory = createDatastoreDirectory();
    for (const id of ["0", "1"]) {
      mkdirSync(join(directory, id));
      chownSync(join(directory, id), 9869, 9869);
    }
    host = await addServer(remains, 0, directory);
    const boot = () => SourceServer.boot(remains, [`${directory}:/mnt/shared`]);
    servers = [await boot(), await boot(), await boot()];
    [first] = servers;
    const hostsLine = `echo '${host.host.address} kvm1' >>/etc/hosts`;
    await Promise.all(
      servers.map((server) => server.runAsRoot(`${buildSetUp(first.address)}\n${hostsLine}`)),
    );
    host.host.write(".ssh/known_hosts", await first.readKnownHost());
    await first.start();
    await first.run(`for id in 0 1; do onedatastore update $id --append <<<TM_MAD=shared; done
      onehost create kvm1 -i ${hostDriver} -v ${hostDriver}`);
    await eventually(
      "the host is monitored",
      async () => (await first.run("onehost list --no-header -l STAT")) === "on",
      120,
    );
    const guests = new Guests((script) => first.run(script));
    await guests.prepare(host);
    await guests.start(host, "kvm1");
    qemu = await readQemuPid();
    await formZone();
    remains.add(() =>
      kubectl(["delete", "pv", `${name}-0`, `${name}-1`, "--ignore-not-found", "--wait=false"]),
    );
    migration = await Migration.create(remains, name);
    migration.project.setInput("database", { bundled: { reference: await pushDatabaseImage() } });
    const namespace = { apiVersion: "v1", kind: "Namespace", metadata: { name } };
    await applyManifests([namespace, ...buildVolume(0, directory), ...buildVolume(1, directory)]);
  });

  after(() => remains.run());

  it("blocks until the shared datastores have PVCs", async () => {
    const { code, output } = await migration.migrate(["inspect", first.location]);
    expect(code).to.equal(1);
    expect(output).to.contain("pass --volume 1=PVC").and.not.to.contain("a#b]c");
    await migration.succeed(
      "inspect",
      first.location,
      "--volume",
      "0=shared-0",
      "--volume",
      "1=shared-1",
    );
  });

  it("stops nothing while one server is unreachable", async () => {
    await servers[2].runAsRoot("systemctl stop ssh");
    const { code, output } = await migration.migrate(["cutover", "--yes"]);
    await servers[2].runAsRoot("systemctl start ssh");
    expect(code).to.equal(1);
    expect(output).to.contain(`failed on ${servers[2].address}`);
    expect(await hasQuorum()).to.equal(true);
  });

  it("stops all servers, and gives the running VM the new OneGate URL", async () => {
    await migration.expectNoLostWrite(first.address, migration.address, async () => {
      expect(await migration.succeed("cutover", "--yes")).to.contain(
        "Verified: 1 image file, 1 host, 1 VM",
      );
    });
    for (const server of servers) expect(await server.succeeds("pgrep -x oned")).to.equal(false);
    expect(await migration.guests.read(0, "TEMPLATE/CONTEXT/ONEGATE_ENDPOINT")).to.equal(
      `http://${migration.address}:5030`,
    );
    expect(await migration.guests.start(host, "kvm1")).to.equal(1);
    expect(await readQemuPid()).to.equal(qemu);
  });

  it("goes back with the changes while one server is unreachable, and adds that server later", async () => {
    await servers[2].runAsRoot("systemctl stop ssh");
    await migration.expectNoLostWrite(migration.address, first.address, async () => {
      const { code, output } = await migration.migrate(["back", "--yes"]);
      expect([code, output.includes("a Raft server wasn't started")], output).to.deep.equal([
        1,
        true,
      ]);
    });
    await servers[2].runAsRoot("systemctl start ssh");
    await migration.succeed("back", "--yes");
    await eventually("the zone has a leader", hasQuorum, 120, 1000);
    for (const server of servers) {
      expect(
        await server.runAsRoot("mysql -N opennebula -e 'SELECT COUNT(*) FROM vm_pool'"),
      ).to.equal("2");
    }
    const guests = new Guests((script) => first.run(script));
    expect(await guests.read(0, "TEMPLATE/CONTEXT/ONEGATE_ENDPOINT")).to.equal(
      `http://${first.address}:5030`,
    );
    expect(await readQemuPid()).to.equal(qemu);
  });
});
