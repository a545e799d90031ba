import { expect } from "chai";
import { eventually } from "../../../support/util/eventually";
import type { BusyCloud } from "./busyCloud";
import { Workload } from "./workload";

// Holds a start between the network driver's `pre` and the creation of the VM's port.
const heldVirsh = `#!/bin/bash
if [[ " $* " == *" create "* ]]; then
  touch /tmp/is-held
  until [[ -e /tmp/released ]]; do sleep 0.2; done
fi
exec /usr/bin/virsh.packaged "$@"`;

/** Terminates the only VM of a host's bridge while another is starting there, and waits until that one runs. */
export async function expectStartBesideLastStop(cloud: BusyCloud): Promise<void> {
  const workload = new Workload(cloud);
  await workload.findHosts();
  const [host] = cloud.hosts;
  const [last, next] = [await workload.createVm(0, true), await workload.createVm(0, true)];
  await workload.deploy(last, 0);
  await workload.waitForVm(last, "running");
  await host.runAsRoot(
    `cd /usr/bin; cp virsh virsh.packaged; install /dev/stdin held <<'END'\n${heldVirsh}\nEND\nmv held virsh`,
  );
  await workload.deploy(next, 0);
  const isHeld = async () => (await host.runAsRoot("ls /tmp")).includes("is-held");
  await eventually("the start is held", isHeld, 60);
  await cloud.call("vm.action", "terminate-hard", last);
  await workload.waitForVm(last, "done", 60);
  await host.runAsRoot("touch /tmp/released; cd /usr/bin; cp virsh.packaged fast; mv fast virsh");
  await workload.waitForVm(next, "running on 0", 60);
  await cloud.call("vm.action", "terminate-hard", next);
  await workload.waitForVm(next, "done", 60);
  expect(await host.runAsRoot("ip -o link")).not.to.contain(" guests:");
}
