import { expect } from "chai";
import { useTools } from "../../support/mocha/tools";
import { readManualCommands } from "../../support/util/manualCommands";
import { runCommand } from "../../support/util/runCommand";
import { useTempDir } from "../../support/util/tempDir";

/** Returns a VM as OpenNebula 7.4.0 lists it. `userId` is the user who last stopped the VM, or -1 if no user did. */
function buildVm(id: number, state: number, userId: number, secondsAgo: number): object {
  const ended = String(Math.floor(Date.now() / 1000) - secondsAgo);
  const last = { SEQ: "0", UID: String(userId), RETIME: ended };
  return { ID: String(id), STATE: String(state), HISTORY_RECORDS: { HISTORY: last } };
}

const [off, active] = [8, 3];
const [noUser, oneadmin] = [-1, 0];

describe("The manual's command for recovering from a power outage", () => {
  const scratch = useTempDir();
  useTools("bash", "jq");

  async function runCommandFromManual(vms: object | readonly object[]): Promise<string> {
    scratch.write("pool.json", JSON.stringify({ VM_POOL: { VM: vms } }));
    const command = readManualCommands("operations/runbook.md", "Recover from a power outage");
    // A shell function stubs `onevm`.
    const onevm = `onevm() { if [[ $1 == list ]]; then cat ${scratch.resolve("pool.json")}; else echo "$*"; fi; }`;
    const script = command.replace("npx opennebula-kubernetes one bash", "bash");
    const { stdout, stderr } = await runCommand("bash", [
      "--norc",
      "-euc",
      `${onevm}\nexport -f onevm\n${script}`,
    ]);
    return stdout + stderr;
  }

  it("resumes only the VMs that stopped recently without a user action", async () => {
    const pool = [
      buildVm(7, off, noUser, 60),
      buildVm(5, off, oneadmin, 60),
      buildVm(4, active, noUser, 0),
      buildVm(3, off, noUser, 7200),
      buildVm(2, off, noUser, 600),
    ];
    expect(await runCommandFromManual(pool)).to.equal("resume 7,2\n");
    // OpenNebula doesn't wrap a single VM in an array.
    expect(await runCommandFromManual(buildVm(7, off, noUser, 60))).to.equal("resume 7\n");
  });
});
