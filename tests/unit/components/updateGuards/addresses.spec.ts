import { expect } from "chai";
import { Cluster } from "../../../../components/kubernetes";
import { findPathRegressions } from "../../../../components/updateGuards/addresses";
import type { JsonObject } from "../../../../components/util";
import { runGuard } from "../../../support/kubernetes/guardHarness";

const prepare: JsonObject = {
  name: "prepare",
  env: [{ name: "OPENNEBULA_HOSTNAME", value: "old" }],
};
const statefulSet = { spec: { replicas: 3, template: { spec: { initContainers: [prepare] } } } };

const hostAddresses = '{"monitorAddress":"","tproxy":[]}';

async function propose(hostname: string, exec: Cluster["exec"], deployed = hostAddresses) {
  const configMap = { data: { "addresses.json": `${deployed}\n` } };
  const pods = { items: [{ metadata: { name: "one-2" } }] };
  const cluster = new Cluster(
    (_, path) =>
      Promise.resolve({
        status: 200,
        body: path.includes("leader")
          ? pods
          : path.endsWith("one-addresses")
            ? configMap
            : statefulSet,
      }),
    exec,
  );
  const frontEnd = { name: "one", namespace: "one", cluster: () => Promise.resolve(cluster) };
  let regressions: string[] | undefined;
  const { warnings } = await runGuard(async () => {
    regressions = await findPathRegressions(frontEnd, {
      hostname,
      hostAddresses,
      addresses: hostname,
    });
  });
  return { regressions, warnings };
}

describe("The test of new addresses before an update", () => {
  const echo: Cluster["exec"] = ({ pod, command }) =>
    Promise.resolve(JSON.stringify({ regressions: [pod, command.at(-1)] }));

  it("runs in the leader's pod, and only if an address changes", async () => {
    expect(await propose("old", echo)).to.deep.equal({ regressions: [], warnings: [] });
    expect((await propose("new", echo)).regressions).to.deep.equal([
      "/api/v1/namespaces/one/pods/one-2",
      "new",
    ]);
  });

  it("compares `monitorAddress` and `tproxy` with the ConfigMap, if there is one", async () => {
    const same = await propose("old", echo, '{"monitorAddress":"","tproxy":[]}');
    const other = await propose("old", echo, '{"monitorAddress":"a","tproxy":[]}');
    expect(same.regressions).to.deep.equal([]);
    expect(other.regressions).to.have.length(2);
  });

  const failures: Record<string, Cluster["exec"]> = {
    fails: () => Promise.reject(new Error("container not found")),
    "loses its output": () => Promise.resolve(""),
  };
  for (const [title, exec] of Object.entries(failures)) {
    it(`warns and lets the update continue if the command ${title}`, async () => {
      const { regressions, warnings } = await propose("new", exec);
      expect(regressions).to.deep.equal([]);
      expect(warnings).to.have.length(1);
    });
  }
});
