import { expect } from "chai";
import { isObject, type JsonObject, getObjects, getString } from "../../../cli/lib/util/json";
import { eventually } from "../../support/docker";
import { kubectl, losePod, runJob } from "../../support/kubectl";
import { made } from "../../support/made";
import { Remains } from "../../support/remains";
import { needRealHosts, type RealCloud, startRealCloud, withBackups } from "./faults/realCloud";
import type { Server } from "./faults/server";
import { Writers } from "./faults/writers";

const datastore = "/var/lib/one/datastores/0";

describe("`check` on real KVM hosts", function () {
  this.timeout(1_800_000);
  const remains = new Remains();
  let cloud: RealCloud;
  let vms: Writers;
  let first: Server;
  let second: Server;

  before(async function () {
    await needRealHosts(this);
    cloud = await startRealCloud(remains, 2, withBackups);
    [first, second] = [made(cloud.servers[0]), made(cloud.servers[1])];
    vms = new Writers(cloud);
    await vms.furnish();
  });

  afterEach(() => vms.end());
  after(() => remains.remove());

  /** Runs `check` in the pod as the CLI does, and returns its JSON result. */
  async function check(...args: string[]): Promise<JsonObject> {
    const target = ["-n", cloud.frontEnd.namespace, cloud.frontEnd.pod, "-c", "sshd"];
    const command = ["/usr/local/bin/entrypoint", "check", ...args];
    const output = await kubectl(["exec", ...target, "--", ...command], { seconds: 300 });
    const result: unknown = JSON.parse(output.trim().split("\n").at(-1) ?? "");
    return isObject(result) ? result : {};
  }

  const listFindingIds = async (...args: string[]): Promise<string[]> =>
    getObjects(await check(...args), "findings").map((finding) => getString(finding, "id") ?? "");

  async function repair(id: string): Promise<void> {
    const result = await check("--repair", id);
    expect(result["repaired"], JSON.stringify(result)).to.deep.equal([id]);
  }

  async function isLocked(id: number): Promise<boolean> {
    return (await vms.run(`onevm show -x ${id}`)).includes("<LOCKED>1</LOCKED>");
  }

  /** Starts a live migration from the first host to the second, and returns while it is in progress. */
  async function startMigration(id: number): Promise<void> {
    await first.inside("virsh", "-c", "qemu:///system", "migrate-setspeed", `one-${id}`, "1");
    await vms.run(`onevm migrate --live ${id} ${second.host.name}`);
    const findIncoming = ["pgrep", "-f", `^/usr/bin/qemu.*guest=one-${id},.*-incoming`];
    const isArriving = (): Promise<boolean> =>
      second.inside(...findIncoming).then(Boolean, () => false);
    await eventually("the VM is migrating", isArriving, 60, 50);
  }

  /** Resumes a VM and asserts that its disk is intact. */
  async function expectResume(id: number, starts: number): Promise<void> {
    await vms.run(`onevm resume ${id}`);
    await vms.becomes(id, "runn");
    const isOn = async (): Promise<boolean> => (await vms.written(id)).starts === starts + 1;
    await eventually("the VM has booted from its previous disk", isOn, 60);
  }

  it("reports the remains of a migration after a killed VM or a failed host", async () => {
    const id = await vms.start("moving", first);
    const { starts } = await vms.written(id);
    await startMigration(id);
    await first.inside("pkill", "-KILL", "-f", `^/usr/bin/qemu.*guest=one-${id},`);
    await vms.becomes(id, "runn");
    expect(await listFindingIds()).to.deep.equal([`not-running-${id}`]);
    await repair(`not-running-${id}`);
    await vms.becomes(id, "poff");
    await expectResume(id, starts);

    await startMigration(id);
    await first.powerOff();
    await vms.becomes(id, "runn");
    await first.start();
    // The leftover on the other host looks newer than the real disk.
    expect(await listFindingIds("--lock"))
      .to.include("unused-disks")
      .and.not.to.include(`two-copies-${id}`);
    await repair("unused-disks");
    await vms.run(`onehost forceupdate ${first.host.name}`);
    await vms.becomes(id, "poff", 300);
    await expectResume(id, starts + 1);
    expect(await listFindingIds("--lock")).to.deep.equal([]);
  });

  it("saves the only copy of a disk after a failed migration and a wrong recovery", async () => {
    const id = await vms.start("stranded", first);
    const { starts } = await vms.written(id);
    await vms.run(`onevm poweroff --hard ${id}`);
    await vms.becomes(id, "poff");
    await second.inside("install", "-d", "-o", "root", datastore);
    await vms.run(`onevm migrate ${id} ${second.host.name}`);
    await vms.becomes(id, "fail");
    expect(await listFindingIds()).to.deep.equal([`disk-elsewhere-${id}`]);
    await vms.run(`onevm recover --success ${id}`);
    await vms.becomes(id, "poff");
    expect(await listFindingIds()).to.deep.equal([`disk-elsewhere-${id}`]);

    // The periodic check follows soon, except during the first minutes of a front-end.
    await eventually("the VM is locked", () => isLocked(id), 480, 5000);
    const back = `onevm migrate ${id} ${first.host.name} 2>&1 || true`;
    expect(await vms.run(back)).to.contain("VM is locked");
    await second.inside("chown", "-R", "oneadmin:", datastore);
    await repair(`disk-elsewhere-${id}`);
    await vms.run(`onevm migrate ${id} ${first.host.name}`);
    await vms.becomes(id, "poff");
    await expectResume(id, starts);
  });

  it("preserves what VMs write after an interrupted backup", async () => {
    const [one, two] = [await vms.start("one", first), await vms.start("two", first)];
    const before = [await vms.written(one), await vms.written(two)];
    await killBackup(one, two);

    // An operator recovers one VM by hand. The next backup would delete its active overlay.
    await vms.run(`onevm recover --failure ${one}`);
    await vms.becomes(one, "runn");
    expect(await listFindingIds("--lock")).to.include(`unmerged-overlay-${one}`);
    expect(await isLocked(one)).to.equal(true);
    await repair(`unmerged-overlay-${one}`);

    await runJob(cloud.frontEnd.namespace, "one-vm-backup");
    expect(await listFindingIds("--lock")).to.deep.equal([]);
    const after = [await vms.written(one), await vms.written(two)];
    expect(after.map(({ starts }) => starts)).to.deep.equal(before.map(({ starts }) => starts));
    for (const [index, { writes }] of after.entries()) {
      expect(writes).to.be.greaterThan(made(before[index]).writes);
    }
  });

  /** Kills the front-end while the VMs are being backed up. */
  async function killBackup(...ids: number[]): Promise<void> {
    const { frontEnd } = cloud;
    const job = ["job", "-n", frontEnd.namespace, "first"];
    const slow = `#!/bin/bash\n[[ " $* " != *" convert "* ]] || sleep 600\nexec /usr/bin/qemu-img.real "$@"\n`;
    await first.inside(
      "bash",
      "-c",
      `cd /usr/bin && mv qemu-img qemu-img.real && printf %s '${slow}' >qemu-img && chmod 0755 qemu-img`,
    );
    await kubectl(["create", ...job, "--from=cronjob/one-vm-backup"]);
    for (const id of ids) {
      const overlay = ["test", "-s", `${datastore}/${id}/tmp/overlay_0.qcow2`];
      const hasOverlay = (): Promise<boolean> =>
        first.inside(...overlay).then(
          () => true,
          () => false,
        );
      await eventually(`VM ${id} writes to an overlay`, hasOverlay, 300);
    }
    const { uid } = (await frontEnd.currentPod()).metadata;
    await losePod(frontEnd.place("oned"));
    await kubectl(["delete", ...job]);
    await first.inside("bash", "-c", "mv /usr/bin/qemu-img.real /usr/bin/qemu-img; pkill -x sleep");
    await frontEnd.podIs("there is a new pod", ({ metadata }) => metadata.uid !== uid);
    await frontEnd.ready();
  }
});
