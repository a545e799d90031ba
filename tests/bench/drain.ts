import { setTimeout as sleep } from "node:timers/promises";
import { callAsOneadmin } from "../image/support/xmlRpc";
import { lowCpuServices } from "../support/cluster/replicaSettings";
import { TestFrontEnd } from "../support/cluster/testFrontEnd";
import { kubectl } from "../support/kubernetes/kubectl";
import { formatFigure, measureSeconds, repeat } from "./figure";
import type { Benchmark } from "./run";
import { buildVmCopySql } from "./vmCopies";

/** The restart time of an idle front-end, and the time that its drain takes. */
export const part: Benchmark = { runs: 3, measure };

async function measure(runs: number): Promise<readonly string[]> {
  const frontEnd = await TestFrontEnd.deploy({ services: lowCpuServices });
  try {
    const rounds = await repeat(runs, () => restart(frontEnd));
    return [
      formatFigure(
        "s",
        ["Pod deletion to the next pod's first response", rounds.map(({ total }) => total)],
        ["From that pod's creation", rounds.map(({ startup }) => startup)],
      ),
      await compareSizes(frontEnd, runs),
    ];
  } finally {
    await frontEnd.remove();
  }
}

async function restart(frontEnd: TestFrontEnd): Promise<{ total: number; startup: number }> {
  const { namespace, pod } = frontEnd;
  // kubectl returns when the pod is gone, which is when the StatefulSet creates the next one.
  const stop = await measureSeconds(() => kubectl(["delete", "pod", "-n", namespace, pod]));
  const startup = await measureSeconds(() => waitForResponse(frontEnd));
  await frontEnd.waitUntilReady();
  // A ready pod's other daemons may still be starting, and would slow down the next measurement.
  for (const service of ["fireedge", "oneflow", "onegate"]) {
    await frontEnd.run(`until healthy ${service}; do sleep 0.5; done`, pod, service);
  }
  return { total: stop + startup, startup };
}

/** Polls at a fixed rate, because the backoff of `eventually` would add up to a second. */
async function waitForResponse({ address, password }: TestFrontEnd): Promise<void> {
  const deadline = Date.now() + 180_000;
  for (;;) {
    try {
      await callAsOneadmin({ address, password, seconds: 0.5 }, "system.version");
      return;
    } catch (error) {
      if (Date.now() > deadline) throw error;
      await sleep(100);
    }
  }
}

/** Times the hook itself, with copies of one VM's row. */
async function compareSizes(frontEnd: TestFrontEnd, runs: number): Promise<string> {
  await callAsOneadmin(frontEnd, "vm.allocate", "CPU=1 MEMORY=1", true);
  const time =
    "TIMEFORMAT=%R; { time bash /usr/local/lib/opennebula-kubernetes/operations/drain 300; } 2>&1";
  const measureWith = async (count: number): Promise<number[]> => {
    await callAsOneadmin(frontEnd, "system.sql", buildVmCopySql(0, count - 1), false);
    return repeat(runs, async () => 1000 * Number(await frontEnd.run(time)));
  };
  const small = await measureWith(1000);
  return formatFigure(
    "ms",
    ["Drain of 10,000 idle VMs", await measureWith(10_000)],
    ["1,000 VMs", small],
  );
}
