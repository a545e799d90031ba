import { readFileSync } from "node:fs";
import { userInfo } from "node:os";
import { expect } from "chai";
import { Host } from "../../../../../cli/commands/quickstart/host/host";
import { ensureUserKeys, readUserKeys } from "../../../../../cli/commands/quickstart/host/ssh";
import { type AccessDetails, formatAccess } from "../../../../../cli/commands/quickstart/summary";
import { ProcessRunner } from "../../../../../cli/lib/pulumi/cli/subprocess";
import { useTools } from "../../../../support/mocha/tools";
import { useTempDir } from "../../../../support/util/tempDir";

describe("the SSH keys of quickstart's first VM", () => {
  useTools("ssh-keygen", "bash");
  const scratch = useTempDir();
  const user = () => ({ name: userInfo().username, home: scratch.path });

  it("are the user's key pairs and unrestricted authorized keys, without comments", () => {
    scratch.write(".ssh/id_rsa");
    scratch.write(".ssh/id_rsa.pub", 'ssh-rsa AAAAlocal "$NAME" at home\r\n');
    const lines = [
      "# ssh-rsa AAAAold",
      "ssh-ed25519 AAAAlaptop me",
      'command="backup" ssh-rsa AAAAjob',
      "ssh-ed25519 AAAAup opennebula-kubernetes",
    ];
    scratch.write(".ssh/authorized_keys", lines.join("\r\n"));
    expect(readUserKeys(user())).to.deep.equal({
      publicKeys: ["ssh-rsa AAAAlocal", "ssh-ed25519 AAAAlaptop"],
      identityFile: scratch.resolve(".ssh/id_rsa"),
      needsKey: false,
    });
  });

  it("include a key that is generated once if the user has none", async () => {
    const host = new Host(new ProcessRunner({ cwd: ".", env: process.env }));
    const keys = await ensureUserKeys(host, user());
    const privateKey = readFileSync(keys.identityFile, "utf8");
    expect(keys.publicKeys).to.have.length(1);
    scratch.write(".ssh/opennebula-quickstart.pub");
    expect(await ensureUserKeys(host, user())).to.deep.equal(keys);
    expect(readFileSync(keys.identityFile, "utf8")).to.equal(privateKey);
  });
});

describe("the quickstart summary", () => {
  const vm = {
    address: "192.168.122.100",
    uuid: "0123456789",
    isAppliance: true,
    needsRestart: false,
  };
  const format = (access: Partial<AccessDetails>) =>
    formatAccess({
      vm,
      isAddressKnown: false,
      identityFile: "/home/my user/.ssh/id_rsa",
      user: "me",
      ...{
        hostAddress: "203.0.113.5",
        sshPort: 22,
        connection: undefined,
      },
      ...{
        serviceAddress: "10.43.0.9",
        password: "pw",
        ...access,
      },
    });

  it("ends with the command that logs in to the VM", () => {
    expect(format({})).to.match(
      /first, 192.168.122.100\n.*\n {2}ssh -i '\/home\/my user\/.ssh\/id_rsa' root@192.168.122.100\n$/s,
    );
    expect(format({ isAddressKnown: true })).to.contain("-o HostKeyAlias=first-01234567 root@");
  });

  it("names the user and the SSH port of the host", () => {
    const text = format({ sshPort: 2222 });
    expect(text).to.contain("ssh -p 2222 -L 2616:10.43.0.9:2616 me@203.0.113.5 ");
    expect(text).to.contain("ssh -J me@203.0.113.5:2222 root@192.168.122.100");
    expect(text).not.to.contain("NAT");
  });

  it("doesn't present a private address as reachable from the internet", () => {
    const text = format({ hostAddress: "10.0.0.4", connection: "198.51.100.7 50000 10.0.0.4 22" });
    expect(text).to.contain("2616 me@PUBLIC_ADDRESS ").and.not.contain("10.0.0.4");
    expect(format({ hostAddress: "10.0.0.4" })).to.contain("behind NAT, replace 10.0.0.4");
    expect(format({ connection: "192.168.1.2 50000 192.168.1.9 22" })).to.contain("me@192.168.1.9");
  });
});
