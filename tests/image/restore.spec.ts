import { expect } from "chai";
import type { CommandResult } from "../support/util/runCommand";
import {
  backupEnvironment,
  createFastRepository,
  repositoryEnvironment,
} from "./support/backupRepository";
import { ApiServer } from "./support/fakeApiServer";
import type { Environment } from "./support/pod";
import { TestFrontEnd } from "./support/testFrontEnd";

const password = "a-password-of-the-repository";
const environment: Environment = {
  ...repositoryEnvironment,
  OPENNEBULA_RESTORE_REQUEST: "latest of clouds/one in /repository",
  OPENNEBULA_RESTORE_SNAPSHOT: "latest",
};

const createImage = `
cd /pod/data/home/datastores && mkdir -p 1 && head -c 3000000 /dev/urandom >1/0a1b && chown -R 9869:9869 1`;

describe("front-end restore", () => {
  const cloud = TestFrontEnd.forSuite();
  const { pod } = cloud;
  let server: ApiServer;

  before(async () => {
    server = await ApiServer.start(pod);
    await pod.write("repository-secrets/password", password);
    await createFastRepository(pod, password);
    await cloud.call("user.allocate", "kept", "a-password", "");
    await pod.asRoot(createImage);
    await pod.complete("backup", backupEnvironment);
    await pod.complete("backup-datastores", backupEnvironment);
    await cloud.call("user.allocate", "later", "a-password", "");
  });

  const restore = (overrides: Environment = {}): Promise<CommandResult> =>
    pod.run("restore", { ...environment, ...overrides });
  const listUsers = async (): Promise<string[]> => {
    const names = await pod.asRoot("sqlite3 /pod/data/home/one.db 'SELECT name FROM user_pool'");
    return names.trim().split("\n");
  };

  it("doesn't start while oned is running on the volume", async () => {
    const { code, stderr } = await restore();
    expect(code).to.equal(75);
    expect(stderr).to.contain("the data volume is in use by");
  });

  it("doesn't overwrite a database that has users", async () => {
    await cloud.stop();
    const { code, stderr } = await restore();
    expect(code).to.equal(1);
    expect(stderr).to.contain(
      "the database already has users, which a restore would overwrite. Use",
    );
    expect(await listUsers()).to.include("later");
  });

  it("only stages the backup if the front-end has several replicas", async () => {
    const replica = { OPENNEBULA_REPLICAS: "3", OPENNEBULA_POD: "one-0" };
    expect((await restore(replica)).stderr).to.contain("the database already has users");
    const { code, stderr } = await restore({ ...replica, OPENNEBULA_RESTORE_FORCE: "yes" });
    expect(code, stderr).to.equal(0);
    expect(await listUsers()).to.include("later");
    const readRequest = "cat /pod/run/restore-wanted && ls /pod/data/home/.opennebula-kubernetes";
    expect(await pod.asRoot(readRequest)).to.contain(
      environment["OPENNEBULA_RESTORE_REQUEST"] ?? "",
    );
    expect(await pod.asRoot(`${readRequest}/restoring.set`)).to.contain("manifest.json");
    await pod.asRoot("rm -rf /pod/data/home/.opennebula-kubernetes/restoring*");
  });

  it("saves the existing data before a forced restore", async () => {
    const { code, stderr } = await restore({ OPENNEBULA_RESTORE_FORCE: "yes" });
    expect(code, stderr).to.equal(0);
    expect(await listUsers())
      .to.include("kept")
      .and.not.to.include("later");
    const saved = await pod.asRoot(
      "cd /pod/data/home/backups/before-restore-* && ls -A .one && sqlite3 one.db 'SELECT name FROM user_pool'",
    );
    expect(saved).to.contain("one_key").and.to.contain("later");
  });

  it("isn't repeated after it has completed", async () => {
    const before = await pod.asRoot("stat -c %Y /pod/data/home/one.db");
    const { code, stderr } = await restore();
    expect(code).to.equal(0);
    expect(stderr).to.contain("restore: already restored");
    expect(await pod.asRoot("stat -c %Y /pod/data/home/one.db")).to.equal(before);
  });

  it("recreates the same front-end on an empty volume, if the images fit", async () => {
    const checksumIdentity =
      "cd /pod/data/home && cat .one/{one_key,one_auth,sunstone_auth,oneflow_auth,fireedge_key} datastores/1/0a1b | sha256sum";
    const before = await pod.asRoot(checksumIdentity);
    await pod.asRoot(
      "mv /pod/data /pod/lost && mkdir /pod/data && chown root:9869 /pod/data && chmod 2775 /pod/data",
    );
    await pod.attachDatastores(2);
    const full = await restore();
    expect(full.code).to.equal(1);
    expect(full.stderr).to.match(
      /the backup contains 3 MiB of images, but their volume only has space for [012] MiB\. Increase storage\.datastores\.size\.\n$/,
    );
    expect(await pod.asRoot("ls /pod/data/home")).not.to.contain("one.db");
    pod.detachDatastores();
    const { code, stderr } = await restore();
    expect(code, stderr).to.equal(0);
    expect(await pod.asRoot(checksumIdentity)).to.equal(before);
    await cloud.restart();
    expect(await listUsers())
      .to.include("kept")
      .and.not.to.include("later");
    expect(await pod.asRoot("ls -A /pod/data/home/.opennebula-kubernetes")).not.to.contain(
      "restoring",
    );
  });

  it("starts over after an interruption", async () => {
    await cloud.stop();
    await pod.asRoot(
      `cd /pod/data/home/.opennebula-kubernetes && mv restored restoring && mkdir restoring.set && chown 9869 restoring.set`,
    );
    const { code, stderr } = await restore();
    expect(code, stderr).to.equal(0);
    expect(stderr)
      .to.contain("restored from snapshot")
      .and.not.to.contain("saving the existing database");
  });

  it("writes the backup's credentials to a Secret for the component", async () => {
    const { code, stderr } = await pod.run("restore-credentials", {
      ...environment,
      OPENNEBULA_RESTORED_SECRET: "one-restored",
    });
    expect(code, stderr).to.equal(0);
    const requests = await server.readRequests();
    expect(requests).to.contain("PATCH /api/v1/namespaces/clouds/secrets/one-restored?");
    const [, sent = ""] = /"oneadmin-password":\s*"([^"]*)"/.exec(requests) ?? [];
    expect(Buffer.from(sent, "base64").toString()).to.equal(pod.password);
    expect(stderr).not.to.contain(pod.password);
  });
});
