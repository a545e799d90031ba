import { expect } from "chai";
import { captureFailure } from "../../support/engine/engineProject";
import { UpgradedCloud } from "../../support/engine/upgradedCloud";
import { pushDatabaseImage } from "../../support/image/auxiliaryImages";
import { previousRelease } from "../../support/image/release";
import { execInPod, kubectl, readJsonPath } from "../../support/kubernetes/kubectl";
import { TestCa } from "../../support/util/testCa";
import { startExternalDatabase } from "../cluster/faults/externalDatabase";

const client = 'mysql --defaults-file=/run/one/database.cnf -N -e "$(cat)"';

/** Runs SQL from the sshd container, where backups run, and returns the rows. */
async function query(name: string, statements: string): Promise<string> {
  const container = { namespace: name, pod: `${name}-0`, container: "sshd" };
  return (await execInPod(container, client, statements)).trim();
}

describe("TLS to an external database", function () {
  this.timeout(1_200_000);
  const name = "external-tls";
  const ca = new TestCa();
  const host = `mariadb.${name}.svc`;
  const cloud = UpgradedCloud.forSuite(name, previousRelease, async () => {
    await kubectl(["create", "namespace", name]);
    await startExternalDatabase(name, await ca.issue([host]));
    await kubectl(["label", "-n", name, "pod/mariadb", "app=mariadb"]);
    await kubectl(["expose", "-n", name, "pod/mariadb", "--port=3306"]);
    return { "database.host": host, "database.existingSecret": "mariadb" };
  });
  const readPodUid = () => readJsonPath("{.metadata.uid}", "pod", "-n", name, `${name}-0`);

  async function expectRejection(values: Record<string, string>, cause: string): Promise<void> {
    const [uid, { configText }] = [await readPodUid(), cloud.project];
    if (Object.keys(values).length > 0) await cloud.project.configure(values);
    expect(await captureFailure(() => cloud.project.stack.up())).to.contain(cause);
    expect(await readPodUid(), "the pod keeps running").to.equal(uid);
    cloud.project.configText = configText;
  }

  before(() => cloud.useCurrentRelease());

  it("requires a public CA by default, before any pod stops", async () => {
    await expectRejection({}, "isn't signed by a trusted CA");
  });

  it("names a wrong CA before any pod stops", async () => {
    const other = await new TestCa("other").issue([host]);
    const values = { "database.caCertificate": other["ca.crt"] };
    await expectRejection(values, "isn't signed by a trusted CA");
  });

  it("names a wrong name before any pod stops", async () => {
    const values = { "database.caCertificate": ca.certificate, "database.host": "mariadb" };
    await expectRejection(values, `isn't valid for mariadb, but for DNS:${host}`);
  });

  it("works with require_secure_transport", async () => {
    await cloud.project.configure({ "database.caCertificate": ca.certificate });
    await cloud.updateWhileWriting();
    await query(name, "SET GLOBAL require_secure_transport = ON");
    await cloud.project.configure({ timeZone: "Europe/Berlin" });
    await cloud.updateWhileWriting();
  });
});

describe("TLS to the bundled database of three replicas", function () {
  this.timeout(1_200_000);
  const name = "bundled-tls";
  const cloud = UpgradedCloud.forSuite(name, previousRelease, async () => ({
    replicas: "3",
    "database.bundled.reference": await pushDatabaseImage(),
  }));

  /** Checks that the server has completed a handshake for each connection that the front-end holds. */
  async function expectEncrypted(): Promise<void> {
    const count = (rows: string) => query(name, `SELECT ${rows}`).then(Number);
    const connections = await count("COUNT(*) FROM information_schema.processlist");
    const handshakes = await count(
      "variable_value FROM information_schema.global_status WHERE variable_name = 'SSL_FINISHED_ACCEPTS'",
    );
    expect(connections).to.be.at.least(120);
    expect(handshakes).to.be.at.least(connections);
  }

  it("stays enabled in an update from the previous release", async () => {
    await cloud.useCurrentRelease();
    await cloud.updateWhileWriting();
    await expectEncrypted();
  });

  it("gets a new certificate with a rotation of the password", async () => {
    const readCa = () =>
      execInPod(
        { namespace: name, pod: `${name}-0`, container: "oned" },
        "cat /run/one/mysql/ca.crt",
      );
    const before = await readCa();
    for (const databasePasswordGenerations of [[2, 1], [2]]) {
      cloud.project.setInput("keyRotation", { databasePasswordGenerations });
      await cloud.updateWhileWriting();
    }
    expect(await readCa()).not.to.contain(before);
    await expectEncrypted();
  });
});
