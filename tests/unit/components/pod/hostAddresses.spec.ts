import { expect } from "chai";
import { Cluster } from "../../../../components/kubernetes";
import { canReload, fromConfigMap } from "../../../../components/pod";

function check(version: number | undefined, image: string, value: string): Promise<boolean> {
  const initContainers = [{ name: "prepare", image, env: [{ name: "OPENNEBULA_TPROXY", value }] }];
  const body = { spec: { template: { spec: { initContainers } } } };
  const cluster = new Cluster(() => Promise.resolve({ status: 200, body }));
  return canReload(
    { name: "one", namespace: "one", cluster: () => Promise.resolve(cluster) },
    { reference: "one:1", isOwn: false, apiVersion: Promise.resolve(version) },
  );
}

describe("canReload", () => {
  it("believes the version that the image reports", async () => {
    expect(await check(10, "one:1", "[]")).to.equal(true);
    expect(await check(9, "one:1", fromConfigMap)).to.equal(false);
  });

  it("otherwise keeps the deployed mode, but only for the deployed image", async () => {
    expect(await check(undefined, "one:1", fromConfigMap)).to.equal(true);
    expect(await check(undefined, "one:1", "[]")).to.equal(false);
    expect(await check(undefined, "one:0", fromConfigMap)).to.equal(false);
  });
});
