import { setTimeout as delay } from "node:timers/promises";
import type { OpenNebulaArgs } from "../../../index";
import { getSimulatedCloud } from "../../long/cluster/histories/frontEnd";
import { readField } from "../../long/engine/operations/busyCloud";
import { kubectl, runJob } from "../kubernetes/kubectl";
import { eventually } from "../util/eventually";
import { coreServices, replicaTestArgs } from "./replicaSettings";
import { TestFrontEnd } from "./testFrontEnd";

/** The number of VMs that a cloud terminates in a year, at 100 a day. */
export const vmsPerYear = 36_500;
const secondsPerVm = 864;
const loadDatabase =
  "ROLE=test LIBRARY=/usr/local/lib/opennebula-kubernetes; . $LIBRARY/load database/live";

const baseArgs = {
  ...replicaTestArgs,
  services: { ...replicaTestArgs.services, ...coreServices },
  backup: { password: "of-these-tests", schedule: "0 0 1 1 *" },
} as const;

/** Returns an SQL table with a column `n` that has the numbers from 0 to `count` - 1, for SQLite and MySQL. */
function selectNumbers(count: number): string {
  const digits = `(${Array.from({ length: 10 }, (_, d) => `SELECT ${d} d`).join(" UNION ALL ")})`;
  const places = Array.from({ length: String(count - 1).length }, (_, place) => place);
  const sum = places.map((place) => `${10 ** place} * t${place}.d`).join(" + ");
  const tables = places.map((place) => `${digits} t${place}`).join(", ");
  return `(SELECT ${sum} n FROM ${tables} WHERE ${sum} < ${count} ORDER BY 1 LIMIT ${count}) numbers`;
}

/** A front-end with a real oned and a simulated host, whose history consists of copies of one terminated VM. */
export class AgedCloud {
  private backups = 0;
  private sampledUntil = 0;

  private constructor(readonly frontEnd: TestFrontEnd) {}

  /** Deploys a new cloud with backups, in which VM 0 is terminated and VM 1 runs. */
  static async deploy(args: Partial<OpenNebulaArgs> = {}): Promise<AgedCloud> {
    const frontEnd = await TestFrontEnd.deploy({ ...baseArgs, ...args }, undefined, true);
    const cloud = getSimulatedCloud(frontEnd);
    await cloud.populate(["kvm0"], 2);
    const waitForState = (state: string) => {
      const matches = async () => readField(await cloud.call("vm.info", 0), "LCM_STATE") === state;
      return eventually(`VM 0 has the LCM state ${state}`, matches, 120);
    };
    await waitForState("3");
    // As large as the attributes of a disk, a NIC and a context.
    await cloud.call("vm.update", 0, `DESCRIPTION="${"A terminated VM. ".repeat(90)}"`, 1);
    await cloud.call("vm.action", "terminate-hard", 0);
    await waitForState("0");
    return new AgedCloud(frontEnd);
  }

  /** Adds terminated VMs, which have ended at a rate of 100 a day until now. */
  async addHistory(count: number): Promise<void> {
    const first = Number(await this.query("SELECT MAX(oid) + 1 FROM vm_pool"));
    const body = await this.query("SELECT short_body FROM vm_pool WHERE oid = 0");
    const [id, age] = [`${first} + n`, `(${count} - n) * ${secondsPerVm}`];
    const times = new Set(["STIME", "ETIME"].map((name) => readField(body, name)));
    const copy = (column: string): string =>
      [...times].reduce(
        (text, time) => `REPLACE(${text}, '${time}', ${time} - ${age})`,
        `REPLACE(REPLACE(REPLACE(${column}, '<VM><ID>0<', '<VM><ID>@<'), '<OID>0<', '<OID>@<'), '@', ${id})`,
      );
    const numbers = selectNumbers(count);
    await this.write(`
      INSERT INTO vm_pool SELECT ${id}, name, ${copy("body")}, uid, gid, state, lcm_state, resched, owner_u, group_u, other_u,
        ${copy("short_body")}, body_json FROM ${numbers}, vm_pool WHERE oid = 0;
      INSERT INTO history SELECT ${id}, seq, ${copy("body")}, stime - ${age}, etime - ${age} FROM ${numbers}, history WHERE vid = 0;
      UPDATE pool_control SET last_oid = ${first + count - 1} WHERE tablename = 'vm_pool';`);
    // More directories would only exhaust the test node's inodes.
    const directories = `${Math.min(count, vmsPerYear)}.times do |n|
      Dir.mkdir(directory = "vms/#{${first} + n}")
      %w[context.sh deployment.0 token.txt transfer.0.prolog transfer.0.epilog].each { |name| File.write("#{directory}/#{name}", n) }
      File.utime(*[Time.now - ${age}] * 2, directory)
    end`;
    await this.frontEnd.run(`cd ~ && ruby -e '${directories}'`);
  }

  /** Adds monitoring samples of 100 VMs, 30 seconds apart: 12 hours at first, and later those of one backup interval. */
  async addSamples(): Promise<void> {
    const rounds = this.sampledUntil === 0 ? 1440 : 8;
    const start = this.sampledUntil || Math.floor(Date.now() / 1000) - 30 * rounds;
    this.sampledUntil = start + 30 * rounds;
    const sample = `<MONITORING>${"<CPU_FORECAST><![CDATA[@]]></CPU_FORECAST>".repeat(24)}</MONITORING>`;
    await this.write(`REPLACE INTO vm_monitoring SELECT 100 + n % 100, ${start} + (n - n % 100) / 100 * 30,
      REPLACE('${sample}', '@', n + ${start % 1000}) FROM ${selectNumbers(100 * rounds)};`);
  }

  /** Runs a function while five terminated VMs a second are edited, and returns the number of acknowledged edits. */
  async editHistoryDuring(action: () => Promise<unknown>): Promise<number> {
    const cloud = getSimulatedCloud(this.frontEnd);
    const finished = new AbortController();
    const edit = async (): Promise<number> => {
      let acknowledged = 0;
      for (let count = 0; !finished.signal.aborted; count++) {
        // The prime spreads the edits over the whole history. They fail while oned restarts.
        const call = cloud.call("vm.update", 2 + ((count * 7919) % vmsPerYear), "EDITED=yes", 1);
        const [result] = await Promise.allSettled([call, delay(200)]);
        if (result.status === "fulfilled") acknowledged++;
      }
      return acknowledged;
    };
    const edits = edit();
    try {
      await action();
    } finally {
      finished.abort();
    }
    return edits;
  }

  /** Runs the backup Job, and returns the size of the backup and of its new data, in bytes. */
  async backUp(): Promise<{ size: number; added: number }> {
    const log = await runJob(this.frontEnd.namespace, "one-backup", `backup-${++this.backups}`);
    return JSON.parse(/\{.*"added".*\}/.exec(log)?.[0] ?? log) as { size: number; added: number };
  }

  /** Runs a query on one replica's database. */
  query(sql: string, pod = "one-0"): Promise<string> {
    return this.frontEnd.run(`${loadDatabase}; ask_live "${sql}"`, pod);
  }

  private async write(sql: string): Promise<void> {
    const exec = ["exec", "-i", "-n", this.frontEnd.namespace, "one-0", "-c", "oned", "--"];
    const script = `${loadDatabase}; run_transaction`;
    await kubectl([...exec, "bash", "-c", script], { input: sql, seconds: 900 });
  }
}
