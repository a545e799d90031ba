import { UserCloud } from "../long/engine/hosts/userCloud";
import { coreServices, lowCpuServices } from "../support/cluster/replicaSettings";
import { baseline } from "../support/image/release";
import { Cleanup } from "../support/mocha/cleanup";
import { eventually } from "../support/util/eventually";
import { formatFigure, measureRounds } from "./figure";
import { buildReleases, type Release } from "./release";
import type { Benchmark } from "./run";

/** The operations in which a host needs a login or returns files, beside the previous release. */
export const part: Benchmark = { runs: 5, measure };

const operations = [
  "`onevm deploy`",
  "Cold migration",
  "First VM backup",
  "Second VM backup",
  "Undeployment",
];

// Polls in the pod, as vmStart.ts does. A tenant owns the VM, so that the drivers make all their checks.
const operate = `
require "/usr/local/lib/opennebula-kubernetes/runtime/cloud"
cloud = Cloud.new(Oned.new(port: 2633))
template = "CPU=0.1 MEMORY=32 DISK=[IMAGE_ID=0] NIC=[NETWORK_ID=0] CONTEXT=[NETWORK=YES]"
id = Integer(cloud.as(2).call("vm.allocate", template, true))
read = -> { cloud.show("vm", id).xpath("STATE | LCM_STATE").map(&:text).join(" ") }
time = lambda do |state, method, *values|
  initial, start = read.call, Time.now
  cloud.call("vm.#{method}", *values)
  # oned acknowledges a migration before the VM leaves the state in which it also ends.
  sleep 0.05 while read.call == initial
  sleep 0.05 until read.call == state
  abort "#{method} failed" if cloud.show("vm", id).at_xpath("USER_TEMPLATE/ERROR")
  Time.now - start
end
puts time.call("3 3", "deploy", id, 0, false, -1, ""), time.call("3 3", "migrate", id, 1, false, false, -1, 0)
time.call("8 0", "action", "poweroff-hard", id)
# The first backup also creates the repository.
2.times { puts time.call("8 0", "backup", id, 100, false) }
puts time.call("9 0", "action", "undeploy-hard", id)
time.call("6 0", "action", "terminate-hard", id)`;

async function measure(runs: number): Promise<readonly string[]> {
  const [release, earlierRelease] = await buildReleases(baseline);
  const remains = new Cleanup();
  try {
    const clouds = [
      await deploy(remains, "bench-current", release),
      await deploy(remains, "bench-earlier", earlierRelease),
    ] as const;
    const rounds: [number[][], number[][]] = [[], []];
    const timeRound = async (index: 0 | 1) =>
      rounds[index].push(await timeOperations(clouds[index]));
    await measureRounds(runs, { current: () => timeRound(0), earlier: () => timeRound(1) });
    return operations.map((name, index) => {
      const [current = [], earlier = []] = rounds.map((all) =>
        all.map((times) => times[index] ?? NaN),
      );
      return formatFigure("s", [name, current], [`commit ${baseline}`, earlier]);
    });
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
  for (const { host } of [cloud.server, await cloud.addSecondHost(remains)]) {
    host.write(".ssh/config", "StrictHostKeyChecking accept-new\n");
  }
  await cloud.project.install(checkout);
  const never = { schedule: "0 0 1 1 *" };
  await cloud.up({
    image,
    services: { ...lowCpuServices, ...coreServices, sshd: {} },
    tproxy: { enabled: false },
    backup: never,
    vmBackup: { ...never, trial: { enabled: false } },
  });
  await cloud.guests.prepare(cloud.server);
  await cloud.run("oneuser create alice Password-of-alice && oneacl create '* IMAGE+NET/* USE'");
  const isMeasured = async () =>
    /<TOTAL_MB>[1-9]/.test(await cloud.run("onedatastore show -x 100"));
  await eventually("the backup datastore is monitored", isMeasured, 400);
  // The first round also connects to the hosts.
  await timeOperations(cloud);
  return cloud;
}

async function timeOperations(cloud: UserCloud): Promise<number[]> {
  return (await cloud.run(`timeout 300 ruby -e '${operate}'`)).split("\n").map(Number);
}
