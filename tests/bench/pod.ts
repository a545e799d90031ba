import { setTimeout as sleep } from "node:timers/promises";
import { Pod } from "../image/support/pod";
import { TestFrontEnd } from "../support/cluster/testFrontEnd";
import { docker } from "../support/image/docker";
import { applyManifests, kubectl, tryExecInPod } from "../support/kubernetes/kubectl";
import type { Manifest } from "../support/pulumi/renderedManifests";
import { eventually } from "../support/util/eventually";
import { formatFigure, measureRounds, measureSeconds } from "./figure";
import type { Benchmark } from "./run";

/** Time from pod creation to oned's first response, compared with oned alone. Both start on an initialized volume. */
export const part: Benchmark = { runs: 5, measure };

// Polls inside the pod, because an exec or a network hop for each attempt would add latency.
const waitForOned = "until healthy oned 2>/dev/null; do sleep 0.1; done";

async function measure(runs: number): Promise<readonly string[]> {
  const frontEnd = await TestFrontEnd.deploy();
  const standalone = new Pod();
  try {
    await standalone.create(frontEnd.image.reference);
    await (await standalone.boot()).stop();
    const statefulSets = (await frontEnd.renderManifests()).filter(
      ({ kind }) => kind === "StatefulSet",
    );
    const { pod, oned } = await measureRounds(runs, {
      pod: () => measurePodStart(frontEnd, statefulSets),
      oned: () => measureOnedStart(standalone),
    });
    const name = "pod creation to the first XML-RPC response";
    return [formatFigure("s", [name, pod], ["oned alone, same image", oned])];
  } finally {
    await standalone.remove();
    await frontEnd.remove();
  }
}

/** Deletes the StatefulSet and its pod, and measures the time from recreating the StatefulSet. */
async function measurePodStart(
  frontEnd: TestFrontEnd,
  statefulSets: readonly Manifest[],
): Promise<number> {
  const { namespace, name } = frontEnd;
  await kubectl(["delete", "statefulset", name, "-n", namespace, "--wait=false"]);
  const isGone = async (): Promise<boolean> => (await frontEnd.findPod()) === undefined;
  await eventually("the pod is gone", isGone, 180);
  const seconds = await measureSeconds(async () => {
    await applyManifests(statefulSets);
    // The sshd container starts long before oned responds.
    while ((await tryExecInPod(frontEnd.getContainerRef("sshd"), waitForOned)).code !== 0) {
      await sleep(500);
    }
  });
  await frontEnd.waitUntilReady();
  return seconds;
}

async function measureOnedStart(standalone: Pod): Promise<number> {
  const start = performance.now();
  const running = await standalone.start("oned");
  await docker(["exec", running.container, "bash", "-c", waitForOned]);
  const seconds = (performance.now() - start) / 1000;
  await running.stop();
  return seconds;
}
