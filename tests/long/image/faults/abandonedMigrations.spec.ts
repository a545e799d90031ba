import { expect } from "chai";
import { BusyFrontEnd, type FrontEndOptions } from "../../../image/support/busyFrontEnd";
import { mariaDbEnvironment, startMariaDb } from "../../../image/support/mariaDb";
import { requireDocker } from "../../../support/image/docker";
import { getTestImage } from "../../../support/image/testImage";
import { Cleanup } from "../../../support/mocha/cleanup";
import { skipBecause } from "../../../support/mocha/skip";
import { eventually } from "../../../support/util/eventually";
import {
  abandonMigration,
  expectRunningOn,
  type Interruption,
  interruptions,
} from "../../histories/abandonedMigrations";
import { type Cloud, running } from "../../histories/cloud";
import { getSimulatedCloud, simulation } from "./simulation";

// A failover needs a target host that responds, and a source host that does not.
const [source, target] = ["kvm0", "localhost"];

describe("a migration that oned records but never starts", function () {
  this.timeout(600_000);
  let frontEnd: BusyFrontEnd;
  let cloud: Cloud;
  let count = 0;

  function useFrontEnd(options: FrontEndOptions): void {
    const remains = new Cleanup();
    before(async function () {
      await requireDocker(this);
      if ((await getTestImage()).isStub) skipBecause(this, "the fake oned can't manage hosts");
      frontEnd = await BusyFrontEnd.start({ ...options, write: false, environment: simulation });
      remains.add(() => frontEnd.remove());
      cloud = await getSimulatedCloud(frontEnd.pod);
      await cloud.populate([source, target], 0);
    });
    after(() => remains.run());
  }

  async function startVm(): Promise<number> {
    const id = await cloud.start(`vm${(count += 1)}`, source);
    await expectRunningOn(cloud, id, source);
    return id;
  }

  function interrupt(id: number, interruption: Interruption): Promise<void> {
    return abandonMigration(cloud, interruption, id, target);
  }

  async function restart(): Promise<void> {
    await frontEnd.down("killed");
    await frontEnd.up();
  }

  function waitForLog(text: string): Promise<void> {
    return eventually(`oned logs "${text}"`, async () => (await frontEnd.readLog()).includes(text));
  }

  async function expectRollback(interruption: Interruption): Promise<void> {
    const id = await startVm();
    await interrupt(id, interruption);
    await restart();
    await expectRunningOn(cloud, id, source);
    await cloud.call("vm.migrate", id, 1, true, false, -1, 0);
    await expectRunningOn(cloud, id, target);
  }

  describe("with MariaDB", () => {
    useFrontEnd({ database: { start: startMariaDb, environment: mariaDbEnvironment } });

    it("is rolled back when oned restarts", () =>
      expectRollback({
        vm: `ON vm_pool FOR EACH ROW SET NEW.body = IF(NEW.lcm_state = 3, NEW.body, OLD.body), NEW.lcm_state = 3`,
      }));
  });

  describe("with SQLite", () => {
    useFrontEnd({ megabytes: 512 });

    for (const [step, interruption] of Object.entries(interruptions)) {
      it(`is rolled back if oned exits after it has stored ${step}`, () =>
        expectRollback(interruption));
    }

    it("is kept if an administrator has moved the VM to the recorded host", async () => {
      const id = await startVm();
      await interrupt(id, interruptions["the new host's capacity"]);
      await cloud.placeVm(id, target);
      await restart();
      await waitForLog(`VM ${id}: keeping`);
      expect(await cloud.getVm(id)).to.include({ state: running, host: target });
    });

    it("is rolled back once the VM is unlocked", async () => {
      const id = await startVm();
      await interrupt(id, interruptions["the VM's new host"]);
      await cloud.call("vm.lock", id, 2, false);
      await restart();
      await waitForLog(`onevm unlock ${id}`);
      expect(await cloud.getVm(id)).to.include({ state: running, host: target });
      await cloud.call("vm.unlock", id);
      await expectRunningOn(cloud, id, source);
    });

    it("is repeated when the interrupted failover of the VM's host resumes", async () => {
      const id = await startVm();
      const hostId = 0;
      await cloud.call("host.update", hostId, 'MAINTENANCE="recovery"', 1);
      await cloud.call("host.status", hostId, 1);
      for (const vm of await cloud.listVms()) if (vm.host === source) await cloud.placeVm(vm.id);
      const state = "REPLACE(body, '<LCM_STATE>3<', '<LCM_STATE>16<')";
      await cloud.runSql(`UPDATE vm_pool SET lcm_state = 16, body = ${state} WHERE oid = ${id}`);
      await interrupt(id, interruptions["the VM's new host"]);
      expect(await cloud.getVm(id)).to.include({ state: "3/16", host: target });
      const { code, stdout, stderr } = await frontEnd.exec("recovery", "dead", source);
      expect(code, stdout + stderr).to.equal(0);
      await expectRunningOn(cloud, id, target);
    });
  });
});
