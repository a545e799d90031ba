import { spawn } from "node:child_process";
import { once } from "node:events";
import { chownSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { expect } from "chai";
import { buildFakeRestic } from "../../../support/backups/fakeRestic";
import { VmBackupHarness } from "../../../support/backups/vmBackupHarness";
import { useTools } from "../../../support/mocha/tools";
import { runForOutput } from "../../../support/util/runCommand";

const nobodyId = 65534;
/** Boot code that copies the first sector of its disk to the second sector, and halts. */
const bootSector = "31c08ec0bb007cb80103b90200b600cd13f4ebfd";
const bytes = bootSector.replaceAll(/../g, "\\x$&");
/** Shell script that prints a qcow2 disk with this boot code, as an OpenNebula backup stores it. */
const printDisk = `cd $(mktemp -d); printf "${bytes}" >raw; truncate -s 1M raw
  printf "\\x55\\xaa" | dd of=raw bs=1 seek=510 conv=notrunc status=none
  qemu-img convert -f raw -O qcow2 raw disk; cat disk`;
const restic = buildFakeRestic(["X"]).replace('printf %s "X"', printDisk);

describe("exported VM", function () {
  this.timeout(120_000);
  useTools("virt-qemu-run", "qemu-system-x86_64", "qemu-img");
  const vmBackup = new VmBackupHarness();
  const directories: string[] = [];
  after(() => {
    for (const directory of directories) rmSync(directory, { recursive: true, force: true });
  });

  it("boots under plain libvirt", async () => {
    vmBackup.cloud.addBackupDatastore();
    vmBackup.cloud.addVm("42", "web");
    vmBackup.cloud.addBackup("42", 1_700_000_000);
    // Unix socket paths must be short.
    const directory = mkdtempSync(join(tmpdir(), "vm-"));
    directories.push(directory);
    const disk = join(directory, "disk-0.qcow2");
    const exported = await vmBackup.runTask(`export web --folder FOLDER`, undefined, { restic });
    expect(exported.stderr).to.equal("");
    const { definition } = JSON.parse(exported.stdout) as { definition: string };
    // Use emulation, because the test host may lack KVM.
    const emulated = definition.replace("FOLDER", directory).replace('type="kvm"', 'type="qemu"');
    writeFileSync(join(directory, "web.xml"), emulated);
    const diskExport = await vmBackup.runTask(`export web --disk 0 | base64`, undefined, {
      restic,
    });
    writeFileSync(disk, Buffer.from(diskExport.stdout, "base64"));
    const stop = startDomain(directory);
    const readCopy = (): Promise<Buffer> => readSector(disk, 1, directory);
    for (let second = 0; second < 60 && (await readCopy())[0] === 0; second++) {
      await setTimeout(1000);
    }
    await stop();
    expect((await readCopy()).equals(await readSector(disk, 0, directory))).to.equal(true);
  });
});

/** Starts the libvirt domain that is defined in a directory. Returns a function that stops the domain. */
function startDomain(directory: string): () => Promise<void> {
  const isRoot = process.getuid?.() === 0;
  if (isRoot) {
    // As root, libvirt would require a dedicated user for QEMU.
    for (const file of [".", "web.xml", "disk-0.qcow2"]) {
      chownSync(join(directory, file), nobodyId, nobodyId);
    }
  }
  const variables = ["HOME", "XDG_RUNTIME_DIR", "XDG_CACHE_HOME", "XDG_CONFIG_HOME"];
  const env = { ...process.env, ...Object.fromEntries(variables.map((name) => [name, directory])) };
  const owner = isRoot ? { uid: nobodyId, gid: nobodyId } : {};
  const args = [`--root=${directory}`, join(directory, "web.xml")];
  const child = spawn("virt-qemu-run", args, { cwd: directory, env, stdio: "inherit", ...owner });
  return async () => {
    child.kill("SIGINT");
    if (child.exitCode === null) await once(child, "exit");
  };
}

async function readSector(disk: string, index: number, directory: string): Promise<Buffer> {
  const raw = join(directory, "raw");
  await runForOutput("qemu-img", ["convert", "-U", "-f", "qcow2", "-O", "raw", disk, raw]);
  return readFileSync(raw).subarray(512 * index, 512 * (index + 1));
}
