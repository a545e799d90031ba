import { requireInitialized } from "../../../support/mocha/requireInitialized";
import { eventually } from "../../../support/util/eventually";
import type { KvmHost } from "../faults/kvmHost";
import type { CephServer } from "./cephServer";
import type { StorageCloud } from "./storageCloud";

/** The offset of the byte that a test writes, in another RADOS object than the guest's own records. */
const markerOffset = 8 * 1024 * 1024;

/** The contents of a disk from which tests/outside-host/guest.asm runs. */
export interface GuestDisk {
  readonly boots: number;
  /** The number of writes since the last boot. */
  readonly writes: number;
  /** How often the guest has found data from a second writer. */
  readonly foreignWrites: number;
  readonly marker: number;
}

/** Reads an RBD image on the Ceph server, so that the result doesn't depend on any KVM host. */
export async function readGuestDisk(ceph: CephServer, image: string): Promise<GuestDisk> {
  const output = await ceph.run(
    `file=$(mktemp -u); rbd export --no-progress ${image} $file
    for offset in 512 520 1024; do od -An -tu4 -N4 -j$offset $file; done
    od -An -tu1 -N1 -j${markerOffset} $file; rm $file`,
  );
  const [boots = NaN, writes = NaN, foreignWrites = NaN, marker = NaN] = output
    .split(/\s+/)
    .map(Number);
  return { boots, writes, foreignWrites, marker };
}

/** Waits until the guest has booted this often from an image and keeps writing, and returns the disk's contents. */
export async function waitForWrites(
  ceph: CephServer,
  image: string,
  boots: number,
): Promise<GuestDisk> {
  let disk = await readGuestDisk(ceph, image);
  const isWriting = async (): Promise<boolean> => {
    const previous = disk;
    disk = await readGuestDisk(ceph, image);
    return previous.boots === boots && disk.boots === boots && disk.writes > previous.writes;
  };
  await eventually(`the guest writes to ${image} after boot ${boots}`, isWriting, 300, 3000);
  return disk;
}

/** Writes the marker byte through the VM's own QEMU process. */
export async function writeMarker(server: KvmHost, id: number, marker: number): Promise<void> {
  const device = "/machine/peripheral/virtio-disk0/virtio-backend";
  const monitor = ["virsh", "-c", "qemu:///system", "qemu-monitor-command", `one-${id}`, "--hmp"];
  await server.exec(...monitor, `qemu-io -d ${device} "write -P ${marker} ${markerOffset} 512"`);
  await server.exec(...monitor, `qemu-io -d ${device} flush`);
}

/** Returns the RBD image of a VM's first disk. */
export async function findRbdImage({ frontEnd }: StorageCloud, id: number): Promise<string> {
  const xml = await frontEnd.run(`onevm show -x ${id}`);
  const read = (name: string): string =>
    requireInitialized(new RegExp(`<DISK>[^]*?<${name}><!\\[CDATA\\[(.*?)]]>`).exec(xml)?.[1]);
  return read("CLONE") === "YES" ? `${read("SOURCE")}-${id}-0` : read("SOURCE");
}
