import { expect } from "chai";
import { lowCpuServices } from "../../support/cluster/replicaSettings";
import { TestFrontEnd } from "../../support/cluster/testFrontEnd";
import { getTestImage } from "../../support/image/testImage";
import { readJsonPath } from "../../support/kubernetes/kubectl";
import { getRestartCounts } from "../../support/kubernetes/podStatus";
import { skipBecause } from "../../support/mocha/skip";
import { readManualCommands } from "../../support/util/manualCommands";
import { type CommandResult, runCommand } from "../../support/util/runCommand";

const dryRun = "--dry-run=server";

describe("The runbook's commands", () => {
  let frontEnd: TestFrontEnd;

  before(async () => {
    frontEnd = await TestFrontEnd.deploy({ services: lowCpuServices });
  });

  after(() => frontEnd.remove());

  /** Runs commands from the manual, with the example namespace and node replaced by the real ones. */
  async function runCommands(text: string, option = ""): Promise<CommandResult> {
    const node = await readJsonPath("{.items[0].metadata.name}", "nodes");
    const script = text
      .replaceAll("kubectl -n one ", `kubectl -n ${frontEnd.namespace} `)
      .replaceAll(/\bNODE\b/g, node)
      .replaceAll(/^(kubectl [^#\n]*[^#\s])/gm, `$1 ${option}`);
    return runCommand("bash", ["-euc", script], { seconds: 180 });
  }

  const canShowUser = (user = "0"): Promise<string> =>
    frontEnd.run(`oneuser show ${user} >/dev/null 2>&1 && echo yes || echo no`);

  it("show the free space of the data volume", async () => {
    const { stdout } = await runCommands(
      readManualCommands("operations/runbook.md", "oned restarts at each change"),
    );
    expect(stdout).to.match(/ \d+% \/var\/lib\/one$/m);
  });

  it("restart a hung oned without losing data", async () => {
    await frontEnd.run("oneuser create kept Kept-1 >/dev/null; pkill -STOP -x oned");
    const command = readManualCommands(
      "operations/runbook.md",
      "OpenNebula hangs or rejects every login",
    );
    expect(readManualCommands("operations/troubleshooting.md", "OpenNebula hangs").trim()).to.equal(
      command,
    );
    const { code, stderr } = await runCommands(command);
    expect(code, stderr).to.equal(0);
    await frontEnd.waitUntilReady();
    expect(await canShowUser("kept")).to.equal("yes");
  });

  it("are optional for a hung oned, because the liveness probe restarts it within minutes", async () => {
    await frontEnd.run("pkill -STOP -x oned");
    await frontEnd.waitForPod(
      "oned has restarted",
      (pod) => getRestartCounts(pod)["oned"] === 1,
      240,
    );
    await frontEnd.waitUntilReady();
    expect(await canShowUser("kept")).to.equal("yes");
  });

  it("recover and reset the oneadmin password", async function () {
    if ((await getTestImage()).isStub) skipBecause(this, "the fake oned has no serveradmin");
    const { stdout } = await runCommands(
      readManualCommands("security/key-rotation.md", "Reset a lost oneadmin password"),
    );
    expect(stdout.trim()).to.equal(`oneadmin:${frontEnd.password}`);
    await frontEnd.run("oneuser passwd 0 Changed-1");
    expect(await canShowUser()).to.equal("no");
    const reset = readManualCommands(
      "security/key-rotation.md",
      "Reset a lost oneadmin password, 2",
    );
    expect((await runCommands(reset)).code).to.equal(0);
    expect(await canShowUser()).to.equal("yes");
  });

  it("drain the front-end's node, and mark a failed node as out of service", async () => {
    // The test cluster has only one node, so these are server-side dry runs.
    const drain = readManualCommands("configuration/node-failures.md", "Drain a node");
    const { stdout, stderr } = await runCommands(drain, dryRun);
    expect(stdout).to.contain("cordoned (server dry run)");
    // Other namespaces may have unmanaged pods on the node.
    expect(stderr).not.to.contain(frontEnd.namespace);
    const taint = readManualCommands(
      "configuration/node-failures.md",
      "Recover a single replica from a failed node",
    );
    expect((await runCommands(taint, dryRun)).stdout).to.contain("tainted");
  });
});
