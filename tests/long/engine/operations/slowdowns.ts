import { createHash } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";
import { requireInitialized } from "../../../support/mocha/requireInitialized";
import { eventually } from "../../../support/util/eventually";
import { createRandom } from "../../../support/util/random";
import { type BusyCloud, readField } from "./busyCloud";
import { Workload } from "./workload";

const markOffset = 8 << 20;
const markBytes = 4096;

// Delays the front-end's `post` until about the time at which the host's hook calls it too.
const slowVirsh = `#!/bin/bash
/usr/bin/virsh.real "$@" || exit
[[ ! " $* " =~ \\ (create|migrate|restore)\\  ]] || sleep $((9 + $$ % 5))`;

async function slowHosts(cloud: BusyCloud): Promise<void> {
  const run = (script: string) => Promise.all(cloud.hosts.map((host) => host.runAsRoot(script)));
  await run(
    `cd /usr/bin; cp virsh virsh.real; install /dev/stdin slow <<'END'\n${slowVirsh}\nEND\nmv slow virsh`,
  );
  await sleep(120_000);
  await run("cd /usr/bin; cp virsh.real fast; mv fast virsh");
}

// The pauses are too short for the liveness probe.
async function slowOned(cloud: BusyCloud): Promise<void> {
  const pause = "pkill -STOP -x oned; sleep 5; pkill -CONT -x oned; sleep 1";
  await runInOned(cloud, `while ((SECONDS < 120)); do ${pause}; done`);
}

// Reads keep working, while the drivers' answers wait in oned for longer than the reconciler needs to find and report them.
async function slowDatabase(cloud: BusyCloud): Promise<void> {
  const client = ". /usr/local/lib/opennebula-kubernetes/database/live.sh; ask_live";
  await runInOned(cloud, `${client} 'LOCK TABLES history READ; DO SLEEP(240)'`);
}

function runInOned(cloud: BusyCloud, script: string): Promise<string> {
  return cloud.kubectl("exec", "one-0", "-c", "oned", "--", "bash", "-ec", script);
}

/** A VM that goes through random operations, and knows what its disk must contain. */
class Guest {
  operations = 0;
  private id = -1;
  private host: 0 | 1 = 0;
  private content: Buffer;

  constructor(
    private readonly cloud: BusyCloud,
    private readonly workload: Workload,
    private readonly image: { id: number; format: string; isPersistent: boolean },
  ) {
    this.content = Buffer.from(cloud.disk);
  }

  /** Runs operations until the signal, and checks the disk and the security groups after each. */
  async exercise(random: () => number, signal: AbortSignal): Promise<void> {
    const choices = [
      () => this.migrate(true),
      () => this.migrate(false),
      () => this.writeMark(),
      () => this.act("suspend", "5/0").then(() => this.act("resume", "running")),
      () => this.act("undeploy-hard", "undeployed").then(() => this.deploy()),
      () => this.act("terminate-hard", "done").then(() => this.create()),
    ];
    await this.create();
    while (!signal.aborted) {
      await requireInitialized(choices[Math.floor(random() * choices.length)])();
      await this.expectIntact();
      this.operations++;
    }
    await this.act("terminate-hard", "done");
    await this.cloud.waitForImage(this.image.id);
    await this.cloud.call("image.delete", this.image.id, false);
  }

  private get disk(): string {
    return `$(realpath /var/lib/one/datastores/0/${this.id}/disk.0)`;
  }

  private async create(): Promise<void> {
    if (!this.image.isPersistent) this.content = Buffer.from(this.cloud.disk);
    await this.cloud.waitForImage(this.image.id, 600);
    this.id = await this.workload.createVm(this.image.id, true);
    await this.deploy();
    await this.expectIntact();
    await this.writeMark();
  }

  private async deploy(): Promise<void> {
    await this.workload.deploy(this.id, this.host);
    await this.waitFor("running");
  }

