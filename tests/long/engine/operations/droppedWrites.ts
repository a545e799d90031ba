import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";
import { type BusyCloud, readField } from "./busyCloud";
import { Workload } from "./workload";

/** Makes MariaDB reject one state of each of three starting VMs, and asserts that all run with the same oned. */
export async function expectSettlementAfterDroppedWrites(cloud: BusyCloud): Promise<void> {
  const workload = new Workload(cloud);
  await workload.findHosts();
  const create = () => workload.createVm(0, true);
  const [booted, unbooted, running] = [await create(), await create(), await create()];
  const vms = [booted, unbooted, running];
  const readProcess = () => cloud.run("ps -o lstart= -C oned");
  const process = await readProcess();
  const rejected = `NEW.lcm_state = IF(NEW.oid = ${running}, 3, 2)`;
  const trigger = `BEFORE UPDATE ON vm_pool FOR EACH ROW IF ${rejected} THEN SIGNAL SQLSTATE '45000'; END IF`;
  await cloud.call("system.sql", `CREATE TRIGGER canary ${trigger}`, false);
  // As on a full volume, oned can't write this VM's deployment file either.
  const obstacle = `/var/lib/one/vms/${unbooted}/deployment.0`;
  await cloud.run(`mkdir -p ${obstacle}`);
  for (const vm of vms) await workload.deploy(vm, 0);
  await sleep(20_000);
  await cloud.call("system.sql", "DROP TRIGGER canary", false);
  await cloud.run(`rmdir ${obstacle}`);
  for (const vm of [booted, unbooted]) expect(await workload.describeVm(vm)).to.match(/^3\/1 on 0/);

  for (const vm of vms) await workload.waitForVm(vm, "running on 0", 120);
  expect(await readProcess()).to.equal(process);
  for (const vm of vms) {
    expect(readField(await cloud.call("vm.info", vm), "DEPLOY_ID"), `VM ${vm}`).not.to.equal("");
  }
  const rules = await cloud.hosts[0].runAsRoot("iptables -S");
  for (const vm of vms) expect(rules).to.include(`-N one-${vm}-0-i`);
  for (const vm of vms) await cloud.call("vm.action", "terminate-hard", vm);
  for (const vm of vms) await workload.waitForVm(vm, "done");
  expect(await cloud.check()).to.deep.equal([]);
}
