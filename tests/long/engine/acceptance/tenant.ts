import { setTimeout as sleep } from "node:timers/promises";
import { callAs, type OnedAccess, type RpcValue } from "../../../image/support/xmlRpc";
import { eventually } from "../../../support/util/eventually";
import { readField } from "../operations/busyCloud";

/** A user who keeps starting a VM, migrating it live and cold, and terminating it. The user never recovers a VM. */
export class Tenant {
  static readonly password = "A-password-of-the-tenant";
  /** The VMs that oned has acknowledged. */
  readonly vms: number[] = [];
  /** The errors that oned has reported for these VMs. */
  readonly errors = new Set<string>();
  /** The errors of failed API calls. */
  readonly failedCalls = new Set<string>();
  private vm: number | undefined;
  private isStopping = false;
  private loop: Promise<void> | undefined;
  private status = "";
  /** The step at which oned has acknowledged the last action, and when the tenant may repeat it. */
  private ordered = { step: "", repeatAt: 0 };

  /** @param getAccess returns the API's address, which can change */
  constructor(private readonly getAccess: () => OnedAccess) {}

  start(): void {
    this.isStopping = false;
    this.loop = this.run();
  }

  /** Waits until a VM that starts from now on has gone through all its steps. */
  advance(): Promise<void> {
    const goal = this.vms.length + 2;
    return this.waitUntil(() => this.vms.length >= goal);
  }

  /** Finishes the present VM, and starts no other. */
  async stop(): Promise<void> {
    this.isStopping = true;
    await this.waitUntil(() => this.vm === undefined);
    await this.loop;
  }

  abort(): void {
    [this.isStopping, this.vm] = [true, undefined];
  }

  private async waitUntil(isDone: () => boolean): Promise<void> {
    await eventually("the tenant's VM is done", () => Promise.resolve(isDone()), 480).catch(
      (cause: unknown) => {
        throw new Error(`The tenant is stuck: ${[this.status, ...this.errors].join("; ")}`, {
          cause,
        });
      },
    );
  }

  private async run(): Promise<void> {
    while (!this.isStopping || this.vm !== undefined) {
      // The API is down during restarts. `waitUntil` reports a persistent failure.
      await this.takeStep().catch((error: unknown) => {
        this.status = String(error);
        this.failedCalls.add(this.status);
      });
      await sleep(1000);
    }
  }

  private async takeStep(): Promise<void> {
    if (this.vm === undefined) {
      this.vm = Number(await this.call("template.instantiate", 0, "", false, "", false));
      this.vms.push(this.vm);
    }
    const { vm } = this;
    const xml = await this.call("vm.info", vm);
    const state = `${readField(xml, "STATE")}/${readField(xml, "LCM_STATE")}`;
    const hosts = (xml.match(/(?<=<HID>)\d+/g) ?? []).map(Number);
    const error = readField(xml, "ERROR");
    if (error !== "") this.errors.add(`VM ${vm}: ${error}`);
    this.status = `VM ${vm} is in state ${state} ${readField(xml, "SCHED_MESSAGE")}`;
    if (state === "6/0") this.vm = undefined;
    // oned acknowledges an action before it changes the VM's state, and a restart in between loses the action.
    const step = `${vm}: ${xml.match(/<RSTIME>[1-9]/g)?.length}`;
    const isPending = step === this.ordered.step && Date.now() < this.ordered.repeatAt;
    if (state !== "3/3" || isPending) return;
    await (hosts.length < 3
      ? this.call("vm.migrate", vm, hosts.at(-1) === 0 ? 1 : 0, hosts.length === 1, false, -1, 0)
      : this.call("vm.action", "terminate-hard", vm));
    this.ordered = { step, repeatAt: Date.now() + 30_000 };
  }

  private call(method: string, ...params: readonly RpcValue[]): Promise<string> {
    const access = { ...this.getAccess(), password: Tenant.password, seconds: 20 };
    return callAs("tenant", access, method, ...params);
  }
}
