import { expect } from "chai";
import type { OpenNebulaArgs } from "../../../index";
import { AgedCloud, vmsPerYear } from "../../support/cluster/agedCloud";
import { replicaPodNames, waitForLeaderPod } from "../../support/cluster/replicaSettings";
import { Writers } from "../../support/cluster/writers";
import { pushDatabaseImage } from "../../support/image/auxiliaryImages";
import { getTestImage } from "../../support/image/testImage";
import { runJob } from "../../support/kubernetes/kubectl";
import { Cleanup } from "../../support/mocha/cleanup";
import { skipAfterFailure, skipBecause } from "../../support/mocha/skip";
import { eventually } from "../../support/util/eventually";

const countHistory = "SELECT COUNT(*), (SELECT COUNT(*) FROM history) FROM vm_pool";
const countEdited = "SELECT COUNT(*) FROM vm_pool WHERE body LIKE '%<EDITED>%'";

for (const database of ["SQLite", "MariaDB"]) {
  // The tests share one deployment and run in order.
  describe(`A cloud with a year of history, on ${database}`, function () {
    this.timeout(1_800_000);
    skipAfterFailure(this);
    const remains = new Cleanup();
    let cloud: AgedCloud;
    let writers: Writers;
    let history: string;
    let backedUpWrites: number;

    const update = (changes: Partial<OpenNebulaArgs>) =>
      cloud.frontEnd.update({ ...cloud.frontEnd.overrides, ...changes });

    /** Runs a function under steady writes, and returns the number of outages in which writes failed. */
    async function countOutages(action: () => Promise<unknown>): Promise<number> {
      const start = Date.now();
      await writers.start();
      try {
        await action();
        await writers.advance(2);
      } finally {
        await writers.stop();
      }
      const pauses = writers.listPausesSince(start).slice(1);
      process.stdout.write(`      pauses of the writes: ${pauses.join(", ") || "none"} s\n`);
      const outages = writers.listOutagesSince(start);
      for (const outage of outages) process.stdout.write(`      first failed write: ${outage}\n`);
      return outages.length;
    }

    before(async function () {
      if ((await getTestImage()).isStub) skipBecause(this, "the stub oned has no VM history");
      cloud = await AgedCloud.deploy(
        database === "SQLite"
          ? {}
          : { database: { bundled: { reference: await pushDatabaseImage() } } },
      );
      remains.add(() => cloud.frontEnd.remove());
      await cloud.addHistory(vmsPerYear);
      await cloud.addSamples();
      history = await cloud.query(countHistory);
      writers = new Writers(cloud.frontEnd, { timeout: 30 });
    });

    after(() => remains.run());

    it("is backed up without a failed write, and the next backup adds little", async () => {
      expect(await countOutages(() => cloud.backUp())).to.equal(0);
      await cloud.addSamples();
      backedUpWrites = writers.acknowledged.length;
      const { size, added } = await cloud.backUp();
      process.stdout.write(`      ${added} of ${size} bytes are new\n`);
      // Once an hour, the monitoring samples are stored anew.
      const least = added < size / 20 ? added : (await cloud.backUp()).added;
      expect(least).to.be.below(size / 20);
    });

    it("is restored with its history, monitoring data and acknowledged writes", async () => {
      await cloud.frontEnd.run("oneuser create later password");
      await update({ restore: { force: true } });
      expect(await cloud.frontEnd.run("oneuser list")).not.to.contain("later");
      expect([writers.acknowledged.length, await writers.findLost()]).to.deep.equal([
        backedUpWrites,
        [],
      ]);
      expect(await cloud.query(countHistory)).to.equal(history);
      expect(Number(await cloud.query("SELECT COUNT(*) FROM vm_monitoring"))).to.be.above(125_000);
      if (database === "SQLite") expect(await cloud.query("PRAGMA page_size")).to.equal("4096");
    });

    it("scales to three replicas, and writes fail only in the first pod's restart", async () => {
      let edits = 0;
      const outages = await countOutages(async () => {
        edits = await cloud.editHistoryDuring(() => update({ replicas: 3 }));
      });
      expect(outages).to.be.at.most(1);
      expect(await writers.findLost()).to.deep.equal([]);
      const users = await cloud.query("SELECT COUNT(*) FROM user_pool");
      const edited = await cloud.query(countEdited, await waitForLeaderPod(cloud.frontEnd));
      expect(edits).to.be.within(1, Number(edited));
      for (const pod of replicaPodNames) {
        expect(await cloud.query(countHistory, pod), pod).to.equal(history);
        const hasEdits = async () => (await cloud.query(countEdited, pod)) === edited;
        await eventually(`${pod} has every edit of a terminated VM`, hasEdits);
        const hasUsers = async () =>
          (await cloud.query("SELECT COUNT(*) FROM user_pool", pod)) === users;
        await eventually(`${pod} has every user`, hasUsers);
      }
    });

    it("purges the oldest VMs on every replica, with their files", async () => {
      const { frontEnd } = cloud;
      const isChecked = async () =>
        !/RESTORED_BACKUP="\d/.test(await frontEnd.run("onecluster show 0"));
      await eventually("the restored database is checked against the host", isChecked, 600, 3000);
      await update({ terminatedVmRetentionDays: 364, showback: { enabled: false } });
      const leader = await waitForLeaderPod(frontEnd);
      // The backup has no directories of terminated VMs. VM 2 is the oldest, and VM 999999 is too new for the database.
      await frontEnd.run("cd ~/vms && mkdir -p 2 500 999999 && touch -d 2000-01-01 2 500", leader);
      expect(await countOutages(() => runJob(frontEnd.namespace, "one-showback"))).to.equal(0);
      expect(await frontEnd.run("cd ~/vms; ls -d 2 500 999999 || true", leader)).to.equal(
        "500\n999999",
      );
      const remaining = await cloud.query(countHistory, leader);
      const purged = Number.parseInt(history, 10) - Number.parseInt(remaining, 10);
      expect(purged, "a day of VMs, and those of this test's duration").to.be.within(100, 104);
      for (const pod of replicaPodNames) {
        const matches = async () => (await cloud.query(countHistory, pod)) === remaining;
        await eventually(`${pod} has purged them`, matches);
      }
    });
  });
}
