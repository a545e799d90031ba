import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

/** Defines `declare`, which writes the SSH files for a plan with the single host kvm1. */
const prelude = `
  include Enrolment
  def declare(more = {})
    given = { "name" => "kvm1", "imDriver" => "kvm", "vmDriver" => "kvm", "cluster" => "default" }
    SshFiles.write([Hypervisor.new(given.merge(more))], [])
  end
  def known = File.read(SshFiles::KNOWN)
  `;

describe("The SSH configuration for hosts", () => {
  const scripts = ScriptSandbox.forSuite("ruby", "ssh-keygen");

  async function run(script: string): Promise<string> {
    const { stdout, stderr } = await scripts.script(
      `mkdir ~/.ssh && echo "kvm1 ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOld" >~/.ssh/known_hosts
      ruby -r $LIBRARY/enrolment/plan.rb -r $LIBRARY/enrolment/ssh_files.rb -`,
      prelude + script,
    );
    expect(stderr).to.equal("");
    return stdout;
  }

  it("uses the configured port and address", async () => {
    const written = await run(
      `declare("sshPort" => 2222); puts File.read(SshFiles::CONFIGURATION)
      declare("address" => "192.0.2.1", "sshPort" => 22); puts File.read(SshFiles::CONFIGURATION)
      declare; puts File.read(SshFiles::CONFIGURATION)`,
    );
    expect(written).to.equal(
      "Host kvm1\n  Port 2222\n  HostKeyAlias kvm1\nHost kvm1\n  HostName 192.0.2.1\n  HostKeyAlias kvm1\n\n",
    );
  });

  it("removes the host key of a host that was removed or reinstalled", async () => {
    const key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAINew";
    const output = await run(
      `declare; p known.empty?, Peers.all
      declare("sshHostKey" => "${key} root@kvm1"); p known.empty?, Peers.changes({})
      heard = Peers.all
      declare("sshHostKey" => "${key}"); p Peers.changes(heard)
      SshFiles.forget("kvm1"); p Peers.changes(heard)`,
    );
    expect(output.trim().split("\n")).to.deep.equal([
      "false",
      "{}",
      "true",
      `["forget kvm1 -", "add kvm1 ${key}"]`,
      "[]",
      '["forget kvm1 -"]',
    ]);
  });
});
