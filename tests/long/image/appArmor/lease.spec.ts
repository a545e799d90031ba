import { expect } from "chai";
import { usePod } from "../../../image/support/suiteHooks";
import { getConfiguredRepository } from "../../../support/image/packageRepository";
import { Cleanup } from "../../../support/mocha/cleanup";
import { skipAfterFailure, skipBecause } from "../../../support/mocha/skip";
import { eventually } from "../../../support/util/eventually";
import { AppArmorHost } from "./appArmorHost";

const library = "/usr/local/lib/opennebula-kubernetes";
const file = "/var/lib/one/datastores/101/hypervisor-leases";

/** What the front-end concludes from a host's sanlock. */
interface View {
  readonly obstacle: string | null;
  readonly isHeld: boolean;
  readonly hasWatchdog: boolean;
  readonly generation: number;
  /** Seconds after the last renewal from which the front-end takes the host for reset. */
  readonly seconds: number;
}

// The tests share one host and run in order.
describe("A host's lease, with sanlock, a watchdog and the kernel's NFS client and server", function () {
  this.timeout(3_600_000);
  skipAfterFailure(this);
  const remains = new Cleanup();
  after(() => remains.run());
  const pod = usePod();
  let host: AppArmorHost;
  let publicKey: string;
  let script: string;

  before(async function () {
    const repository = getConfiguredRepository();
    if (repository === undefined) return skipBecause(this, "the host needs real packages");
    const { version, url: packageRepository, keyUrl: packageKey } = repository;
    host = await AppArmorHost.start(remains, pod, { version, packageRepository, packageKey });
    publicKey = (await pod.read("credentials/ssh-public-key")).trim();
    script = await pod.asRoot(`cat ${library}/recovery/hypervisor-lease`);
  });

  /** Runs the front-end's script on the host. */
  const ask = (words: string) =>
    host.run(`sh -s -- ${words} <<'SCRIPT'\n${script}\nSCRIPT`, "oneadmin");

  async function look(): Promise<View> {
    const program = `view = Recovery::Sanlock.new($stdin.read)
      puts JSON.dump(obstacle: view.obstacle, isHeld: view.held?, hasWatchdog: view.watchdog?, **view.lease.to_h)`;
    const ruby = `ruby -rjson -r${library}/recovery/sanlock -e '${program}'`;
    return JSON.parse(await pod.asRoot(ruby, `${await ask(`look ${file}`)}\n`)) as View;
  }

  async function acquire(): Promise<View> {
    await ask(`hold ${file} 1`);
    await eventually("the host holds its lease", async () => (await look()).isHeld, 300, 3000);
    return look();
  }

  it("is refused to a VM, and set up on a physical server", async () => {
    expect(await host.runSetupScript(publicKey, { lease: true })).to.contain(
      "it is a virtual machine itself",
    );
    await host.run("ln -s /bin/false /usr/local/bin/systemd-detect-virt");
    expect(await host.runSetupScript(publicKey, { lease: true })).not.to.contain(
      "can't hold a lease",
    );
    expect(await look()).to.include({ obstacle: null, hasWatchdog: true, isHeld: false });
  });

  it("is acquired on an export with root_squash, released, and acquired in a new generation", async () => {
    await ask(`make ${file} mount`);
    expect(await acquire()).to.include({ generation: 1 });
    await ask("free");
    const isReleased = async () => !(await ask(`look ${file}`)).includes("s opennebula:");
    await eventually("the lease is released", isReleased, 120, 3000);
    expect(await acquire()).to.include({ generation: 2 });
  });

  it("survives a short outage of the NFS server", async () => {
    await host.run("systemctl stop nfs-server && sleep 25 && systemctl start nfs-server");
    const readRenewal = async () => /^timestamp (\d+)$/m.exec(await ask("read 1"))?.[1];
    const before = await readRenewal();
    await eventually(
      "the lease is renewed",
      async () => (await readRenewal()) !== before,
      120,
      3000,
    );
    expect(await look()).to.include({ isHeld: true, generation: 2 });
  });

  it("resets a host that loses its storage, before the front-end takes it for reset", async () => {
    const { seconds } = await look();
    const age = await host.run(`systemctl stop nfs-server
      renewal=$(sanlock client status -D | sed -n 's/^ *renewal_last_success=//p')
      echo $(($(cut -d . -f 1 /proc/uptime) - renewal))`);
    const renewedAt = Date.now() / 1000 - Number(age);
    await eventually("the host is reset", () => host.hasStopped(), 300);
    expect(Date.now() / 1000 - renewedAt).to.be.within(80, seconds);
  });
});
