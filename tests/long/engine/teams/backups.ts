// The tests of the teams' backups and raw disks. anna's VM 0 must be running.
import { expect } from "chai";
import { kubectl, waitForJob } from "../../../support/kubernetes/kubectl";
import { eventually } from "../../../support/util/eventually";
import { readManualCommands } from "../../../support/util/manualCommands";
import type { KvmHost } from "../../cluster/faults/kvmHost";
import {
  create,
  library,
  read,
  run,
  runAs,
  small,
  terminate,
  waitFor,
  waitForImages,
} from "./commands";

export const backupPassword = "the-only-secret-of-the-operator";

export async function expectSealedCredentials(
  type: (commands: string) => Promise<string>,
): Promise<void> {
  const [derive = ""] = readManualCommands(
    "backup/disaster-recovery.md",
    "Open a VM repository without a front-end",
  ).split("\nrestic");
  const password = (
    await type(`BACKUP_PASSWORD=${backupPassword}\n${derive}\necho $RESTIC_PASSWORD`)
  ).trim();
  const id = await read("onedatastore show vm-backup", "ID");
  const open = (text: string) =>
    run(
      `RESTIC_PASSWORD=${text} restic --no-cache -r ~/datastores/${id}/job_0 cat config >/dev/null 2>&1; echo $?`,
      undefined,
      "sshd",
    );
  expect([await open(password), await open(backupPassword)]).to.deep.equal(["0", "12"]);
  // This is the most that a user can learn.
  const decrypted = () => read("onedatastore show vm-backup --decrypt", "TEMPLATE/RESTIC_PASSWORD");
  expect(await decrypted())
    .to.match(/^sealed:/)
    .and.not.contain(password);

  await run(
    "onedatastore create",
    "NAME=own TYPE=BACKUP_DS DS_MAD=restic TM_MAD=- RESTIC_PASSWORD=canary RESTIC_SFTP_SERVER=localhost",
  );
  const isSealed = async () =>
    (await read("onedatastore show own --decrypt", "TEMPLATE/RESTIC_PASSWORD")).startsWith(
      "sealed:",
    );
  await eventually("an administrator's datastore is sealed", isSealed, 30, 500);
  await run("onedatastore delete own");
}

export async function expectOwnersBackups(): Promise<void> {
  const [backUp = "", , restoreAsNew = "", restoreInPlace = ""] = readManualCommands(
    "backup/virtual-machines.md",
    "Back up and restore your own VM",
  ).split("\n");
  const listBackups = async () =>
    (
      await run("oneimage list -x | xmllint --xpath '//IMAGE[TYPE=6 and VMS/ID=0]/ID' - || true")
    ).match(/\d+/g) ?? [];
  const backUpAsOwner = async () => {
    const count = (await listBackups()).length;
    expect(await runAs("anna", backUp)).to.equal("");
    expect(await waitFor(0, /RUNNING/)).to.equal("");
    await eventually("the backup is listed", async () => (await listBackups()).length > count);
  };
  const isMeasured = async () => (await read("onedatastore show vm-backup", "TOTAL_MB")) !== "0";
  await eventually("the datastore is monitored", isMeasured, 400);
  await backUpAsOwner();
  await kubectl(["-n", "one", "create", "job", "--from=cronjob/one-vm-backup", "night"]);
  await waitForJob("one", "night");
  const [nightly = ""] = await listBackups();
  expect(await read(`oneimage show ${nightly}`, "TEMPLATE/BACKUP_JOB_ID")).to.equal("0");
  await backUpAsOwner();

  const listObjects = () =>
    runAs("bob", "oneimage list --no-header -l ID; onetemplate list --no-header -l ID");
  const objects = await listObjects();
  await runAs("bob", restoreAsNew.replace("7", nightly));
  expect(await listObjects()).to.equal(objects);
  const restored = await runAs(
    "anna",
    restoreAsNew.replace("7", nightly).replace("#", "--no_ip #"),
  );
  await waitForImages();
  const copy = await create(
    "anna",
    `onetemplate instantiate ${/Template: (\d+)/.exec(restored)?.[1] ?? restored} </dev/null`,
    "CPU=0.01",
  );
  await waitFor(copy, /RUNNING/);
  await terminate("anna", copy);

  await runAs("anna", "onevm poweroff --hard 0");
  await waitFor(0, /^POWEROFF/);
  expect(await runAs("anna", restoreInPlace.replace("7", nightly))).to.equal("");
  expect(await waitFor(0, /^POWEROFF/)).to.equal("");
}

export async function expectCheckedClones(): Promise<void> {
  const image = await create(
    "anna",
    "oneimage create -d default",
    "NAME=blank TYPE=DATABLOCK SIZE=1 FORMAT=raw",
  );
  await waitForImages();
  expect(await runAs("anna", `oneimage clone ${image} first`)).to.match(/^ID: /);
  await waitForImages();
  await run(
    `qemu-img create -q -f qcow2 -u -F raw -b /var/tmp/canary ${await read(`oneimage show ${image}`, "SOURCE")} 1M`,
  );
  await runAs("anna", `oneimage clone ${image} second`);
  const isRefused = async () =>
    (await read("oneimage show second", "TEMPLATE/ERROR")).includes("refused");
  await eventually("the copy is refused", isRefused, 30, 500);
  await runAs("anna", "oneimage delete second,first,blank");
}

