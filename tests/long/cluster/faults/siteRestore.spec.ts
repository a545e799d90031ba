import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { expect } from "chai";
import { KubeApi } from "../../../../cli/lib/kubernetes/client";
import { formatProgress } from "../../../../cli/lib/siteRestore/format";
import { runSiteRestore } from "../../../../cli/lib/siteRestore/job";
import type { SiteRestoreRequest } from "../../../../cli/lib/siteRestore/protocol";
import { resolveKubeContext } from "../../../../components/kubeClient/context";
import {
  coreServices,
  replicaTestArgs,
  waitForLeaderPod,
} from "../../../support/cluster/replicaSettings";
import { TestFrontEnd } from "../../../support/cluster/testFrontEnd";
import { getTestImage } from "../../../support/image/testImage";
import { execInPod, forceDeletePod } from "../../../support/kubernetes/kubectl";
import { Cleanup } from "../../../support/mocha/cleanup";
import { skipBecause } from "../../../support/mocha/skip";
import { projectRoot } from "../../../support/projectFiles";

describe("A site restore with three replicas and simulated hosts", function () {
  this.timeout(900_000);
  const remains = new Cleanup();
  let frontEnd: TestFrontEnd;

  async function findLeader() {
    const { namespace } = frontEnd;
    return { namespace, pod: await waitForLeaderPod(frontEnd), container: "sshd" };
  }

  async function runFixture(args: string, file = "simulated_site.rb"): Promise<string> {
    const script = readFileSync(join(projectRoot, "tests/fixtures", file), "utf8");
    return execInPod(await findLeader(), `ruby - ${args}`, script);
  }

  before(async function () {
    if ((await getTestImage()).isStub) skipBecause(this, "the fake oned doesn't replicate");
    const services = { ...replicaTestArgs.services, ...coreServices };
    const args = { ...replicaTestArgs, services, replicas: 3 } as const;
    frontEnd = await TestFrontEnd.deploy(args, `restore-leader-${process.pid}`, true);
    remains.add(() => frontEnd.remove());
    await runFixture("prepare 2 4");
  });
  after(() => remains.run());

  it("resumes without duplicates after an interrupted allocation and two leader kills", async () => {
    const { name, namespace } = frontEnd;
    const request = JSON.parse(await runFixture("add_vms")) as SiteRestoreRequest;
    await runFixture("abandon_allocation");
    const api = await KubeApi.open(resolveKubeContext({}, { cwd: ".", env: process.env }));
    const pod = { apiVersion: "v1", kind: "Pod", name: frontEnd.pod, namespace };
    // The simulated driver never answers the next deployment, so the restore can't finish before its leader is killed.
    const orders = "/var/lib/one/datastores/.simulation/orders";
    const stallDeployment = async () =>
      execInPod(await findLeader(), `mkdir -p ${orders} && echo silence >${orders}/deploy`);
    await stallDeployment();
    const log: string[] = [];
    const triggers = [/: copied/, /resuming/];
    const killLeaderOnTrigger = async () => {
      const [trigger] = triggers;
      if (trigger === undefined || !log.some((line) => trigger.test(line))) return setTimeout(1000);
      triggers.shift();
      if (triggers.length === 0) await stallDeployment();
      await frontEnd.waitUntilReady();
      return forceDeletePod(await findLeader());
    };
    const result = await runSiteRestore(
      api,
      { name, namespace, pod },
      { ...request, parallel: 1 },
      (event) => log.push(formatProgress(event)),
      killLeaderOnTrigger,
    );
    const names = Array.from({ length: 12 }, (_, number) => `vm${number}`).sort();
    const site: unknown = JSON.parse(await runFixture("describe"));
    expect(site, log.join("\n")).to.deep.equal({ running: names, vms: 12, images: 12, files: 12 });
    expect(result.ok).to.equal(true);
    expect(log.filter((line) => line.includes("resuming"))).to.have.length.of.at.least(2);
  });

  it("restores generated VMs with the attributes that oned gives their originals", async () => {
    expect(JSON.parse(await runFixture("1 30", "template_round_trip.rb"))).to.deep.equal([]);
  });
});
