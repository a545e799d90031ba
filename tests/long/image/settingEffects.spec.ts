import { expect } from "chai";
import { usePod } from "../../image/support/suiteHooks";
import { docker } from "../../support/image/docker";
import { getConfiguredRepository } from "../../support/image/packageRepository";
import { skipBecause } from "../../support/mocha/skip";
import { projectRoot } from "../../support/projectFiles";

describe("A setting, applied by the real onecfg", () => {
  before(function () {
    if (getConfiguredRepository() === undefined) skipBecause(this, "the stub onecfg has no faults");
  });
  const pod = usePod();
  const configure = (...lines: string[]) =>
    pod.write("settings/settings", lines.map((line) => `/etc/one/${line}\n`).join(""));

  it("changes only what it names, with each action in each packaged file", async () => {
    const script = `mkdir -p /tmp/root/{etc,var/lib/one/remotes} && cd /usr/share/opennebula-kubernetes
      cp -r etc /tmp/root/etc/one && cp -r remotes/etc /tmp/root/var/lib/one/remotes/
      LANG=C.UTF-8 ruby /fixtures/sweep.rb /tmp/root`;
    const mount = `${projectRoot}/tests/fixtures/configuration:/fixtures:ro`;
    const result: unknown = JSON.parse(
      await docker(["run", "--rm", "-v", mount, "--entrypoint", "bash", pod.image, "-ec", script]),
    );
    expect(result).to.have.deep.property("problems", []);
    expect(result).to.have.property("count").above(3000);
  });

  it("keeps the other elements of a list, and the image's own", async () => {
    await configure(
      String.raw`oned.conf rm USER_ENCRYPTED_ATTR "\"SSH_PASSPHRASE\""`,
      String.raw`oned.conf ins VM_RESTRICTED_ATTR "\"DISK/BACKUP\""`,
      'onegate-server.conf ins :restricted_actions "reboot"',
      'onegate-server.conf ins :restricted_actions "stop"',
      'fireedge/sunstone/views/user/vm-tab.yaml ins info-tabs/logs {"enabled":true}',
    );
    expect(await pod.complete("prepare")).not.to.contain("warning");
    expect((await pod.read("etc/oned.conf")).split("\n"))
      .to.include.members([
        'USER_ENCRYPTED_ATTR = "SSH_PRIVATE_KEY"',
        'VM_RESTRICTED_ATTR = "BACKUP"',
      ])
      .and.not.to.include('USER_ENCRYPTED_ATTR = "SSH_PASSPHRASE"');
    expect(await pod.read("etc/onegate-server.conf")).to.match(/actions:\s+- reboot\s+- stop/);
  });

  it("that changes more doesn't block a restart", async () => {
    await configure("oned.conf rm DEFAULT_COST|VNC_PORTS");
    expect(await pod.complete("prepare")).to.match(/warning: settings, line 1 .* differs/);
  });

  it("that left an attribute unencrypted is repaired by an empty update", async () => {
    const update = (text: string) =>
      `echo '${text}' >/tmp/update && oneuser update 0 --append /tmp/update &&
       sqlite3 /var/lib/one/one.db 'SELECT body FROM user_pool WHERE oid = 0'`;
    await configure("oned.conf rm USER_ENCRYPTED_ATTR");
    const first = await pod.boot();
    expect((await first.run("bash", "-c", update("SSH_PASSPHRASE=canary"))).stdout).to.contain(
      "canary",
    );
    await first.stop();
    await configure();
    const second = await pod.boot();
    const { stdout, stderr } = await second.run("bash", "-c", update(""));
    expect(stdout, stderr).to.contain("SSH_PASSPHRASE").and.not.to.contain("canary");
    expect((await second.run("oneuser", "show", "0", "--decrypt")).stdout).to.contain("canary");
  });
});
