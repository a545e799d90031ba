import { addServer, createDatastoreDirectory } from "../long/cluster/faults/realCloud";
import { hostname, UserCloud } from "../long/engine/hosts/userCloud";
import { coreServices, lowCpuServices } from "../support/cluster/replicaSettings";
import { compileCommit, previousRelease } from "../support/image/release";
import { buildImageOfCommit } from "../support/image/testImage";
import { execInPod } from "../support/kubernetes/kubectl";
import { Cleanup } from "../support/mocha/cleanup";
import { formatFigure, measureRounds, measureSeconds } from "./figure";
import type { Benchmark } from "./run";

/** An enrollment with its test of the network paths, and how that test scales when hosts drop every packet. */
export const part: Benchmark = { runs: 3, measure };

async function measure(runs: number): Promise<readonly string[]> {
  const remains = new Cleanup();
  try {
    const [current, previous] = [await deploy(remains), await deploy(remains, previousRelease)];
    const { now, before } = await measureRounds(runs, {
      now: current.enroll,
      before: previous.enroll,
    });
    return [
      formatFigure(
        "s",
        ["`up` that enrolls two hosts", now],
        [`commit ${previousRelease}`, before],
      ),
      await compareSizes(current.cloud, runs),
    ];
  } finally {
    await remains.run();
  }
}

/** Deploys a cloud without hosts. `enroll` times the update that adds two, and removes them again. */
async function deploy(remains: Cleanup, commit?: string) {
  const second = await addServer(remains, 1, createDatastoreDirectory());
  const cloud = await UserCloud.create(remains, `bench-paths-${commit ?? "current"}`);
  second.host.addHostsEntry(hostname, cloud.address);
  if (commit !== undefined) await cloud.project.install(await compileCommit(commit));
  await cloud.up(
    {
      hypervisors: [],
      services: { ...lowCpuServices, ...coreServices },
      ...(commit !== undefined && {
        image: { reference: (await buildImageOfCommit(commit)).reference },
      }),
    },
    "--skip-preview",
  );
  const hypervisors = [cloud.server, second].map((server) => server.toHypervisorArgs());
  const enroll = async (): Promise<number> => {
    const seconds = await measureSeconds(() => cloud.up({ hypervisors }));
    await cloud.up({ hypervisors: [] }, "--skip-preview");
    return seconds;
  };
  return { cloud, enroll };
}

/** One server plays all hosts, under as many names. */
async function compareSizes(cloud: UserCloud, runs: number): Promise<string> {
  const { server, namespace } = cloud;
  await server.powerOff();
  await server.host.runAsRoot("sed -i '1i MaxStartups 200' /etc/ssh/sshd_config");
  await server.start();
  await server.loseNetwork([cloud.address]);
  await cloud.run(
    `printf 'Host alias*\\n  HostName ${server.host.address}\\n' >>~/.ssh/hypervisors.conf`,
  );
  const time = (count: number) => () => {
    const script = `inventory = Paths::Inventory.new(Cloud.new(Oned.new(port: 2633)))
      report = Paths::Report.new(inventory, Array.new(${count}) { |index| "alias#{index}" })
      abort report.inspect unless report.findings.map { |finding| finding.hosts.size } == [${count}, ${count}]`;
    const command = `ruby -r /usr/local/lib/opennebula-kubernetes/paths/report -e '${script}'`;
    return measureSeconds(() => execInPod({ namespace, pod: "one-0", container: "sshd" }, command));
  };
  const { many, few } = await measureRounds(runs, { many: time(100), few: time(10) });
  return formatFigure(
    "s",
    ["path test of 100 hosts that drop every packet", many],
    ["10 hosts", few],
  );
}
