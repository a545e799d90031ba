import { eventually } from "../../support/util/eventually";
import { type Cloud, type Vm, running } from "./cloud";

/** The operations of `onevm recover`. */
const recovery = { failure: 0, success: 1, retry: 2, recreate: 4 } as const;

/** LCM states, grouped by how an operator has to recover them. */
const lcmInit = 0;
const failed = [36, 37, 38, 39, 40, 41, 42, 44, 46, 47, 48, 49, 50, 61];
const failedBoot = [36, 37, 47, 48];
const starting = [2, 4, 19, 20, 21, 22, 32, 35];
const ending = [5, 6, 7, 12, 18, 23, 29];

/** The stable states: pending, on hold, powered off and running. */
const poweredOff = "8/0";
const settled = ["1/0", "2/0", poweredOff, running];

/** Seconds within which a working driver responds. */
const driverTimeoutSeconds = 10;

/** Simulates an operator who recovers stuck VMs. oned doesn't repeat driver actions after a restart. */
export class Operator {
  private readonly since = new Map<string, number>();
  /** The VMs for which an action has failed. */
  readonly failedVms = new Set<number>();

  constructor(private readonly cloud: Cloud) {}

  /** Waits until every VM is in a stable state, and recovers those that are stuck. */
  async settle(): Promise<void> {
    let unsettled: readonly Vm[] = [];
    const isSettled = async (): Promise<boolean> => {
      unsettled = (await this.cloud.listVms()).filter(({ state }) => !settled.includes(state));
      if (unsettled.length === 0) return true;
      const places = await this.cloud.readPlacement();
      for (const machine of unsettled) {
        await this.recoverIfStuck(machine, places.get(machine.id) ?? "");
      }
      return false;
    };
    await eventually("all VMs are in a stable state", isSettled, 240, 1000).catch(
      (error: unknown) => {
        const names = unsettled.map(({ id, state, host }) => `${id} is ${state} on ${host}`);
        throw new Error(`${String(error)}: ${names.join(", ")}`, { cause: error });
      },
    );
  }

  /**
   * Resolves the findings of `check` after a restore: VMs that were started, migrated or terminated after the backup.
   */
  async reconcile(): Promise<void> {
    await this.settle();
    // A VM that ran on another host is off after the first pass, which is a new finding.
    for (const _ of ["where it ran", "where it should"]) {
      for (const { id, kind } of await this.cloud.runCheck()) {
        const machine = Number(/\d+$/.exec(id)?.[0]);
        if (kind === "not-running") await this.unlockAndRun("poweroff-hard", machine);
        else if (kind !== "left-off") await this.cloud.placeVm(machine);
      }
      await this.settle();
    }
    await this.resume();
  }

  /** Resumes all VMs that are powered off. */
  private async resume(): Promise<void> {
    for (const { id, state } of await this.cloud.listVms()) {
      if (state === poweredOff) await this.unlockAndRun("resume", id);
    }
    await this.settle();
  }

  /** The automatic check locks a VM that runs on another host, and the lock remains when the VM is powered off. */
  private async unlockAndRun(action: string, id: number): Promise<void> {
    await this.cloud.call("vm.unlock", id);
    await this.cloud.call("vm.action", action, id);
  }

  private async recoverIfStuck({ id, state, host }: Vm, actualHost: string): Promise<void> {
    const step = Number(state.split("/")[1]);
    const key = `${id} ${state}`;
    const since = this.since.get(key) ?? Date.now();
    this.since.set(key, since);
    if (failed.includes(step)) {
      this.failedVms.add(id);
      // If the VM runs although oned has recorded a failed boot, every retry fails.
      const hasBooted = failedBoot.includes(step) && actualHost === host;
      return this.recover(id, hasBooted ? recovery.success : recovery.retry);
    }
    if (Date.now() - since < driverTimeoutSeconds * 1000) return;
    this.since.delete(key);
    // oned exited between two steps, and only recreating the VM helps.
    if (step === lcmInit) return this.recreate(id);
    const isDone = starting.includes(step)
      ? actualHost === host
      : ending.includes(step) && actualHost === "";
    if (!isDone) this.failedVms.add(id);
    return this.recover(id, isDone ? recovery.success : recovery.failure);
  }

  private recreate(id: number): Promise<void> {
    this.failedVms.add(id);
    return this.recover(id, recovery.recreate);
  }

  /** Ignores failures, because the VM may have just left the state by itself. */
  private async recover(id: number, operation: number): Promise<void> {
    await this.cloud.call("vm.recover", id, operation).catch(() => undefined);
  }
}
