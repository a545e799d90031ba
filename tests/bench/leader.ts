import { forceDeletionFault, RaftCluster } from "../support/cluster/leaderFailover";
import { replicaTestArgs } from "../support/cluster/replicaSettings";
import { TestFrontEnd } from "../support/cluster/testFrontEnd";
import { Writers } from "../support/cluster/writers";
import { forceDeletePod } from "../support/kubernetes/kubectl";
import { eventually } from "../support/util/eventually";
import { formatFigure, measureRounds } from "./figure";
import type { Benchmark } from "./run";

/**
 * Write downtime after the leader of three pods is deleted, compared with a single pod. The fake oned replicates
 * nothing.
 */
export const part: Benchmark = { runs: 7, measure };

async function measure(runs: number): Promise<readonly string[]> {
  const three = await TestFrontEnd.deploy({ ...replicaTestArgs, replicas: 3 });
  const single = await TestFrontEnd.deploy(replicaTestArgs);
  try {
    const { leader, only } = await measureRounds(runs, {
      leader: () =>
        runWithWriters(three, async (writers) => {
          const { writes } = await new RaftCluster(three).failLeader(forceDeletionFault, writers);
          return writes;
        }),
      only: () => runWithWriters(single, (writers) => deleteSinglePod(single, writers)),
    });
    const name = "write downtime after deleting the leader of three pods";
    return [formatFigure("s", [name, leader], ["the same with one pod", only])];
  } finally {
    await three.remove();
    await single.remove();
  }
}

async function deleteSinglePod(frontEnd: TestFrontEnd, writers: Writers): Promise<number> {
  const deleted = Date.now();
  await forceDeletePod(frontEnd.getContainerRef("oned"));
  const pause = (): number => Math.max(0, ...writers.listPausesSince(deleted));
  const isBack = (): Promise<boolean> => Promise.resolve(pause() > 0);
  await eventually("writes are acknowledged", isBack, 180, 50);
  return pause();
}

/** Runs `work` while clients write, and checks that no acknowledged write is lost. */
async function runWithWriters(
  frontEnd: TestFrontEnd,
  work: (writers: Writers) => Promise<number>,
): Promise<number> {
  const writers = new Writers(frontEnd, { prefix: `round-${Date.now()}` });
  const seconds = await writers
    .start()
    .then(() => work(writers))
    .finally(() => writers.stop());
  const lost = await writers.findLost();
  if (lost.length > 0) throw new Error(`Acknowledged writes were lost: ${lost.join(", ")}`);
  return seconds;
}
