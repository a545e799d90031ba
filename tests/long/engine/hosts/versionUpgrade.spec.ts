import { expect } from "chai";
import { coreServices, lowCpuServices } from "../../../support/cluster/replicaSettings";
import { Writers } from "../../../support/cluster/writers";
import { pushDatabaseImage } from "../../../support/image/auxiliaryImages";
import { startRepository } from "../../../support/image/packageRepository";
import { getImageForVersion } from "../../../support/image/testImage";
import { Cleanup } from "../../../support/mocha/cleanup";
import { skipAfterFailure, skipBecause } from "../../../support/mocha/skip";
import { eventually } from "../../../support/util/eventually";
import { sampleKeys } from "../../../support/util/sampleKeys";
import { allowEnrolment, requireRealHosts } from "../../cluster/faults/realCloud";
import { UserCloud } from "./userCloud";

const version = process.env["OPENNEBULA_TEST_NEXT_VERSION"] ?? "";

for (const [replicas, database] of [
  [1, "SQLite"],
  [3, "MariaDB"],
  [3, "SQLite"],
  [1, "MariaDB"],
] as const) {
  // The tests share one deployment and run in order.
  describe(`An upgrade of OpenNebula, with replicas: ${replicas} and ${database}`, function () {
    this.timeout(1_800_000);
    skipAfterFailure(this);
    const remains = new Cleanup();
    let cloud: UserCloud;
    let vm: number;
    let request: (port: number) => Promise<string>;

    const readProcess = () => cloud.server.runAsRoot(`pgrep -f '[g]uest=one-${vm},'`);

    before(async function () {
      if (version === "") skipBecause(this, "it needs OPENNEBULA_TEST_NEXT_VERSION");
      await requireRealHosts(this);
      cloud = await UserCloud.create(remains, `upgrade-${replicas}-${database.toLowerCase()}`);
      await allowEnrolment(cloud.server);
      const { url, keyUrl } = await startRepository();
      await cloud.up({
        replicas,
        hypervisors: [cloud.server.toHypervisorArgs()],
        services: { ...lowCpuServices, ...coreServices },
        storage: { size: "2Gi", datastores: { size: "4Gi", accessMode: "ReadWriteMany" } },
        enrolment: {
          login: { privateKey: sampleKeys.pkcs1.privateKey },
          packageRepository: url,
          packageKey: keyUrl,
        },
        ...(database === "MariaDB" && {
          database: { bundled: { reference: await pushDatabaseImage() } },
        }),
      });
      await cloud.guests.prepare(cloud.server);
      vm = await cloud.guests.start(cloud.server);
      request = await cloud.guests.attachClient(cloud.server, vm);
    });

    after(() => remains.run());

    it("loses no acknowledged write and no VM, and upgrades the host", async () => {
      const image = { reference: await getImageForVersion(version) };
      const { oneadminPassword: password = "", caCertificate } = await cloud.readOutputs();
      const access = { address: cloud.address, password, caCertificate };
      const writers = new Writers(access, { interval: 1500 });
      const emulator = await readProcess();
      await writers.start();
      const output = await cloud
        .up({ version, image })
        .then((text) => writers.advance(1).then(() => text))
        .finally(() => writers.stop());

      expect(await writers.findLost()).to.deep.equal([]);
      expect(await cloud.run("cat ~/remotes/VERSION")).to.equal(version);
      expect(await cloud.server.exec("dpkg-query", "-W", "opennebula-node-kvm"), output).to.contain(
        version,
      );
      expect([await readProcess(), await cloud.guests.read(vm, "LCM_STATE")]).to.deep.equal([
        emulator,
        "3",
      ]);
      expect(await cloud.check()).to.deep.equal([]);
    });

    it("keeps the VM's OneGate, and controls old and new VMs", async () => {
      expect(await request(5030)).to.contain(`"ID":"${vm}"`);
      await cloud.guests.start(cloud.server);
      await cloud.run(`onevm poweroff --hard ${vm}`);
      const isOff = async () => (await cloud.guests.read(vm, "STATE")) === "8";
      await eventually("the VM is off", isOff, 120, 1000);
    });
  });
}
