import { randomBytes } from "node:crypto";
import { expect } from "chai";
import type { OpenNebulaArgs } from "../../../index";
import {
  replicaPodNames,
  replicaTestArgs,
  waitForLeaderPod,
  serverDescription,
} from "../../support/cluster/replicaSettings";
import { TestFrontEnd } from "../../support/cluster/testFrontEnd";
import { pushDatabaseImage } from "../../support/image/auxiliaryImages";
import { kubectl, readJsonPath } from "../../support/kubernetes/kubectl";
import { skipBecause } from "../../support/mocha/skip";
import { eventually } from "../../support/util/eventually";

/** The SQL client command for each database location. */
const clients = {
  "in its volume": "sqlite3 -cmd '.timeout 30000' ~/one.db",
  "on a server":
    'mysql --defaults-file=/run/one/database.cnf -N "$(cat /run/one/database.cnf.name)" -e',
};

/** Builds a statement that adds a log record which no other replica has. */
const buildStrayRecord = (distance: number, applied: 0 | 1): string =>
  `INSERT INTO logdb SELECT MAX(log_index) + ${distance}, 1, 'odd', ${applied}, 0, ${applied} FROM logdb`;

for (const [location, client] of Object.entries(clients)) {
  describe(`several replicas of ${serverDescription}, each with a database ${location},`, () => {
    const hasServer = location === "on a server";
    let frontEnd: TestFrontEnd;

    before(async () => {
      const declared: Partial<OpenNebulaArgs> = hasServer
        ? { database: { bundled: { reference: await pushDatabaseImage(), size: "1Gi" } } }
        : {};
      frontEnd = await TestFrontEnd.deploy({ ...replicaTestArgs, ...declared });
      await frontEnd.run("oneuser create witness told-the-truth");
    });
    after(() => frontEnd.remove());

    const query = (pod: string, statement: string): Promise<string> =>
      frontEnd.run(`${client} "${statement}"`, pod);
    const listUsers = (pod: string): Promise<string> =>
      query(pod, "SELECT name FROM user_pool ORDER BY oid");

    async function expectWitness(): Promise<void> {
      for (const pod of replicaPodNames) expect(await listUsers(pod), pod).to.match(/^witness$/m);
    }

    /** Returns a follower other than pod 0. */
    async function findFollower(): Promise<string> {
      const leader = await waitForLeaderPod(frontEnd);
      return replicaPodNames.find((pod) => pod !== leader && pod !== "one-0") ?? "";
    }

    async function expectRecordRemoved(pod: string): Promise<void> {
      const left = "SELECT COUNT(*) FROM logdb WHERE sqlcmd = 'odd'";
      // The container may be restarting.
      const isGone = async (): Promise<boolean> => (await query(pod, left).catch(() => "")) === "0";
      await eventually("the record is gone", isGone);
      await frontEnd.waitUntilReady();
      await expectWitness();
    }

    it("scale up from one replica and all receive its data", async () => {
      await frontEnd.update({ ...frontEnd.overrides, replicas: 3 });
      await expectWitness();
      if (!hasServer) return;
      const names = await Promise.all(
        replicaPodNames.map((pod) => query(pod, "SELECT DATABASE()")),
      );
      expect(names).to.deep.equal(["opennebula", "opennebula_1", "opennebula_2"]);
    });

    if (!hasServer) {
      it("route the Service to the leader, and run OneFlow only there", async () => {
        const leader = await waitForLeaderPod(frontEnd);
        const slices = ["endpointslices", "-l", "kubernetes.io/service-name=one"];
        const endpoints = readJsonPath("{..targetRef.name}", "-n", frontEnd.namespace, ...slices);
        expect(await endpoints).to.equal(leader);
        const probe = "healthy oneflow && nc -z 127.0.0.1 2474 && echo yes || echo no";
        const isRunning = async (pod: string): Promise<boolean> =>
          (await frontEnd.run(probe, pod, "oneflow")) === "yes";
        await eventually("OneFlow runs beside the leader", () => isRunning(leader));
        for (const other of replicaPodNames.filter((pod) => pod !== leader)) {
          expect(await isRunning(other), other).to.equal(false);
        }
      });

      it("elect another leader when the leader's volume becomes unwritable", async () => {
        const unfit = await waitForLeaderPod(frontEnd);
        const folder = "~/.opennebula-kubernetes";
        await frontEnd.run(`chmod 0500 ${folder}`, unfit, "sshd");
        await waitForLeaderPod(frontEnd, unfit);
        await frontEnd.run(`chmod 0700 ${folder}`, unfit, "sshd");
        await frontEnd.waitUntilReady();
      });
    }

    it("remove an unreplicated record when oned rejoins, without a container restart", async () => {
      const lost = await findFollower();
      const count = '{.status.containerStatuses[?(@.name=="oned")].restartCount}';
      const restarts = (): Promise<string> =>
        readJsonPath(count, "pod", "-n", frontEnd.namespace, lost);
      const before = await restarts();
      await eventually("oned has run long enough to count as started", async () => {
        return Number(await frontEnd.run("ps -o etimes= -C oned", lost)) > 12;
      });
      await query(lost, buildStrayRecord(5, 0));
      await frontEnd.run("pkill -KILL -x oned", lost);
      await expectRecordRemoved(lost);
      expect(await restarts()).to.equal(before);
    });

    it("replace the database of a replica that skipped a record, and set the old one aside", async () => {
      const diverged = await findFollower();
      await query(diverged, `${buildStrayRecord(500, 0)}; ${buildStrayRecord(1, 1)}`);
      await expectRecordRemoved(diverged);
      const kept = "grep -l --text odd ~/backups/set-aside/*";
      expect(await frontEnd.run(kept, diverged)).to.match(/one\.db|database\.sql/);
    });

    it("copy the database to a replaced volume", async () => {
      const emptied = await findFollower();
      // On a server, only tables with the columns of an OpenNebula pool are replaced.
      await query(emptied, "CREATE TABLE former (oid INTEGER, body TEXT)");
      const location = ["-n", frontEnd.namespace];
      await kubectl(["delete", "pvc", ...location, `data-${emptied}`, "--wait=false"]);
      await kubectl(["delete", "pod", ...location, emptied]);
      await frontEnd.waitUntilReady();
      await expectWitness();
      expect(await query(emptied, "SELECT * FROM former").catch(String)).to.match(/former/);
      const kept = "grep -c 'CREATE TABLE .former.' ~/backups/set-aside/database.sql";
      if (hasServer) expect(await frontEnd.run(kept, emptied)).to.equal("1");
    });

    it("change the schema and passwords in one update", async () => {
      // The real migrators would fail on a schema that is already current.
      const old = "UPDATE local_db_versioning SET version = '7.2.0'";
      if (frontEnd.image.isStub) for (const pod of replicaPodNames) await query(pod, old);
      const login = "cat ~/.one/sunstone_auth";
      const previous = await frontEnd.run(login);
      frontEnd.password = randomBytes(12).toString("hex");
      await frontEnd.update({ ...frontEnd.overrides, keyRotation: { serveradminGeneration: 2 } });
      await expectWitness();
      const next = await frontEnd.run(login);
      expect(next).not.to.equal(previous);
      const bodies = "SELECT body FROM user_pool WHERE oid < 2 ORDER BY oid";
      for (const pod of replicaPodNames) {
        await eventually(
          `${pod} has the new password`,
          async () => (await frontEnd.run(login, pod)) === next,
        );
        expect(await frontEnd.run("cat ~/.one/one_auth", pod), pod).to.contain(frontEnd.password);
        expect(await query(pod, bodies), pod).to.equal(await query("one-0", bodies));
        const schema = "SELECT MAX(version) FROM local_db_versioning";
        expect(await query(pod, schema), pod).not.to.equal("7.2.0");
      }
    });

    if (hasServer) {
      it("lose nothing when the server restarts", async function () {
        if (frontEnd.image.isStub) skipBecause(this, "the fake oned replicates nothing");
        const create = "oneuser create told$n told-the-truth >/dev/null && echo told$n || true";
        const leader = await waitForLeaderPod(frontEnd);
        // The oned container may restart when it loses the database, which would end the client.
        const creation = frontEnd.run(`for n in {1..40}; do ${create}; done`, leader, "sshd");
        await eventually("some users are created", async () =>
          (await listUsers("one-0")).includes("told3"),
        );
        await kubectl(["delete", "pod", "-n", frontEnd.namespace, "one-database-0"]);
        const acknowledged = (await creation).split("\n");
        await frontEnd.waitUntilReady();
        for (const pod of replicaPodNames) {
          await eventually(`${pod} has all users`, async () => {
            const present = new Set((await listUsers(pod)).split("\n"));
            return acknowledged.every((name) => present.has(name));
          });
        }
      });

      it("scale down to one replica without losing data", async () => {
        const before = await listUsers("one-0");
        await frontEnd.update({ ...frontEnd.overrides, replicas: 1 });
        expect(await listUsers("one-0")).to.equal(before);
      });
    }
  });
}
