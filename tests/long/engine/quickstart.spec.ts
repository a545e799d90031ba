import { expect } from "chai";
import { frontEndImage, QuickstartHost } from "../../support/hosts/quickstartHost";
import { getConfiguredRepository } from "../../support/image/packageRepository";
import { getTestImage } from "../../support/image/testImage";
import { skipAfterFailure, skipBecause } from "../../support/mocha/skip";
import { eventually } from "../../support/util/eventually";

const quickstart = `cli quickstart --yes --image ${frontEndImage}`;

describe("quickstart on a new server", function () {
  this.timeout(1_800_000);
  skipAfterFailure(this);
  const host = new QuickstartHost();
  let sshCommand = "";

  /** Returns the VM's boot ID, through the printed command. */
  const readBootId = () =>
    host.run(
      `${sshCommand.replace("ssh", "ssh -o BatchMode=yes -o ConnectTimeout=20 -o StrictHostKeyChecking=accept-new")} cat /proc/sys/kernel/random/boot_id`,
    );

  before(async function () {
    const [repository, kubernetes] = [
      getConfiguredRepository(),
      process.env["OPENNEBULA_TEST_KUBERNETES"],
    ];
    if (repository === undefined || kubernetes === undefined) {
      skipBecause(this, "it needs OPENNEBULA_TEST_REPOSITORY and OPENNEBULA_TEST_KUBERNETES");
    }
    await host.start((await getTestImage()).reference, repository.url, kubernetes);
  });
  after(() => host.remove());

  it("changes nothing while sshd rejects root, and prints a fix that works", async () => {
    await host.output("echo 'PermitRootLogin no' | sudo tee /etc/ssh/sshd_config.d/root.conf");
    const { code, stdout, stderr } = await host.run(quickstart);
    expect(code, stdout + stderr).to.equal(2);
    expect(
      await host.succeeds("ls -d /etc/rancher || ls Pulumi.quick.yaml || ls -d ~/.ssh"),
    ).to.equal(false);
    const [fix = ""] = /Match User root.*\n.*/.exec(stdout + stderr) ?? [];
    await host.output(
      `echo '${fix}' | sudo tee -a /etc/ssh/sshd_config && sudo systemctl reload ssh`,
    );
  });

  it("ends with an ssh command that logs in to an x86 VM, whose console has a password", async () => {
    const output = await host.output(quickstart);
    sshCommand = output.trim().split("\n").at(-1) ?? "";
    expect(await readBootId()).to.include({ code: 0 });
    expect(output).to.match(/ssh -p 2222 -L \S+ user@/);
    expect(await host.output("cli one oneimage show alpine --xml")).to.match(
      /FROM_APP_NAME><!\[CDATA\[Alpine Linux [\d.]+\]/,
    );
    expect(await host.output("sudo virsh dumpxml --security-info one-0")).to.match(
      /listen='127.0.0.1'.* passwd='.{8}'/,
    );
  });

  it("leaves the VM running when it runs again", async () => {
    const { stdout } = await readBootId();
    await host.output(quickstart);
    expect(await readBootId()).to.include({ code: 0, stdout });
  });

  it("brings the cloud and its VM back after a power failure", async () => {
    const { stdout } = await readBootId();
    await host.powerCycle();
    await eventually("the VM is back", async () => (await readBootId()).code === 0, 900, 5000);
    expect((await readBootId()).stdout).not.to.equal(stdout);
  });

  it("replaces a pending ARM VM, and follows the host to a new address", async () => {
    const script = [
      "onevm terminate --hard first",
      "until onetemplate show alpine && oneimage delete alpine; do sleep 2; done",
      "onetemplate delete alpine",
      "while oneimage show alpine; do sleep 1; done",
      'onemarketapp export "Alpine Linux 3.24 (aarch64)" alpine --datastore default',
      'until oneimage show alpine --xml | grep -q "<STATE>1<"; do sleep 1; done',
      // The marketplace driver adds a second OS attribute to ARM appliances, which oned rejects.
      'echo "OS=[ARCH=aarch64]" >/tmp/os && onetemplate update alpine /tmp/os --append',
      "onetemplate instantiate alpine --name first --nic private",
    ];
    await host.output(`cli one bash -ec '${script.join("; ")}'`);
    const address = await host.changeAddress();
    const output = await host.output(quickstart);
    sshCommand = output.trim().split("\n").at(-1) ?? "";
    expect(output).to.contain(`user@${address}`);
    expect(await readBootId()).to.include({ code: 0 });
  });

  it("deletes nothing while the cloud has another VM, and then everything", async () => {
    await host.output("cli one onetemplate instantiate alpine --name second --hold");
    const { code, stdout, stderr } = await host.run("cli quickstart --delete --yes");
    expect([code, stdout + stderr].join()).to.match(/^2,.*VM second/s);
    await host.output("cli one onevm terminate --hard second && cli quickstart --delete --yes");
    expect(
      (
        await host.output("sudo virsh list --all --name; sudo cat /root/.ssh/authorized_keys")
      ).trim(),
    ).to.equal("");
    expect(await host.succeeds("ls -d /etc/rancher || ls Pulumi.quick.yaml")).to.equal(false);
  });
});
