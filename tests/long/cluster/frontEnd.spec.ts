import { expect } from "chai";
import type { TitledFinding } from "../../../cli/lib/preflight/result";
import { Client } from "../../support/client";
import { runCommand } from "../../support/command";
import { FrontEnd } from "../../support/frontEnd";
import { little } from "../../support/members";
import { toldBy } from "../../support/toldBy";

describe("a front-end that is looked at and changed", () => {
  let frontEnd: FrontEnd;

  before(async () => {
    frontEnd = await FrontEnd.deploy({ services: little });
  });

  after(() => frontEnd.remove());

  it("lacks nothing on the cluster that an update needs", async () => {
    const findings = await toldBy<TitledFinding[]>(frontEnd, "doctor");
    const about = ["Cluster", "Storage", "Namespace", "Rights", "Registry"];
    const failed = findings.filter(
      ({ verdict, subject }) => verdict === "fails" && about.includes(subject),
    );
    expect(failed).to.deep.equal([]);
    const told = findings.map(({ text }) => text).join("\n");
    expect(told).to.contain("accepts the pod, by a dry run");
  });

  it("ends cleanly for a newly declared password, and lets the former one in no longer", async () => {
    const { namespace, pod, password: former, name, image } = frontEnd;
    const client = await Client.start(namespace, image.reference);
    await frontEnd.run("oneuser create witness told-the-truth");
    const follow = ["logs", "-n", namespace, pod, "-c", "oned", "--follow", "--tail=1"];
    const log = runCommand("kubectl", follow, { seconds: 120 });
    frontEnd.password = `${former}-new`;
    await frontEnd.update();
    expect((await log).stdout).to.contain("All modules finalized");
    const service = `${name}.${namespace}.svc`;
    expect(await client.logsIn(service, "oneadmin", frontEnd.password)).to.equal(true);
    expect(await client.logsIn(service, "oneadmin", former)).to.equal(false);
    expect(await client.logsIn(service, "witness", "told-the-truth")).to.equal(true);
  });
});
