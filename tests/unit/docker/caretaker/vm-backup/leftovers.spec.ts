import { expect } from "chai";
import { s3BackupSettings, VmBackupHarness } from "../../../../support/backups/vmBackupHarness";
import { useTools } from "../../../../support/mocha/tools";

describe("Leftovers of earlier VM backups", () => {
  useTools("gem:webrick");
  const role = new VmBackupHarness();

  it("block a VM's backup until its disks are merged", async () => {
    role.cloud.addVm("1", "web");
    role.cloud.addVm("2", "db");
    const directory = {
      place: "0/1",
      inode: 1,
      born: 1,
      bytes: 1,
      disks: [],
      kept: [],
      overlays: [0],
    };
    // The last property is the host's response to the merge request.
    role.host = { ...role.host, folders: [directory], "0/1": "AppArmor forbids it" };
    const { code, stdout, stderr } = await role.runTask("run 1");
    expect(code).to.equal(1);
    expect(stdout + stderr)
      .to.contain("web (1)")
      .and.contain("kvm1 can't merge its overlays");
    expect(role.cloud.jobs.get("100")?.template).to.include({ RELEASED_VMS: "2" });
  });

  it("are removed from Ceph before a failed backup is retried", async () => {
    role.cloud.addVm("1", "web");
    role.cloud.failVm("1");
    const disk = { TYPE: "RBD", SOURCE: "one/one-7", CLONE: "YES", DISK_ID: "0" };
    const credentials = { CEPH_USER: "libvirt", CEPH_CONF: "" };
    const xml = Object.entries({ ...disk, ...credentials }).map(
      ([name, text]) => `<${name}>${text}</${name}>`,
    );
    Object.assign(role.cloud.vms.get("1")?.template ?? {}, { DISK: xml.join("") });
    const ssh = "[[ $* != *rbd* ]] || cat >/tmp/removed";
    const { stdout } = await role.runTask("run 1 || cat /tmp/removed", s3BackupSettings, { ssh });
    expect(stdout).to.match(/^--id libvirt snap rm one\/one-7-1-0@one_backup$/m);
  });
});
