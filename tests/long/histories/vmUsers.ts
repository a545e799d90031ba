import { setTimeout as sleep } from "node:timers/promises";
import { eventually } from "../../support/util/eventually";
import { forkRandom, pickRandom } from "../../support/util/random";
import { type Cloud, type Vm, running } from "./cloud";

/** The state that OpenNebula has acknowledged for a VM. */
type Promised = "runs" | "is off" | "has ended";

const terminateHard = "terminate-hard";

/** Simulates users who continuously start, migrate and terminate VMs, and records what OpenNebula has acknowledged. */
export class VmUsers {
  private readonly promised = new Map<number, Promised>();
  private readonly chance: () => number;
  private working: Promise<void> | undefined;
  private isEnding = false;
  private number = 0;
  /** The number of acknowledged changes. */
  confirmed = 0;

  constructor(
    private readonly cloud: Cloud,
    private readonly hosts: readonly string[],
    private readonly prefix: string,
    chance: () => number,
  ) {
    this.chance = forkRandom(chance);
  }

  start(): void {
    this.working = this.work();
  }

  async stop(): Promise<void> {
    this.isEnding = true;
    await this.working;
  }

  /** Lists the acknowledged changes that are missing. A VM with a failed driver action only has to exist. */
  async findLost(refused: ReadonlySet<number>): Promise<string[]> {
    const machines = new Map((await this.cloud.listVms()).map((machine) => [machine.id, machine]));
    const lost = [];
    for (const [id, promised] of this.promised) {
      const state = machines.get(id)?.state;
      const found = state === undefined ? "has ended" : state === running ? "runs" : "is off";
      if (found === promised) continue;
      if (found !== "has ended" && (refused.has(id) || (await this.wasReverted(id)))) continue;
      lost.push(`${id} ${promised} according to OpenNebula's acknowledgement, but ${found}`);
    }
    return lost;
  }

  /** Returns true if a hard shutdown or a resume had an injected failure, after which oned restores the VM's state. */
  private async wasReverted(id: number): Promise<boolean> {
    return /(CANCEL|DEPLOY): This failure was injected/.test(await this.cloud.call("vm.info", id));
  }

  private async work(): Promise<void> {
    while (!this.isEnding) {
      await this.change().catch(() => undefined);
      await sleep(300 + this.chance() * 700);
    }
  }

  private async change(): Promise<void> {
    const machines = await this.cloud.listVms();
    // A VM stays on hold if its deployment was rejected.
    const waiting = machines.find(({ state }) => state === "2/0");
    if (waiting !== undefined) return this.act(waiting, terminateHard, "has ended");
    const ready = machines.filter(({ state }) => state === running || state === "8/0");
    if (ready.length < this.hosts.length * 2) return this.begin();
    const machine = pickRandom(ready, this.chance);
    return machine.state === running ? this.disturb(machine) : this.act(machine, "resume", "runs");
  }

  private async begin(): Promise<void> {
    this.number += 1;
    const host = pickRandom(this.hosts, this.chance);
    const id = await this.cloud.start(`${this.prefix}-${this.number}`, host);
    this.promise(id, "runs");
  }

  private async disturb(machine: Vm): Promise<void> {
    const draw = this.chance();
    if (draw < 0.2) return this.act(machine, terminateHard, "has ended");
    if (draw < 0.5) return this.act(machine, "poweroff-hard", "is off");
    const target = pickRandom(await this.cloud.listHosts(), this.chance);
    if (target.name === machine.host) return;
    await this.attempt(machine.id, "runs", () =>
      this.cloud.call("vm.migrate", machine.id, target.id, draw < 0.8, false, -1, 0),
    );
  }

  private act({ id, state }: Vm, action: string, promised: Promised): Promise<void> {
    return this.attempt(id, promised, async () => {
      await this.cloud.call("vm.action", action, id);
      // OpenNebula responds before it stores the action, which is lost if the leader fails in between.
      await eventually(`${action} has begun`, () => this.hasLeft(id, state), 10, 200);
    });
  }

  private async hasLeft(id: number, state: string): Promise<boolean> {
    return (await this.cloud.listVms()).find((vm) => vm.id === id)?.state !== state;
  }

  /** Runs a change. Without a response, its outcome is unknown. */
  private async attempt(
    id: number,
    promised: Promised,
    call: () => Promise<unknown>,
  ): Promise<void> {
    if (await this.wasReverted(id)) {
      // The error excuses the earlier action, and must not excuse this one.
      this.promised.delete(id);
      await this.cloud.call("vm.update", id, 'ERROR=""', 1);
    }
    const before = this.promised.get(id);
    this.promised.delete(id);
    try {
      await call();
      this.promise(id, promised);
    } catch (error) {
      // A rejected call changes nothing.
      if (before !== undefined && error instanceof Error && error.message.startsWith("vm.")) {
        this.promised.set(id, before);
      }
    }
  }

  private promise(id: number, promised: Promised): void {
    this.promised.set(id, promised);
    this.confirmed += 1;
  }
}
