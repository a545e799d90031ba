import { expect } from "chai";
import { isObject, type JsonObject, getObjects, getString } from "../../../cli/lib/util/json";
import { parallelActions } from "../../support/cluster/replicaSettings";
import { kubectl, forceDeletePod, runJob } from "../../support/kubernetes/kubectl";
import { Cleanup } from "../../support/mocha/cleanup";
import { requireInitialized } from "../../support/mocha/requireInitialized";
import { eventually } from "../../support/util/eventually";
import type { KvmHost } from "./faults/kvmHost";
import { requireRealHosts, type RealCloud, startRealCloud, withBackups } from "./faults/realCloud";
import { WritingVms } from "./faults/writingVms";

const datastore = "/var/lib/one/datastores/0";
const vxlan = `NAME=between
VN_MAD=vxlan
PHYDEV=eth0
AUTOMATIC_VLAN_ID=YES
GUEST_MTU=1450
AR=[TYPE=ETHER,SIZE=4]`;
describe("`check` on real KVM hosts", function () {
  this.timeout(1_800_000);
  const remains = new Cleanup();
  let cloud: RealCloud;
  let vms: WritingVms;
  let first: KvmHost;
  let second: KvmHost;

  before(async function () {
    await requireRealHosts(this);
    cloud = await startRealCloud(remains, 2, { ...withBackups, settings: [parallelActions] });
    [first, second] = [requireInitialized(cloud.servers[0]), requireInitialized(cloud.servers[1])];
    vms = new WritingVms(cloud);
    await vms.createImage();
  });

  afterEach(() => vms.terminateAll());
  after(() => remains.run());

  /** Runs a script in the container that the CLI uses. */
  function runInPod(script: string): Promise<string> {
    const target = ["-n", cloud.frontEnd.namespace, cloud.frontEnd.pod, "-c", "sshd"];
    return kubectl(["exec", ...target, "--", "bash", "-c", script], { seconds: 900 });
  }

  /** Runs a task in the pod as the CLI does, and returns its JSON result. */
  async function runTask(...args: string[]): Promise<JsonObject> {
    const output = await runInPod(`entrypoint ${args.join(" ")}`);
    const result: unknown = JSON.parse(output.trim().split("\n").at(-1) ?? "");
    return isObject(result) ? result : {};
  }

  const listFindingIds = async (...args: string[]): Promise<string[]> =>
    getObjects(await runTask("check", ...args), "findings").map(
      (finding) => getString(finding, "id") ?? "",
    );

  async function repair(id: string): Promise<void> {
    const result = await runTask("check", "--repair", id);
    expect(result["repaired"], JSON.stringify(result)).to.deep.equal([id]);
  }

  async function isLocked(id: number): Promise<boolean> {
    return (await vms.run(`onevm show -x ${id}`)).includes("<LOCKED>1</LOCKED>");
  }

  /** Starts a live migration from the first host to the second, and returns while it is in progress. */
  async function startMigration(id: number): Promise<void> {
    await first.exec("virsh", "-c", "qemu:///system", "migrate-setspeed", `one-${id}`, "1");
    await vms.run(`onevm migrate --live ${id} ${second.host.name}`);
    const findIncoming = ["pgrep", "-f", `^/usr/bin/qemu.*guest=one-${id},.*-incoming`];
    const isArriving = (): Promise<boolean> =>
      second.exec(...findIncoming).then(Boolean, () => false);
    await eventually("the VM is migrating", isArriving, 60, 50);
  }

  /** Resumes a VM and asserts that its disk is intact. */
  async function expectResume(id: number, starts: number): Promise<void> {
    await vms.run(`onevm resume ${id}`);
    await vms.waitForState(id, "runn");
    const isOn = async (): Promise<boolean> => (await vms.readRecord(id)).starts === starts + 1;
    await eventually("the VM has booted from its previous disk", isOn, 60);
  }

  describe("with `--all`", () => {
    before(async () => {
      await vms.run(`onevnet create <<<'${vxlan}'`);
      const hasBackupJob = async (): Promise<boolean> =>
        (await vms.run("onebackupjob list --no-header -l NAME")) !== "";
      await eventually("there is a backup job", hasBackupJob, 300);
    });

    const listResources = (): Promise<string> =>
      vms.run("onevm list --no-header; oneimage list --no-header; onevnet list -l NAME");

    it("passes the smoke test after a killed run, and leaves nothing of either behind", async () => {
      const before = await listResources();
      await runInPod("(timeout -s KILL 20 entrypoint proof || true) &>/dev/null");
      expect(await listResources()).not.to.equal(before);
      const steps = getObjects(await runTask("proof"), "steps");
      const results = steps.flatMap((step) => getObjects(step, "results"));
      const failures = results.filter((result) => getString(result, "state") !== "proven");
      expect(failures, JSON.stringify(steps, undefined, 1)).to.deep.equal([]);
      expect(steps).to.have.length(7);
      expect(await listResources()).to.equal(before);
    });
  });

  it("reports the remains of a migration after a killed VM or a failed host", async () => {
    const id = await vms.start("moving", first);
    const { starts } = await vms.readRecord(id);
    await startMigration(id);
    await first.exec("pkill", "-KILL", "-f", `^/usr/bin/qemu.*guest=one-${id},`);
    await vms.waitForState(id, "runn");
    // The driver keeps the target's directory, because a VM that has left its source may be using it.
    expect(await listFindingIds()).to.deep.equal([`not-running-${id}`, "unused-disks"]);
    await repair(`not-running-${id}`);
    await repair("unused-disks");
    expect(await listFindingIds()).to.deep.equal([]);
    await vms.waitForState(id, "poff");
    await expectResume(id, starts);

    await startMigration(id);
    await first.powerOff();
    await vms.waitForState(id, "runn");
    await first.start();
    // The leftover on the other host looks newer than the real disk.
    expect(await listFindingIds("--lock"))
      .to.include("unused-disks")
      .and.not.to.include(`two-copies-${id}`);
    await repair("unused-disks");
    await vms.run(`onehost forceupdate ${first.host.name}`);
    await vms.waitForState(id, "poff", 300);
    await expectResume(id, starts + 1);
    expect(await listFindingIds("--lock")).to.deep.equal([]);
  });

  it("saves the only copy of a disk after a failed migration and a wrong recovery", async () => {
    const id = await vms.start("stranded", first);
    const { starts } = await vms.readRecord(id);
    await vms.run(`onevm poweroff --hard ${id}`);
    await vms.waitForState(id, "poff");
    await second.exec("install", "-d", "-o", "root", datastore);
    await vms.run(`onevm migrate ${id} ${second.host.name}`);
    await vms.waitForState(id, "fail");
    expect(await listFindingIds()).to.deep.equal([`disk-elsewhere-${id}`]);
    await vms.run(`onevm recover --success ${id}`);
    await vms.waitForState(id, "poff");
    expect(await listFindingIds()).to.deep.equal([`disk-elsewhere-${id}`]);

    // The periodic check follows soon, except during the first minutes of a front-end.
    await eventually("the VM is locked", () => isLocked(id), 480, 5000);
    const back = `onevm migrate ${id} ${first.host.name} 2>&1 || true`;
    expect(await vms.run(back)).to.contain("VM is locked");
    await second.exec("chown", "-R", "oneadmin:", datastore);
    await repair(`disk-elsewhere-${id}`);
    await vms.run(`onevm migrate ${id} ${first.host.name}`);
    await vms.waitForState(id, "poff");
    await expectResume(id, starts);
  });

  it("preserves what VMs write after an interrupted backup", async () => {
    const [one, two] = [await vms.start("one", first), await vms.start("two", first)];
    const before = [await vms.readRecord(one), await vms.readRecord(two)];
    await killBackup(one, two);

    // An operator recovers one VM by hand. The next backup would delete its active overlay.
    await vms.run(`onevm recover --failure ${one}`);
    await vms.waitForState(one, "runn");
    await first.exec("bash", "-c", "mv /usr/bin/qemu-img.real /usr/bin/qemu-img; pkill -x sleep");
    // The reconciler settles the other VM, now that its copy has ended.
    await vms.waitForState(two, "runn");
    expect(await listFindingIds("--lock")).to.include(`unmerged-overlay-${one}`);
    expect(await isLocked(one)).to.equal(true);
    await repair(`unmerged-overlay-${one}`);

    await runJob(cloud.frontEnd.namespace, "one-vm-backup");
    expect(await listFindingIds("--lock")).to.deep.equal([]);
    const after = [await vms.readRecord(one), await vms.readRecord(two)];
    expect(after.map(({ starts }) => starts)).to.deep.equal(before.map(({ starts }) => starts));
    for (const [index, { writes }] of after.entries()) {
      expect(writes).to.be.greaterThan(requireInitialized(before[index]).writes);
    }
  });

  /** Kills the front-end while the VMs are being backed up. */
  async function killBackup(...ids: number[]): Promise<void> {
    const { frontEnd } = cloud;
    const job = ["job", "-n", frontEnd.namespace, "first"];
    const slow = `#!/bin/bash\n[[ " $* " != *" convert "* ]] || sleep 600\nexec /usr/bin/qemu-img.real "$@"\n`;
    await first.exec(
      "bash",
      "-c",
      `cd /usr/bin && mv qemu-img qemu-img.real && printf %s '${slow}' >qemu-img && chmod 0755 qemu-img`,
    );
    await kubectl(["create", ...job, "--from=cronjob/one-vm-backup"]);
    for (const id of ids) {
      const overlay = ["test", "-s", `${datastore}/${id}/tmp/overlay_0.qcow2`];
      const hasOverlay = (): Promise<boolean> =>
        first.exec(...overlay).then(
          () => true,
          () => false,
        );
      await eventually(`VM ${id} writes to an overlay`, hasOverlay, 300);
    }
    const { uid } = (await frontEnd.getPod()).metadata;
    // Otherwise the preStop hook would wait for the backups.
    await frontEnd.run("pkill -KILL -f '[o]ne_vmm_exec'");
    await forceDeletePod(frontEnd.getContainerRef("oned"));
    await kubectl(["delete", ...job]);
    await frontEnd.waitForPod("there is a new pod", ({ metadata }) => metadata.uid !== uid);
    await frontEnd.waitUntilReady();
  }
});
