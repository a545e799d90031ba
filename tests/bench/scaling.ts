import { forceDeletionFault, RaftCluster } from "../support/cluster/leaderFailover";
import {
  coreServices,
  replicaTestArgs,
  waitForLeaderPod,
} from "../support/cluster/replicaSettings";
import { saturateLeader } from "../support/cluster/saturation";
import { TestFrontEnd } from "../support/cluster/testFrontEnd";
import { Writers } from "../support/cluster/writers";
import { formatFigure, repeat } from "./figure";
import type { Benchmark } from "./run";

/** Write downtime while `replicas` changes, compared with the estimates in docs/configuration/high-availability.md. */
export const part: Benchmark = { runs: 1, measure };

const args = { ...replicaTestArgs, services: { ...replicaTestArgs.services, ...coreServices } };

const steps = [
  { title: "1 to 3 replicas", replicas: 3, estimate: 45 },
  { title: "3 to 5 replicas", replicas: 5, estimate: 120 },
  { title: "5 to 1 replica, with a saturated leader", replicas: 1, estimate: 40 },
] as const;

async function measure(runs: number): Promise<readonly string[]> {
  const frontEnd = await TestFrontEnd.deploy(args);
  const rounds = await repeat(runs, async () => {
    const seconds: number[] = [];
    for (const { replicas } of steps) seconds.push(await measureDowntime(frontEnd, replicas));
    return seconds;
  }).finally(() => frontEnd.remove());
  const results = steps.map((step, index) => ({
    ...step,
    values: rounds.map((round) => round[index] ?? NaN),
  }));
  const lines = results.map(({ title, values, estimate }) =>
    formatFigure("s", [title, values], ["the manual's estimate", values.map(() => estimate)]),
  );
  if (results.some(({ values, estimate }) => Math.max(...values) > estimate)) {
    throw new Error(`A downtime exceeds the manual's estimate:\n${lines.join("\n")}`);
  }
  return lines;
}

async function measureDowntime(frontEnd: TestFrontEnd, replicas: number): Promise<number> {
  // Five replicas on two CPUs commit fewer than two writes per second.
  const writers = new Writers(frontEnd, { interval: 2000 });
  await writers.start();
  try {
    // The slowest scale-down is the one in which the remaining pod doesn't lead.
    while (replicas === 1 && (await waitForLeaderPod(frontEnd)) === "one-0") {
      await new RaftCluster(frontEnd).failLeader(forceDeletionFault, writers);
    }
    const leader = { ...frontEnd.getContainerRef("oned"), pod: await waitForLeaderPod(frontEnd) };
    const start = Date.now();
    await Promise.all([
      frontEnd.update({ ...args, replicas }),
      replicas === 1 ? saturateLeader(leader, "test -e /run/one/raft/leaving") : undefined,
    ]);
    await writers.advance(1);
    return Math.max(0, ...writers.listPausesSince(start));
  } finally {
    await writers.stop();
  }
}
