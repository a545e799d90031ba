import { expect } from "chai";
import { docker, tryDocker } from "../support/image/docker";
import { eventually } from "../support/util/eventually";
import type { CommandResult } from "../support/util/runCommand";
import type { RunningContainer } from "./support/runningContainer";
import { usePod } from "./support/suiteHooks";

/** An unassigned address (TEST-NET-1). */
const loadBalancerIp = "192.0.2.9";

describe("SSH to and from the front-end", () => {
  const other = usePod();
  const pod = usePod();
  let address: string;
  let otherAddress: string;
  let oned: RunningContainer;
  let sshd: RunningContainer;

  before(async () => {
    for (const each of [other, pod]) {
      await each.complete("prepare");
      sshd = await each.start("sshd");
      await sshd.waitUntilHealthy("sshd");
    }
    address = await pod.address();
    otherAddress = await other.address();
    oned = await pod.boot({ OPENNEBULA_HOSTNAME: loadBalancerIp });
    await authorizeUser();
  });

  // Simulates a hypervisor with a separate key that neither front-end has.
  async function authorizeUser(): Promise<void> {
    await pod.asRoot("ssh-keygen -q -t ed25519 -N '' -f /pod/user && chmod 0400 /pod/user");
    const key = await pod.read("user.pub");
    const keyFile = "/pod/data/home/.ssh/authorized_keys2";
    for (const each of [pod, other]) {
      await each.asRoot(
        `cat >${keyFile} && chown 9869:9869 ${keyFile} && chmod 0600 ${keyFile}`,
        key,
      );
    }
  }

  function runOutsidePod(script: string): Promise<CommandResult> {
    const accept = "-o StrictHostKeyChecking=accept-new -o UserKnownHostsFile=/tmp/known_hosts";
    const options = ["--rm", "--user", "0", "-v", `${pod.name}:/pod`];
    const bash = ["--entrypoint", "/bin/bash", pod.image, "-euo", "pipefail", "-c"];
    const prelude = `ssh() { command ssh ${accept} "$@"; }; scp() { command scp ${accept} "$@"; }`;
    return tryDocker(["run", ...options, ...bash, `${prelude}\n${script}`]);
  }

  it("runs driver commands with sbin on PATH, a temporary directory and the local oned endpoint", async () => {
    const command = `ssh -i /pod/user oneadmin@${address} 'echo $PATH; mktemp; echo $ONE_XMLRPC'`;
    const { stdout, stderr } = await runOutsidePod(command);
    expect(stdout, stderr).to.match(/\/usr\/sbin.*\n\/tmp\/sshd\/.*\nhttp:\/\/127\.0\.0\.1:2633\//);
  });

  it("presents the host key from its Secret, so that hypervisors can pin it", async () => {
    const { stdout } = await runOutsidePod(
      `ssh-keyscan -t ed25519 ${address} 2>/dev/null | grep -v '^#'`,
    );
    const declared = await pod.read("hostkey/ssh_host_key.pub");
    expect(stdout.split(" ")[2]?.trim()).to.equal(declared.split(" ")[1]);
  });

  it("supports scp in both directions", async () => {
    const { code, stderr } = await runOutsidePod(
      `echo content >/tmp/a && scp -q -i /pod/user /tmp/a oneadmin@${address}:datastores/a &&
     scp -q -i /pod/user oneadmin@${address}:datastores/a /tmp/b && cmp /tmp/a /tmp/b`,
    );
    expect(code, stderr).to.equal(0);
  });

  it("accepts a valid key while 600 clients from the same address don't log in", async () => {
    const { stdout, stderr, code } = await runOutsidePod(
      `for greeting in '' SSH- $'SSH-2.0-x\\r\\n'; do
        for i in {1..200}; do exec {socket}<>/dev/tcp/${address}/22; printf %s "$greeting" >&$socket; done
      done
      ssh -i /pod/user oneadmin@${address} id -u`,
    );
    expect(code, stderr).to.equal(0);
    expect(stdout).to.equal("9869\n");
  });

  it("rejects password and root logins", async () => {
    const only = "-o PreferredAuthentications=password,keyboard-interactive -o BatchMode=yes";
    for (const attempt of [`${only} oneadmin@${address}`, `-i /pod/user root@${address}`]) {
      const { code, stderr } = await runOutsidePod(`ssh ${attempt} true`);
      expect(code, attempt).to.equal(255);
      expect(stderr).to.contain("Permission denied");
    }
  });

  it("forwards the caller's SSH agent to the next host", async () => {
    const hop = `ssh -o IdentitiesOnly=no -o StrictHostKeyChecking=accept-new oneadmin@${otherAddress} id -u`;
    const { stdout, stderr } = await runOutsidePod(
      `eval "$(ssh-agent)" >/dev/null; ssh-add -q /pod/user; ssh -A -o IdentitiesOnly=no oneadmin@${address} "${hop}"; ssh-agent -k >/dev/null`,
    );
    expect(stdout, stderr).to.equal("9869\n");
  });

  it("lets oned log in to its front-end with its own key", async () => {
    const env = ["-e", "HOME=/var/lib/one"];
    const ssh = ["ssh", `oneadmin@${address}`, "id", "-u"];
    expect(await docker(["exec", ...env, oned.container, ...ssh])).to.equal("9869\n");
  });

  it("lets oned log in to the front-end's public address without load balancer hairpinning", async () => {
    const env = ["-e", "HOME=/var/lib/one"];
    const ssh = ["ssh", "-o", "ConnectTimeout=5", `oneadmin@${loadBalancerIp}`, "id", "-u"];
    expect(await docker(["exec", ...env, oned.container, ...ssh])).to.equal("9869\n");
  });

  /** Runs a script in the oned container with a grant's agent. Its `as-host` is an ssh that has no other key. */
  async function runWithGrant(allow: string, script: string): Promise<string> {
    const options =
      "-F /dev/null -o IdentityFile=none -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=quiet";
    const ruby = `Confinement::Grant.open { |grant| grant.${allow}; system(grant.environment, "bash", "-c", ARGV[0]) }`;
    const library = "/usr/local/lib/opennebula-kubernetes/confinement/grant";
    const command = [
      "ruby",
      "-r",
      library,
      "-e",
      ruby,
      `as_host='ssh ${options} 127.0.0.1'; ${script}`,
    ];
    const { stdout, stderr } = await oned.run("env", "HOME=/var/lib/one", ...command);
    return stdout + stderr;
  }

  it("gives a host its one image, whatever it asks for", async () => {
    await oned.run("bash", "-c", "cd ~oneadmin && echo image >granted && echo canary >other");
    const script = "$as_host tar -cf - other | tar -xvO 2>&1; $as_host -s sftp | tar -t";
    expect(await runWithGrant('allow_image("/var/lib/one/granted", "disk.0")', script)).to.equal(
      "disk.0\nimage\ndisk.0\n",
    );
  });

  it("lets a host add a backup to one repository, but not read or delete one", async () => {
    const script = `cd ~; export RESTIC_PASSWORD=a; echo canary >saved
      restic -q -r repository init && cp -r repository foreign
      try() { timeout 20 restic --no-cache -o sftp.command="$as_host -s sftp" -r sftp:host:$PWD/"$@" >/dev/null 2>&1 && echo "$2 works"; }
      try repository backup --force saved
      snapshot=$(ls repository/snapshots)
      try foreign backup --force saved
      printf -- '-%s\\n' "get $PWD/repository/data/*/* stolen" "rm $PWD/repository/snapshots/$snapshot" "chmod 0 $PWD/repository/config" \\
        "put saved $PWD/repository/config" "symlink /etc $PWD/repository/data/aa/link" "get $PWD/repository/../saved stolen" |
        sftp -b - -D "$as_host -s sftp" >/dev/null 2>&1
      ls stolen foreign/snapshots/* repository/data/aa/link 2>/dev/null
      restic -q --no-cache -r repository dump $snapshot saved`;
    expect(await runWithGrant('allow_backup("/var/lib/one/repository")', script)).to.equal(
      "backup works\ncanary\n",
    );
  });

  it("never becomes the destination of a migration", async () => {
    expect(await runWithGrant('allow_migration("127.0.0.1")', "echo granted")).to.contain(
      "can't be created",
    );
    expect((await oned.run("grep", "-rl", "host:", "/var/lib/one/.ssh")).stdout).to.equal("");
  });

  // A failed host can come back after its VMs have failed over, and must not receive old commands then.
  it("times out a connection attempt before a failed host can reboot", async () => {
    const config = await docker(["exec", oned.container, "ssh", "-G", "oneadmin@kvm1"]);
    expect(config).to.match(/^connecttimeout 10$/m);
  });

  it("multiplexes the connections of oned's drivers", async () => {
    const path = "/usr/lib/one/sh/override:/usr/bin:/bin";
    const env = ["-e", `PATH=${path}`, "-e", "HOME=/var/lib/one"];
    await docker(["exec", ...env, oned.container, "ssh", `oneadmin@${address}`, "true"]);
    await eventually("the control socket exists", async () =>
      (await pod.asRoot("ls /pod/run/one/ssh-socks")).includes("ctl-M-"),
    );
  });
});
