import { expect } from "chai";
import { getStringOutput, execAsOneadmin } from "../../support/cluster/connectivity";
import { useEngineProject } from "../../support/engine/engineProject";
import { recordResourceChanges } from "../../support/engine/resourceChanges";
import { findKubeObject, kubectl } from "../../support/kubernetes/kubectl";
import { eventually } from "../../support/util/eventually";

const name = "engine-named";

describe("load balancer with a hostname instead of an IP address", () => {
  // No controller implements this class, so the test sets the Service's status.
  const engine = useEngineProject(name, {
    "expose.loadBalancerClass": "opennebula-kubernetes.test/named",
  });

  async function assignHostname(hostname: string): Promise<void> {
    const exists = async () => (await findKubeObject(["service", "-n", name, name])) !== undefined;
    await eventually("the Service exists", exists, 300);
    const status = { loadBalancer: { ingress: [{ hostname }] } };
    const patch = ["--subresource=status", "--type=merge", "-p", JSON.stringify({ status })];
    await kubectl(["patch", "service", "-n", name, name, ...patch]);
  }

  const readAddresses = (): Promise<string> =>
    execAsOneadmin(name, "grep -hE '^HOSTNAME|MONITOR_ADDRESS *=' /etc/one/{oned,monitord}.conf");

  it("writes the hostname to OpenNebula's configuration in the first `up`", async () => {
    await Promise.all([engine.project.stack.up(), assignHostname("first.example.net")]);
    const outputs = await engine.project.stack.outputs();
    expect(getStringOutput(outputs, "monitorAddress")).to.equal("first.example.net");
    const text = await readAddresses();
    expect(text).to.match(/HOSTNAME *= *"first\.example\.net"/);
    expect(text).to.match(/MONITOR_ADDRESS *= *"first\.example\.net"/);
    await engine.project.stack.up({ expectNoChanges: true });
  });

  it("previews exactly the changes that a new hostname causes", async () => {
    await assignHostname("second.example.net");
    const previewed = await recordResourceChanges((options) =>
      engine.project.stack.preview(options),
    );
    expect(previewed).to.deep.equal([
      `replace ConfigMap ${name}-addresses`,
      `replace ConfigMap ${name}-addresses-staged`,
      `replace ConfigMap ${name}-hypervisors`,
      `replace Job ${name}-hypervisors`,
      `replace Job ${name}-start`,
      `update StatefulSet ${name}`,
    ]);
    expect(
      await recordResourceChanges((options) => engine.project.stack.up(options)),
    ).to.deep.equal(previewed);
    expect(await readAddresses()).to.match(/MONITOR_ADDRESS *= *"second\.example\.net"/);
  });
});
