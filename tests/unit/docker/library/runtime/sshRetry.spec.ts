import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("An SSH login to a host", () => {
  const scripts = ScriptSandbox.forSuite("ruby");

  // Logs in with a stub SSH client that fails `failures` times with the error and then succeeds.
  async function logIn(error: string, failures: number): Promise<string> {
    const { stdout, stderr } = await scripts.script(
      `
      set -e
      folder=$(mktemp -d)
      cat >"$folder/ssh" <<'SSH'
      #!/bin/bash
      echo try >>"\${0%/*}/tries"
      [[ $(wc -l <"\${0%/*}/tries") -gt ${failures} ]] && { cat; exit; }
      echo "${error}" >&2
      exit 255
      SSH
      chmod +x "$folder/ssh"
      PATH="$folder:$PATH" ruby -r $LIBRARY/runtime/command.rb - <<'RUBY'
      Command.send(:remove_const, :PAUSE)
      Command::PAUSE = 0
      done = Command.ssh('kvm1', 'cat', input: 'the whole input')
      puts done.success? ? done.out : done.reason
      RUBY
      echo "$(wc -l <"$folder/tries") tries"`.replace(/^ {6}/gm, ""),
    );
    expect(stderr).to.equal("");
    return stdout;
  }

  for (const error of [
    "ssh: connect to host 192.0.2.1 port 22: Connection timed out",
    "ssh: connect to host 192.0.2.1 port 22: Connection refused",
    "ssh: connect to host 192.0.2.1 port 22: No route to host",
    "kex_exchange_identification: read: Connection reset by peer",
    "kex_exchange_identification: Connection closed by remote host",
    "Connection closed by 192.0.2.1 port 22",
    "Connection timed out during banner exchange",
  ]) {
    it(`is retried after "${error}"`, async () => {
      expect(await logIn(error, 2)).to.equal("the whole input\n3 tries\n");
    });
  }

  it("fails with the cause after three attempts", async () => {
    const error = "ssh: connect to host 192.0.2.1 port 22: Connection timed out";
    expect(await logIn(error, 3)).to.equal(`${error}\n3 tries\n`);
  });

  for (const error of [
    "oneadmin@kvm1: Permission denied (publickey).",
    "Connection to kvm1 closed by remote host.",
    "ssh: Could not resolve hostname kvm1: Name or service not known",
  ]) {
    it(`isn't retried after "${error}"`, async () => {
      expect(await logIn(error, 1)).to.equal(`${error}\n1 tries\n`);
    });
  }
});
