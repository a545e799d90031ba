import { expect } from "chai";
import { migrationEnvironment } from "../../../image/support/databaseScripts";
import {
  formatExports,
  mariaDbEnvironment,
  runSqlAsRoot,
  startMariaDb,
} from "../../../image/support/mariaDb";
import { runWithClientLibrary } from "../../../image/support/mysqlClient";
import type { Pod } from "../../../image/support/pod";
import type { RunningContainer } from "../../../image/support/runningContainer";
import { usePod, useTestImage } from "../../../image/support/suiteHooks";
import { skipBecause } from "../../../support/mocha/skip";
import { eventually } from "../../../support/util/eventually";
import { type CertificateFiles, TestCa } from "../../../support/util/testCa";

const host = mariaDbEnvironment.OPENNEBULA_DB_HOST;
const serverOptions = `[mariadbd]
ssl-cert=/secrets/tls.crt
ssl-key=/secrets/tls.key
require-secure-transport=ON
`;

async function writeCertificate(pod: Pod, files: CertificateFiles): Promise<void> {
  await pod.write("database/tls.crt", files["tls.crt"]);
  await pod.write("database/tls.key", files["tls.key"]);
}

async function startTlsServer(pod: Pod, ca: TestCa): Promise<RunningContainer> {
  await writeCertificate(pod, await ca.issue([host]));
  await pod.write("database/my.cnf", serverOptions);
  await pod.write("database-ca/ca.crt", ca.certificate);
  const server = await startMariaDb(pod);
  await pod.complete("prepare", mariaDbEnvironment);
  return server;
}

/** Returns the exit code and the last message of the Job that checks the database before any pod stops. */
async function runCheck(pod: Pod): Promise<string> {
  await pod.complete("prepare", mariaDbEnvironment);
  const { code, stderr } = await pod.run("database-check", mariaDbEnvironment);
  return `${code} ${stderr.trim().split("\n").at(-1) ?? ""}`;
}

/** Checks that the check Job names the cause, and that neither kind of client connects. */
async function expectRejected(pod: Pod, message: RegExp): Promise<void> {
  expect(await runCheck(pod)).to.match(message);
  expect(await runWithClientLibrary(pod, "DO 1")).to.match(/^ended with 137oned: .* error 2026/);
  const dump = await pod.runScript(
    `. /usr/local/lib/opennebula-kubernetes/database/live.sh; dump_live`,
  );
  expect(dump.stderr).to.contain("2026");
  expect(dump.stdout).not.to.contain("Dump completed");
}

describe("TLS to a database server with require_secure_transport", () => {
  const pod = usePod();
  const ca = new TestCa();
  let server: RunningContainer;

  before(async () => {
    server = await startTlsServer(pod, ca);
  });

  async function present(files: CertificateFiles): Promise<void> {
    await writeCertificate(pod, files);
    await runSqlAsRoot(server, "FLUSH SSL");
  }

  it("accepts a certificate from any CA of a bundle", async () => {
    const other = await new TestCa("other").issue([host]);
    await pod.write("database-ca/ca.crt", other["ca.crt"] + ca.certificate);
    expect(await runCheck(pod)).to.match(/^0 /);
    expect(await runWithClientLibrary(pod, "DO 1")).to.equal("0");
    await pod.write("database-ca/ca.crt", ca.certificate);
  });

  it("keeps TLS when oned reconnects after an idle timeout", async () => {
    const statements = ["SET SESSION wait_timeout = 1", "idle", "DO 1"];
    expect(await runWithClientLibrary(pod, ...statements)).to.match(/^0 20(06|13) 0$/);
  });

  it("rejects a certificate from another CA", async () => {
    await present(await new TestCa("other").issue([host]));
    await expectRejected(pod, /^1 .*\(issuer=CN ?= ?other\) isn't signed by a trusted CA/);
  });

  it("rejects a certificate for another name", async () => {
    await present(await ca.issue(["db.example.net"]));
    await expectRejected(pod, /^1 .*isn't valid for 127\.0\.0\.1, but for DNS:db\.example\.net\./);
  });

  it("rejects an expired certificate", async () => {
    await present(await ca.issue([host], 0));
    await expectRejected(pod, /^1 .*outside its validity period .*notAfter=/);
  });

  it("names the input to set if the front-end has no CA", async () => {
    await pod.asRoot("rm /pod/database-ca/ca.crt");
    expect(await runCheck(pod)).to.match(/^1 .*requires TLS .* Set database\.caCertificate/);
  });
});

describe("a TLS connection that breaks during a statement", () => {
  const pod = usePod();

  it("counts as lost, so that a replica doesn't skip the log record", async () => {
    const server = await startTlsServer(pod, new TestCa());
    const client = runWithClientLibrary(pod, "DO SLEEP(60)");
    await eventually("the statement runs", async () =>
      (await runSqlAsRoot(server, "SHOW PROCESSLIST")).includes("SLEEP"),
    );
    await server.kill();
    expect(await client).to.match(/^2013 ended with 137oned: the database has failed/);
  });
});

describe("TLS to a database server without a certificate", () => {
  const pod = usePod();

  it("doesn't fall back to plaintext", async () => {
    await pod.write("database-ca/ca.crt", (await new TestCa().issue([host]))["ca.crt"]);
    await startMariaDb(pod);
    await expectRejected(pod, /^75 .*doesn't offer TLS/);
  });
});

describe("OpenNebula's programs on a database server with require_secure_transport", () => {
  const image = useTestImage();
  const pod = usePod();
  let server: RunningContainer;
  let oned: RunningContainer;

  before(async () => {
    await (await pod.boot()).stop();
    server = await startTlsServer(pod, new TestCa());
    await pod.complete("prepare", migrationEnvironment);
    oned = await pod.start("oned", migrationEnvironment);
    await oned.waitUntilHealthy("oned");
  });

  it("migrates from SQLite, and runs oned and onemonitord", async () => {
    expect(await oned.log()).to.contain("identical rows");
    expect(await pod.read("etc/oned.conf")).to.contain("/monitoring/proxy.rb");
  });

  it("opens all connections of oned and onemonitord", async function () {
    if (image.isStub) skipBecause(this, "the stub oned has no connection pool");
    const count = "SELECT COUNT(*) FROM information_schema.processlist WHERE db = 'opennebula'";
    expect(Number(await runSqlAsRoot(server, count)), "25 of oned and 15 of onemonitord").to.equal(
      40,
    );
  });

  it("runs onedb, and the mysqldump that it starts", async () => {
    const commands = image.isStub ? "" : "&& onedb backup /tmp/dump.sql && tail -n 1 /tmp/dump.sql";
    await oned.stop();
    const script = `${formatExports(mariaDbEnvironment)}\nonedb version ${commands}`;
    const { code, stdout, stderr } = await pod.runWithMountsOf("oned", script);
    expect(code, stdout + stderr).to.equal(0);
    if (!image.isStub) expect(stdout).to.contain("Dump completed");
  });
});
