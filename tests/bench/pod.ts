import { setTimeout as sleep } from "node:timers/promises";
import { Pod } from "../image/support/pod";
import { TestFrontEnd } from "../support/cluster/testFrontEnd";
import { docker } from "../support/image/docker";
import { baseline } from "../support/image/release";
import { buildImageOfCommit } from "../support/image/testImage";
import { applyManifests, kubectl, tryExecInPod } from "../support/kubernetes/kubectl";
import type { Manifest } from "../support/pulumi/renderedManifests";
import { eventually } from "../support/util/eventually";
import { formatFigure, measureRounds, measureSeconds } from "./figure";
import type { Benchmark } from "./run";

/** Time from pod creation to oned's first response, compared with oned alone and with an earlier image. All start on an initialized volume. */
export const part: Benchmark = { runs: 5, measure };

// Polls inside the pod, because an exec or a network hop for each attempt would add latency.
const waitForOned = "until healthy oned 2>/dev/null; do sleep 0.1; done";

async function measure(runs: number): Promise<readonly string[]> {
  const frontEnd = await TestFrontEnd.deploy();
  const [standalone, earlier] = [new Pod(), new Pod()];
  try {
    await standalone.create(frontEnd.image.reference);
    await (await standalone.boot()).stop();
    // The baseline may not build with the newest OpenNebula.
    const image = await buildImageOfCommit(baseline, process.env["OPENNEBULA_TEST_FORMER_VERSION"]);
    await earlier.create(image.reference);
    await (await earlier.boot()).stop();
    const statefulSets = (await frontEnd.renderManifests()).filter(
      ({ kind }) => kind === "StatefulSet",
    );
    const { pod, oned, prepared, preparedEarlier } = await measureRounds(runs, {
      pod: () => measurePodStart(frontEnd, statefulSets),
      oned: () => measureOnedStart(standalone),
      prepared: () => measurePreparedStart(standalone),
      preparedEarlier: () => measurePreparedStart(earlier),
    });
    const name = "pod creation to the first XML-RPC response";
    return [
      formatFigure("s", [name, pod], ["oned alone, same image", oned]),
      formatFigure(
        "s",
        ["prepare and oned", prepared],
        [`release ${baseline} with ${image.version}`, preparedEarlier],
      ),
    ];
  } finally {
    await standalone.remove();
    await earlier.remove();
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

async function measurePreparedStart(standalone: Pod): Promise<number> {
  const seconds = await measureSeconds(() => standalone.complete("prepare"));
  return seconds + (await measureOnedStart(standalone));
}

async function measureOnedStart(standalone: Pod): Promise<number> {
  const start = performance.now();
  const running = await standalone.start("oned");
  await docker(["exec", running.container, "bash", "-c", waitForOned]);
  const seconds = (performance.now() - start) / 1000;
  await running.stop();
  return seconds;
}
