import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { quantile } from "simple-statistics";
import { vmsPerHost } from "../outside-host/monitorMessages";
import type { TestFrontEnd } from "../support/cluster/testFrontEnd";
import { ExternalHost } from "../support/hosts/externalHost";
import { type SimulationSettings, simulateMonitoring } from "../support/hosts/monitoringSimulation";
import { formatFigure, repeat } from "./figure";
import { measureLoad } from "./load";
import type { Benchmark } from "./run";
import { deploySimulatedCloud, query, registerHosts, writeSshKey } from "./simulatedHosts";

/** Authenticated monitoring of many hosts, with and without a flood. */
export const part: Benchmark = { runs: 3, measure };

const hosts = 1000;
// Each host sends its first messages within 30 seconds, and then repeats them after 30 or 120.
const seconds = 155;

type Sample = Awaited<ReturnType<typeof sample>>;

async function measure(runs: number): Promise<readonly string[]> {
  const frontEnd = await deploySimulatedCloud();
  const host = await ExternalHost.add(false);
  try {
    await registerHosts(frontEnd, hosts);
    const sshKeyFile = writeSshKey(frontEnd);
    const rounds = await repeat(runs, async () => ({
      normal: await sample(frontEnd, host, { sshKeyFile }),
      flooded: await sample(frontEnd, host, { sshKeyFile, floodFactor: 10 }),
    }));
    const compare = (unit: string, key: keyof Sample): string =>
      formatFigure(
        unit,
        [`${key}, during a flood`, rounds.map(({ flooded }) => flooded[key])],
        [`${hosts} hosts`, rounds.map(({ normal }) => normal[key])],
      );
    return [
      compare("%", "lost"),
      compare("ms", "delay"),
      compare("CPU", "CPU"),
      compare("MB", "memory"),
      compare("lines", "log"),
    ];
  } finally {
    await host.remove();
    await frontEnd.remove();
  }
}

/** Runs one simulation. The delay is the 95th percentile from sending a host's metrics to their line in the log. */
async function sample(
  frontEnd: TestFrontEnd,
  from: ExternalHost,
  settings: Pick<SimulationSettings, "sshKeyFile" | "floodFactor">,
) {
  await query(frontEnd, "TRUNCATE vm_monitoring; TRUNCATE host_monitoring");
  const log = followLog(frontEnd);
  const load = sleep(30_000).then(() => measureLoad(frontEnd.namespace, frontEnd.pod, 120));
  const sent = await simulateMonitoring(from, {
    address: frontEnd.address ?? "",
    hosts,
    seconds,
    ...settings,
  });
  await sleep(5000);
  log.stop();
  const count = (type: string): number => sent.filter((message) => message.type === type).length;
  if (count("FAILED") > 0) throw new Error(`${count("FAILED")} TCP connections failed.`);
  const rows = await query(
    frontEnd,
    "SELECT (SELECT COUNT(*) FROM vm_monitoring) + (SELECT COUNT(*) FROM host_monitoring)",
  );
  const delays = sent
    .filter(({ type }) => type === "MONITOR_HOST")
    .flatMap(({ host, time }) => {
      const stored = log.storedAt.get(host)?.find((at) => at >= time);
      return stored === undefined ? [] : [stored - time];
    });
  const { processors, megabytes } = await load;
  return {
    lost: 100 - (100 * Number(rows)) / (count("MONITOR_VM") * vmsPerHost + count("MONITOR_HOST")),
    CPU: processors,
    memory: megabytes,
    delay: quantile(delays, 0.95),
    log: log.countLines(),
  };
}

/** Follows the monitor daemon's log, and records when it stores each host's metrics. */
function followLog({ namespace, pod }: TestFrontEnd) {
  const args = ["exec", "-n", namespace, pod, "-c", "oned", "--", "timeout", String(seconds + 10)];
  const tail = ["tail", "-n0", "-F", "/var/log/one/monitor.log"];
  const child = spawn("kubectl", [...args, ...tail], { stdio: ["ignore", "pipe", "ignore"] });
  const storedAt = new Map<number, number[]>();
  let lines = 0;
  createInterface(child.stdout).on("line", (line) => {
    lines++;
    const host = Number(/Successfully monitored host: (\d+)/.exec(line)?.[1]);
    if (!Number.isNaN(host)) storedAt.set(host, [...(storedAt.get(host) ?? []), Date.now()]);
  });
  return { storedAt, countLines: () => lines, stop: () => child.kill() };
}
