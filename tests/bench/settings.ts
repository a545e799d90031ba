import { lowCpuServices } from "../support/cluster/replicaSettings";
import { Writers } from "../support/cluster/writers";
import { EngineProject } from "../support/engine/engineProject";
import { readLoadBalancerIp } from "../support/engine/planEffects";
import { getTestImage } from "../support/image/testImage";
import { formatFigure, measureSeconds } from "./figure";
import type { Benchmark } from "./run";

/** An `up` that changes one setting and its downtime, beside an `up` without changes. */
export const part: Benchmark = { runs: 3, measure };

const password = "A-password-of-the-benchmark";

async function measure(runs: number): Promise<readonly string[]> {
  const name = "settings";
  const { reference } = await getTestImage();
  const project = await EngineProject.withFrontEnd(name, { "image.reference": reference });
  const up = (): Promise<number> => measureSeconds(() => project.stack.up());
  const figures = {
    change: new Array<number>(),
    downtime: new Array<number>(),
    idle: new Array<number>(),
  };
  try {
    await project.configureSecret("credentials.oneadminPassword", password);
    project.setInput("services", lowCpuServices);
    await up();
    const access = { address: await readLoadBalancerIp(name), password };
    for (let round = 0; round < runs; round++) {
      const value = String(100 + round);
      project.setInput("settings", [{ file: "/etc/one/oned.conf", path: "NETWORK_SIZE", value }]);
      const writers = new Writers(access, { interval: 250 });
      await writers.start();
      const start = Date.now();
      try {
        figures.change.push(await up());
        await writers.advance(1);
      } finally {
        await writers.stop();
      }
      figures.downtime.push(Math.max(0, ...writers.listPausesSince(start)));
      figures.idle.push(await up());
    }
    return [
      formatFigure(
        "s",
        ["`up` that changes one setting", figures.change],
        ["`up` without changes", figures.idle],
      ),
      formatFigure(
        "s",
        ["its write downtime", figures.downtime],
        ["the whole update", figures.change],
      ),
    ];
  } finally {
    await project.remove(name);
  }
}
