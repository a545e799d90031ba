import { buildHypervisorImage } from "../../support/image/auxiliaryImages";
import { docker, tryDocker } from "../../support/image/docker";
import { eventually } from "../../support/util/eventually";
import type { CommandResult } from "../../support/util/runCommand";
import type { Pod } from "./pod";

const startServices = `
  ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key </dev/null
  if [ -e /usr/sbin/libvirtd ]; then virtlogd -d && libvirtd -d; fi
  exec /usr/sbin/sshd -D -e`;

/** A container that the front-end can reach over SSH. It is removed together with the pod. */
export class HypervisorContainer {
  private constructor(
    readonly container: string,
    readonly address: string,
    /** Public SSH host key. */
    readonly hostKey: string,
  ) {}

  static async add(pod: Pod): Promise<HypervisorContainer> {
    const command = [await buildHypervisorImage(), "sh", "-c", startServices];
    const id = (await docker(["run", "-d", "--label", pod.name, ...command])).trim();
    const key = await pod.read("credentials/ssh-public-key");
    const file = "/var/lib/one/.ssh/authorized_keys";
    const write = `cat >${file} && chown oneadmin: ${file} && chmod 0600 ${file}`;
    await docker(["exec", "-i", id, "sh", "-c", write], key);
    const format = "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}";
    const address = (await docker(["inspect", "-f", format, id])).trim();
    const keyFile = "/etc/ssh/ssh_host_ed25519_key.pub";
    await eventually("the hypervisor has a host key", async () => {
      return (await tryDocker(["exec", id, "test", "-s", keyFile])).code === 0;
    });
    const hostKey = await docker(["exec", id, "cat", keyFile]);
    return new HypervisorContainer(id, address, hostKey.trim());
  }

  run(command: string): Promise<CommandResult> {
    return tryDocker(["exec", "--user", "oneadmin", this.container, "bash", "-c", command]);
  }
}
