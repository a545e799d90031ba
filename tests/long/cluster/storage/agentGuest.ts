import { join } from "node:path";
import { buildAgentGuestImage } from "../../../support/image/auxiliaryImages";
import { docker } from "../../../support/image/docker";
import { eventually } from "../../../support/util/eventually";
import type { KvmHost } from "../faults/kvmHost";
import type { StorageCloud } from "./storageCloud";

/** Sends a command to a VM's guest agent, and returns the response. */
export function askAgent(server: KvmHost, id: number, execute: string): Promise<string> {
  const virsh = ["virsh", "-c", "qemu:///system", "qemu-agent-command", `one-${id}`];
  return server.exec(...virsh, JSON.stringify({ execute }));
}

/** Starts tests/agent-guest with an empty ext4 disk on NFS. Returns the VM's ID once its agent responds. */
export async function startAgentGuest(cloud: StorageCloud, server: KvmHost): Promise<number> {
  const container = (await docker(["create", await buildAgentGuestImage()])).trim();
  await docker(["cp", `${container}:/guest`, join(server.host.root, "guest")]);
  await docker(["rm", container]);
  await cloud.frontEnd.run(`/sbin/mke2fs -q -t ext4 /var/tmp/ext4 16M
    oneimage create -d nfs-images --name ext4 --path /var/tmp/ext4 --type DATABLOCK --prefix vd
    timeout 120 sh -c 'until oneimage list -f NAME=ext4 | grep -q rdy; do sleep 1; done'`);
  const template = `CPU=1 MEMORY=256 DISK=[IMAGE=ext4] FEATURES=[ACPI=yes,GUEST_AGENT=yes]
    OS=[ARCH=x86_64,MACHINE=pc,KERNEL=/guest/kernel,INITRD=/guest/initrd,KERNEL_CMD="no_timer_check cryptomgr.notests"]`;
  const id = await cloud.startVm("nfs", server, template);
  const responds = async () => (await askAgent(server, id, "guest-ping").catch(() => "")) !== "";
  await eventually(`the agent of VM ${id} responds`, responds, 180, 2000);
  return id;
}
