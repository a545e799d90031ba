import { setTimeout as sleep } from "node:timers/promises";
import { median, quantile } from "simple-statistics";
import { callAsOneadmin, type RpcValue } from "../image/support/xmlRpc";
import { lowCpuServices } from "../support/cluster/replicaSettings";
import { type PortName, portNames, RealClient, Strangers } from "../support/cluster/strangers";
import { TestFrontEnd } from "../support/cluster/testFrontEnd";
import { buildImageOfCommit } from "../support/image/testImage";
import { Cleanup } from "../support/mocha/cleanup";
import { requireInitialized } from "../support/mocha/requireInitialized";
import { formatFigure, measureSeconds, repeat } from "./figure";
import { measureLoad } from "./load";
import type { Benchmark } from "./run";

/** What the gates cost beside plain oned, and real clients' latency while strangers hold connections. */
export const part: Benchmark = { runs: 3, measure };

/** The commits whose images are the baselines. The first has no gates, so its clients connect to oned itself. */
const baselines = {
  "plain oned": "7ddab446",
  "the gates of f5b05311 (regression check, not published)": "f5b05311",
};

const strangersPerPort = 2000;
/** Outlasts the strangers' first timeouts, so that it includes their reconnections. */
const sampleSeconds = 45;

type Latencies = Record<PortName, number>;

async function measure(runs: number): Promise<readonly string[]> {
  const remains = new Cleanup();
  const deploy = async (image?: { reference: string }) => {
    const frontEnd = await TestFrontEnd.deploy({
      services: lowCpuServices,
      ...(image && { image }),
    });
    remains.add(() => frontEnd.remove());
    return frontEnd;
  };
  try {
    const lines: string[] = [];
    for (const [name, commit] of Object.entries(baselines)) {
      // Both are new in each comparison, because the calls add VMs.
      const baseline = await deploy({ reference: (await buildImageOfCommit(commit)).reference });
      const current = await deploy();
      // FireEdge releases the memory of its start after about a minute.
      await sleep(90_000);
      lines.push(...(await compareImages(runs, [current, baseline], name)));
      await Promise.all([baseline.remove(), current.remove()]);
    }
    return [...lines, ...(await compareLoads(runs, await deploy()))];
  } finally {
    await remains.run();
  }
}

async function measureCall(client: RealClient, name: PortName): Promise<number> {
  return 1000 * (await measureSeconds(() => client.call(name)));
}

async function compareImages(
  runs: number,
  frontEnds: readonly TestFrontEnd[],
  baselineName: string,
): Promise<string[]> {
  const compare = async (
    unit: string,
    name: string,
    samples: number,
    sample: (index: number) => Promise<number>,
  ) => {
    const rounds = await repeat(runs * 3, async () => {
      // The images alternate with every sample, because the server's speed drifts by more than their difference.
      const pairs = await repeat(samples, async () => [await sample(0), await sample(1)] as const);
      return [
        median(pairs.map(([now]) => now)),
        median(pairs.map(([, before]) => before)),
      ] as const;
    });
    return formatFigure(
      unit,
      [name, rounds.map(([now]) => now)],
      [baselineName, rounds.map(([, before]) => before)],
    );
  };
  const clients = frontEnds.map((frontEnd) => new RealClient(frontEnd));
  const call = (name: PortName) => (index: number) =>
    measureCall(requireInitialized(clients[index]), name);
  const readMemory = async (index: number) => {
    const { namespace, pod } = requireInitialized(frontEnds[index]);
    return (await measureLoad(namespace, pod, 1)).megabytes;
  };
  const callOned =
    (method: string, ...values: RpcValue[]) =>
    async (index: number) =>
      1000 *
      (await measureSeconds(() =>
        callAsOneadmin(requireInitialized(frontEnds[index]), method, ...values),
      ));
  return [
    await compare("MB", "memory of the pod", 1, readMemory),
    await compare("ms", "show a user, by XML-RPC", 300, call("oned")),
    await compare("ms", "show the version, by gRPC", 300, call("grpc")),
    await compare("ms", "create a VM", 40, callOned("vm.allocate", "CPU=1\nMEMORY=64", true)),
    await compare("ms", "list the newest 100 VMs", 100, callOned("vmpool.info", -2, 0, -100, -1)),
  ];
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
