import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { execAsOneadmin } from "../../support/cluster/connectivity";
import { EngineProject, buildEngineEnv } from "../../support/engine/engineProject";
import { getTestImage } from "../../support/image/testImage";
import {
  kubectl,
  createStorageClasses,
  deleteNamespace,
  readJsonPath,
  runJob,
} from "../../support/kubernetes/kubectl";
import { readManualCommands, translateForClone } from "../../support/util/manualCommands";
import { runCommand, type CommandResult } from "../../support/util/runCommand";

// These are the names in the manual, so that its commands run verbatim.
const [stack, name] = ["hypervisors", "one"];
const password = "Known-to-the-test-1";
const retainingClass = "lost-state-keeps";

describe("disaster recovery with the commands from the manual", function () {
  this.timeout(1_200_000);
  let project: EngineProject;
  /** Holds the new passphrase after the first passphrase is lost. */
  const passphraseEnv: NodeJS.ProcessEnv = {};

  before(async () => {
    await createStorageClasses([retainingClass], { reclaimPolicy: "Retain" });
    project = await EngineProject.create(stack);
    const { reference, version, isStub } = await getTestImage();
    await project.configure({
      name,
      version,
      "image.reference": reference,
      "storage.size": "2Gi",
      "storage.storageClass": retainingClass,
      "backup.schedule": "0 0 1 1 *",
      "backup.repository.volume.size": "1Gi",
      ...(isStub ? {} : { "vmBackup.schedule": "0 0 1 1 *" }),
      "hypervisors[0].name": "kvm1",
      "enrolment.onFailure": "warn",
      "enrolment.timeoutSeconds": "10",
    });
    await project.configureSecret("credentials.oneadminPassword", password);
    await project.stack.up();
    await execAsOneadmin(name, "oneuser create kept Kept-1");
  });

  after(async () => {
    project.stack.workspace.envVars = {
      ...buildEngineEnv(project.directory),
      ...getPassphraseEnv(),
    };
    await project.remove(name);
    // Deleting a volume waits for its PVC.
    await deleteNamespace(name);
    const jsonPath = `{.items[?(@.spec.storageClassName=="${retainingClass}")].metadata.name}`;
    const volumes = (await readJsonPath(jsonPath, "pv"))
      .split(" ")
      .filter((volume) => volume !== "");
    if (volumes.length > 0) await kubectl(["delete", "pv", ...volumes]);
    await kubectl(["delete", "storageclass", retainingClass]);
  });

  /** Returns the passphrase variable if the passphrase has changed. */
  function getPassphraseEnv(): Record<string, string> {
    const { PULUMI_CONFIG_PASSPHRASE: passphrase } = passphraseEnv;
    return passphrase === undefined ? {} : { PULUMI_CONFIG_PASSPHRASE: passphrase };
  }

  function run(line: string, input = ""): Promise<CommandResult> {
    const env = { ...process.env, ...buildEngineEnv(project.directory), ...passphraseEnv };
    // npx can't install this copy of the project.
    const npx = 'npx() { shift; node bin/cli/main.js "$@"; }';
    const options = { cwd: project.directory, env, seconds: 900, input };
    return runCommand("bash", ["-ec", `${npx}\n${line}`], options);
  }

  /** Runs commands from the manual on this stack, with `--yes` for prompts. Expects success and returns the output. */
  async function runAsUser(commands: string, input?: string): Promise<string> {
    const withStack = translateForClone(commands).replaceAll("NAME", stack);
    const line = withStack.replaceAll(/(opennebula-kubernetes up .*)/g, "$1 --yes");
    const { code, stdout, stderr } = await run(line, input);
    expect(code, `${stdout}\n${stderr}`).to.equal(0);
    return stdout + stderr;
  }

  /** Reads what must survive an adoption: the pod's UID, the Secrets' values and the names of all objects. */
  async function readIdentity(): Promise<string[]> {
    const selector = ["-n", name, "-l", `app.kubernetes.io/instance=${name}`];
    const kinds = "job,cronjob,cm,secret,svc,sa,role,rolebinding,pvc";
    const parts = await Promise.all([
      readJsonPath("{.metadata.uid}", "pod", `${name}-0`, "-n", name),
      readJsonPath("{.items[*].data.*}", "secret", ...selector),
      kubectl(["get", kinds, ...selector, "-o", "name"]),
    ]);
    return parts.join(" ").trim().split(/\s+/);
  }

  async function createBackup(): Promise<void> {
    await runJob(name, `${name}-backup`);
    await kubectl(["delete", "job", "-n", name, "now"]);
  }

  it("adopts the running front-end unchanged each time the Pulumi state is lost", async () => {
    await createBackup();
    const before = await readIdentity();
    for (const command of [
      readManualCommands("operations/pulumi-state.md", "Recover a lost Pulumi state"),
      readManualCommands("operations/runbook.md", "The Pulumi state is lost"),
    ]) {
      rmSync(join(project.directory, ".pulumi"), { recursive: true });
      const output = await runAsUser(command);
      expect(output).to.contain("this front-end is running: one in namespace one");
      // Updates are allowed: the component's state entry lacks the encrypted inputs, which only an update can read.
      // The VM backup password is regenerated, because nothing uses it while front-end backups are enabled.
      expect(output).not.to.match(
        /^ {2}(created|replaced|deleted) (?!\S+ one-vm-backup-passwords?$)/m,
      );
      expect(await readIdentity()).to.include.members(before);
    }
    await createBackup();
  });

  it("keeps the current keys if an outdated state is restored", async () => {
    const up = `npx opennebula-kubernetes up --stack ${stack}`;
    const staleState = readFileSync(project.stateFile);
    await project.configureSecret("credentials.oneadminPassword", `${password}-2`);
    await runAsUser(up);
    writeFileSync(project.stateFile, staleState);
    await project.configureSecret("credentials.oneadminPassword", password);
    expect(await runAsUser(up)).to.contain("is older than its front-end");
    expect(await execAsOneadmin(name, "oneuser show kept")).to.contain("kept");
  });

  it("adopts the front-end after the passphrase is lost, and prompts for the secrets", async () => {
    const before = await readIdentity();
    for (const command of [
      readManualCommands("operations/pulumi-state.md", "Recover a lost Pulumi state, 2"),
      readManualCommands("operations/runbook.md", "The Pulumi passphrase is lost"),
    ]) {
      passphraseEnv["PULUMI_CONFIG_PASSPHRASE"] =
        `${passphraseEnv["PULUMI_CONFIG_PASSPHRASE"] ?? ""}another one`;
      const output = await runAsUser(command, password);
      expect(output).to.contain(
        "credentials.oneadminPassword was encrypted with the lost passphrase",
      );
      expect(await readIdentity()).to.include.members(before);
    }
    const showPassword = readManualCommands(
      "operations/runbook.md",
      "The oneadmin password is unknown",
    );
    expect(await runAsUser(showPassword)).to.contain(password);
  });

  it("keeps `status`, `one`, `backup` and the password available after a failed `up`", async () => {
    const { configText } = project;
    const missing = configText.replace(/(reference: \S+@sha256:)\w{4}/, "$10000");
    expect(missing).not.to.equal(configText);
    project.configText = missing;
    expect((await run(`npx opennebula-kubernetes up --stack ${stack} --yes`)).code).not.to.equal(0);
    project.configText = configText;
    const showPassword = readManualCommands(
      "operations/runbook.md",
      "The oneadmin password is unknown",
    );
    expect(await runAsUser(showPassword)).to.contain(password);
    expect(
      await runAsUser(readManualCommands("operations/runbook.md", "Incident runbook")),
    ).to.contain("one-0 ready");
    expect(await runAsUser("npx opennebula-kubernetes one oneuser show kept")).to.contain("kept");
    expect(await runAsUser("npx opennebula-kubernetes backup")).to.match(/one: backup \w{8} from/);
  });

  it("recovers with its volume after the namespace was deleted", async () => {
    await deleteNamespace(name);
    const rejected = await run(`npx opennebula-kubernetes up --stack ${stack} --yes`);
    expect(rejected.stderr).to.match(
      /Namespace one is gone.* Its volume still exists\. .*\n {2}kubectl patch pv pvc-/,
    );
    await runAsUser(
      readManualCommands("backup/disaster-recovery.md", "Recover from a deleted namespace"),
    );
    expect(await execAsOneadmin(name, "oneuser show kept")).to.contain("kept");
  });
});
