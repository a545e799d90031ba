import { expect } from "chai";
import { eventually } from "../../../support/util/eventually";
import { type BusyCloud, readField } from "./busyCloud";
import { killLeader } from "./scenarios";
import { Workload } from "./workload";

// Stops each driver script just after libvirt has done its part.
const holdingVirsh = `#!/bin/bash
/usr/bin/virsh.real "$@" || exit
[[ " $* " =~ \\ (create|migrate|save|restore|attach-device)\\  ]] || exit 0
touch /tmp/held.$$
while [[ -e /usr/bin/virsh.real ]]; do sleep 0.5; done`;

/** Kills the leader when libvirt has done the work of six operations, and two others have yet to begin. */
export async function expectLateSettlement(cloud: BusyCloud): Promise<void> {
  const runOnHosts = async (script: string) =>
    (await Promise.all(cloud.hosts.map((host) => host.runAsRoot(script)))).join("\n");
  const workload = new Workload(cloud);
  await workload.prepare();
  const { deploy, cold, live, off, ...others } = workload.vms;
  const { undeploy: suspended, terminate: attached, backup: snapshot } = others;
  await cloud.call("vm.action", "suspend", suspended);
  await workload.waitForVm(suspended, "5/0");
  await runOnHosts(
    `cd /usr/bin; cp virsh virsh.real; install /dev/stdin virsh <<'END'\n${holdingVirsh}\nEND`,
  );
  await workload.deploy(deploy, 0);
  await workload.migrate(cold, 1, false);
  await workload.migrate(live, 1, true);
  for (const vm of [off, suspended]) await cloud.call("vm.action", "resume", vm);
  await cloud.call("vm.attach", attached, "DISK=[IMAGE_ID=0,DEV_PREFIX=vd]");
  const isHeld = async () => (await runOnHosts("ls /tmp")).match(/^held/gm)?.length === 6;
  await eventually("libvirt has done its work", isHeld, 120, 1000);
  const hasFirewalls = async () => {
    const rules = await runOnHosts("iptables -S");
    return [deploy, off, suspended].every((vm) => rules.includes(`-N one-${vm}-0-i`));
  };
  await eventually("the hosts have installed the security groups", hasFirewalls, 60, 1000);
  await cloud.run("pkill -STOP -f '[o]ne_(vmm_exec|ipam)'");
  await cloud.call("vm.snapshotcreate", snapshot, "never taken");
  const network = Number(await cloud.call("vn.allocate", "NAME=unfinished VN_MAD=fw", -1));
  await killLeader(cloud);

  await eventually(
    "the migration waits for its script",
    async () => (await readAdvice(cloud, live)).includes("(PID "),
    300,
    2000,
  );
  await runOnHosts("mv /usr/bin/virsh.real /usr/bin/virsh; rm /tmp/held.*");
  for (const vm of [cold, live, off, suspended, attached]) {
    await workload.waitForVm(vm, "running on 1");
  }
  await workload.waitForVm(deploy, "running on 0");
  expect(readField(await cloud.call("vm.info", attached), "TEMPLATE")).to.include("vda");

  expect(readField(await cloud.call("vn.info", network), "STATE"), "ERROR").to.equal("5");
  await expectRemedy(cloud, snapshot);
  await cloud.waitForPods();
  await workload.expectIntact();
  await workload.remove();
}

/** Asserts that a VM's interrupted snapshot is reported, holds no drain, and ends with the advised command. */
async function expectRemedy(cloud: BusyCloud, snapshot: number): Promise<void> {
  const { project } = cloud.stack;
  const { output } = await project.run([...project.cli, "status"]);
  expect(output).to.include(`VM ${snapshot} was interrupted`);
  await cloud.kubectl("delete", "pod", await cloud.findLeader(), "--timeout=60s");
  const remedy = `onevm recover --failure ${snapshot}`;
  await eventually(
    "`check` gives the remedy",
    async () => (await readAdvice(cloud, snapshot)).includes(remedy),
    300,
    2000,
  );
  await cloud.run(remedy);
  await eventually(
    "the finding is gone",
    async () => (await readAdvice(cloud, snapshot)) === "",
    60,
    2000,
  );
}

async function readAdvice(cloud: BusyCloud, vm: number): Promise<string> {
  const findings = await cloud.check().catch(() => []);
  return findings.find(({ id }) => id === `interrupted-vm-${vm}`)?.advice ?? "";
}
