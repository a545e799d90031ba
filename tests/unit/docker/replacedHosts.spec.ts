import { expect } from "chai";
import { Library } from "../../support/library";

/** A plan whose only host is this one. */
const hypervisor = `
  include Enrolment
  def declare(more = {})
    given = { "name" => "kvm1", "imDriver" => "kvm", "vmDriver" => "kvm", "cluster" => "default" }
    SshFiles.write([Hypervisor.new(given.merge(more))], [])
  end
  def known = File.read(SshFiles::KNOWN)
  `;

describe("SSH to hypervisors", () => {
  const scripts = Library.forChapter("ruby", "ssh-keygen");

  async function outcome(script: string): Promise<string> {
    const { stdout, stderr } = await scripts.script(
      `mkdir ~/.ssh && echo "kvm1 ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOld" >~/.ssh/known_hosts
      ruby -r $LIBRARY/enrolment/plan.rb -r $LIBRARY/enrolment/ssh_files.rb -`,
      hypervisor + script,
    );
    expect(stderr).to.equal("");
    return stdout;
  }

  it("takes the port and the address that are declared", async () => {
    const written = await outcome(
      `declare("sshPort" => 2222); puts File.read(SshFiles::CONFIGURATION)
      declare("address" => "192.0.2.1", "sshPort" => 22); puts File.read(SshFiles::CONFIGURATION)
      declare; puts File.read(SshFiles::CONFIGURATION)`,
    );
    expect(written).to.equal(
      "Host kvm1\n  Port 2222\n  HostKeyAlias kvm1\nHost kvm1\n  HostName 192.0.2.1\n  HostKeyAlias kvm1\n\n",
    );
  });

  it("forgets the host key of one that was removed, or that was installed again", async () => {
    const key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAINew";
    const found = await outcome(
      `declare; p known.empty?, Peers.all
      declare("sshHostKey" => "${key} root@kvm1"); p known.empty?, Peers.changes({})
      heard = Peers.all
      declare("sshHostKey" => "${key}"); p Peers.changes(heard)
      SshFiles.forget("kvm1"); p Peers.changes(heard)`,
    );
    expect(found.trim().split("\n")).to.deep.equal([
      "false",
      "{}",
      "true",
      `["forget kvm1 -", "add kvm1 ${key}"]`,
      "[]",
      '["forget kvm1 -"]',
    ]);
  });
});
