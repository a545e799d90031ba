import { expect } from "chai";
import { eventually } from "../support/util/eventually";
import { usePod } from "./support/suiteHooks";
import { callAsOneadmin } from "./support/xmlRpc";

describe("metrics exporter", () => {
  const pod = usePod();

  it("exports metrics from a running oned, and serves no other path", async () => {
    await pod.boot();
    const access = { address: await pod.address(), password: pod.password };
    await callAsOneadmin(access, "host.allocate", "lost.example.net", "kvm", "kvm", -1);
    const exporter = await pod.start("metrics", { OPENNEBULA_FRONT_END: "cloud/one" });
    const scrape = async (): Promise<string> =>
      (await exporter.run("curl", "-s", "http://127.0.0.1:9925/metrics")).stdout;
    await eventually("the exporter serves metrics", async () =>
      (await scrape()).includes("oned_up"),
    );
    const text = await scrape();
    expect(text)
      .to.contain('opennebula_oned_up{front_end="cloud/one"} 1')
      .and.contain('opennebula_host_total{front_end="cloud/one"} 1')
      .and.contain('one_host_name="lost.example.net"')
      .and.contain('one_datastore_name="default"')
      .and.contain("opennebula_vm_total");
    for (const method of ["hostpool.info", "hostpool.monitoring", "vmpool.info"]) {
      expect(text).to.contain(
        `opennebula_api_seconds{front_end="cloud/one",method="one.${method}"}`,
      );
    }
    const traversal = ["-s", "--path-as-is", "http://127.0.0.1:9925/metrics/../etc/passwd"];
    const status = ["-o", "/dev/null", "-w", "%{http_code}"];
    expect((await exporter.run("curl", ...status, ...traversal)).stdout).to.equal("404");
    // The stand-in oned doesn't implement `one.imagepool.info`, which the VM backup metrics need.
    const warnings = (await exporter.log()).match(/metrics are missing: .*/g) ?? [];
    expect(warnings.filter((line) => !/imagepool\.info.*stand-in/.test(line))).to.deep.equal([]);
  });
});
