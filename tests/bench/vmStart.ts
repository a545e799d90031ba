import { UserCloud } from "../long/engine/hosts/userCloud";
import { compileCommit, releaseWithoutAddressWait } from "../support/image/release";
import { buildImageOfCommit, getTestImage, type TestImage } from "../support/image/testImage";
import { kubectl } from "../support/kubernetes/kubectl";
import { Cleanup } from "../support/mocha/cleanup";
import { projectRoot } from "../support/projectFiles";
import { formatFigure, measureRounds, measureSeconds } from "./figure";
import type { Benchmark } from "./run";

/** A VM's start with `tproxy`, and a restart of the idle front-end, beside those of an earlier release. */
export const part: Benchmark = { runs: 5, measure };

// Polls in the pod, because a command for each poll would take longer than the difference.
const startVm = `
require "/usr/local/lib/opennebula-kubernetes/runtime/cloud"
cloud = Cloud.new(Oned.new(port: 2633), patience: 60)
template = "CPU=0.1 MEMORY=32 DISK=[IMAGE=guest] NIC=[NETWORK=private] CONTEXT=[TOKEN=YES,REPORT_READY=YES]"
id = Integer(cloud.call("vm.allocate", template, true))
await = ->(state) { sleep 0.05 until cloud.show("vm", id).at_xpath("LCM_STATE").text == state }
start = Time.now
cloud.call("vm.deploy", id, 0, false, -1, "")
await.call("3")
puts Time.now - start
cloud.call("vm.action", "terminate-hard", id)
await.call("0")`;

async function measure(runs: number): Promise<readonly string[]> {
  const image = await getTestImage();
  if (image.isStub) {
    throw new Error("vmStart needs real OpenNebula packages: see contributing/testing.md.");
  }
  const remains = new Cleanup();
  try {
    const release = releaseWithoutAddressWait;
    const [checkout, earlierImage] = [
      await compileCommit(release),
      await buildImageOfCommit(release),
    ];
    const current = await deploy(remains, "bench-current", projectRoot, image);
    const earlier = await deploy(remains, "bench-earlier", checkout, earlierImage);
    const compare = async (name: string, time: (cloud: UserCloud) => Promise<number>) => {
      const seconds = await measureRounds(runs, {
        current: () => time(current),
        earlier: () => time(earlier),
      });
      return formatFigure("s", [name, seconds.current], [`release ${release}`, seconds.earlier]);
    };
    return [await compare("Start of a VM", timeStart), await compare("Idle restart", timeRestart)];
  } finally {
    await remains.run();
  }
}

async function deploy(
  remains: Cleanup,
  namespace: string,
  checkout: string,
  { reference }: TestImage,
): Promise<UserCloud> {
  const cloud = await UserCloud.create(remains, namespace);
  await cloud.project.install(checkout);
  await cloud.up({ image: { reference } });
  await cloud.guests.prepare(cloud.server);
  // The first start also connects to the host.
  await timeStart(cloud);
  return cloud;
}

async function timeStart(cloud: UserCloud): Promise<number> {
  return Number(await cloud.run(`timeout 300 ruby -e '${startVm}'`));
}

/** Returns the time from the pod's deletion until its successor is ready. */
function timeRestart({ namespace }: UserCloud): Promise<number> {
  const pod = ["-n", namespace, "pod/one-0"];
  return measureSeconds(async () => {
    await kubectl(["delete", ...pod], { seconds: 600 });
    await kubectl(["wait", ...pod, "--for=create"]);
    await kubectl(["wait", ...pod, "--for=condition=Ready", "--timeout=300s"], { seconds: 310 });
  });
}
