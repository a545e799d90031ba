import { UserCloud } from "../long/engine/hosts/userCloud";
import { lowCpuServices } from "../support/cluster/replicaSettings";
import { baseline } from "../support/image/release";
import { Cleanup } from "../support/mocha/cleanup";
import { formatFigure, measureRounds, measureSeconds } from "./figure";
import { buildReleases, type Release } from "./release";
import type { Benchmark } from "./run";

/** A preview and an update without changes, beside an earlier commit. Both stacks run throughout, so a change of the server's speed affects them alike. */
export const part: Benchmark = { runs: 10, measure };

async function measure(runs: number): Promise<readonly string[]> {
  const [release, earlierRelease] = await buildReleases(baseline);
  const remains = new Cleanup();
  try {
    const current = await deploy(remains, "bench-current", release);
    const earlier = await deploy(remains, "bench-earlier", earlierRelease);
    const lines: string[] = [];
    for (const command of [["preview"], ["up", "--yes"]]) {
      const args = ["pulumi", ...command, "--expect-no-changes"];
      const time = ({ project }: UserCloud) => measureSeconds(() => project.succeed(args));
      const seconds = await measureRounds(runs, {
        current: () => time(current),
        earlier: () => time(earlier),
      });
      const name = `\`pulumi ${command.join(" ")}\``;
      lines.push(
        formatFigure("s", [name, seconds.current], [`commit ${baseline}`, seconds.earlier]),
      );
    }
    return lines;
  } finally {
    await remains.run();
  }
}

async function deploy(
  remains: Cleanup,
  namespace: string,
  { checkout, image }: Release,
): Promise<UserCloud> {
  const cloud = await UserCloud.create(remains, namespace);
  await cloud.project.install(checkout);
  await cloud.up({ image, services: lowCpuServices });
  return cloud;
}
