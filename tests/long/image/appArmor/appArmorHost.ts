import { cpSync } from "node:fs";
import { join } from "node:path";
import {
  buildHostSetupScript,
  buildPackageInstallScript,
  type HostPackageSource,
} from "../../../../components/hypervisors/hostSetup";
import type { Pod } from "../../../image/support/pod";
import { RunningContainer } from "../../../image/support/runningContainer";
import { buildImage, docker, tryDocker } from "../../../support/image/docker";
import type { Cleanup } from "../../../support/mocha/cleanup";
import { projectRoot } from "../../../support/projectFiles";
import { resolveOutput } from "../../../support/pulumi/sdkInternals";
import { eventually } from "../../../support/util/eventually";
import type { CommandResult } from "../../../support/util/runCommand";
import { TempDir, createTempDir } from "../../../support/util/tempDir";

/** The address at which the pod reaches the host. On the host, the same address leads to the host itself. */
export const hostAddress = "127.0.0.2";

const sshOptions = [
  "BatchMode=yes",
  "ControlMaster=auto",
  "ControlPath=/scratch/ssh",
  "ControlPersist=yes",
  "LogLevel=error",
].flatMap((option) => ["-o", option]);

/** A KVM host that runs Debian's kernel in QEMU, and so enforces AppArmor. tests/apparmor-host has its files. */
export class AppArmorHost {
  private constructor(
    private readonly qemu: RunningContainer,
    private readonly packages: HostPackageSource,
  ) {}

  /** Boots a host in the pod's network. The host has OpenNebula's node package and Debian's AppArmor settings. */
  static async start(
    remains: Cleanup,
    pod: Pod,
    packages: HostPackageSource,
  ): Promise<AppArmorHost> {
    const image = await buildHostImage(packages);
    const id = (await docker(["run", "-d", "--network", `container:${pod.name}`, image])).trim();
    remains.add(() => docker(["rm", "--force", "--volumes", id]));
    const host = new AppArmorHost(new RunningContainer(id), packages);
    await eventually("the host has booted", () => host.isUp(), 1800, 10_000);
    await host.run(`systemctl start nfs-server libvirtd
      for id in 100 101; do mount -t nfs4 127.0.0.1:/export/$id /var/lib/one/datastores/$id; done`);
    return host;
  }

  /** Runs a Bash script that must succeed, and returns its output. */
  async run(script: string, user = "root"): Promise<string> {
    const { code, stdout, stderr } = await this.tryRun(script, user);
    if (code !== 0) throw new Error(`${script.slice(0, 2000)}\n${stdout}\n${stderr}`);
    return stdout.trim();
  }

  /** Runs the product's host setup script, and returns its output. */
  async runSetupScript(publicKey: string, { lease = false } = {}): Promise<string> {
    const secrets = { ssh: { valid: [publicKey] }, host: { valid: [] } };
    const options = { ...this.packages, timeoutSeconds: 600, lease };
    const network = { hostname: "one.example.net" };
    const script = buildHostSetupScript(options, network as never, secrets as never);
    return this.run(`sh -s <<'SETUP_SCRIPT'\n${await resolveOutput(script)}\nSETUP_SCRIPT`);
  }

  /** Returns true once the host has been reset, which ends QEMU. */
  async hasStopped(): Promise<boolean> {
    return (await this.qemu.state("Running")) !== "true";
  }

  private tryRun(script: string, user: string): Promise<CommandResult> {
    const shell = `cd / && LIBVIRT_DEFAULT_URI=qemu:///system runuser -u ${user} -- bash -eo pipefail`;
    const ssh = ["ssh", ...sshOptions, "-i", "/scratch/key", `root@${hostAddress}`, shell];
    return tryDocker(["exec", "-i", this.qemu.container, ...ssh], script, 1800);
  }

  private async isUp(): Promise<boolean> {
    if (await this.hasStopped()) {
      throw new Error(`QEMU exited:\n${await this.qemu.log()}`);
    }
    const { stdout } = await this.qemu.run("ssh-keyscan", "-T", "20", "-t", "ed25519", hostAddress);
    return stdout !== "" && (await this.tryRun("true", "root")).code === 0;
  }
}

function buildHostImage(packages: HostPackageSource): Promise<string> {
  const context = new TempDir(createTempDir());
  cpSync(join(projectRoot, "tests", "apparmor-host"), context.path, { recursive: true });
  context.write("install-packages", buildPackageInstallScript(packages));
  return buildImage({ context: context.path, tag: "opennebula-test-apparmor-host", args: {} });
}
