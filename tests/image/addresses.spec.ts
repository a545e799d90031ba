import { expect } from "chai";
import { eventually } from "../support/util/eventually";
import { usePod } from "./support/suiteHooks";

const entry = {
  service_port: 80,
  remote_addr: "a.example.net",
  remote_port: 81,
  networks: ["a $b"],
};
const unset = { monitorAddress: "", tproxy: [] };
const both = { monitorAddress: "192.0.2.5", tproxy: [entry] };
const records = "data/home/.opennebula-kubernetes/synced";

describe("`monitorAddress` and `tproxy` in a running pod", () => {
  const pod = usePod();
  const readFiles = () =>
    pod.asRoot("cat /pod/etc/monitord.conf /pod/remotes/etc/vnm/OpenNebulaNetwork.conf");

  it("give the files of a restart, with the user's other settings", async () => {
    await pod.write("settings/settings", "/etc/one/monitord.conf set NETWORK/THREADS 13\n");
    await pod.declareAddresses(unset);
    await pod.complete("prepare");
    const initial = await readFiles();
    await pod.declareAddresses(both);
    // The values may be Pulumi secrets.
    expect(await pod.complete("addresses"))
      .to.contain("applied")
      .and.not.contain(both.monitorAddress);
    const changed = await readFiles();
    expect(changed)
      .to.contain('"192.0.2.5"')
      .and.contain("a $b")
      .and.match(/THREADS *= *13/);
    await pod.complete("prepare");
    expect(await readFiles()).to.equal(changed);
    await pod.declareAddresses(unset);
    await pod.complete("addresses");
    expect(await readFiles()).to.equal(initial);
  });

  it("follow the ConfigMap without an enrollment, and void the hosts' record of the changed file", async () => {
    await pod.write(records, '{"0":{"network":"a","monitor":"b"}}');
    const sshd = await pod.start("sshd");
    await pod.declareAddresses({ ...unset, tproxy: [entry] });
    await eventually("the file has the entry", async () => (await readFiles()).includes("a $b"));
    await sshd.stop();
    expect(JSON.parse(await pod.read(records))).to.deep.equal({ 0: { monitor: "b" } });
  });

  it("don't count as applied while the mount has other values", async () => {
    const script = `OPENNEBULA_WAIT_SECONDS=1 entrypoint addresses --await <<<'${JSON.stringify(both)}'`;
    expect(await pod.runWithMountsOf("addresses", script)).to.include({ code: 75 });
    await pod.declareAddresses(both);
    expect(await pod.runWithMountsOf("addresses", script)).to.include({ code: 0 });
  });

  it("keep a pod from starting with defaults if the ConfigMap is missing", async () => {
    await pod.asRoot("rm /pod/addresses/addresses.json");
    expect(await pod.run("prepare")).to.include({ code: 75 });
  });
});
