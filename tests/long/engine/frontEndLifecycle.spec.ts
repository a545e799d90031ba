import { expect } from "chai";
import type { HypervisorState } from "../../../index";
import { getStringOutput, execAsOneadmin } from "../../support/cluster/connectivity";
import {
  type EngineProject,
  useEngineProject,
  captureFailure,
} from "../../support/engine/engineProject";
import { type ExternalHost } from "../../support/hosts/externalHost";
import { getTestbedSkipReason } from "../../support/hosts/testbed";
import { kubectl, runJob } from "../../support/kubernetes/kubectl";
import { Cleanup } from "../../support/mocha/cleanup";
import { skipBecause } from "../../support/mocha/skip";

const name = "engine-front-end";
const identityOutputs = ["sshPublicKey", "sshHostKey", "oneadminPassword"] as const;

// The tests share one deployment and run in order.
describe("front-end lifecycle under the Pulumi engine", () => {
  const remains = new Cleanup();
  // The schedule is yearly, so that only the test starts backups.
  const engine = useEngineProject(name, {
    "backup.schedule": "0 0 1 1 *",
    "backup.repository.volume.size": "1Gi",
  });
  let project: EngineProject;
  let host: ExternalHost;

  before(async function () {
    const skipReason = getTestbedSkipReason();
    if (skipReason !== undefined) skipBecause(this, skipReason);
    ({ project } = engine);
    host = await remains.addExternalHost();
    await host.startSshd();
  });

  after(() => remains.run());

  const readOutput = async (key: string): Promise<string> =>
    getStringOutput(await project.stack.outputs(), key);

  /** Sets the given properties of `keyRotation` and runs `up`. */
  async function rotate(generations: Record<string, string>): Promise<void> {
    await project.stack.removeConfig("keyRotation");
    const keys = Object.entries(generations).map(([path, value]) => [`keyRotation.${path}`, value]);
    await project.configure(Object.fromEntries(keys) as Record<string, string>);
    await project.stack.up();
  }

  it("reports an invalid external database before creating the pod", async () => {
    const database = { "database.host": "db.example.net", "database.existingSecret": "db-login" };
    await project.configure(database);
    const failure = await captureFailure(() => project.stack.up());
    await project.stack.removeConfig("database");
    expect(failure).to.contain("database.existingSecret: Secret db-login doesn't exist in this");
    expect(await kubectl(["get", "statefulset", "-n", name, "-o", "name"])).to.equal("");
  });

  it("monitors a host that has run the `enrolCommand` output", async () => {
    await project.stack.up();
    await host.runAsRoot(await readOutput("enrolCommand"));
    await project.configure({
      "hypervisors[0].name": "kvm0",
      "hypervisors[0].address": host.address,
      "hypervisors[0].sshHostKey": host.readHostKey(),
    });
    const { outputs } = await project.stack.up();
    const states = outputs["hypervisorStates"]?.value as HypervisorState[];
    expect(states.map(({ name: kvm, state }) => [kvm, state])).to.deep.equal([["kvm0", "on"]]);
    await project.stack.up({ expectNoChanges: true });
  });

  it("rotates the SSH key in two steps, and the oneadmin password", async () => {
    const previous = await readOutput("sshPublicKey");
    await rotate({ "sshKeyGenerations[0]": "1", "sshKeyGenerations[1]": "2" });
    expect(await readOutput("sshPublicKey")).to.equal(previous);
    const password = await readOutput("oneadminPassword");
    await rotate({ "sshKeyGenerations[0]": "2", oneadminPasswordGeneration: "2" });
    const next = await readOutput("sshPublicKey");
    expect(next).not.to.equal(previous);
    const printKey = "ssh-keygen -y -f ~/.ssh/id_rsa";
    expect(await execAsOneadmin(name, printKey)).to.contain(next.trim().split(" ")[1]);
    expect((await host.run("cat .ssh/authorized_keys")).stdout).not.to.contain(previous);
    expect(await readOutput("oneadminPassword")).not.to.equal(password);
    expect(await execAsOneadmin(name, "oneuser show 0")).to.contain("oneadmin");
  });

  it("fails fast on a rejected setting, and starts once the setting is removed", async () => {
    await project.configure({
      "settings[0].file": "/etc/one/nothing.conf",
      "settings[0].path": "NOTHING",
      "settings[0].value": "nothing",
    });
    const start = performance.now();
    const failure = await captureFailure(() => project.stack.up());
    await project.stack.removeConfig("settings");
    // Pulumi's default timeout is ten minutes.
    expect(performance.now() - start).to.be.lessThan(300_000);
    expect(failure).to.contain("preflight: settings[0] (/etc/one/nothing.conf set NOTHING)");
    await project.stack.up();
  });

  it("restores the same front-end from its backup after the stack and the data are lost", async () => {
    await execAsOneadmin(name, "oneuser create kept Kept-1");
    const namespaceFlags = ["-n", name];
    await runJob(name, `${name}-backup`);
    const { outputs } = await project.stack.up();
    expect(outputs["lastBackup"]?.value).to.have.property("snapshot");
    const identity = identityOutputs.map((key) => getStringOutput(outputs, key));
    const password = getStringOutput(outputs, "backupPassword");

    await project.stack.destroy();
    await kubectl(["delete", "pvc", ...namespaceFlags, `data-${name}-0`]);
    // A generation above 1 would replace the restored password.
    await project.stack.removeConfig("keyRotation.oneadminPasswordGeneration", true);
    await project.configure({ "restore.repository.volume.existingClaim": `${name}-backup` });
    await project.configureSecret("restore.password", password);
    const restored = (await project.stack.up()).outputs;
    expect(identityOutputs.map((key) => getStringOutput(restored, key))).to.deep.equal(identity);
    expect(await execAsOneadmin(name, "oneuser show kept")).to.contain("kept");
    expect((await project.stack.preview()).stdout).to.contain("Its pod restores the data once");
    await project.stack.up({ expectNoChanges: true });
  });
});