export async function expectNoForeignJob(): Promise<void> {
  const id = await read("onedatastore show vm-backup", "ID");
  const backups = await run("oneimage list --no-header -l ID -f TYPE=BK");
  const job = await create(
    "bob",
    "onebackupjob create",
    `NAME=mine BACKUP_VMS=0 KEEP_LAST=1 DATASTORE_ID=${id}`,
  );
  await runAs("bob", `onebackupjob backup ${job}`);
  const isRefused = async () =>
    (await read("onevm show 0", "USER_TEMPLATE/ERROR")).includes("Remove the VM from backup job");
  await eventually("the backup is refused", isRefused, 90, 1000);
  expect(await run("oneimage list --no-header -l ID -f TYPE=BK")).to.equal(backups);
  await runAs("bob", `onebackupjob delete ${job}`);
}

const listOwnBackups = async () =>
  (await run("onevm show 0 -x | xmllint --xpath '//BACKUP_IDS/ID/text()' -")).split("\n");

async function backUpAsOwner(): Promise<string> {
  await waitFor(0, /^POWEROFF/);
  expect(await runAs("anna", "onevm backup 0 -d vm-backup")).to.equal("");
  return waitFor(0, /^POWEROFF/);
}

/** Continues after a stranger's job has left its KEEP_LAST on VM 0. */
export async function expectOwnersRetention(): Promise<void> {
  expect(await read("onevm show 0", "BACKUPS/BACKUP_CONFIG/KEEP_LAST")).to.equal("1");
  const before = await listOwnBackups();
  await backUpAsOwner();
  expect(await listOwnBackups())
    .to.include.members(before)
    .and.have.length(before.length + 1);

  await runAs("anna", "onevm updateconf 0 --append <<<'BACKUP_CONFIG=[KEEP_LAST=2]'");
  await backUpAsOwner();
  const isPruned = async () => (await listOwnBackups()).length === 2;
  await eventually("the owner's own setting deletes old backups", isPruned, 120, 1000);
}

export async function expectOwnBackupsOnly(): Promise<void> {
  const canary = await create(
    "bob",
    "oneimage create -d default",
    "NAME=canary TYPE=DATABLOCK SIZE=1",
  );
  await waitForImages();
  const list = `<BACKUPS><BACKUP_IDS><ID>${canary}</ID></BACKUP_IDS></BACKUPS>`;
  await runAs("anna", "onevm update 0 --append", `NOTE="${list}"`);
  expect(await read("onevm show 0", "USER_TEMPLATE/NOTE"), "text stays text").to.equal(list);
  const outside = `\n]]></NOTE></USER_TEMPLATE>${list}<USER_TEMPLATE><NOTE><![CDATA[`;
  await runAs("anna", "onevm update 0 --append", `NOTE="${outside}"`);
  expect(await listOwnBackups()).not.to.include(String(canary));

  // As in a database from before that validation.
  const [listed, unlisted] = [`'<BACKUP_IDS><ID>${canary}</ID>'`, "'<BACKUP_IDS>'"];
  const replace = (from: string, to: string) =>
    run(
      `ruby ${library}/database/through_oned.rb`,
      `UPDATE vm_pool SET body = REPLACE(body, ${from}, ${to}) WHERE oid = 0;\n`,
    );
  await replace(unlisted, listed);
  expect(await backUpAsOwner()).to.contain("correct the VM's backup list.");
  expect(await read(`oneimage show ${canary}`, "STATE")).to.equal("1");
  await replace(listed, unlisted);
  await runAs("bob", `oneimage delete ${canary}`);
}

export async function expectRawDisks(server: KvmHost): Promise<void> {
  const template = await create(
    "anna",
    "onetemplate create",
    `NAME=data ${small} DISK=[TYPE=fs,FORMAT=raw,SIZE=1] NIC=[NETWORK_ID=0]`,
  );
  const vm = await create("anna", `onetemplate instantiate ${template} </dev/null`, "");
  await waitFor(vm, /RUNNING/);
  await runAs("anna", `onevm poweroff --hard ${vm}`);
  await waitFor(vm, /^POWEROFF/);
  expect(await runAs("anna", `onevm save ${vm} saved`)).to.match(/ID: \d+/);
  await server.exec(
    "bash",
    "-ec",
    `cd /var/tmp; yes canary | head -c 1M >canary; chmod 644 canary
      qemu-img create -q -f qcow2 -F raw -b /var/tmp/canary header; dd if=header of=/var/lib/one/datastores/0/${vm}/disk.0 conv=notrunc`,
  );
  await runAs("anna", `onevm disk-resize ${vm} 0 2`);
  expect(await waitFor(vm, /^POWEROFF/)).to.contain("Overwrite the start of raw disk 0.");
  await runAs("anna", `onevm resume ${vm}`);
  await waitFor(vm, /RUNNING/);
  await run(
    `onedatastore enable second; onevm migrate --live ${vm} kvm1 second; onedatastore disable second`,
  );
  expect(await waitFor(vm, /RUNNING/)).to.match(/MIGRATE: .*Overwrite the start of raw disk 0/);
  await runAs("anna", `onevm poweroff --hard ${vm}`);
  await waitFor(vm, /^POWEROFF/);
  await runAs(
    "anna",
    `onevm updateconf ${vm} --append <<<'BACKUP_CONFIG=[BACKUP_VOLATILE=YES]'; onevm backup ${vm} -d vm-backup`,
  );
  await waitFor(vm, /^POWEROFF/);
  const id = await read("onedatastore show vm-backup", "ID");
  const password = `$(ruby -r ${library}/vm-backup/plan -e 'puts VmBackup::Plan.derive_password("${backupPassword}")')`;
  const dump = `RESTIC_PASSWORD=${password} restic --no-cache -r ~/datastores/${id}/${vm} dump latest / | grep -ac '^canary$' || true`;
  expect(
    await run(`test -d ~/datastores/${id}/${vm}/snapshots && { ${dump}; }`, undefined, "sshd"),
  ).to.equal("0");
}
