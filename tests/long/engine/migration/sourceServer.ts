import { randomBytes } from "node:crypto";
import { buildSourceImage } from "../../../support/image/auxiliaryImages";
import { docker, tryDocker } from "../../../support/image/docker";
import type { Cleanup } from "../../../support/mocha/cleanup";
import { eventually } from "../../../support/util/eventually";
import { sampleKeys } from "../../../support/util/sampleKeys";

export const password = "A-password-of-the-source";
export const units = "opennebula opennebula-hem opennebula-gate";

/** A server with OpenNebula's packages, systemd and sshd, in a container. `user` logs in with the sample key, and has sudo. */
export class SourceServer {
  private constructor(
    readonly name: string,
    readonly address: string,
  ) {}

  /** Boots a server on which OpenNebula hasn't run yet. `mounts` are Docker's. */
  static async boot(
    remains: Cleanup,
    mounts: readonly string[] = [],
    version?: string,
  ): Promise<SourceServer> {
    const name = `migration-source-${randomBytes(3).toString("hex")}`;
    await docker([
      ...["run", "--detach", "--name", name, "--cgroupns", "private", "--cap-add", "SYS_ADMIN"],
      ...["--tmpfs", "/run:exec", "--tmpfs", "/run/lock", "--security-opt", "seccomp=unconfined"],
      ...["--security-opt", "apparmor=unconfined", ...mounts.flatMap((each) => ["--volume", each])],
      // oned would otherwise look up the public marketplaces.
      ...["--dns", "127.0.0.1"],
      await buildSourceImage(version),
    ]);
    remains.add(() => tryDocker(["rm", "--force", name]));
    const address = await docker(["inspect", "--format", "{{.NetworkSettings.IPAddress}}", name]);
    const server = new SourceServer(name, address.trim());
    await eventually("the source has booted", () => server.succeeds("systemctl is-active ssh"));
    await server.runAsRoot(`systemctl disable --now ${units}
      install -d ~user/.ssh && echo '${sampleKeys.openssh.publicKey}' >~user/.ssh/authorized_keys
      cd /var/lib/one && rm -rf one.db .one/* && echo oneadmin:${password} >.one/one_auth
      echo '${sampleKeys.pkcs1.privateKey}' >.ssh/id_rsa && chmod 600 .ssh/id_rsa
      echo '${sampleKeys.pkcs1.publicKey}' | tee .ssh/id_rsa.pub >.ssh/authorized_keys && chown -R oneadmin: .one .ssh
      echo 'HOSTNAME = "${server.address}"' >>/etc/one/oned.conf
      sed -i 's/MONITOR_ADDRESS *= *"auto"/MONITOR_ADDRESS = "${server.address}"/' /etc/one/monitord.conf
      sed -i 's/:bind: .*/:bind: 0.0.0.0/; s/^:host: .*/:host: 0.0.0.0/' /etc/one/onegate-server.conf
      sed -i 's/^PRIORITY=.*/PRIORITY=0/' /etc/one/defaultrc`);
    return server;
  }

  /** The source's name on the command line. */
  get location(): string {
    return `user@${this.address}`;
  }

  /** Returns the line with which a host trusts this server. */
  async readKnownHost(): Promise<string> {
    return `${this.address} ${await this.run("cat /etc/ssh/ssh_host_ed25519_key.pub")}\n`;
  }

  async start(): Promise<void> {
    await this.runAsRoot("systemctl enable --now opennebula");
    await eventually("oned responds", () => this.succeeds("su oneadmin -c 'onezone show 0'"), 120);
    await this.runAsRoot(`systemctl enable --now ${units}`);
  }

  /** Deletes the server with all its data. */
  async remove(): Promise<void> {
    await docker(["rm", "--force", this.name]);
  }

  runAsRoot(script: string): Promise<string> {
    return this.exec("root", script);
  }

  run(script: string): Promise<string> {
    return this.exec("oneadmin", script);
  }

  async succeeds(script: string): Promise<boolean> {
    return (await tryDocker(["exec", this.name, "bash", "-ec", script])).code === 0;
  }

  private async exec(user: string, script: string): Promise<string> {
    return (await docker(["exec", "--user", user, this.name, "bash", "-ec", script])).trim();
  }
}
