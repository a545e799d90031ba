import { createHash } from "node:crypto";
import { expect } from "chai";
import { eventually } from "../../../support/util/eventually";
import { type BusyCloud, readField, vmTemplate } from "./busyCloud";

const names = ["deploy", "cold", "off", "live", "undeploy", "terminate", "backup"] as const;
type Name = (typeof names)[number];

const stableStates: Readonly<Record<string, string>> = {
  "1/0": "pending",
  "3/3": "running",
  "6/0": "done",
  "8/0": "off",
  "9/0": "undeployed",
};

/** The outcome of each operation when it succeeds: a VM's state and host, or the state of the image or service. */
export const successes: Readonly<Record<string, string>> = {
  deploy: "running on 0",
  cold: "running on 1",
  off: "off on 0",
  live: "running on 1",
  undeploy: "undeployed on 1",
  terminate: "done on 1",
  backup: "running on 1 with a backup",
  image: "1",
  service: "2",
};

const markOffset = 8 << 20;
const datastores = "/var/lib/one/datastores";

/** A deployment, three migrations, an undeployment, a termination, a backup, an image download and a OneFlow deployment. */
export class Workload {
  readonly vms = {} as Record<Name, number>;
  private hostIds: number[] = [];
  private persistentImage = -1;
  private image = -1;
  private service = -1;

  constructor(private readonly cloud: BusyCloud) {}

  /** Looks up the IDs of the hosts. */
  async findHosts(): Promise<void> {
    const { cloud } = this;
    const pool = (await cloud.call("hostpool.info")).split("<HOST><");
    this.hostIds = cloud.hosts.map(({ host }) =>
      Number(readField(`<${pool.find((xml) => readField(xml, "NAME") === host.name)}`, "ID")),
    );
  }

  /** Starts the VMs, and writes to their disks what the image doesn't have. */
  async prepare(): Promise<void> {
    const { cloud, vms } = this;
    await this.findHosts();
    this.persistentImage = await cloud.createImage("PERSISTENT=YES");
    await cloud.waitForImage(this.persistentImage);
    const getHost = (name: Name) => (name === "cold" || name === "live" ? 0 : 1);
    for (const name of names) {
      vms[name] = await this.createVm(name === "terminate" ? this.persistentImage : 0, true);
      if (name !== "deploy") await this.deploy(vms[name], getHost(name));
    }
    for (const name of names.slice(1)) {
      await this.waitForVm(vms[name], "running");
      const disk = `${datastores}/0/${vms[name]}/disk.0`;
      await cloud.hosts[getHost(name)].runAsRoot(
        `printf ${name} | dd of=${disk} bs=1 seek=${markOffset} conv=notrunc`,
      );
    }
    await cloud.call("vm.action", "poweroff-hard", vms.off);
    await this.waitForVm(vms.off, "off");
  }

  /** Starts all operations. */
  async start(): Promise<void> {
    const { cloud, vms } = this;
    this.service = Number(/\d+/.exec(await cloud.run("oneflow-template instantiate pair"))?.[0]);
    this.image = await cloud.createImage();
    await this.deploy(vms.deploy, 0);
    await this.migrate(vms.cold, 1, false);
    await this.migrate(vms.off, 0, false);
    await this.migrate(vms.live, 1, true);
    await cloud.call("vm.action", "undeploy", vms.undeploy);
    await cloud.call("vm.action", "terminate", vms.terminate);
    await cloud.call("vm.backup", vms.backup, 100, false);
  }

  async createVm(image: number, isHeld: boolean): Promise<number> {
    return Number(
      await this.cloud.call("vm.allocate", `${vmTemplate} DISK=[IMAGE_ID=${image}]`, isHeld),
    );
  }

  /** Returns a VM's state and host, or "failed" if it is running and tells its owner of an interruption. */
  async describeVm(id: number): Promise<string> {
    const xml = await this.cloud.call("vm.info", id);
    const code = `${readField(xml, "STATE")}/${readField(xml, "LCM_STATE")}`;
    const error = readField(xml, "ERROR") + readField(xml, "SCHED_MESSAGE");
    if (code === "3/3" && error.includes("interrupted")) return "failed";
    const host = this.hostIds.indexOf(Number(xml.match(/(?<=<HID>)\d+/g)?.at(-1)));
    const backup = readField(xml, "BACKUP_IDS") && " with a backup";
    return `${stableStates[code] ?? code}${host < 0 ? "" : ` on ${host}`}${backup}${error && `: ${error}`}`;
  }

