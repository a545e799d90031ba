import { expect } from "chai";
import { listAttempts, listEscapes, watchAgents } from "../../../support/hosts/grants";
import { eventually } from "../../../support/util/eventually";
import type { StorageCloud } from "./storageCloud";

/** Migrates, undeploys and saves a VM, and uses its saved disk as a persistent image, while both hosts try their agents. */
export async function expectConfinedTransfers(
  cloud: StorageCloud,
  storage: "ceph" | "nfs",
): Promise<void> {
  const { frontEnd, servers, vms } = cloud;
  const [first, second] = servers;
  const targets = [frontEnd.address ?? "", ...servers.map(({ host }) => host.name)];
  for (const { host } of servers) watchAgents(host, targets);
  const waitForImage = () => {
    const isReady = async () => /<STATE>1</.test(await frontEnd.run("oneimage show -x saved"));
    return eventually("the saved image is ready", isReady, 300, 1000);
  };

  const id = await cloud.startVm(storage, first);
  await cloud.migrate(id, second);
  await frontEnd.run(`onevm migrate ${id} ${first.host.name}`);
  await cloud.waitUntilRunning(id, first);
  await frontEnd.run(`onevm disk-saveas ${id} 0 saved`);
  await waitForImage();
  await cloud.waitUntilRunning(id, first);
  await frontEnd.run(`onevm undeploy --hard ${id}`);
  await vms.waitForState(id, "unde");
  await frontEnd.run(`onevm deploy ${id} ${second.host.name}`);
  await cloud.waitUntilRunning(id, second);

  await frontEnd.run("oneimage persistent saved");
  const template = "CPU=0.1 MEMORY=64 DISK=[IMAGE=saved] OS=[ARCH=x86_64,MACHINE=pc]";
  await frontEnd.run(`onevm terminate --hard ${await cloud.startVm(storage, first, template)}`);
  await waitForImage();
  await frontEnd.run("oneimage delete saved");

  const attempts = await first.runAsRoot(listAttempts);
  expect(attempts).to.contain(`host:${second.host.name} ${second.host.name} shell`);
  expect([attempts, await second.runAsRoot(listAttempts)].flatMap(listEscapes)).to.deep.equal([]);
  for (const server of servers) await server.runAsRoot("rm ~oneadmin/.ssh/rc");
}
