import { expect } from "chai";
import { waitForLeaderPod } from "../../support/cluster/replicaSettings";
import { RealClient } from "../../support/cluster/strangers";
import { UpgradedCloud } from "../../support/engine/upgradedCloud";
import { previousRelease } from "../../support/image/release";
import { execInPod } from "../../support/kubernetes/kubectl";
import { eventually } from "../../support/util/eventually";
import { sampleKeys } from "../../support/util/sampleKeys";

const daemons = ["fireedge", "guacd", "oneflow", "onegate"];

for (const replicas of [1, 3]) {
  // The tests share one deployment and run in order.
  describe(`The daemons of a cloud of the previous release with ${replicas} replicas`, function () {
    this.timeout(1_200_000);
    const name = `confinement-${replicas}`;
    const cloud = UpgradedCloud.forSuite(
      name,
      previousRelease,
      { replicas: String(replicas) },
      { hem: { enabled: false } },
    );

    /** Waits until each daemon answers a client, and returns those that can read oneadmin's password. */
    async function listPrivilegedDaemons(): Promise<string[]> {
      const client = new RealClient({ ...(await cloud.getAccess()), sshKey: sampleKeys.pkcs1 });
      for (const port of ["oned", "grpc", "fireedge", "oneflow", "onegate"] as const) {
        await eventually(
          `${port} answers`,
          () =>
            client.call(port).then(
              () => true,
              () => false,
            ),
          120,
          1000,
        );
      }
      const pod = replicas === 1 ? `${name}-0` : await waitForLeaderPod({ namespace: name });
      const privileged = [];
      for (const container of daemons) {
        const run = (script: string) => execInPod({ namespace: name, pod, container }, script);
        await run(`healthy ${container}`);
        if ((await run("cat /var/lib/one/.one/one_auth 2>&1 || true")).includes(cloud.password)) {
          privileged.push(container);
        }
      }
      return privileged;
    }

    it("lose oneadmin's files with one update", async () => {
      expect(await listPrivilegedDaemons()).to.deep.equal(daemons);
      await cloud.useCurrentRelease();
      await cloud.updateWhileWriting();
      expect(await listPrivilegedDaemons()).to.deep.equal([]);
    });

    it("keep working with the previous image, which the update warns about", async () => {
      await cloud.usePreviousImage();
      expect((await cloud.updateWhileWriting()).output).to.contain("can act as oneadmin");
      expect(await listPrivilegedDaemons()).to.deep.equal(["fireedge", "oneflow", "onegate"]);
    });
  });
}
