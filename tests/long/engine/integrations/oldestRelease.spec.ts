import { expect } from "chai";
import { callAsOneadmin } from "../../../image/support/xmlRpc";
import { UpgradedCloud } from "../../../support/engine/upgradedCloud";
import { oldestRelease } from "../../../support/image/release";
import { execInPod, readJsonPath, runJob } from "../../../support/kubernetes/kubectl";

const name = "oldest";

// The tests share one deployment and run in order.
describe("A cloud of the oldest release whose data must open", function () {
  this.timeout(1_200_000);
  const cloud = UpgradedCloud.forSuite(name, oldestRelease, {
    "backup.schedule": "0 0 1 1 *",
    "backup.datastoresSchedule": "0 0 1 1 *",
    "backup.include[0]": "datastores",
    "backup.repository.volume.size": "1Gi",
  });
  const run = (script: string) =>
    execInPod({ namespace: name, pod: `${name}-0`, container: "oned" }, script);
  const readImage = () =>
    run("sha256sum $(oneimage show kept -x | xmllint --xpath 'string(/IMAGE/SOURCE)' -)");
  const readKeys = () =>
    run("cd && sha256sum .one/one_key .one/sunstone_auth && ssh-keyscan -t ed25519 localhost");
  const readVolumes = () => readJsonPath("{.items[*].spec.volumeName}", "pvc", "-n", name);
  const listGroups = () => run("onegroup list --no-header -l NAME | xargs");
  let saved: { image: string; keys: string; volumes: string; backupPassword: unknown };
  let backupTime: string;

  async function readState(): Promise<typeof saved> {
    const backupPassword: unknown = (await cloud.project.stack.outputs())["backupPassword"]?.value;
    return {
      image: await readImage(),
      keys: await readKeys(),
      volumes: await readVolumes(),
      backupPassword,
    };
  }

  before(async () => {
    // That release deletes the temporary directory that oned's drivers need.
    await run(`set -e; mkdir -p /tmp/oned
      onegroup create before && head -c 1M /dev/urandom >/var/tmp/kept
      oneimage create -d default --name kept --path /var/tmp/kept --no_check_capacity
      timeout 60 bash -c 'until oneimage list | grep -q rdy; do sleep 1; done'`);
    await runJob(name, `${name}-backup`, "database");
    backupTime = new Date().toISOString().replace(/\.\d+/, "");
    await runJob(name, `${name}-backup-datastores`, "images");
    saved = await readState();
    expect(saved.backupPassword).to.be.a("string").that.is.not.empty;
  });

  it("keeps its data, keys and volumes in one update that skips all later releases", async () => {
    await cloud.useCurrentRelease();
    await cloud.updateWhileWriting();
    expect(await readState()).to.deep.equal(saved);
    // The provider can record an updated Service as it was before the update.
    await cloud.project.stack.refresh();
    await cloud.project.stack.preview({ expectNoChanges: true });
  });

  it("verifies that release's backup, and adds to its repository", async () => {
    await runJob(name, `${name}-backup-verify`, "verify");
    await callAsOneadmin(await cloud.getAccess(), "group.allocate", "after");
    await runJob(name, `${name}-backup`, "later");
  });

  it("restores that release's backup, with a deleted image", async () => {
    await run(
      `oneimage delete kept && timeout 60 bash -c 'while oneimage list | grep -q kept; do sleep 1; done'`,
    );
    cloud.project.setInput("restore", { snapshot: backupTime, force: true });
    await cloud.project.stack.up();
    expect(await listGroups()).to.equal("before users oneadmin");
    expect(await readState()).to.deep.equal(saved);
  });
});
