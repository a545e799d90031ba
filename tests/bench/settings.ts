import { packageRoot } from "../../components/util";
import { lowCpuServices } from "../support/cluster/replicaSettings";
import { Writers } from "../support/cluster/writers";
import { EngineProject } from "../support/engine/engineProject";
import { readLoadBalancerIp } from "../support/engine/planEffects";
import { compileCommit, previousRelease } from "../support/image/release";
import { buildImageOfCommit, getTestImage } from "../support/image/testImage";
import { formatFigure, measureSeconds } from "./figure";
import type { Benchmark } from "./run";

/** An `up` that changes one setting, its downtime, and an `up` without changes, beside the previous release. */
export const part: Benchmark = { runs: 3, measure };

const password = "A-password-of-the-benchmark";

async function measure(runs: number): Promise<readonly string[]> {
  const previous = await measureRelease(
    "settings-previous",
    await compileCommit(previousRelease),
    (await buildImageOfCommit()).reference,
    runs,
  );
  const current = await measureRelease(
    "settings-current",
    packageRoot(),
    (await getTestImage()).reference,
    runs,
  );
  return Object.entries({
    change: "`up` that changes one setting",
    downtime: "its write downtime",
    idle: "`up` without changes",
  }).map(([key, name]) =>
    formatFigure("s", [name, current[key] ?? []], ["previous release", previous[key] ?? []]),
  );
}

async function measureRelease(
  name: string,
  checkout: string,
  image: string,
  runs: number,
): Promise<Record<string, number[]>> {
  const project = await EngineProject.withFrontEnd(name, { "image.reference": image });
  const up = (): Promise<number> => measureSeconds(() => project.stack.up());
  const figures = {
    change: new Array<number>(),
    downtime: new Array<number>(),
    idle: new Array<number>(),
  };
  try {
    project.installSources(checkout);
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
    return figures;
  } finally {
    await project.remove(name);
  }
}
