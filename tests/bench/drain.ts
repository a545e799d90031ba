import { setTimeout as sleep } from "node:timers/promises";
import { callAsOneadmin } from "../image/support/xmlRpc";
import {
  lowCpuServices,
  quickStart,
  replicaTestArgs,
  waitForLeaderPod,
} from "../support/cluster/replicaSettings";
import { TestFrontEnd } from "../support/cluster/testFrontEnd";
import { eventually } from "../support/image/docker";
import { kubectl, readJsonPath } from "../support/kubernetes/kubectl";
import { formatFigure, measureRounds, measureSeconds, repeat } from "./figure";
import type { Benchmark } from "./run";

/** What draining costs an idle cloud, compared with a pod without the drain's hooks. */
export const part: Benchmark = { runs: 5, measure };

const baselineName = "without a drain";

async function measure(runs: number): Promise<readonly string[]> {
  return [...(await compare(runs, 1)), ...(await compare(runs, 3))];
}

async function compare(runs: number, replicas: number): Promise<string[]> {
  const services = { ...lowCpuServices, oned: { resources: { requests: { cpu: "150m" } } } };
  const args = { ...replicaTestArgs, services, settings: quickStart, replicas };
  const current = await TestFrontEnd.deploy(args);
  let baseline: TestFrontEnd | undefined;
  try {
    const other = (baseline = await TestFrontEnd.deploy(args));
    await removeDrainHooks(other, replicas);
    const compareBoth = async (
      name: string,
      unit: string,
      run: (frontEnd: TestFrontEnd) => Promise<number>,
    ) => {
      const { now, before } = await measureRounds(runs, {
        now: () => run(current),
        before: () => run(other),
      });
      return formatFigure(unit, [name, now], [baselineName, before]);
    };
    if (replicas > 1) {
      return [await compareBoth("handover and stop of the leader", "s", measureHandover)];
    }
    return [
      await compareBoth(
        "deletion of the pod to the next one's first response",
        "s",
        measureRestart,
      ),
      await compareSizes(current, runs),
    ];
  } finally {
    await current.remove();
    await baseline?.remove();
  }
}

/** Leaves only the hook with which a replica hands over. */
async function removeDrainHooks(frontEnd: TestFrontEnd, replicas: number): Promise<void> {
  const target = ["-n", frontEnd.namespace, "statefulset", frontEnd.name];
  const names = await readJsonPath("{.spec.template.spec.containers[*].name}", ...target);
  const containers = names
    .split(" ")
    .filter((name) => name !== "oned" || replicas === 1)
    .map((name) => ({ name, lifecycle: null }));
  await kubectl([
    "patch",
    ...target,
    "-p",
    JSON.stringify({ spec: { template: { spec: { containers } } } }),
  ]);
  await frontEnd.waitUntilReady();
}

async function measureRestart(frontEnd: TestFrontEnd): Promise<number> {
  const { address, password, namespace, pod } = frontEnd;
  const responds = () =>
    callAsOneadmin({ address, password, seconds: 0.5 }, "system.version").then(
      () => true,
      () => false,
    );
  const seconds = await measureSeconds(async () => {
    await kubectl(["delete", "pod", "-n", namespace, pod]);
    await eventually("oned responds", responds, 180, 100);
  });
  await waitUntilIdle(frontEnd);
  return seconds;
}

async function measureHandover(frontEnd: TestFrontEnd): Promise<number> {
  const leader = await waitForLeaderPod(frontEnd);
  const seconds = await measureSeconds(() =>
    kubectl(["delete", "pod", "-n", frontEnd.namespace, leader]),
  );
  await waitUntilIdle(frontEnd);
  return seconds;
}

// The daemons are still starting when the StatefulSet's status first changes.
async function waitUntilIdle(frontEnd: TestFrontEnd): Promise<void> {
  await sleep(3000);
  await frontEnd.waitUntilReady();
  await sleep(3000);
}

/** Times the hook itself, with copies of one VM's row. */
async function compareSizes(frontEnd: TestFrontEnd, runs: number): Promise<string> {
  await callAsOneadmin(frontEnd, "vm.allocate", "CPU=1 MEMORY=1", true);
  const time =
    "TIMEFORMAT=%R; { time bash /usr/local/lib/opennebula-kubernetes/operations/drain 300; } 2>&1";
  const measureWith = async (count: number): Promise<number[]> => {
    const columns =
      "name, body, uid, gid, state, lcm_state, resched, owner_u, group_u, other_u, short_body, body_json";
    await callAsOneadmin(
      frontEnd,
      "system.sql",
      `WITH RECURSIVE ids(id) AS (SELECT 1 UNION SELECT id + 1 FROM ids LIMIT ${count - 1})
      INSERT OR IGNORE INTO vm_pool SELECT id, ${columns} FROM ids, vm_pool WHERE oid = 0`,
      false,
    );
    return repeat(runs, async () => 1000 * Number(await frontEnd.run(time)));
  };
  const small = await measureWith(1000);
  return formatFigure(
    "ms",
    ["drain of 10,000 idle VMs", await measureWith(10_000)],
    ["1,000 VMs", small],
  );
}