  async waitForVm(id: number, state: string, seconds = 300): Promise<void> {
    const hasState = async () => (await this.describeVm(id)).startsWith(state);
    await eventually(`VM ${id} is ${state}`, hasState, seconds, 1000);
  }

  async readOutcomes(): Promise<Record<string, string>> {
    const outcomes: Record<string, string> = {};
    for (const name of names) outcomes[name] = await this.describeVm(this.vms[name]);
    const image = await this.cloud.call("image.info", this.image);
    const hasFailed =
      readField(image, "STATE") === "5" && readField(image, "ERROR").includes("interrupted");
    const body = readField(await this.cloud.call("document.info", this.service), "BODY");
    const service = String((JSON.parse(body) as { state: number }).state);
    return { ...outcomes, image: hasFailed ? "failed" : readField(image, "STATE"), service };
  }

  /** Waits until each operation has succeeded or failed with a message, and returns the outcomes. */
  async waitForOutcomes(seconds: number): Promise<Record<string, string>> {
    let outcomes: Record<string, string> = {};
    const hasEnded = async () => {
      // The API is down during the restart.
      outcomes = await this.readOutcomes().catch((error: unknown) => ({ error: String(error) }));
      return Object.entries(outcomes).every(([name, outcome]) =>
        [successes[name], "failed"].includes(outcome),
      );
    };
    await eventually("the operations have ended", hasEnded, seconds, 2000).catch(
      async (cause: unknown) => {
        throw new Error(JSON.stringify({ outcomes, findings: await this.cloud.check() }), {
          cause,
        });
      },
    );
    return outcomes;
  }

  /** Asserts that each disk exists once and has its data, that each VM has its firewall, and that `check` is clean. */
  async expectIntact(): Promise<void> {
    const { cloud } = this;
    const hashAll = `find ${datastores}/[01]/ -type f -size +1M -exec md5sum {} + || true`;
    const lists = [cloud.run(hashAll), ...cloud.hosts.map((host) => host.runAsRoot(hashAll))];
    const files = (await Promise.all(lists)).join("\n").split("\n").filter(Boolean);
    const known = [this.hashDisk(""), ...names.map((name) => this.hashDisk(name))];
    expect(
      files.filter((line) => !known.includes(line.slice(0, 32))),
      "partial files",
    ).to.deep.equal([]);
    for (const name of names.slice(1)) {
      const copies = files.filter((line) => line.startsWith(this.hashDisk(name)));
      expect(copies, `the disk of ${name}`).to.have.length(1);
    }
    for (const host of cloud.hosts) {
      const domains = (await host.exec("virsh", "list", "--name")).split("\n").filter(Boolean);
      const chains = (await host.exec("iptables", "-S")).match(/(?<=^-N )one-\d+(?=-0-i$)/gm) ?? [];
      expect(chains, "VMs with security groups").to.include.members(domains);
    }
    expect(await cloud.check()).to.deep.equal([]);
  }

  /** Deletes the service, all VMs and the persistent image. */
  async remove(): Promise<void> {
    const { cloud } = this;
    if (this.service >= 0) await cloud.call("document.delete", this.service);
    const pool = await cloud.call("vmpool.info", -2, -1, -1, -1);
    const ids = (pool.match(/(?<=<VM><ID>)\d+/g) ?? []).map(Number);
    for (const id of ids) await cloud.call("vm.action", "terminate-hard", id);
    for (const id of ids) await this.waitForVm(id, "done");
    await cloud.waitForImage(this.persistentImage);
    await cloud.call("image.delete", this.persistentImage, false);
  }

  private hashDisk(mark: string): string {
    const disk = Buffer.from(this.cloud.disk);
    disk.write(mark, markOffset);
    return createHash("md5").update(disk).digest("hex");
  }

  migrate(vm: number, host: number, isLive: boolean): Promise<string> {
    return this.cloud.call("vm.migrate", vm, this.hostIds[host] ?? -1, isLive, false, -1, 0);
  }

  deploy(vm: number, host: number): Promise<string> {
    return this.cloud.call("vm.deploy", vm, this.hostIds[host] ?? -1, false, -1, "");
  }
}
