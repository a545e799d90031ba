import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";
import type { OpenNebulaArgs } from "../../../../index";
import { Cleanup } from "../../../support/mocha/cleanup";
import { requireInitialized } from "../../../support/mocha/requireInitialized";
import { SunstoneSession } from "../../../support/servers/sunstoneSession";
import { eventually } from "../../../support/util/eventually";
import { createRandom } from "../../../support/util/random";
import { requireRealHosts } from "../../cluster/faults/realCloud";
import { BusyCloud, password, readField } from "./busyCloud";
import { successes, Workload } from "./workload";

/** Selects the random operations and the moments of the faults. */
export const seed = Number(process.env["OPENNEBULA_TEST_SEED"] ?? 1);

/** Deploys a cloud with VM backups for a suite, and returns its getter. */
export function useBusyCloud(
  namespace: string,
  getArgs: () => Promise<Partial<OpenNebulaArgs>>,
): () => BusyCloud {
  const remains = new Cleanup();
  let cloud: BusyCloud | undefined;
  const getCloud = () => requireInitialized(cloud);
  before(async function () {
    await requireRealHosts(this);
    cloud = await BusyCloud.create(remains, namespace);
    const never = { schedule: "0 0 1 1 *" };
    const volume = { size: "2Gi", accessMode: "ReadWriteMany" } as const;
    const vmBackup = { ...never, trial: { enabled: false }, repository: { volume } };
    await cloud.deploy({ backup: never, vmBackup, ...(await getArgs()) });
    const isMeasured = async () =>
      Number(readField(await getCloud().call("datastore.info", 100), "TOTAL_MB")) > 0;
    await eventually("the backup datastore is monitored", isMeasured, 400, 1000);
  });
  after(() => remains.run());
  return getCloud;
}

/** Lists seeded delays between the start of the operations and a fault, in seconds. Each falls in another part of their run. */
export function listFaultDelays(salt: number, count: number): number[] {
  const random = createRandom(seed * 10 + salt);
  return Array.from(
    { length: count },
    (_, part) => Math.round((400 * (part + random())) / count) / 10,
  );
}

/** Stops the leader while the operations run, and asserts that it serves until all have succeeded. Returns the result of `stop`. */
export async function expectDrain<T>(cloud: BusyCloud, stop: () => Promise<T>): Promise<T> {
  const sunstone = `http://${cloud.stack.address}:2616`;
  const logIn = () => SunstoneSession.logIn(sunstone, "oneadmin", password);
  const [session, ended] = [await logIn(), await logIn()];
  await ended.logOut(sunstone);
  const since = new Date();
  const workload = new Workload(cloud);
  await workload.prepare();
  // At this rate, the copies outlast everything that precedes the drain.
  await cloud.throttle(0.4);
  await workload.start();
  const observeDrain = async (): Promise<number> => {
    const script = "ls /run/one/public/draining /run/one/placement-paused 2>/dev/null || true";
    await eventually("the leader drains", async () => (await cloud.run(script)) !== "", 600, 2000);
    const vm = await workload.createVm(0, false);
    // Longer than the period of the scheduler's full rounds.
    await sleep(12_000);
    expect(await workload.describeVm(vm)).to.equal("pending");
    expect(await workload.describeVm(workload.vms.deploy)).to.equal("3/1 on 0");
    expect(await session.check(sunstone)).to.equal(200);
    // A new connection needs the database's DNS record.
    await cloud.run(". /usr/local/lib/opennebula-kubernetes/database/live.sh; ask_live 'SELECT 1'");
    expect((await fetch(`http://${cloud.stack.address}:5030/vm`)).status).to.be.within(400, 499);
    return vm;
  };
  const [result, newVm] = await Promise.all([
    stop(),
    observeDrain().finally(() => cloud.throttle(0)),
  ]);
  await cloud.waitForPods();
  expect(await workload.waitForOutcomes(300)).to.deep.equal(successes);
  await workload.waitForVm(newVm, "running");
  expect(await cloud.listSettlements(since)).to.deep.equal([]);
  expect([await session.check(sunstone), await ended.check(sunstone)]).to.deep.equal([200, 401]);
  await workload.expectIntact();
  await workload.remove();
  return result;
}

/** Injects a fault while the operations run, and asserts that all settle within 5 minutes and that no VM runs twice. */
export async function expectSettlement(
  cloud: BusyCloud,
  delay: number,
  inject: () => Promise<unknown>,
  megabits = 12,
): Promise<void> {
  const workload = new Workload(cloud);
  await workload.prepare();
  await cloud.throttle(megabits);
  await workload.start();
  await sleep(delay * 1000);
  const since = new Date();
  const done = new AbortController();
  const settle = async () => {
    await inject().finally(() => cloud.throttle(0));
    const start = Date.now();
    const outcomes = Object.entries(await workload.waitForOutcomes(300));
    const failed = outcomes.flatMap(([name, outcome]) => (outcome === "failed" ? [name] : []));
    const steps = await cloud.listSettlements(since);
    const seconds = Math.round((Date.now() - start) / 1000);
    process.stdout.write(
      `      settled in ${seconds} s; failed: ${failed.join(", ") || "none"}; ${steps.join("; ")}\n`,
    );
  };
  const stopWatching = () => {
    done.abort();
  };
  await Promise.all([settle().finally(stopWatching), watchDomains(cloud, done.signal)]);
  await cloud.waitForPods();
  await workload.expectIntact();
  await workload.remove();
}

/** Kills the leader's oned. With one replica, its container ends too. */
export async function killLeader(cloud: BusyCloud, signal = "KILL"): Promise<void> {
  await cloud.run(`(sleep 0.3; pkill -${signal} -x oned) &>/dev/null &`);
  await sleep(1000);
}

/** Kills the leader, and its successor as soon as that has taken a step. */
export async function killTwice(cloud: BusyCloud): Promise<void> {
  const since = new Date();
  await killLeader(cloud);
  const isSettling = async () => (await cloud.listSettlements(since).catch(() => [])).length > 0;
  await eventually("the next leader settles", isSettling, 300, 500);
  await killLeader(cloud);
}

async function watchDomains({ hosts }: BusyCloud, signal: AbortSignal): Promise<void> {
  const list = async (index: 0 | 1) =>
    (await hosts[index].exec("virsh", "list", "--name", "--state-running"))
      .split("\n")
      .filter(Boolean);
  while (!signal.aborted) {
    // The target comes first, so that a migration between the two answers doesn't count.
    const [target, source] = [await list(1), await list(0)];
    expect(
      target.filter((name) => source.includes(name)),
      "VMs that run twice",
    ).to.deep.equal([]);
    await sleep(2000);
  }
}
