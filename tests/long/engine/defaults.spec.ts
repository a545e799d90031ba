import { expect } from "chai";
import { callAs, callAsOneadmin, type OnedAccess } from "../../image/support/xmlRpc";
import { lowCpuServices, waitForLeaderPod } from "../../support/cluster/replicaSettings";
import { compileCommit, previousRelease } from "../../support/image/release";
import { buildImageOfCommit, getTestImage } from "../../support/image/testImage";
import {
  deleteNamespace,
  kubectl,
  readJsonPath,
  waitForJob,
} from "../../support/kubernetes/kubectl";
import { Cleanup } from "../../support/mocha/cleanup";
import { useTools } from "../../support/mocha/tools";
import { eventually } from "../../support/util/eventually";
import { readManualCommands } from "../../support/util/manualCommands";
import { runCommand } from "../../support/util/runCommand";
import { requireRealHosts } from "../cluster/faults/realCloud";
import { UserCloud } from "./hosts/userCloud";

const namespace = "one";
const tenantPassword = "Password-of-alice";

// The tests share one deployment and run in order.
describe("The README's program of the previous release, with today's defaults", function () {
  this.timeout(1_800_000);
  useTools("tcpdump");
  const remains = new Cleanup();
  let cloud: UserCloud;
  let access: OnedAccess;
  let request: (port: number) => Promise<string>;
  let qemu: string;

  const type = (commands: string) =>
    cloud.project.succeed([
      "bash",
      "-eo",
      "pipefail",
      "-c",
      `PATH=node_modules/.bin:$PATH\n${commands}`,
    ]);
  const readPodUid = () => readJsonPath("{.metadata.uid}", "pod", "-n", namespace, "one-0");
  const readQemuPid = () => cloud.server.runAsRoot("pgrep -f '[g]uest=one-0,'");
  const callAsTenant = (method: string, ...values: (string | number | boolean)[]) =>
    callAs("alice", { ...access, password: tenantPassword }, method, ...values);
  const waitForState = (id: number, state: string) =>
    eventually(
      `VM ${id} is in state ${state}`,
      async () => (await cloud.guests.read(id, "LCM_STATE")) === state,
      180,
      1000,
    );

  async function up(...args: Parameters<UserCloud["up"]>): Promise<void> {
    await cloud.up(...args);
    const outputs = await cloud.readOutputs();
    access = {
      address: cloud.address,
      password: outputs["oneadminPassword"] ?? "",
      caCertificate: outputs["caCertificate"],
    };
  }

  async function runCronJob(name: string): Promise<string> {
    const job = `${name}-${Date.now()}`;
    await kubectl(["-n", namespace, "create", "job", `--from=cronjob/one-${name}`, job]);
    return waitForJob(namespace, job);
  }

  async function expectRunningGuest(): Promise<void> {
    expect(await readQemuPid()).to.equal(qemu);
    await waitForState(0, "3");
    await eventually("the guest reaches OneGate", async () =>
      (await request(5030)).includes('"ID":"0"'),
    );
  }

  /** Returns the API's traffic on the network during a call. */
  async function captureCall(): Promise<string> {
    let isCapturing = true;
    const capture = runCommand("timeout", [
      "8",
      "tcpdump",
      "-i",
      "any",
      "-n",
      "-p",
      "-l",
      "-A",
      "tcp and (port 2633 or port 12633) and not net 127.0.0.0/8",
    ]).finally(() => (isCapturing = false));
    await eventually(
      "the capture has ended",
      async () => (await callAsOneadmin(access, "user.info", -1)) !== "" && !isCapturing,
      30,
      500,
    );
    return (await capture).stdout;
  }

  before(async function () {
    await requireRealHosts(this);
    cloud = await UserCloud.create(remains, namespace);
    await cloud.project.install(await compileCommit(previousRelease));
    await up({
      image: { reference: (await buildImageOfCommit(previousRelease)).reference },
      services: lowCpuServices,
    });
    await cloud.guests.prepare(cloud.server);
    request = await cloud.guests.attachClient(cloud.server, await cloud.guests.start(cloud.server));
    qemu = await readQemuPid();
    await cloud.run(`oneuser create alice ${tenantPassword} && oneacl create '* IMAGE/* USE'`);
    expect(await captureCall(), "the capture finds a password in clear").to.contain(
      access.password,
    );
    await cloud.project.install();
  });

  after(() => remains.run());

  it("leaves the cloud as it is if the cluster has no volume for backups", async () => {
    const uid = await readPodUid();
    const setDefault = (value: boolean) =>
      kubectl([
        "annotate",
        "--overwrite",
        "storageclass",
        "standard",
        `storageclass.kubernetes.io/is-default-class=${value}`,
      ]);
    await setDefault(false);
    const update = cloud.up({ image: { reference: (await getTestImage()).reference } });
    expect(await update.catch(String).finally(() => setDefault(true)))
      .to.contain("no default StorageClass")
      .and.to.contain("`backup: { enabled: false }`");
    expect(await readPodUid()).to.equal(uid);
    await callAsOneadmin(access, "user.info", -1);
  });

  it("updates while the guest runs, and then sends no password in clear", async () => {
    await up();
    await expectRunningGuest();
    expect(await captureCall())
      .to.contain(".12633:")
      .and.not.to.contain(access.password);
  });

  it("names a client's address in `undo`", async () => {
    const id = await callAsTenant("template.allocate", "NAME=mine CPU=1 MEMORY=32");

    await eventually(
      "`undo` has seen the template",
      async () => (await cloud.run("zgrep -l mine /var/lib/one/undo/* || true")) !== "",
      120,
      2000,
    );
    await callAsTenant("template.delete", Number(id), false);
    expect(await type("opennebula-kubernetes undo")).to.match(
      /mine.* by alice, .* from (?!127)\d+\./,
    );
  });

  it("restores the VMs and images after the namespace and the data volume are deleted", async () => {
    const readImage = () =>
      cloud.run("sha256sum <$(oneimage show guest -x | xmllint --xpath 'string(//SOURCE)' -)");
    const checksum = await readImage();
    await type(
      readManualCommands("backup/front-end.md", "Run an on-demand backup").replace("npx ", ""),
    );
    await waitForJob(namespace, "images-now");
    const volume = await readJsonPath("{.spec.volumeName}", "pvc", "-n", namespace, "data-one-0");
    await kubectl([
      "patch",
      "pv",
      volume,
      "-p",
      '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}',
    ]);
    await deleteNamespace(namespace);
    await kubectl(["wait", "--for=delete", `pv/${volume}`]);
    const reattach = readManualCommands(
      "backup/disaster-recovery.md",
      "Recover from a deleted namespace",
    );
    await type(reattach.replace("one/data-one-0", "one/one-backup").replace(/^npx .*/m, ""));
    await up({ restore: { snapshot: "latest" }, vmBackup: { schedule: "0 0 1 1 *" } }, "--refresh");
    expect(await readImage()).to.equal(checksum);
    await expectRunningGuest();
  });

  it("backs up a tenant's volatile disk, on demand and in the nightly job", async () => {
    const id = Number(
      await callAsTenant(
        "vm.allocate",
        "CPU=0.1 MEMORY=32 DISK=[IMAGE_ID=0] DISK=[TYPE=fs,SIZE=4,FORMAT=qcow2]",
        false,
      ),
    );
    await waitForState(id, "3");
    const listBackedUpDisks = async () => {
      const image = await cloud.guests.read(id, "BACKUPS/BACKUP_IDS/ID[last()]");
      return (
        image &&
        cloud.run(`oneimage show ${image} -x | xmllint --xpath 'count(//BACKUP_DISK_IDS/ID)' -`)
      );
    };
    const isMeasured = async () =>
      /<TOTAL_MB>[1-9]/.test(await cloud.run("onedatastore show -x vm-backup"));
    await eventually("the backup datastore is monitored", isMeasured, 400);
    await cloud.run(`onevm backup ${id} -d vm-backup --user alice --password ${tenantPassword}`);
    await eventually(
      "the backup has both disks",
      async () => (await listBackedUpDisks()) === "2",
      180,
      2000,
    );
    await waitForState(id, "3");
    await callAsTenant("vm.updateconf", id, "BACKUP_CONFIG=[BACKUP_VOLATILE=NO]", 1);
    await runCronJob("vm-backup");
    expect(await cloud.guests.read(id, "BACKUPS/BACKUP_IDS/ID[2]")).not.to.equal("");
    expect(await listBackedUpDisks()).to.equal("2");
  });

  it("keeps the costs of a purged VM", async () => {
    const ids = [];
    for (const cost of ["CPU_COST=1000000", ""]) {
      const id = Number(
        await callAsOneadmin(
          access,
          "vm.allocate",
          `CPU=0.1 MEMORY=32 DISK=[IMAGE_ID=0] ${cost}`,
          false,
        ),
      );
      await waitForState(id, "3");
      await callAsOneadmin(access, "vm.action", "terminate-hard", id);
      await waitForState(id, "0");
      ids.push(id);
    }
    const library = "/usr/local/lib/opennebula-kubernetes/showback";
    const output = await cloud.run(
      `sleep 2; ruby ${library}/calculation.rb && ruby ${library}/purge.rb 0`,
    );
    expect(output).to.match(/^purged 1 VMs .* of 1 that have costs/m);
    expect(await cloud.run("oneshowback list -x")).to.contain(`<VMID>${ids[0]}</VMID>`);
    expect(await cloud.run(`onevm show ${ids[1]} 2>&1 || true`)).to.contain("Error getting");
  });

  it("takes its VM backups along to three replicas", async () => {
    const page = "operations/change-storage-class.md";
    const list = () =>
      cloud.run("ssh localhost 'cd vm-backup && find . -path \"*/snapshots/*\" -type f | sort'");
    const snapshots = await list();
    const shared = {
      replicas: 3,
      storage: { size: "2Gi", datastores: { size: "2Gi", accessMode: "ReadWriteMany" } },
    } as const;
    expect(await cloud.up(shared).catch(String)).to.contain("Move VM backups to a shared volume");
    await type(
      readManualCommands(page, "Move VM backups to a shared volume").replace("nfs", "standard"),
    );
    await type(
      readManualCommands(page, "Move VM backups to a shared volume, 2").replace("24h", "2m"),
    );
    await up(
      {
        replicas: 1,
        vmBackup: {
          schedule: "0 0 1 1 *",
          repository: { volume: { existingClaim: "one-vm-backup-shared" } },
        },
      },
      "--refresh",
    );
    await up(shared);
    await waitForLeaderPod(cloud);
    expect(await list())
      .to.contain("snapshots")
      .and.to.equal(snapshots);
    await runCronJob("vm-backup");
    await expectRunningGuest();
  });
});
