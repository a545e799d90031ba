import { setTimeout as sleep } from "node:timers/promises";
import { TestFrontEnd } from "../support/cluster/testFrontEnd";
import { ExternalHost } from "../support/hosts/externalHost";
import { MonitorLog, MonitoringSimulation } from "../support/hosts/monitoringSimulation";
import { kubectl } from "../support/kubernetes/kubectl";
import { isReady } from "../support/kubernetes/podStatus";
import { formatFigure, repeat } from "./figure";
import type { Benchmark } from "./run";

/** Delivery of monitoring data from outside the cluster to the monitor daemon. */
export const part: Benchmark = { runs: 3, measure };

const hosts = 200;

async function measure(runs: number): Promise<readonly string[]> {
  const frontEnd = await TestFrontEnd.deploy();
  const host = await ExternalHost.add();
  const { address } = frontEnd;
  try {
    if (address === undefined) throw new Error("No load balancer address range is configured.");
    const rounds = await repeat(runs, async () => {
      const log = new MonitorLog(frontEnd.getContainerRef("oned"));
      const simulation = new MonitoringSimulation(host, {
        address,
        hosts,
        seconds: 60,
        factor: 10,
      });
      await simulation.finished;
      await sleep(5000);
      log.stop();
      return {
        ...simulation.countDatagrams([log]),
        ...(await replacePod(frontEnd, host, address)),
      };
    });
    const getSeries = (key: keyof (typeof rounds)[number]): number[] =>
      rounds.map((round) => round[key]);
    const lost = `lost from ${hosts} hosts at ten times the default rate`;
    const heard = `pod deletion until all ${hosts} hosts have reported again`;
    return [
      formatFigure("datagrams", [lost, getSeries("lost")], ["sent", getSeries("sent")]),
      formatFigure(
        "s",
        [heard, getSeries("heard")],
        ["until the pod is ready", getSeries("ready")],
      ),
    ];
  } finally {
    await host.remove();
    await frontEnd.remove();
  }
}

/** Replaces the pod while hosts report at the default rate. */
async function replacePod(
  frontEnd: TestFrontEnd,
  host: ExternalHost,
  address: string,
): Promise<{ readonly heard: number; readonly ready: number }> {
  const simulation = new MonitoringSimulation(host, { address, hosts, seconds: 120 });
  await sleep(5000);
  const uid = (await frontEnd.findPod())?.metadata.uid;
  const deleted = Date.now();
  await kubectl(["delete", "pod", "-n", frontEnd.namespace, frontEnd.pod]);
  const isNew = (pod: Parameters<typeof isReady>[0]): boolean =>
    isReady(pod) && pod.metadata.uid !== uid;
  await frontEnd.waitForPod("a new pod is ready", isNew);
  const ready = (Date.now() - deleted) / 1000;
  const log = new MonitorLog(frontEnd.getContainerRef("oned"));
  await simulation.finished;
  await sleep(5000);
  log.stop();
  // For each host, the send time of its first message that arrived after the deletion.
  const first = new Map<number, number>();
  for (const { number, host: sender, time } of simulation.sent) {
    const isFirst = time > deleted && log.numbers.has(number) && !first.has(sender);
    if (isFirst) first.set(sender, time);
  }
  if (first.size < hosts) throw new Error(`Only ${first.size} hosts have reported.`);
  return { heard: (Math.max(...first.values()) - deleted) / 1000, ready };
}
