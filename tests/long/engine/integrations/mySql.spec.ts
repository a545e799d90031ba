import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { callAsOneadmin, type OnedAccess } from "../../../image/support/xmlRpc";
import {
  coreServices,
  lowCpuServices,
  waitForLeaderPod,
} from "../../../support/cluster/replicaSettings";
import { Writers } from "../../../support/cluster/writers";
import { useEngineProject } from "../../../support/engine/engineProject";
import { readLoadBalancerIp } from "../../../support/engine/planEffects";
import { Runbook } from "../../../support/engine/runbook";
import { getWorkstationAddress } from "../../../support/hosts/testbed";
import { kubectl, readJsonPath, runJob } from "../../../support/kubernetes/kubectl";
import { useTools } from "../../../support/mocha/tools";
import { projectRoot } from "../../../support/projectFiles";
import { MySqlServer } from "../../../support/servers/mySqlServer";
import { eventually } from "../../../support/util/eventually";
import { readManualCommands, translateForClone } from "../../../support/util/manualCommands";
import { requireRealHosts } from "../../cluster/faults/realCloud";

const namespace = "mysql";
const password = "A-password-of-the-cloud-on-MySQL";
const databases = ["opennebula", "opennebula_1", "opennebula_2"];
const versions = ["8.4", "9.6"];
/** The manual's minimum of connections for three replicas, and its way to reject plaintext. */
const serverOptions = ["--max-connections=140", "--require-secure-transport=ON"];

// The tests share one deployment and run in order. The server is upgraded in between.
describe("Three replicas on an external MySQL server with TLS", function () {
  this.timeout(1_200_000);
  useTools("mysql", ...versions.map((version) => `mysqld@${version}`));
  before(function () {
    return requireRealHosts(this);
  });
  const cloud = useEngineProject(namespace, {
    replicas: "3",
    "credentials.oneadminPassword": password,
    "storage.datastores.accessMode": "ReadWriteMany",
  });
  let server: MySqlServer;
  let shell: Runbook;
  let access: OnedAccess;

  async function deploy(): Promise<void> {
    const { project } = cloud;
    const page = readFileSync(join(projectRoot, "docs/configuration/storage.md"), "utf8");
    const [, statements = ""] = /```sql\n([^]*?)```/.exec(page) ?? [];
    await server.query(statements.replace("…", "secret_of-tests"));
    project.setInput("database", {
      host: server.address,
      port: server.port,
      existingSecret: "database",
    });
    project.setInput("services", {
      ...lowCpuServices,
      ...coreServices,
      onegate: { enabled: false },
    });
    project.setInput("backup", { schedule: "0 0 1 1 *", repository: { volume: { size: "1Gi" } } });
    shell = await Runbook.create(project.directory);
    const secret = readManualCommands(
      "configuration/storage.md",
      "Use an external MySQL or MariaDB database",
    );
    await shell.run(`${secret.replace("…", "secret_of-tests").replaceAll(/\bone\b/g, namespace)}
      cat >ca.pem <<<'${server.ca.certificate}'
      ${translateForClone(readManualCommands("configuration/storage.md", "Connect to the database with TLS"))}`);
    await project.stack.up();
    access = { address: await readLoadBalancerIp(namespace), password };
  }

  /** Waits until the database of each replica has exactly these groups of the test. */
  async function expectGroups(...names: readonly string[]): Promise<void> {
    for (const database of databases) {
      const query = `SELECT name FROM ${database}.group_pool WHERE oid >= 100 ORDER BY oid`;
      const matches = async () => (await server.query(query)) === names.join("\n");
      await eventually(`${database} has the groups ${names.join(", ")}`, matches, 120);
    }
  }

  before(() => {
    server = new MySqlServer(getWorkstationAddress());
  });
  after(() => server.stop());

  const kept: string[] = [];
  for (const version of versions) {
    describe(`of version ${version}`, () => {
      let snapshot: string;

      before(async () => {
        await server.stop();
        await server.start(version, ...serverOptions);
        if (version === versions[0]) await deploy();
      });

      it("loses no write when the leader's pod is deleted", async () => {
        const writers = new Writers(access, { prefix: `v${version}`, interval: 800 });
        try {
          await writers.start();
          const leader = await waitForLeaderPod({ namespace });
          await kubectl(["delete", "pod", "-n", namespace, leader]);
          await writers.advance(3);
        } finally {
          await writers.stop();
        }
        await kubectl(["rollout", "status", "-n", namespace, `statefulset/${namespace}`], {
          seconds: 600,
        });
        expect(await writers.findLost()).to.deep.equal([]);
      });

      it("replicates to three databases, and verifies a backup", async () => {
        kept.push(`größe-${version}`);
        await callAsOneadmin(access, "group.allocate", `größe-${version}`);
        await expectGroups(...kept);
        const output = await shell.run("npx opennebula-kubernetes backup --json 2>/dev/null");
        [, snapshot = ""] = /"snapshot": "(\w+)"/.exec(output) ?? [];
        expect(snapshot, output).not.to.equal("");
        await runJob(namespace, `${namespace}-backup-verify`, `verify-${snapshot}`);
        const result = await readJsonPath("{.items[*].data.backup}", "configmaps", "-n", namespace);
        expect(result)
          .to.contain('"verified"')
          .and.not.to.match(/verifyWarning|verifyError/);
      });

      it("rolls all replicas back to that backup", async () => {
        await callAsOneadmin(access, "group.allocate", "after-the-backup");
        await expectGroups(...kept, "after-the-backup");
        cloud.project.setInput("restore", { snapshot, force: true });
        await cloud.project.stack.up();
        await expectGroups(...kept);
        kept.push(`restored-${version}`);
        await callAsOneadmin(access, "group.allocate", `restored-${version}`);
        await expectGroups(...kept);
      });
    });
  }
});
