import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("The SSH key update on a host", () => {
  const scripts = ScriptSandbox.forSuite("ssh-keygen", "ruby");

  it("loses no keys under concurrent updates", async () => {
    const { stdout, stderr } = await scripts.script(`
      mkdir -p ~/.ssh
      echo "ssh-ed25519 of-a-user" >~/.ssh/authorized_keys
      for number in 1 2 3 4 5 6 7 8; do
        { cat $LIBRARY/enrolment/update-keys; echo "update authorized_keys <<<'add - ssh-rsa AAAA$number'"; } | bash &
      done
      wait
      sort ~/.ssh/authorized_keys; ls ~/.ssh`);
    const added = Array.from({ length: 8 }, (_, index) => `ssh-rsa AAAA${index + 1}`);
    const lines = ["ssh-ed25519 of-a-user", ...added, "authorized_keys", ""];
    expect(stdout, stderr).to.equal(lines.join("\n"));
  });

  it("installs the new host key and SSH settings of a peer that was replaced", async () => {
    const { stdout, stderr } = await scripts.script(`
      mkdir -p ~/.ssh
      printf '%s ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOld\n' kvm1 kvm2 >~/.ssh/known_hosts
      printf 'Host *\n' >~/.ssh/config
      for time in 1 2; do
        { cat $LIBRARY/enrolment/update-keys; echo 'update known_hosts <<<"forget kvm2 -
      add kvm2 ssh-ed25519 new"
      write_ports <<<"Host kvm2"'; } | bash
      done
      cat ~/.ssh/known_hosts ~/.ssh/config ~/.ssh/hypervisors.conf; ls ~/.ssh`);
    expect(stdout.split("\n"), stderr).to.deep.equal([
      "kvm1 ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOld",
      "kvm2 ssh-ed25519 new",
      "Include hypervisors.conf",
      "Host *",
      "Host kvm2",
      "config",
      "hypervisors.conf",
      "known_hosts",
      "",
    ]);
  });
});
