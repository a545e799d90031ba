import { expect } from "chai";
import { callAsOneadmin } from "../../../image/support/xmlRpc";
import { Cleanup } from "../../../support/mocha/cleanup";
import { requireRealHosts } from "../faults/realCloud";
import { TenantCloud } from "./cloud";

const small = "CPU=0.01\nMEMORY=8\nCONTEXT=[TOKEN=YES]\n";

describe("The attributes that control backups and VM failover", () => {
  const remains = new Cleanup();
  let cloud: TenantCloud;
  let vm: number;

  before(async function () {
    await requireRealHosts(this);
    cloud = await TenantCloud.deploy();
    remains.add(() => cloud.frontEnd.remove());
    await cloud.populate();
    await cloud.create("alice", "template.allocate", `NAME=small\n${small}`);
    vm = await cloud.create("alice", "vm.allocate", small, false);
    await cloud.waitFor("vm", vm, "LCM_STATE", /^3$/);
    cloud.gateVms.set("alice", vm);
  });
  after(() => remains.run());

  /** Lists the ways in which a VM's owner or guest can write an attribute. */
  async function listWays(attribute: string): Promise<string[]> {
    const attempts = {
      create: await cloud.isAllowed("alice", "vm.allocate", small + attribute, true),
      instantiate: await cloud.isAllowed("alice", "template.instantiate", 0, "", true, attribute),
      append: await cloud.isAllowed("alice", "vm.update", vm, attribute, 1),
      replace: await cloud.isAllowed("alice", "vm.update", vm, attribute, 0),
      guest: (await cloud.send("alice", "onegate", "put", "/vm", attribute)).status === 200,
    };
    return Object.entries(attempts).flatMap(([way, isAllowed]) => (isAllowed ? [way] : []));
  }

  it("can't be written by a VM's owner or guest, unlike other attributes", async () => {
    expect(await listWays("COMMENT=1")).to.have.length(5);
    for (const name of ["BACKUP", "backup", "BACKUP_TRIAL", "RECOVERY", "RECOVERY_PRIORITY"]) {
      expect(await listWays(`${name}=1`), name).to.deep.equal([]);
    }
  });

  it("can't be removed by them", async () => {
    await callAsOneadmin(cloud.frontEnd, "vm.update", vm, "RECOVERY=NO", 1);
    await cloud.isAllowed("alice", "vm.update", vm, "COMMENT=2", 0);
    await cloud.send("alice", "onegate", "put", "/vm?type=2", "RECOVERY");
    expect(await cloud.read("vm", vm, "RECOVERY")).to.equal("NO");
  });

  it("can't be written by an image's owner", async () => {
    const template = "NAME=disk\nTYPE=DATABLOCK\nSIZE=1";
    const image = await cloud.create("alice", "image.allocate", template, 1);
    await cloud.waitFor("image", image, "STATE", /^1$/);
    const append = (line: string) => cloud.isAllowed("alice", "image.update", image, line, 1);
    expect([await append("COMMENT=1"), await append("BACKUP_JOB_ID=0")]).to.deep.equal([
      true,
      false,
    ]);
  });
});
