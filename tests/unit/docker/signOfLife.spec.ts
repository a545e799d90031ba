import { expect } from "chai";
import { s3, VmBackupRole } from "../../support/vmBackupRole";

/** Runs on this machine what the trial runs on the hypervisor. */
const ssh = 'while [[ $1 != bash ]]; do shift; done; exec "$@"';
/** The same on a hypervisor without ping. */
const withoutPing = `command() { [[ $* != *ping* ]] && builtin command "$@"; }; export -f command; ${ssh}`;
const silent = { ssh, virsh: "exit 1", ping: "exit 1", ip: "exit 0" };
const neighbours =
  "echo fe80::1 lladdr 02:00:c0:00:02:0A REACHABLE; echo fe80::2 lladdr 02:00:00:00:00:01";

describe("A restored machine on trial", () => {
  const role = new VmBackupRole();
  beforeEach(() => {
    role.cloud.run("1", "web");
    role.cloud.addBackup("1", 1_700_000_000);
  });

  for (const [title, commands, said] of [
    ["answers by its guest agent", { virsh: "exit 0" }, "it answers: its guest agent"],
    ["answers to a ping", { ping: "exit 0", ip: neighbours }, "it answers: a ping at fe80::1\n"],
    ["doesn't answer", {}, "the restored machine runs, and hasn't answered within 30 s"],
    [
      "can't be asked where its host lacks the command ping",
      { ssh: withoutPing },
      "kvm1 lacks the command ping, which the trial needs: install iputils-ping there",
    ],
    ["needs no ping where its guest agent answers", { ssh: withoutPing, virsh: "" }, "guest agent"],
  ] as const) {
    it(title, async () => {
      const { stdout } = await role.task("trial 30", s3, { ...silent, ...commands });
      expect(stdout).to.contain(said);
      expect(role.living()).to.deep.equal(["1"]);
    });
  }

  it("is deleted where a user's machine has its name, and that one stays", async () => {
    role.cloud.run("2", "vm-backup-trial-1");
    const { stdout } = await role.task("trial 30", s3, { ...silent, virsh: "exit 0" });
    expect(stdout).to.contain("it answers: its guest agent");
    expect(role.cloud.machines.get("77")?.fields["NAME"]).to.equal("vm-backup-trial-1-2");
    expect(role.living()).to.deep.equal(["1", "2"]);
  });
});
