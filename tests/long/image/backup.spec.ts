import { expect } from "chai";
import {
  backupEnvironment,
  createFastRepository,
  verifyModifiedDatabase,
  withRestic,
} from "../../image/support/backupRepository";
import type { Environment } from "../../image/support/pod";
import { TestFrontEnd } from "../../image/support/testFrontEnd";

const password = "a-password-of-the-repository";

// Datastore 1 holds images and datastore 0 the disks of running VMs. OpenNebula doesn't know the other directories.
const createImages = `
cd /pod/data/home/datastores && mkdir -p 0/7 1 lost+found
head -c 3000000 /dev/urandom >1/0a1b && echo disk >0/7/disk.0 && chown -R 9869:9869 0 1
`;

describe("front-end backup", () => {
  const cloud = TestFrontEnd.forSuite();
  const { pod } = cloud;

  before(async () => {
    await pod.write("repository-secrets/password", password);
    await createFastRepository(pod, password);
    await pod.asRoot(createImages);
  });

  /** Runs an entrypoint command, expects exit code 0, and returns the JSON of its `result:` line. */
  async function runForResult(command: string, overrides: Environment = {}): Promise<string> {
    const { code, stdout, stderr } = await pod.run(command, { ...backupEnvironment, ...overrides });
    expect(code, stdout + stderr).to.equal(0);
    return /^result: (.*)$/m.exec(stdout)?.[1] ?? "";
  }
  const restic = (args: string): Promise<string> => withRestic(pod, password, `restic ${args}`);

  it("contains the database with its latest writes, the keys and the configuration", async () => {
    await cloud.call("user.allocate", "latecomer", "a-password", "");
    // OneForm recreates its working directories from the database.
    await pod.asRoot(`cd /pod/data/home && mkdir -p oneform/{drivers/own,provisions/1}
      touch oneform/{drivers/own,provisions/1}/main.tf && chown -R 9869:9869 oneform`);
    expect(await runForResult("backup")).to.contain('"version":"7.');
    const files = (await restic("ls latest")).split("\n");
    const keys = ["one_key", "one_auth", "sunstone_auth", "oneflow_auth", "onegate_auth"];
    expect(files).to.include.members([
      "/database.sqlite",
      "/manifest.json",
      "/host-key/ssh_host_key",
      "/home/.ssh/id_rsa",
      "/etc/oned.conf",
      "/etc/monitord.conf",
      ...keys.map((name) => `/home/.one/${name}`),
    ]);
    expect(files).to.include("/home/oneform/drivers/own/main.tf");
    expect(files.join("\n")).not.to.contain("provisions");
    expect(files.join("\n")).to.match(/^\/remotes-etc\/.*OpenNebulaNetwork\.conf$/m);
    await restic("dump latest /database.sqlite >/pod/copy.sqlite");
    const names = await pod.asRoot("sqlite3 /pod/copy.sqlite 'SELECT name FROM user_pool'");
    expect(names.split("\n")).to.include("latecomer");
    expect(await pod.asRoot("ls /pod/tmp/backup-set")).to.equal("lock\n");
  });

  it("fails with the reason if the front-end is unreachable", async () => {
    const unreachable = { OPENNEBULA_FRONT_END: "nowhere.invalid", OPENNEBULA_WAIT_SECONDS: "1" };
    const { code, stderr } = await pod.run("backup", { ...backupEnvironment, ...unreachable });
    expect(code).to.equal(1);
    expect(stderr).to.contain("oneadmin can't log in to nowhere.invalid over SSH");
  });

  it("backs up images incrementally with the restic in the front-end's pod", async () => {
    expect(await runForResult("backup-datastores")).to.match(/"size":3000000,"added":\d{7}/);
    const files = (await restic("ls latest --tag datastores")).split("\n");
    expect(files).to.include("/1/0a1b").and.not.to.include("/0/7/disk.0");
    expect(await runForResult("backup-datastores")).to.match(/"size":3000000,"added":\d{1,5}}/);
    expect(await pod.asRoot("ls /pod/run/one | grep put- || true")).to.equal(
      "put-datastores.lock\n",
    );
    expect(await pod.asRoot(`grep -rl ${password} /pod/tmp || true`)).to.equal("");
  });

  it("writes to an SFTP repository only if its host key matches", async () => {
    const { address, hostKey } = cloud.hypervisor;
    const sftp = { OPENNEBULA_BACKUP_REPOSITORY: `sftp:oneadmin@${address}:/var/tmp/backups` };
    const key = await pod.read("credentials/ssh-private-key");
    await pod.write("repository-secrets/sftp-private-key", key);
    await pod.write("repository-secrets/sftp-host-key", await pod.read("hostkey/ssh_host_key.pub"));
    const wrong = await pod.run("backup", { ...backupEnvironment, ...sftp });
    expect(wrong.code).to.equal(1);
    expect(wrong.stderr).to.contain("can't be opened: Host key verification failed.");
    await pod.write("repository-secrets/sftp-host-key", hostKey);
    await runForResult("backup", sftp);
    expect(await runForResult("backup-datastores", sftp)).to.contain('"size":3000000');
    await pod.asRoot("rm /pod/repository-secrets/sftp-*");
  });

  for (const [condition, change, code, expected] of [
    ["is intact", "SELECT 1", 0, /^result: \{"verified":"[^"]+"\}$/m],
    [
      "has no oneadmin",
      "DELETE FROM user_pool",
      1,
      /"verifyError":"the database in .* no oneadmin/,
    ],
  ] as const) {
    it(`reports in the verification that the database ${condition}`, async () => {
      const verification = await verifyModifiedDatabase(pod, change);
      expect(verification.code, verification.stderr).to.equal(code);
      expect(verification.stdout).to.match(expected);
    });
  }
});
