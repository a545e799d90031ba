import { expect } from "chai";
import { coreServices, lowCpuServices } from "../../../support/cluster/replicaSettings";
import { listAttempts, listEscapes, watchAgents } from "../../../support/hosts/grants";
import { deleteNamespace, kubectl } from "../../../support/kubernetes/kubectl";
import { Cleanup } from "../../../support/mocha/cleanup";
import { eventually } from "../../../support/util/eventually";
import { sampleKeys } from "../../../support/util/sampleKeys";
import type { KvmHost } from "../../cluster/faults/kvmHost";
import { requireRealHosts } from "../../cluster/faults/realCloud";
import { UserCloud } from "../hosts/userCloud";
import { create, read, run, runAs, small, terminate, waitFor, waitForImages } from "./commands";

const canary = "/var/tmp/canary";
/** The usual hardening guides exclude ECDSA, and FIPS mode excludes Ed25519. */
const hardened = "PubkeyAcceptedAlgorithms ssh-ed25519*,rsa-sha2-*";
const fips = "PubkeyAcceptedAlgorithms ecdsa-sha2-*,rsa-sha2-*";

async function configureSshd(server: KvmHost, algorithms: string): Promise<void> {
  await server.runAsRoot(`sed -i '/^PubkeyAccepted/d; /^MaxAuthTries/d' /etc/ssh/sshd_config
    printf '%s\\n' '${algorithms}' 'MaxAuthTries 3' >>/etc/ssh/sshd_config; kill -HUP 1; sleep 1`);
}

