import { expect } from "chai";
import { Cleanup } from "../../../support/mocha/cleanup";
import { skipAfterFailure } from "../../../support/mocha/skip";
import { eventually } from "../../../support/util/eventually";
import { requireRealHosts } from "../../cluster/faults/realCloud";
import { Migration } from "./migration";
import { SourceServer, units } from "./sourceServer";

type Zone = SourceServer | Migration;

const getUrl = ({ address }: Zone): string => `http://${address}:2633/RPC2`;

/** Sets the section FEDERATION of a package installation. */
const configureZone = (server: SourceServer, values: string): Promise<string> =>
  server.runAsRoot(
    `perl -0pi -e 's|^FEDERATION = \\[.*?\\]|FEDERATION = [ SERVER_ID = -1, ${values} ]|ms' /etc/one/oned.conf`,
  );

const publishEndpoint = (master: Zone): Promise<string> =>
  master.run(
    `echo 'ENDPOINT="${getUrl(master)}"' >/tmp/zone && onezone update 0 /tmp/zone --append`,
  );

async function restart(server: SourceServer): Promise<void> {
  await server.runAsRoot("systemctl stop opennebula");
  await server.start();
}

/** Asserts that a user who is created in either zone appears in both, and that each zone's services can log in. */
async function expectReplication(round: string, ...zones: readonly Zone[]): Promise<void> {
  for (const [index, writer] of zones.entries()) {
    const name = `${round}-${index}`;
    await writer.run(`oneuser create ${name} Password-of-${name}`);
    for (const reader of zones) {
      const hasUser = async () => (await reader.run("oneuser list --csv")).includes(name);
      await eventually(`${name} is at ${reader.address}`, hasUser, 90, 1000);
    }
  }
  for (const zone of zones) {
    const [account, hash] = (
      await zone.run(`IFS=: read -r account password <~/.one/onegate_auth
        oneuser show $account -x | xmllint --xpath 'string(/USER/PASSWORD)' -
        printf %s "$password" | sha256sum | cut -d ' ' -f 1`)
    ).split("\n");
    expect(account, `the services' password at ${zone.address}`).to.equal(hash);
  }
}

// The tests share both zones and run in order.
describe("Migrating a federation, one zone at a time", function () {
  this.timeout(900_000);
  skipAfterFailure(this);
  const remains = new Cleanup();
  let master: SourceServer;
  let zone: SourceServer;
  let newZone: Migration;

  before(async function () {
    await requireRealHosts(this);
    [master, zone] = [await SourceServer.boot(remains), await SourceServer.boot(remains)];
    // Only a standalone oned creates a database.
    await Promise.all([master.start(), zone.start()]);
    await configureZone(master, 'MODE = "MASTER", ZONE_ID = 0, MASTER_ONED = ""');
    await restart(master);
    await zone.run("onetemplate create --name web --cpu 1 --memory 64");
    await publishEndpoint(master);
    await master.run(
      `echo 'NAME=paris ENDPOINT="${getUrl(zone)}"' >/tmp/zone && onezone create /tmp/zone`,
    );
    await Promise.all([master, zone].map((each) => each.runAsRoot(`systemctl stop ${units}`)));
    const archive = await master.run(`cd; onedb backup --federated -s one.db /tmp/shared.db >&2
      tar -cz .one -C /tmp shared.db | base64 -w 0`);
    await zone.run(`cd; rm -f /run/lock/one/one; base64 -d <<<${archive} | tar -xz
      onedb restore --federated -s one.db shared.db; rm shared.db`);
    await configureZone(zone, `MODE = "SLAVE", ZONE_ID = 100, MASTER_ONED = "${getUrl(master)}"`);
    await Promise.all([master.start(), zone.start()]);
    await expectReplication("before", master, zone);
  });
  after(() => remains.run());

  async function migrate(source: SourceServer, name: string): Promise<Migration> {
    const migration = await Migration.create(remains, name);
    expect((await migration.migrate(["inspect", source.location])).output).to.contain(
      "--accept federation",
    );
    await migration.succeed("inspect", source.location, "--accept", "federation");
    await migration.succeed("cutover", "--yes");
    return migration;
  }

  it("moves a zone, which follows its master again after the master's restart", async () => {
    newZone = await migrate(zone, "migration-zone");
    expect(await newZone.run("onetemplate list")).to.contain("web");
    await restart(master);
    await expectReplication("zone-moved", master, newZone);
  });

  it("moves the master, and the zone follows it at the new address", async () => {
    const newMaster = await migrate(master, "migration-master");
    await publishEndpoint(newMaster);
    await newZone.project.configure({ "federation.master": getUrl(newMaster) });
    await newZone.project.stack.up();
    await expectReplication("master-moved", newMaster, newZone);
    expect(await newZone.run("onezone show 0")).to.contain(getUrl(newMaster));
  });
});
