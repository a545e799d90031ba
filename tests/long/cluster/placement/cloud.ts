import type { OpenNebulaArgs } from "../../../../index";
import { exposedServices } from "../../../support/cluster/replicaSettings";
import { TestFrontEnd } from "../../../support/cluster/testFrontEnd";
import type { Cleanup } from "../../../support/mocha/cleanup";
import type { Cloud } from "../../histories/cloud";
import { getSimulatedCloud } from "../histories/frontEnd";
import { poll, Tenant } from "./tenant";

export const smallVm = "CPU=0.1 MEMORY=64";
/** A VM whose disk takes 100 s to create, after `slowDownCopies`. */
export const slowVm = `${smallVm} DISK=[TYPE=swap,SIZE=1]`;
/** Matches the state of a VM that has been placed. */
export const placed = /^3\//;

/** A front-end with simulated hosts, and a tenant whose VMs the scheduler places. */
export class PlacementCloud {
  readonly admin: Cloud;

  private constructor(
    readonly frontEnd: TestFrontEnd,
    readonly tenant: Tenant,
  ) {
    this.admin = getSimulatedCloud(frontEnd);
  }

  static async deploy(
    remains: Cleanup,
    args: Partial<OpenNebulaArgs> = {},
  ): Promise<PlacementCloud> {
    const services = { ...exposedServices, fireedge: { enabled: false } };
    const frontEnd = await TestFrontEnd.deploy({ services, ...args }, undefined, true);
    remains.add(() => frontEnd.remove());
    await getSimulatedCloud(frontEnd).listHosts();
    return new PlacementCloud(frontEnd, await Tenant.create(frontEnd, "alice"));
  }

  /** Adds hosts until there are `count`. The host kvmN has the ID N. */
  addHosts(count: number): Promise<void> {
    return this.admin.populate(
      Array.from({ length: count }, (_, id) => `kvm${id}`),
      0,
    );
  }

  /** Counts the VMs that meet an SQL condition. */
  async countVms(condition: string): Promise<number> {
    const sql = `SELECT COUNT(*) AS n FROM vm_pool WHERE ${condition}`;
    return Number(
      /<n>\D*(\d+)/.exec(await this.admin.callWithRetries("system.sqlquery", sql))?.[1],
    );
  }

  /** Creates VMs from ten connections, and returns their IDs. */
  async createVms(count: number, template = smallVm): Promise<number[]> {
    const ids: number[] = [];
    let remaining = count;
    const create = async () => {
      while (remaining-- > 0) ids.push(await this.tenant.createVm(template));
    };
    await Promise.all(Array.from({ length: 10 }, create));
    return ids;
  }

  waitUntilRunning(ids: readonly number[], seconds = 600): Promise<void> {
    const condition = `oid IN (${ids.join()}) AND lcm_state = 3`;
    const isRunning = async () => (await this.countVms(condition)) === ids.length;
    return poll(`${ids.length} VMs run`, isRunning, seconds, 250);
  }

  /** Makes the next VMs take this long to boot. */
  setBootSeconds(seconds: number, count: number): Promise<void> {
    return this.admin.setDriverResponses("deploy", Array<number>(count).fill(seconds).join("\\n"));
  }

  async slowDownCopies(): Promise<void> {
    await this.frontEnd.run(`for file in /var/lib/one/remotes/tm/{local,shared}/mkswap; do
      rm $file; printf '#!/bin/sh\\nexec sleep 100\\n' >$file; chmod +x $file; done`);
  }

  /** Ends the slow copies with a failure, and deletes all VMs. */
  async clear(): Promise<void> {
    const vms = await this.admin.listVms();
    for (const { id, state } of vms) {
      if (!placed.test(state)) await this.admin.call("vm.recover", id, 3);
    }
    for (const { id } of await this.admin.listVms()) await this.admin.call("vm.recover", id, 3);
    await this.frontEnd.run("pkill -xf 'sleep 100' || true");
    await poll("no VM is left", async () => (await this.countVms("state <> 6")) === 0, 300, 250);
  }

  /** Returns the template of a VM that takes all memory of a host. */
  async describeHostFiller(host: number): Promise<string> {
    const kibibytes = Number(
      /<MAX_MEM>\D*(\d+)/.exec(await this.admin.call("host.info", host))?.[1],
    );
    return `CPU=1 MEMORY=${kibibytes / 1024} SCHED_REQUIREMENTS="ID = ${host}"`;
  }
}