  private async migrate(isLive: boolean): Promise<void> {
    this.host = this.host === 0 ? 1 : 0;
    await this.workload.migrate(this.id, this.host, isLive);
    // oned records the target while the VM is still in the state RUNNING.
    const hasArrived = async () =>
      (await this.cloud.hosts[this.host].exec("virsh", "list", "--name"))
        .split("\n")
        .includes(`one-${this.id}`);
    await eventually(`VM ${this.id} has arrived`, hasArrived, 600, 2000);
    await this.waitFor(`running on ${this.host}`);
  }

  private async writeMark(): Promise<void> {
    await this.act("poweroff-hard", "off");
    const byte = (this.id + this.operations) % 256;
    await this.cloud.hosts[this.host].runAsRoot(
      `qemu-io -f ${this.image.format} -c 'write -P ${byte} ${markOffset} ${markBytes}' ${this.disk}`,
    );
    this.content.fill(byte, markOffset, markOffset + markBytes);
    await this.act("resume", "running");
  }

  private async act(action: string, state: string): Promise<void> {
    await this.cloud.call("vm.action", action, this.id);
    await this.waitFor(state);
  }

  // Monitoring can report a new state before the driver has finished.
  private async waitFor(state: string): Promise<void> {
    await this.workload.waitForVm(this.id, state, 600);
    const isListed = `grep -qs '^VM ${this.id} ' /run/one/actions/*`;
    await runInOned(this.cloud, `while ${isListed}; do sleep 0.5; done`);
  }

  private async expectIntact(): Promise<void> {
    const copy = `/tmp/content-${this.id}`;
    const output = await this.cloud.hosts[this.host].runAsRoot(
      `qemu-img convert -U -f ${this.image.format} -O raw ${this.disk} ${copy}; md5sum ${copy}; rm ${copy}; iptables -S`,
    );
    const hash = createHash("md5").update(this.content).digest("hex");
    expect(output, `the disk of VM ${this.id}`).to.include(hash);
    expect(output, `the rules of VM ${this.id}`).to.include(`-A one-${this.id}-0-i -j DROP`);
  }
}

async function createGuests(cloud: BusyCloud): Promise<Guest[]> {
  const workload = new Workload(cloud);
  await workload.findHosts();
  const source = readField(await cloud.call("image.info", 0), "SOURCE");
  const guests: Guest[] = [];
  for (const format of ["raw", "qcow2"]) {
    await cloud.run(`qemu-img convert -f raw -O ${format} ${source} /var/tmp/${format}`);
    for (const isPersistent of [false, true]) {
      const template = `NAME=slow-${guests.length} PATH="/var/tmp/${format}" PERSISTENT=${isPersistent ? "YES" : "NO"}`;
      const id = Number(await cloud.call("image.allocate", template, 1, true));
      guests.push(new Guest(cloud, workload, { id, format, isPersistent }));
    }
  }
  return guests;
}

/** Runs random operations while the hosts, the database and oned are slow in turn, and asserts that the reconciler takes no step. */
export async function expectNoInterference(cloud: BusyCloud, seed: number): Promise<void> {
  const since = new Date();
  const guests = await createGuests(cloud);
  const done = new AbortController();
  const slowDown = async () => {
    for (const slow of [slowHosts, slowDatabase, slowOned]) {
      if (!done.signal.aborted) await slow(cloud);
    }
  };
  const tasks = guests.map((guest, index) =>
    guest.exercise(createRandom(seed * 10 + index), done.signal),
  );
  const stop = () => {
    done.abort();
  };
  cloud.callSeconds = 600;
  await Promise.all([slowDown(), ...tasks].map((task) => task.finally(stop)));
  cloud.callSeconds = undefined;
  process.stdout.write(
    `      operations: ${guests.map(({ operations }) => operations).join(", ")}\n`,
  );
  expect(await cloud.listSettlements(since)).to.deep.equal([]);
  expect(await cloud.check()).to.deep.equal([]);
}