// The tests share one deployment and run in order. The first host misbehaves in some of them.
describe("Two real hosts with local storage", function () {
  this.timeout(900_000);
  const remains = new Cleanup();
  let cloud: UserCloud;
  let first: KvmHost;
  let second: KvmHost;
  let vm: number;
  let drivers: string;

  const locate = (id: number) => `/var/lib/one/datastores/0/${id}`;
  const readId = ({ host }: KvmHost) => read(`onehost show ${host.name}`, "ID");
  const listBackups = async () =>
    (await read(`onevm show ${vm}`, "BACKUPS/BACKUP_IDS")).match(/\d+/g) ?? [];

  /** Runs a command as the tenant, and returns the VM's new error when it has reached the state. */
  async function act(command: string, state: RegExp, id = vm): Promise<string> {
    await run(`onevm update ${id} --append <<<'ERROR=""'`);
    expect(await runAs("anna", `onevm ${command}`), command).to.match(/^(Image ID: \d+)?$/);
    return waitFor(id, state);
  }

  async function succeed(command: string, state = /RUNNING/, id = vm): Promise<void> {
    expect(await act(command, state, id), command).to.equal("");
  }

  async function start(disk: string): Promise<number> {
    const placed = `SCHED_REQUIREMENTS="NAME=\\"${first.host.name}\\""`;
    const id = await create("anna", "onevm create", `${small} OS=[MACHINE=pc] ${disk} ${placed}`);
    expect(await waitFor(id, /RUNNING/)).to.equal("");
    return id;
  }

  /** Replaces a command of the first host during `work`. The script finds the real command in $real. */
  async function withCommand<T>(path: string, script: string, work: () => Promise<T>): Promise<T> {
    await first.runAsRoot(`mv ${path} ${path}.real; cat >${path} <<'END'
#!/bin/bash
real=${path}.real
${script}
END
      chmod 755 ${path}`);
    return work().finally(() => first.runAsRoot(`mv ${path}.real ${path}`));
  }

  before(async function () {
    await requireRealHosts(this);
    cloud = await UserCloud.create(remains, "one");
    [first, second] = [cloud.server, await cloud.addSecondHost(remains)];
    for (const server of [first, second]) {
      server.host.write(".ssh/config", `StrictHostKeyChecking accept-new\n${hardened}\n`);
      await configureSshd(server, hardened);
    }
    await configureSshd(second, "PubkeyAcceptedAlgorithms rsa-sha2-512");
    const output = await cloud.up({
      services: { ...lowCpuServices, ...coreServices, sshd: {} },
      tproxy: { enabled: false },
      backup: { schedule: "0 0 1 1 *" },
      vmBackup: { schedule: "0 0 1 1 *", trial: { enabled: false } },
    });
    expect(output).to.contain(`VMs can't migrate to them. Affected: ${second.host.name}.`);
    await configureSshd(second, hardened);
    expect(await cloud.up()).not.to.contain("can't migrate");
    await cloud.guests.prepare(first);
    drivers = await run("cat /run/one/scripts-remote-dir");
    await run(`echo canary >${canary}; oneuser create anna PASSWORD
      oneacl create '@1 IMAGE/* USE' && oneacl create '@1 VM/@1 ADMIN'`);
    for (const { host } of [first, second]) {
      watchAgents(host, [cloud.address, first.host.name, second.host.name]);
    }
  });

  after(async () => {
    await remains.run();
    // The shard's next spec uses the same namespace.
    await deleteNamespace("one");
  });

  it("start, migrate, undeploy and resume a VM with a snapshot and an attached disk", async () => {
    vm = await start("DISK=[IMAGE_ID=0,DEV_PREFIX=vd] CONTEXT=[NETWORK=NO]");
    await succeed(`disk-attach ${vm} --image 0 --prefix vd`);
    await succeed(`migrate --live ${vm} ${await readId(second)}`);
    await succeed(`disk-snapshot-create ${vm} 0 first`);
    await succeed(`migrate ${vm} ${await readId(first)}`);
    await succeed(`undeploy --hard ${vm}`, /^UNDEPLOYED/);
    expect(await run(`readlink ${locate(vm)}/disk.0`)).to.equal("disk.0.snap/1");
    await succeed(`resume ${vm}`);
    await succeed(`stop ${vm}`, /^STOPPED/);
    await succeed(`resume ${vm}`);
  });

  it("start and migrate a VM with the algorithms of FIPS mode too", async () => {
    for (const server of [first, second]) {
      server.host.write(".ssh/config", `StrictHostKeyChecking accept-new\n${fips}\n`);
      await configureSshd(server, fips);
    }
    const id = await start("DISK=[IMAGE_ID=0,DEV_PREFIX=vd]");
    await succeed(`migrate --live ${id} ${await readId(second)}`, /RUNNING/, id);
    await terminate("anna", id);
  });

  it("save a disk as an image, and write a persistent image with a snapshot back", async () => {
    await succeed(`disk-saveas ${vm} 0 saved`);
    await waitForImages();
    await terminate("anna", vm);
    expect(await runAs("anna", "oneimage persistent saved")).to.equal("");
    for (const snapshot of ["first", "second"]) {
      vm = await start("DISK=[IMAGE=saved,DEV_PREFIX=vd]");
      await succeed(`disk-snapshot-create ${vm} 0 ${snapshot}`);
      await terminate("anna", vm);
    }
    const source = await read("oneimage show saved", "SOURCE");
    expect(await run(`ls ${source}.snap`)).to.equal("0\n1\n2");
  });

  it("add incremental backups, which are merged and restored", async () => {
    const isMeasured = async () => (await read("onedatastore show vm-backup", "TOTAL_MB")) !== "0";
    await eventually("the datastore is monitored", isMeasured, 400);
    vm = await start("DISK=[IMAGE_ID=0,DEV_PREFIX=vd] BACKUP_CONFIG=[MODE=INCREMENT,KEEP_LAST=2]");
    for (let count = 0; count < 3; count++) await succeed(`backup ${vm} -d vm-backup`);
    const [backup = ""] = await listBackups();
    const isMerged = async () =>
      (await run(`oneimage show -x ${backup} | grep -c '<INCREMENT>'`)) === "2";
    await eventually("the oldest increments are merged", isMerged, 120, 1000);
    await waitForImages();
    await succeed(`poweroff --hard ${vm}`, /^POWEROFF/);
    await succeed(`restore ${vm} ${backup}`, /^POWEROFF/);
    await succeed(`resume ${vm}`);
    await terminate("anna", vm);
  });

  it("got a shell only on a migration's destination", async () => {
    const attempts = await Promise.all([first, second].map((host) => host.runAsRoot(listAttempts)));
    expect(attempts.flatMap(listEscapes)).to.deep.equal([]);
    expect(attempts[0])
      .to.contain(`front-end ${cloud.address} none`)
      .and.contain(`host:${second.host.name} ${second.host.name} shell`)
      .and.contain(`host:${second.host.name} ${cloud.address} none`);
    expect(await run("ls /run/one/grants; pgrep -x ssh-agent -r S || true")).to.equal("");
  });

  it("can't leave a link, a backing file or a command on the front-end", async () => {
    vm = await start("DISK=[IMAGE_ID=0]");
    await succeed(`poweroff --hard ${vm}`, /^POWEROFF/);
    const [directory, monitor] = [locate(vm), "/var/lib/one/datastores/0/.monitor"];
    await first.runAsRoot(`ln -s ${canary} ${directory}/link; echo '$(rm ${canary})' >${monitor}`);
    expect(await act(`undeploy ${vm}`, /FAILURE/)).to.contain('"link" is refused');
    await first.runAsRoot(`rm ${directory}/link; echo ssh >${monitor}
      qemu-img rebase -u -F raw -b ${canary} ${directory}/disk.0`);
    expect(await act(`recover --retry ${vm}`, /FAILURE/)).to.contain('"disk.0.snap/0" is refused');
    await first.runAsRoot(`qemu-img rebase -u -b '' ${directory}/disk.0`);
    await succeed(`recover --retry ${vm}`, /^UNDEPLOYED/);
    await succeed(`resume ${vm}`);
    expect(await run(`cat ${canary}`)).to.equal("canary");
  });

  it("can't replace another image through a saved disk", async () => {
    const source = await read("oneimage show 0", "SOURCE");
    const checksum = await run(`sha256sum ${source}`);
    const rename = `--transform=s,.*,${source.replace(/.*\//, "")},`;
    const script = `[[ $* != *-chSf* ]] || set -- "$@" '${rename}'; exec $real "$@"`;
    const error = await withCommand("/usr/bin/tar", script, () =>
      act(`disk-saveas ${vm} 0 forged`, /RUNNING/),
    );
    expect(await read("oneimage show forged", "STATE"), error).to.equal("5");
    expect(await run(`sha256sum ${source}`)).to.equal(checksum);
    await run("oneimage delete forged");
  });

  it("can't store a backup with another definition of the VM", async () => {
    const script = `file=${locate(vm)}/backup/vm.xml
      text=$(base64 -d $file | sed 's/<NAME>/&canary/' | base64); echo "$text" >$file; exec $real "$@"`;
    const error = await withCommand(`${drivers}/datastore/restic/restic`, script, () =>
      act(`backup ${vm} -d vm-backup`, /RUNNING/),
    );
    expect(error).to.contain("definition was altered");
    expect(await listBackups()).to.deep.equal([]);
    expect(await cloud.check()).to.deep.equal([]);
  });

  it("can't make a restore read a file of the front-end", async () => {
    const script = `qemu-img rebase -u -F raw -b ${canary} ${locate(vm)}/backup/disk.0.0; exec $real "$@"`;
    await withCommand(`${drivers}/datastore/restic/restic`, script, () =>
      succeed(`backup ${vm} -d vm-backup`),
    );
    await succeed(`poweroff --hard ${vm}`, /^POWEROFF/);
    const [backup = ""] = await listBackups();
    expect(await act(`restore ${vm} ${backup}`, /^POWEROFF/)).not.to.equal("");
    expect(await kubectl(["logs", "-n", "one", "one-0", "-c", "oned", "--since=2m"])).to.contain(
      "refers to another file",
    );
  });

  it("can't answer for another VM, or give a domain a name with a command", async () => {
    const script = `printf 'one-${vm}\\nCANCEL SUCCESS 0 canary\\n'`;
    const error = await withCommand(`${drivers}/vmm/kvm/deploy`, script, () =>
      act(`resume ${vm}`, /^POWEROFF/),
    );
    expect(error).to.contain("isn't a plain name");
    await terminate("anna", vm);
  });

  it("are reported by `check` while they have oneadmin's key", async () => {
    second.host.write(".ssh/id_rsa", sampleKeys.pkcs1.privateKey);
    await second.runAsRoot("chmod 600 ~oneadmin/.ssh/id_rsa");
    expect(await cloud.check()).to.deep.equal([`private-key-${second.host.name}`]);
    await second.runAsRoot("rm ~oneadmin/.ssh/id_rsa");
    expect(await cloud.check()).to.deep.equal([]);
  });

  it("need `forwardSshKey` for a hop, which the VM's error and `up` say", async () => {
    await run(`onedatastore update 1 --append <<<'CACHE_ENABLE=YES CACHE_PATH=/var/tmp/cache'`);
    vm = await create("anna", "onevm create", `${small} DISK=[IMAGE_ID=0]`);
    expect(await waitFor(vm, /FAILURE/)).to.contain("forwardSshKey");
    const restart = { keyRotation: { serveradminGeneration: 2 } };
    expect(await cloud.up(restart).catch(String)).to.contain("datastore 1 uses the image cache");
    expect(await cloud.up({ forwardSshKey: true })).to.contain("lets root on any host");
    await succeed(`recover --retry ${vm}`);
    const attempts = await Promise.all([first, second].map((host) => host.runAsRoot(listAttempts)));
    expect(attempts.flatMap(listEscapes)).to.contain(`key ${cloud.address} shell`);
  });
});
