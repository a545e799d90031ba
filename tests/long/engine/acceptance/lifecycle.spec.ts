import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";
import { callAsOneadmin } from "../../../image/support/xmlRpc";
import { waitForLeaderPod } from "../../../support/cluster/replicaSettings";
import { selectProviderSdks } from "../../../support/engine/plugins";
import { listAttempts, listEscapes, watchAgents } from "../../../support/hosts/grants";
import { compileCommit, previousRelease } from "../../../support/image/release";
import { kubectl, readJsonPath } from "../../../support/kubernetes/kubectl";
import { Cleanup } from "../../../support/mocha/cleanup";
import { skipAfterFailure } from "../../../support/mocha/skip";
import { eventually } from "../../../support/util/eventually";
import { readManualCommands } from "../../../support/util/manualCommands";
import { createTempDir } from "../../../support/util/tempDir";
import { requireRealHosts } from "../../cluster/faults/realCloud";
import { readField } from "../operations/busyCloud";
import { ReadmeCloud, readmeAddress } from "./cloud";
import { Tenant } from "./tenant";

const pathWarning = /\d+ of \d+ hosts|network paths/;

// The tests share one cloud and run in order.
describe("The life of a cloud with a busy tenant", function () {
  this.timeout(1_800_000);
  skipAfterFailure(this);
  const remains = new Cleanup();
  const tenant = new Tenant(() => cloud.access);
  let cloud: ReadmeCloud;
  let request: (port: number) => Promise<string>;
  let qemu: string;

  const readQemuPid = () => cloud.hosts[0].runAsRoot("pgrep -f '[g]uest=one-0,'");
  const readPodUid = () => readJsonPath("{.metadata.uid}", "pod", "-n", "one", "one-0");
  const readContainerIds = async () =>
    (await readJsonPath("{..containerID}", "pod", "-n", "one", "one-0")).split(" ").sort().join();
  const reachesOneGate = async (port: number) => (await request(port)).includes('"ID":"0"');

  /** Adds a `tproxy` entry that forwards the guests' port 8080 to OneGate. */
  function forwardToOneGate(remoteAddr: string): void {
    const entry = { servicePort: 8080, remoteAddr, remotePort: 5030 };
    cloud.set({ tproxy: { enabled: true, entries: [entry] } });
  }

  /** Asserts that the tenant gets on, and that the first VM has never restarted and reaches OneGate. */
  async function expectWorkingCloud(): Promise<void> {
    await tenant.advance();
    expect(await readQemuPid(), "the first VM's process").to.equal(qemu);
    expect(await cloud.guests.read(0, "LCM_STATE"), "RUNNING").to.equal("3");
    await eventually("the guest reaches OneGate", () => reachesOneGate(5030), 120, 1000);
  }

  /** Updates the cloud, and asserts that none of the tenant's operations fails. */
  async function expectHarmlessUpdate(): Promise<void> {
    tenant.errors.clear();
    const output = await cloud.up();
    expect(output).not.to.match(pathWarning).and.not.to.contain("without a complete drain");
    await expectWorkingCloud();
    expect([...tenant.errors]).to.deep.equal([]);
  }

  before(async function () {
    await requireRealHosts(this);
    cloud = await ReadmeCloud.create(remains, await compileCommit(previousRelease));
  });

  after(() => {
    tenant.abort();
    return remains.run();
  });

  it("begins with the previous release, which builds the image and provisions two hosts", async () => {
    await cloud.up();
    const [host] = cloud.hosts;
    await cloud.guests.prepare(host);
    request = await cloud.guests.attachClient(host, await cloud.guests.start(host));
    qemu = await readQemuPid();
    await cloud.run(`oneuser create tenant ${Tenant.password}
      onetemplate create <<<'NAME=guest CPU=0.05 MEMORY=32 DISK=[IMAGE_ID=0] NIC=[NETWORK_ID=0]'
      oneacl create '@1 TEMPLATE+IMAGE+NET/* USE' && oneacl create '@1 VM/@1 ADMIN'`);
    tenant.start();
    await expectWorkingCloud();
  });

  it("updates to this release, once a backup volume that can't grow has a `size`", async () => {
    const uid = await readPodUid();
    await cloud.project.install();
    const { output } = await cloud.project.run(["pulumi", "up", "--yes", "--skip-preview"]);
    expect(output).to.contain('Set `backup.repository.volume.size` to "20Gi"');
    expect(await readPodUid()).to.equal(uid);
    cloud.set(`backup: {
      password: config.getSecret("backup.password"),
      repository: { volume: { size: "20Gi" } },
    }`);
    await cloud.up();
    const names = cloud.hosts.map(({ host }) => host.name);
    for (const { host } of cloud.hosts) {
      watchAgents(host, ["one.example.net", "cloud.example.net", ...names]);
    }
    await expectWorkingCloud();
    const print = readManualCommands("hosts/add-hosts.md", "Add a host without root SSH access");
    await cloud.hosts[1].runAsRoot(await cloud.type(print));
  });

  it("uses the SDK version of each provider", async () => {
    const { deployment } = JSON.parse(await cloud.type("pulumi stack export")) as {
      deployment: { resources: { type: string; inputs?: { version?: string } }[] };
    };
    const used = deployment.resources
      .filter(({ type }) => type.startsWith("pulumi:providers:"))
      .map(({ type, inputs }) => [type.replace("pulumi:providers:", "@pulumi/"), inputs?.version]);
    expect(used).to.have.deep.members(Object.entries(await selectProviderSdks()));
  });

  it("type-checks the program and previews no changes in a second checkout", async () => {
    await cloud.project.commit();
    const checkout = createTempDir();
    await cloud.type(`umask 002
      git clone . '${checkout}'
      cd '${checkout}'
      npm ci
      unset PULUMI_NODEJS_TRANSPILE_ONLY
      pulumi preview --stack test --diff --expect-no-changes`);
  });

  it("adds a `tproxy` entry without a restart or a failed call", async () => {
    const containers = await readContainerIds();
    tenant.errors.clear();
    tenant.failedCalls.clear();
    forwardToOneGate("one.example.net");
    expect(await cloud.up()).not.to.match(pathWarning);
    await eventually("the guest reaches the new entry", () => reachesOneGate(8080), 15);
    expect(await readContainerIds())
      .to.contain("://")
      .and.to.equal(containers);
    expect([...tenant.failedCalls, ...tenant.errors]).to.deep.equal([]);
  });

  it("rejects a wrong setting before the pod stops", async () => {
    const uid = await readPodUid();
    cloud.set({
      settings: [
        { file: "/etc/one/oned.conf", path: "AUTH_MAD/EXECUTABLE", value: "one_auth_mod" },
      ],
    });
    const { code, output } = await cloud.project.run(["pulumi", "up", "--yes", "--skip-preview"]);
    expect(code, output).not.to.equal(0);
    expect(output).to.contain("settings[0]");
    expect(await readPodUid()).to.equal(uid);
    cloud.set({ settings: [] });
  });

  it("rejects a wrong `monitorAddress`", async () => {
    const { address } = cloud.hosts[1].host;
    cloud.set({ monitorAddress: address });
    expect(await cloud.up().catch(String)).to.contain(
      `monitorAddress: 2 of 2 hosts can't reach ${address}`,
    );
    cloud.set({ monitorAddress: readmeAddress });
  });

  it("drains and restarts for a new `hostname` at a new address", async () => {
    const uid = await readPodUid();
    await cloud.moveTo("cloud.example.net");
    forwardToOneGate("cloud.example.net");
    // This transfer needs the old address until well after the update has begun to move the Service.
    const release = await cloud.holdTransfer("one.example.net");
    const isPaused = async () =>
      (await cloud.run("find /run/one -maxdepth 1 -name placement-paused")) !== "";
    await Promise.all([
      expectHarmlessUpdate(),
      eventually("VM placement is paused", isPaused, 300, 2000)
        .then(() => sleep(15_000))
        .finally(release),
    ]);
    expect(await readPodUid()).not.to.equal(uid);
    expect(await request(8080)).to.contain('"ID":"0"');
  });

  it("grows to three replicas, and has no drift", async () => {
    cloud.set({ replicas: 3 });
    await expectHarmlessUpdate();
    const status = await cloud.type("npx opennebula-kubernetes status --json");
    expect(JSON.parse(status)).to.deep.include({ differences: [] });
  });

  it("loses the leader", async () => {
    const leader = await waitForLeaderPod(cloud);
    await cloud.run("(sleep 0.3; pkill -KILL -x oned) &>/dev/null &");
    await waitForLeaderPod(cloud, leader);
    await expectWorkingCloud();
  });

  it("restores a backup with every VM that the tenant was given, and survives a restart", async () => {
    await tenant.stop();
    const report = await cloud.type(
      readManualCommands("backup/front-end.md", "Run an on-demand backup"),
    );
    const [, snapshot = ""] = /backup (\w+) from/.exec(report) ?? [];
    await kubectl(
      ["-n", "one", "wait", "--for=condition=Complete", "--timeout=300s", "job/images-now"],
      { seconds: 310 },
    );
    await cloud.run("onetemplate delete guest && oneuser delete tenant");
    await cloud.type(readManualCommands("backup/front-end.md", "Restore a backup"));
    cloud.set({ restore: { snapshot, force: true } });
    await cloud.up();
    await cloud.deleteLeaderPod();
    for (const vm of tenant.vms) {
      expect(readField(await callAsOneadmin(cloud.access, "vm.info", vm), "UNAME")).to.equal(
        "tenant",
      );
    }
    tenant.start();
    await expectWorkingCloud();
    await tenant.stop();
    expect(new Set(tenant.vms).size, "distinct VM IDs").to.equal(tenant.vms.length);
    const findings = await cloud.type("npx opennebula-kubernetes check || true");
    const remedy = findings.match(/npx \S+ one oneacl [^`]+/g) ?? [];
    await cloud.type([...remedy, "npx opennebula-kubernetes check >&2"].join("\n"));
  });

  it("has given hosts a shell only on a migration's destination since the update", async () => {
    for (const host of cloud.hosts) {
      const attempts = await host.runAsRoot(listAttempts);
      expect(attempts).to.match(/^host:\S+ \S+ shell$/m);
      expect(listEscapes(attempts)).to.deep.equal([]);
    }
  });
});
