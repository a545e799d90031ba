import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { buildImage, docker, tryDocker } from "../../../support/image/docker";
import type { Cleanup } from "../../../support/mocha/cleanup";
import { projectRoot } from "../../../support/projectFiles";
import { eventually } from "../../../support/util/eventually";

/** A one-node Ceph cluster from Debian's packages, in a container on the host network. */
export class CephServer {
  private constructor(readonly container: string) {}

  /** Creates a cluster that listens at an address that the KVM hosts can reach, and waits for its OSD. */
  static async start(cleanup: Cleanup, address: string): Promise<CephServer> {
    const context = join(projectRoot, "tests", "ceph-server");
    const image = await buildImage({ context, tag: "opennebula-test-ceph-server", args: {} });
    const container = `ceph-${randomBytes(3).toString("hex")}`;
    await docker(["run", "--detach", "--name", container, "--network", "host", image, address]);
    cleanup.add(() => docker(["rm", "--force", container]));
    const isUp = async (): Promise<boolean> =>
      (await tryDocker(["exec", container, "ceph", "osd", "stat"])).stdout.includes(" 1 up");
    await eventually("the Ceph OSD is up", isUp, 600, 5000);
    return new CephServer(container);
  }

  /** Runs a script as the Ceph administrator and returns its output. */
  async run(script: string): Promise<string> {
    return (await docker(["exec", this.container, "bash", "-ec", script])).trim();
  }
}
