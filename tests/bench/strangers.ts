import { setTimeout as sleep } from "node:timers/promises";
import { quantile } from "simple-statistics";
import { lowCpuServices } from "../support/cluster/replicaSettings";
import { type PortName, portNames, RealClient, Strangers } from "../support/cluster/strangers";
import { TestFrontEnd } from "../support/cluster/testFrontEnd";
import { formatFigure, measureSeconds, repeat } from "./figure";
import type { Benchmark } from "./run";

/** Real clients' latency while strangers hold connections. */
export const part: Benchmark = { runs: 3, measure };

const strangersPerPort = 2000;
/** Outlasts the strangers' first timeouts, so that it includes their reconnections. */
const sampleSeconds = 45;

type Latencies = Record<PortName, number>;

async function measure(runs: number): Promise<readonly string[]> {
  const frontEnd = await TestFrontEnd.deploy({ services: lowCpuServices });
  try {
    return await compareLoads(runs, frontEnd);
  } finally {
    await frontEnd.remove();
  }
}

async function measureCall(client: RealClient, name: PortName): Promise<number> {
  return 1000 * (await measureSeconds(() => client.call(name)));
}

/** Calls the ports in turn, and returns the 95th percentile of each. */
async function sampleLatencies(client: RealClient): Promise<Latencies> {
  const durations = new Map(portNames.map((name) => [name, [] as number[]]));
  const end = Date.now() + sampleSeconds * 1000;
  while (Date.now() < end) {
    for (const [name, values] of durations) {
      // A login to SSH or Sunstone starts processes, and takes as long as many of the other calls.
      values.push(
        ...(await repeat(["ssh", "fireedge"].includes(name) ? 1 : 5, () =>
          measureCall(client, name),
        )),
      );
    }
  }
  return Object.fromEntries(
    [...durations].map(([name, values]) => [name, quantile(values, 0.95)]),
  ) as Latencies;
}

async function compareLoads(runs: number, frontEnd: TestFrontEnd): Promise<string[]> {
  const client = new RealClient(frontEnd);
  const rounds = await repeat(runs, async () => {
    const quiet = await sampleLatencies(client);
    const strangers = await Strangers.start(frontEnd.address ?? "", strangersPerPort, false);
    const loaded = await sampleLatencies(client).finally(() => strangers.stop());
    await sleep(15_000);
    return { quiet, loaded };
  });
  return portNames.map((name) =>
    formatFigure(
      "ms",
      [
        `95th percentile of ${name}, with ${strangersPerPort} strangers on each port`,
        rounds.map(({ loaded }) => loaded[name]),
      ],
      ["without strangers", rounds.map(({ quiet }) => quiet[name])],
    ),
  );
}
