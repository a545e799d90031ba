import { closeSync, openSync, readSync } from "node:fs";

/** Milliseconds between two polls. */
const pollMilliseconds = 20;
const sector = 512;

interface Disk {
  readonly file: number;
  /** The last record on the disk: two numbers that identify the boot, and the write counter. */
  last: string;
  /** Times of the last write and of the first write after the last boot, in epoch milliseconds. */
  written: number;
  started: number;
  /** How often the VM has found data that it didn't write. */
  foreignWrites: number;
}

/** Polls the disks of VMs that run tests/outside-host/guest.asm. */
export class DiskMonitor {
  private readonly disks: ReadonlyMap<number, Disk>;
  private readonly timer: NodeJS.Timeout;

  /** @param files the disk paths by VM ID */
  constructor(files: ReadonlyMap<number, string>) {
    const open = (path: string): Disk => {
      const file = openSync(path, "r");
      return { file, last: "", written: 0, started: 0, foreignWrites: 0 };
    };
    this.disks = new Map([...files].map(([id, path]) => [id, open(path)]));
    this.timer = setInterval(() => {
      for (const disk of this.disks.values()) poll(disk);
    }, pollMilliseconds);
  }

  /** The VMs that have detected a second writer on their disk. */
  get shared(): number[] {
    return [...this.disks].filter(([, { foreignWrites }]) => foreignWrites > 0).map(([id]) => id);
  }

  /** The VMs that haven't written for three seconds. */
  get silent(): number[] {
    return [...this.disks]
      .filter(([, { written }]) => Date.now() - written > 3000)
      .map(([id]) => id);
  }

  /** Returns the time of a VM's first write after its last boot, in epoch milliseconds. */
  started(id: number): number {
    return this.disks.get(id)?.started ?? 0;
  }

  readonly close = (): void => {
    clearInterval(this.timer);
    for (const { file } of this.disks.values()) closeSync(file);
  };
}

function poll(disk: Disk): void {
  const sectors = Buffer.alloc(2 * sector);
  readSync(disk.file, sectors, 0, sectors.length, sector);
  const start = sectors.toString("hex", 0, 8);
  const now = sectors.toString("hex", 0, 12);
  if (!disk.last.startsWith(start)) disk.started = Date.now();
  if (disk.last !== "" && disk.last !== now) disk.written = Date.now();
  disk.last = now;
  disk.foreignWrites = sectors.readUInt32LE(sector);
}
