import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { outputOf, runCommand, type CommandResult } from "../../support/command";
import { kubectl, makeClasses, read, runJob } from "../../support/kubectl";
import { commandsOf } from "../../support/manual";
import { EngineProject, engineEnvironment } from "../../support/project";
import { oneadmin } from "../../support/reachability";
import { testImage } from "../../support/testImage";

// The manual's own names: its commands run here as they stand there.
const [stack, name] = ["hypervisors", "one"];
const password = "Known-to-the-test-1";
const keeping = "lost-state-keeps";

describe("a front-end on a bad day, with the manual alone", function () {
  this.timeout(1_200_000);
  let project: EngineProject;
  /** The new passphrase, once the first one is lost. */
  const login: NodeJS.ProcessEnv = {};

  before(async () => {
    await makeClasses([keeping], { reclaimPolicy: "Retain" });
    project = await EngineProject.create(stack);
    const { reference, version, standin } = await testImage();
    await project.configure({
      name,
      version,
      "image.reference": reference,
      "storage.size": "2Gi",
      "storage.storageClass": keeping,
      "backup.schedule": "0 0 1 1 *",
      "backup.repository.volume.size": "1Gi",
      ...(standin ? {} : { "vmBackup.schedule": "0 0 1 1 *" }),
      "hypervisors[0].name": "kvm1",
      "enrolment.onFailure": "warn",
      "enrolment.timeoutSeconds": "10",
    });
    await project.configureSecret("credentials.oneadminPassword", password);
    await project.stack.up();
    await oneadmin(name, "oneuser create kept Kept-1");
  });

  after(async () => {
    project.stack.workspace.envVars = { ...engineEnvironment(project.folder), ...known() };
    await project.end(name);
    const kept = `{.items[?(@.spec.storageClassName=="${keeping}")].metadata.name}`;
    const volumes = (await read(kept, "pv")).split(" ").filter((one) => one !== "");
    if (volumes.length > 0) await kubectl(["delete", "pv", ...volumes]);
    await kubectl(["delete", "storageclass", keeping]);
  });

  /** The passphrase, once it is another one. */
  function known(): Record<string, string> {
    const { PULUMI_CONFIG_PASSPHRASE: word } = login;
    return word === undefined ? {} : { PULUMI_CONFIG_PASSPHRASE: word };
  }

  function run(line: string, input = ""): Promise<CommandResult> {
    const env = { ...process.env, ...engineEnvironment(project.folder), ...login };
    // The project is a copy that npx can't install.
    const npx = 'npx() { shift; node bin/cli/main.js "$@"; }';
    const place = { cwd: project.folder, env, seconds: 900, input };
    return runCommand("bash", ["-ec", `${npx}\n${line}`], place);
  }

  /** Types commands of the manual, with one's own stack; what asks in a terminal gets its yes. */
  async function type(commands: string, input?: string): Promise<string> {
    const own = commands.replaceAll("NAME", stack);
    const line = own.replaceAll(/(opennebula-kubernetes up .*)/g, "$1 --yes");
    const { code, stdout, stderr } = await run(line, input);
    expect(code, `${stdout}\n${stderr}`).to.equal(0);
    return stdout + stderr;
  }

  /** What users, hypervisors and backups know a front-end by. */
  function identity(): Promise<string[]> {
    const own = ["-n", name, "-l", `app.kubernetes.io/instance=${name}`];
    const kinds = "job,cronjob,cm,secret,svc,sa,role,rolebinding,pvc";
    return Promise.all([
      read("{.metadata.uid}", "pod", `${name}-0`, "-n", name),
      read("{.items[*].data}", "secret", ...own),
      kubectl(["get", kinds, ...own, "-o", "name"]),
    ]);
  }

  async function makeBackup(): Promise<void> {
    await runJob(name, `${name}-backup`);
    await kubectl(["delete", "job", "-n", name, "now"]);
  }

  it("is taken over as it is where Pulumi's state is lost, twice", async () => {
    await makeBackup();
    const before = await identity();
    for (const command of [
      commandsOf("operations/pulumi-state.md", "Recover a lost Pulumi state"),
      commandsOf("operations/runbook.md", "The Pulumi state is lost"),
    ]) {
      rmSync(join(project.folder, ".pulumi"), { recursive: true });
      const said = await type(command);
      expect(said).to.contain("this front-end runs: one in namespace one");
      // The component's own record lacks the encrypted settings, which only an update can read.
      expect(said).not.to.match(/^ {2}(created|replaced|deleted) /m);
      expect(await identity()).to.deep.equal(before);
    }
    await makeBackup();
  });

  it("keeps its present keys where the state of yesterday comes back", async () => {
    const up = `npx opennebula-kubernetes up --stack ${stack}`;
    const yesterday = readFileSync(project.stateFile);
    await project.configureSecret("credentials.oneadminPassword", `${password}-2`);
    await type(up);
    writeFileSync(project.stateFile, yesterday);
    await project.configureSecret("credentials.oneadminPassword", password);
    expect(await type(up)).to.contain("is older than its front-end");
    expect(await oneadmin(name, "oneuser show kept")).to.contain("kept");
  });

  it("is taken over where the state's passphrase is lost, with the secrets typed again", async () => {
    const before = await identity();
    for (const command of [
      commandsOf("operations/pulumi-state.md", "Recover a lost Pulumi state, 2"),
      commandsOf("operations/runbook.md", "The Pulumi passphrase is lost"),
    ]) {
      login["PULUMI_CONFIG_PASSPHRASE"] = `${login["PULUMI_CONFIG_PASSPHRASE"] ?? ""}another one`;
      const said = await type(command, password);
      expect(said).to.contain(
        "credentials.oneadminPassword was encrypted with the lost passphrase",
      );
      expect(await identity()).to.deep.equal(before);
    }
    const known = commandsOf("operations/runbook.md", "The oneadmin password is unknown");
    expect(await type(known)).to.contain(password);
  });

  it("says what it is, and lets people in, after an `up` that failed", async () => {
    const { declared } = project;
    const missing = declared.replace(/(reference: \S+@sha256:)\w{4}/, "$10000");
    expect(missing).not.to.equal(declared);
    project.declared = missing;
    expect((await run(`npx opennebula-kubernetes up --stack ${stack} --yes`)).code).not.to.equal(0);
    project.declared = declared;
    const known = commandsOf("operations/runbook.md", "The oneadmin password is unknown");
    expect(await type(known)).to.contain(password);
    expect(await type(commandsOf("operations/runbook.md", "Incident runbook"))).to.contain(
      "one-0 ready",
    );
    expect(await type("npx opennebula-kubernetes one oneuser show kept")).to.contain("kept");
    expect(await type("npx opennebula-kubernetes backup")).to.match(/one: backup \w{8} of/);
  });

  it("comes back with its volume after somebody deleted the namespace", async () => {
    await outputOf("kubectl", ["delete", "namespace", name], { seconds: 300 });
    const refusal = await run(`npx opennebula-kubernetes up --stack ${stack} --yes`);
    expect(refusal.stderr).to.match(
      /namespace one is gone.* Its volume is still there: .* kubectl patch pv pvc-/,
    );
    await type(commandsOf("backup/disaster-recovery.md", "Recover from a deleted namespace"));
    expect(await oneadmin(name, "oneuser show kept")).to.contain("kept");
  });
});
