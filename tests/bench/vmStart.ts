import { setTimeout as sleep } from "node:timers/promises";
import { UserCloud } from "../long/engine/hosts/userCloud";
import { baseline } from "../support/image/release";
import { Cleanup } from "../support/mocha/cleanup";
import { formatFigure, measureRounds } from "./figure";
import { buildReleases, type Release } from "./release";
import type { Benchmark } from "./run";

/** A tenant's VM from creation to running, with `tproxy`, beside the previous release and its packaged scheduler. */
export const part: Benchmark = { runs: 7, measure };

/** The IDs of the tutorial's network, which has security groups and spoofing filters, and of a plain bridge. */
const networks = { filtered: 0, plain: 1 };

// Polls in the pod, because a command for each poll would take longer than the difference. The tenant has a
// password, because oned starts a process to verify each of serveradmin's tokens.
const startVm = `
require "/usr/local/lib/opennebula-kubernetes/runtime/cloud"
cloud = Cloud.new(Oned.new(port: 2633), patience: 60)
tenant = Cloud.new(Oned.new(port: 2633, home: "/tmp/alice"))
template = "CPU=0.1 MEMORY=32 DISK=[IMAGE_ID=0] NIC=[NETWORK_ID=#{ARGV[0]}] CONTEXT=[TOKEN=YES,REPORT_READY=YES]"
by_hand = ARGV[1] == "deploy"
start = Time.now
id = Integer(tenant.call("vm.allocate", template, by_hand))
await = ->(state) { sleep 0.05 until tenant.show("vm", id).at_xpath("LCM_STATE").text == state }
cloud.call("vm.deploy", id, 0, false, -1, "") if by_hand
await.call("3")
puts Time.now - start
tenant.call("vm.action", "terminate-hard", id)
await.call("0")`;

async function measure(runs: number): Promise<readonly string[]> {
  const [currentRelease, earlierRelease] = await buildReleases(baseline);
  const remains = new Cleanup();
  try {
    const current = await deploy(remains, "bench-current", currentRelease);
    const earlier = await deploy(remains, "bench-earlier", earlierRelease);
    const times = await measureRounds(runs, {
      filtered: () => timeStart(current, networks.filtered),
      packagedFiltered: () => timeStart(earlier, networks.filtered),
      deployed: () => timeStart(current, networks.filtered, "deploy"),
      plain: () => timeStart(current, networks.plain),
      packagedPlain: () => timeStart(earlier, networks.plain),
    });
    const release = `release ${baseline}`;
    const filtered = ["Start on the tutorial's network", times.filtered] as const;
    return [
      formatFigure("s", filtered, [release, times.packagedFiltered]),
      formatFigure("s", filtered, ["`onevm deploy`", times.deployed]),
      formatFigure("s", ["Start on a plain bridge", times.plain], [release, times.packagedPlain]),
    ];
  } finally {
    await remains.run();
  }
}

async function deploy(
  remains: Cleanup,
  namespace: string,
  { checkout, image }: Release,
): Promise<UserCloud> {
  const cloud = await UserCloud.create(remains, namespace);
  await cloud.project.install(checkout);
  await cloud.up({ image });
  const filters = "FILTER_IP_SPOOFING=YES FILTER_MAC_SPOOFING=YES";
  await cloud.guests.prepare(cloud.server, `VN_MAD=fw ${filters}`);
  await cloud.run(
    "onevnet create <<<'NAME=plain VN_MAD=bridge AR=[TYPE=IP4,IP=10.78.0.10,SIZE=50]'",
  );
  await cloud.run("oneuser create alice Password-of-alice && oneacl create '* IMAGE+NET/* USE'");
  await cloud.run(
    "mkdir -p /tmp/alice/.one && echo alice:Password-of-alice >/tmp/alice/.one/one_auth",
  );
  // The first start also connects to the host.
  await timeStart(cloud, networks.filtered, "deploy");
  return cloud;
}

async function timeStart(
  cloud: UserCloud,
  network: number,
  method: "schedule" | "deploy" = "schedule",
): Promise<number> {
  // The hosts share the CPUs, and report the previous VM's end first.
  await sleep(5000);
  return Number(await cloud.run(`timeout 300 ruby -e '${startVm}' ${network} ${method}`));
}
