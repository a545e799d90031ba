import { copyFileSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { callAsOneadmin } from "../image/support/xmlRpc";
import { lowCpuServices } from "../support/cluster/replicaSettings";
import { TestFrontEnd } from "../support/cluster/testFrontEnd";
import { compileCommit, releaseWithoutPathTest as release } from "../support/image/release";
import { buildImageOfCommit } from "../support/image/testImage";
import { kubectl } from "../support/kubernetes/kubectl";
import { Cleanup } from "../support/mocha/cleanup";
import { runForOutput } from "../support/util/runCommand";
import { createTempDir } from "../support/util/tempDir";
import { formatFigure, measureSeconds, repeat } from "./figure";
import { measureLoad } from "./load";
import type { Benchmark } from "./run";
import { buildVmCopySql } from "./vmCopies";

/** The restart time and memory of an idle front-end, compared with the image and manifests of an earlier release. */
export const part: Benchmark = { runs: 3, measure };

interface Sample {
  readonly restartSeconds: number;
  readonly startupSeconds: number;
  readonly megabytes: number;
}

async function measure(runs: number): Promise<readonly string[]> {
  const remains = new Cleanup();
  try {
    const { reference } = await buildImageOfCommit(release);
    const current = await TestFrontEnd.deploy({ services: lowCpuServices });
    remains.add(() => current.remove());
    const previous = await TestFrontEnd.deploy({ services: lowCpuServices, image: { reference } });
    remains.add(() => previous.remove());
    // Replace both first pods, whose memory includes the page cache of the first boot.
    await restart(current);
    await applyReleaseManifests(previous);
    await restart(previous);
    // The order is fixed, so that each pod idles for one restart of the other before its memory is read.
    const rounds = await repeat(runs, async () => ({
      now: await sample(current),
      before: await sample(previous),
    }));
    const compare = (name: string, unit: string, key: keyof Sample): string =>
      formatFigure(
        unit,
        [name, rounds.map(({ now }) => now[key])],
        [`Commit ${release}`, rounds.map(({ before }) => before[key])],
      );
    return [
      compare("Restart: pod deletion to the next pod's first response", "s", "restartSeconds"),
      compare("Startup: pod creation to the first response", "s", "startupSeconds"),
      compare("Memory of the idle pod", "MB", "megabytes"),
      await compareSizes(current, runs),
    ];
  } finally {
    await remains.run();
  }
}

/** Applies the StatefulSet and ConfigMaps that the release renders. The Secrets keep their generated keys. */
async function applyReleaseManifests(frontEnd: TestFrontEnd): Promise<void> {
  const bin = join(await compileCommit(release), "bin");
  const { directory, stack } = frontEnd.writeStack();
  // Today's project file declares keys that the release rejects.
  copyFileSync(join(bin, "../Pulumi.yaml"), join(directory, "Pulumi.yaml"));
  const out = createTempDir();
  const flags = [
    "--stack",
    stack,
    "--program",
    join(bin, "stack/index.js"),
    "--out",
    out,
    "--with-secrets",
  ];
  await runForOutput("node", [join(bin, "cli/main.js"), "manifests", ...flags], { cwd: directory });
  const input = readdirSync(out)
    .map((file) => readFileSync(join(out, file), "utf8"))
    .filter((text) => /^kind: (StatefulSet|ConfigMap)$/m.test(text))
    .join("---\n");
  await kubectl(["apply", "--server-side", "--force-conflicts", "-f", "-"], { input });
}

async function sample(frontEnd: TestFrontEnd): Promise<Sample> {
  const { megabytes } = await measureLoad(frontEnd.namespace, frontEnd.pod, 0);
  return { megabytes, ...(await restart(frontEnd)) };
}

async function restart(frontEnd: TestFrontEnd): Promise<Omit<Sample, "megabytes">> {
  const { namespace, pod } = frontEnd;
  // kubectl returns when the pod is gone, which is when the StatefulSet creates the next one.
  const stopSeconds = await measureSeconds(() => kubectl(["delete", "pod", "-n", namespace, pod]));
  const startupSeconds = await measureSeconds(() => waitForResponse(frontEnd));
  await frontEnd.waitUntilReady();
  // A ready pod's other daemons may still be starting, and would slow down the next measurement.
  for (const service of ["fireedge", "oneflow", "onegate"]) {
    await frontEnd.run(`until healthy ${service}; do sleep 0.5; done`, pod, service);
  }
  return { restartSeconds: stopSeconds + startupSeconds, startupSeconds };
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
