import { eventually } from "../support/docker";
import { FrontEnd } from "../support/frontEnd";
import { losePod } from "../support/kubectl";
import { forMembers } from "../support/members";
import { Writers } from "../support/writers";
import { deletionByForce, Zone } from "../support/zone";
import { formatFigure, measureRounds } from "./figure";
import type { Benchmark } from "./run";

/**
 * Write downtime after the leader of three pods is deleted, compared with a single pod. The fake oned replicates
 * nothing.
 */
export const part: Benchmark = { runs: 7, measure };

async function measure(runs: number): Promise<readonly string[]> {
  const three = await FrontEnd.deploy({ ...forMembers, replicas: 3 });
  const single = await FrontEnd.deploy(forMembers);
  try {
    const { leader, only } = await measureRounds(runs, {
      leader: () =>
        runWithWriters(three, async (writers) => {
          const { writes } = await new Zone(three).lose(deletionByForce, writers);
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

async function deleteSinglePod(frontEnd: FrontEnd, writers: Writers): Promise<number> {
  const deleted = Date.now();
  await losePod(frontEnd.place("oned"));
  const pause = (): number => Math.max(0, ...writers.listPausesSince(deleted));
  const isBack = (): Promise<boolean> => Promise.resolve(pause() > 0);
  await eventually("writes are acknowledged", isBack, 180, 50);
  return pause();
}

/** Runs `work` while clients write, and checks that no acknowledged write is lost. */
async function runWithWriters(
  frontEnd: FrontEnd,
  work: (writers: Writers) => Promise<number>,
): Promise<number> {
  const writers = new Writers(frontEnd, `round-${Date.now()}`);
  const seconds = await writers
    .start()
    .then(() => work(writers))
    .finally(() => writers.stop());
  const lost = await writers.findLost();
  if (lost.length > 0) throw new Error(`Acknowledged writes were lost: ${lost.join(", ")}`);
  return seconds;
}
