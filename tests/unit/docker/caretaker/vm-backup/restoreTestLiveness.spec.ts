import { expect } from "chai";
import { s3BackupSettings, VmBackupHarness } from "../../../../support/backups/vmBackupHarness";
import { useTools } from "../../../../support/mocha/tools";

/** An ssh stub that runs the restore test's host commands locally. */
const ssh = 'while [[ $1 != bash ]]; do shift; done; exec "$@"';
/** An ssh stub for a host without ping. */
const withoutPing = `command() { [[ $* != *ping* ]] && builtin command "$@"; }; export -f command; ${ssh}`;
const unresponsive = { ssh, virsh: "exit 1", ping: "exit 1", ip: "exit 0" };
const neighbors =
  "echo fe80::1 lladdr 02:00:c0:00:02:0A REACHABLE; echo fe80::2 lladdr 02:00:00:00:00:01";

describe("The VM of a restore test", () => {
  useTools("gem:webrick", "qemu-img");
  const role = new VmBackupHarness();
  beforeEach(() => {
    role.cloud.addVm("1", "web");
    role.cloud.addBackup("1", 1_700_000_000);
  });

  for (const [title, commands, expected] of [
    ["passes if its guest agent responds", { virsh: "exit 0" }, "the VM responds: its guest agent"],
    [
      "passes if it responds to a ping",
      { ping: "exit 0", ip: neighbors },
      "the VM responds: a ping at fe80::1\n",
    ],
    [
      "fails if it doesn't respond",
      {},
      "the restored VM is running, but didn't respond within 30 s",
    ],
    [
      "can't be checked if its host has no ping command",
      { ssh: withoutPing },
      "kvm1 doesn't have ping, which the restore test needs: install iputils-ping on the host",
    ],
    [
      "needs no ping command if its guest agent responds",
      { ssh: withoutPing, virsh: "" },
      "guest agent",
    ],
  ] as const) {
    it(title, async () => {
      const { stdout } = await role.runTask("trial 30", s3BackupSettings, {
        ...unresponsive,
        ...commands,
      });
      expect(stdout).to.contain(expected);
      expect(role.listLiveVmIds()).to.deep.equal(["1"]);
    });
  }

  it("is deleted, while a user's VM with the same name is kept", async () => {
    role.cloud.addVm("2", "vm-backup-trial-1");
    const { stdout } = await role.runTask("trial 30", s3BackupSettings, {
      ...unresponsive,
      virsh: "exit 0",
    });
    expect(stdout).to.contain("the VM responds: its guest agent");
    expect(role.cloud.vms.get("77")?.fields["NAME"]).to.equal("vm-backup-trial-1-2");
    expect(role.listLiveVmIds()).to.deep.equal(["1", "2"]);
  });
});
