import { expect } from "chai";
import { escapeXml } from "../../../image/support/xmlRpc";
import { eventually } from "../../../support/util/eventually";
import { type BusyCloud, readField } from "./busyCloud";
import { killLeader } from "./scenarios";

/** Leaves a service as OneFlow does if it can't store a step, and asserts that it runs after oned's restart, with the same VMs. */
export async function expectResumedService(cloud: BusyCloud): Promise<void> {
  const id = Number(/\d+/.exec(await cloud.run("oneflow-template instantiate pair"))?.[0]);
  const readBody = async () => readField(await cloud.call("document.info", id), "BODY");
  const isRunning = async () =>
    (JSON.parse(await readBody().catch(() => "{}")) as { state?: number }).state === 2;
  const listVms = async () =>
    (await cloud.call("vmpool.info", -2, -1, -1, -1)).match(/(?<=<VM><ID>)\d+/g)?.map(Number);
  await eventually("the service runs", isRunning, 120, 1000);
  const vms = await listVms();
  const deploying = (await readBody()).replaceAll('"state":2', '"state":1');
  await cloud.call("document.update", id, `<T><BODY>${escapeXml(deploying)}</BODY></T>`, 1);
  expect(await isRunning()).to.equal(false);

  await killLeader(cloud);
  await eventually("the service runs again", isRunning, 120, 1000);
  await cloud.waitForPods();
  expect(await listVms()).to.deep.equal(vms);
  await cloud.call("document.delete", id);
  for (const vm of vms ?? []) await cloud.call("vm.action", "terminate-hard", vm);
  await eventually("its VMs are gone", async () => (await listVms()) === undefined, 120, 1000);
}
