import { quantile } from "simple-statistics";
import { callAsOneadmin, type RpcValue } from "../image/support/xmlRpc";
import type { TestFrontEnd } from "../support/cluster/testFrontEnd";
import { formatFigure, repeat } from "./figure";
import type { Benchmark } from "./run";
import { measureSizes } from "./simulatedHosts";

/** API latency while hosts send monitoring data, compared with reading a single host. */
export const part: Benchmark = { runs: 1, measure };

const sizes = [10, 1000, 5000] as const;

/** The measured API calls. */
const calls: readonly {
  readonly name: string;
  readonly method: string;
  readonly values: (round: number) => readonly RpcValue[];
}[] = [
  {
    name: "create a VM",
    method: "vm.allocate",
    values: (round) => [`NAME=m${round}\nCPU=1\nMEMORY=64`, true],
  },
  {
    name: "list the newest 100 VMs",
    method: "vmpool.info",
    values: () => [-2, 0, -100, -1],
  },
  { name: "list all hosts", method: "hostpool.info", values: () => [] },
];
const baseline = {
  name: "read one host",
  method: "host.info",
  values: (): readonly RpcValue[] => [1, false],
};
const allCalls = [baseline, ...calls];
const samples = 100;

type Latencies = Readonly<Record<string, number>>;

async function measure(runs: number): Promise<readonly string[]> {
  const results = await measureSizes(sizes, runs * 60, (frontEnd) =>
    repeat(runs, () => measureLatencies(frontEnd)),
  );
  return results.flatMap((latencies, index) => {
    const getSeries = (name: string): number[] => latencies.map((round) => round[name] ?? NaN);
    return calls.map(({ name }) => {
      const title = `${name}, with ${sizes[index]} hosts`;
      return formatFigure(
        "ms",
        [title, getSeries(name)],
        [baseline.name, getSeries(baseline.name)],
      );
    });
  });
}

/** Returns the 95th percentile latency of each call in milliseconds. The calls are interleaved. */
async function measureLatencies(frontEnd: TestFrontEnd): Promise<Latencies> {
  const durations = new Map(allCalls.map(({ name }) => [name, [] as number[]]));
  for (let round = 0; round < samples; round++) {
    for (const { name, method, values } of allCalls) {
      const start = performance.now();
      await callAsOneadmin(frontEnd, method, ...values(round));
      durations.get(name)?.push(performance.now() - start);
    }
  }
  return Object.fromEntries([...durations].map(([name, values]) => [name, quantile(values, 0.95)]));
}
