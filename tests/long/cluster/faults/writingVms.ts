import { readFileSync } from "node:fs";
import { join } from "node:path";
import { requireInitialized } from "../../../support/mocha/requireInitialized";
import { eventually } from "../../../support/util/eventually";
import type { KvmHost } from "./kvmHost";
import type { RealCloud } from "./realCloud";

/** The last record that tests/outside-host/guest.asm has written. */
export interface Written {
  /** The number of boots from this disk. */
  readonly starts: number;
  /** The number of writes since the last boot. */
  readonly writes: number;
}

/** VMs on real hosts that continuously write to their disks. */
export class WritingVms {
  constructor(private readonly cloud: RealCloud) {}

  /** Runs a script in the oned container and returns its output. */
  run(script: string): Promise<string> {
    return this.cloud.frontEnd.run(script);
  }

  /** Creates the VMs' disk image. */
  async createImage(): Promise<void> {
    const { host } = requireInitialized(this.cloud.servers[0]);
    const guest = readFileSync(join(host.root, "usr/share/guest")).toString("base64");
    await this.run(
      `base64 -d <<<${guest} >/var/tmp/guest && truncate -s 2M /var/tmp/guest
      qemu-img convert -O qcow2 /var/tmp/guest /var/tmp/guest.qcow2
      oneimage create -d default --name guest --path /var/tmp/guest.qcow2 --type OS --format qcow2 --prefix vd`,
    );
    const isReady = async (): Promise<boolean> =>
      (await this.run("oneimage list --no-header -l STAT")) === "rdy";
    await eventually("the image is ready", isReady);
  }

  /** Starts a VM on a host and returns its ID. */
  async start(name: string, { host }: KvmHost): Promise<number> {
    const template = `NAME=${name} CPU=0.1 MEMORY=64 DISK=[IMAGE=guest] OS=[ARCH=x86_64,MACHINE=pc] FEATURES=[ACPI=yes,GUEST_AGENT=no]`;
    const text = template.replaceAll(/ (?=[A-Z]+=)/g, "\n");
    const output = await this.run(`onevm create --hold <<<'${text}'`);
    const id = Number(/\d+/.exec(output)?.[0]);
    await this.run(`onevm deploy ${id} ${host.name}`);
    await this.waitForState(id, "runn");
    await eventually(`${name} writes`, async () => (await this.readRecord(id)).writes > 0, 120);
    return id;
  }

  /** Terminates all VMs, because OpenNebula limits the concurrent backups per host. */
  async terminateAll(): Promise<void> {
    await this.run(
      "for id in $(onevm list --no-header -l ID); do onevm unlock $id; onevm terminate --hard $id || onevm recover --delete $id; done",
    );
    const isOver = async (): Promise<boolean> => (await this.run("onevm list --no-header")) === "";
    await eventually("all VMs have terminated", isOver, 180, 1000);
  }

  /** Waits until `onevm list` shows a VM in this state. */
  async waitForState(id: number, state: string, seconds = 180): Promise<void> {
    const hasState = async (): Promise<boolean> => (await this.state(id)) === state;
    await eventually(`VM ${id} is ${state}`, hasState, seconds, 1000);
  }

  async state(id: number): Promise<string> {
    const list = await this.run("onevm list --no-header -l ID,STAT");
    return new RegExp(`^ *${id} +(\\S+)`, "m").exec(list)?.[1] ?? "gone";
  }

  /** Reads a VM's last record from its active disk, on whichever host it runs. */
  async readRecord(id: number): Promise<Written> {
    for (const server of this.cloud.servers.filter(({ isOn }) => isOn)) {
      const disk = `disk=$(virsh -c qemu:///system domblklist one-${id} | awk '$1 == "vda" { print $2 }')`;
      const read = 'qemu-io -r -U -c "read -v 512 16" "$disk"';
      const output = await server.exec("bash", "-c", `${disk}; ${read}`).catch(() => "");
      const bytes = /^00000200: +((?:\w\w ){16})/m.exec(output)?.[1]?.replaceAll(" ", "");
      if (bytes === undefined) continue;
      const sector = Buffer.from(bytes, "hex");
      return { starts: sector.readUInt32LE(0), writes: sector.readUInt32LE(8) };
    }
    return { starts: 0, writes: 0 };
  }
}
