import { setTimeout as sleep } from "node:timers/promises";
import { placed, PlacementCloud, slowVm, smallVm } from "../long/cluster/placement/cloud";
import { Cleanup } from "../support/mocha/cleanup";
import { formatFigure, measureSeconds, repeat } from "./figure";
import { measureLoad } from "./load";
import { buildPackagedImage } from "./packagedImage";
import { requireRealImage } from "./release";
import type { Benchmark } from "./run";

/** A tenant's VMs on simulated hosts that boot each in 3 s, beside a release with the packaged scheduler. */
export const part: Benchmark = { runs: 1, measure };

const bootSeconds = 3;
const burst = "100 VMs on 10 hosts";
const largeBurst = "1,000 VMs on 100 hosts";

type Figures = Record<string, number>;

async function measure(runs: number): Promise<readonly string[]> {
  const { reference } = await requireRealImage();
  const packagedImage = await buildPackagedImage();
  // One front-end runs at a time, because the bursts need both CPUs.
  const rounds = await repeat(runs, async () => ({
    current: await measureImage(reference, true),
    packaged: await measureImage(packagedImage, false),
  }));
  const read = (side: "current" | "packaged", name: string) =>
    rounds.map((round) => round[side][name] ?? NaN);
  return Object.keys(rounds[0]?.current ?? {}).map((name) => {
    const unit = name.startsWith("CPU") ? "CPUs" : "s";
    const baseline = name === largeBurst ? ([burst, read("current", burst)] as const) : undefined;
    return formatFigure(
      unit,
      [name, read("current", name)],
      baseline ?? ["Packaged", read("packaged", name)],
    );
  });
}

/** The packaged scheduler deadlocks in the large burst, so that runs only on request. */
async function measureImage(reference: string, withLargeBurst: boolean): Promise<Figures> {
  const remains = new Cleanup();
  const figures: Figures = {};
  try {
    const cloud = await PlacementCloud.deploy(remains, { image: { reference } });
    const record = async (name: string, time: () => Promise<number>) => {
      figures[name] = await time();
      process.stderr.write(`${name}: ${figures[name]}\n`);
      await cloud.clear();
    };
    await cloud.addHosts(10);
    await record("CPU when idle", () => measureCpu(cloud, 30, 120));
    await record(burst, () => timeBurst(cloud, 100));
    await record("A service with three roles", () => timeService(cloud));
    await record("Placement of a VM that waited for capacity", () => timeFreedCapacity(cloud));
    await record("Placement behind another host's copy of 100 s", () => timeSlowCopy(cloud));
    await record("CPU with 1,000 VMs that fit nowhere", () => measureWaitingCpu(cloud));
    if (withLargeBurst) {
      await cloud.addHosts(100);
      figures[largeBurst] = await timeBurst(cloud, 1000);
    }
    return figures;
  } finally {
    await remains.run();
  }
}

async function measureCpu(
  { frontEnd }: PlacementCloud,
  delay: number,
  seconds: number,
): Promise<number> {
  await sleep(delay * 1000);
  return (await measureLoad(frontEnd.namespace, frontEnd.pod, seconds)).processors;
}

async function measureWaitingCpu(cloud: PlacementCloud): Promise<number> {
  await cloud.createVms(1000, "CPU=1000 MEMORY=64");
  return measureCpu(cloud, 60, 120);
}

async function timeBurst(cloud: PlacementCloud, count: number): Promise<number> {
  await cloud.setBootSeconds(bootSeconds, count);
  return measureSeconds(async () => cloud.waitUntilRunning(await cloud.createVms(count)));
}

async function timeService(cloud: PlacementCloud): Promise<number> {
  const template = await cloud.tenant.createServiceTemplate(smallVm, ["db", "app", "web"]);
  await cloud.setBootSeconds(bootSeconds, 3);
  return measureSeconds(() => cloud.tenant.startService(template));
}

async function timeFreedCapacity(cloud: PlacementCloud): Promise<number> {
  const { tenant } = cloud;
  const template = await cloud.describeHostFiller(0);
  const first = await tenant.createVm(template);
  await tenant.waitForVm(first);
  const second = await tenant.createVm(template);
  // Longer than the packaged window, so that the VM has been tried.
  await sleep(20_000);
  await tenant.call("vm.action", "terminate-hard", first);
  await tenant.waitForVm(first, "6/0");
  return measureSeconds(() => tenant.waitForVm(second, placed));
}

async function timeSlowCopy(cloud: PlacementCloud): Promise<number> {
  const { tenant } = cloud;
  await cloud.slowDownCopies();
  await tenant.waitForVm(await tenant.createVm(`${slowVm} SCHED_REQUIREMENTS="ID = 0"`), "3/1");
  const template = `${smallVm} SCHED_REQUIREMENTS="ID = 1"`;
  return measureSeconds(async () => tenant.waitForVm(await tenant.createVm(template), placed));
}
