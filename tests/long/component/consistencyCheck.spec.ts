import { join } from "node:path";
import { expect } from "chai";
import { skipBecause } from "../../support/mocha/skip";
import { useTools } from "../../support/mocha/tools";
import { projectRoot } from "../../support/projectFiles";
import { getInstalledScriptsDir } from "../../support/scripts/imageScripts";
import { runForOutput } from "../../support/util/runCommand";
import { createTempDir } from "../../support/util/tempDir";

const fixtures = join(projectRoot, "tests", "fixtures", "check");
const rounds = Number(process.env["OPENNEBULA_TEST_ROUNDS"] ?? 1);

describe("consistency check on random clouds", function () {
  this.timeout(3_600_000 * rounds);
  useTools("ruby", "qemu-img", "qemu-io");

  /** Calls a method of the `Judge` fixture for each of `clouds` seeded clouds, and returns the output. */
  const runJudge = (clouds: number, vms: number, hosts: number, call: string) =>
    evaluateForSeeds(clouds, `Judge.new(seed: seed, machines: ${vms}, hosts: ${hosts}).${call}`);

  /** Prints a Ruby expression for each `seed`, and returns the output. */
  const evaluateForSeeds = (clouds: number, expression: string): Promise<string> => {
    const library = getInstalledScriptsDir();
    const scripts = ["check/probe", "check/task"].map((name) => join(library, name));
    const files = [...scripts, join(fixtures, "histories")];
    // The lock file's directory exists only in the image.
    const code = `Check::Task.send(:remove_const, :LOCK); Check::Task::LOCK = ENV.fetch('LOCK_FILE')
      (1..${clouds * rounds}).each { |seed| puts ${expression} }`;
    const requires = files.flatMap((file) => ["-r", file]);
    const env = { ...process.env, LIBRARY: library, LOCK_FILE: join(createTempDir(), "lock") };
    const options = { env, seconds: 3600 * rounds };
    return runForOutput("ruby", [...requires, "-e", code], options);
  };

  it("finds 10,000 inconsistencies of all kinds, without false positives", async () => {
    const output = await runJudge(40, 480, 12, "compare");
    expect(output.replaceAll(/^\d+ disagreements, none missed, no false alarm\n/gm, "")).to.equal(
      "",
    );
    const counts = [...output.matchAll(/^\d+/gm)].map(([count]) => Number(count));
    expect(counts.reduce((sum, count) => sum + count, 0)).to.be.greaterThan(10_000 * rounds);
  });

  it("has no false positives while VMs start, migrate and stop", async () => {
    const output = await runJudge(6, 120, 10, "compare_busy(5)");
    const passed = /^\d+ disagreements, none missed, no false alarm, while much happened\n/gm;
    expect(output.replaceAll(passed, "")).to.equal("");
  });

  it("loses no data when repairs are killed and repeated", async () => {
    const output = await runJudge(5, 100, 10, "repair(kills: 4)");
    expect(output.replaceAll(/^\d+ findings repaired, nothing lost\n/gm, "")).to.equal("");
  });

  it("keeps its invariants in random fault scenarios", async () => {
    const output = await evaluateForSeeds(30, "Histories.new(seed).verdict(20)");
    expect(output.replaceAll(/^all promises kept\n/gm, "")).to.equal("");
  });
});

describe("disk repair of a VM under real libvirt and QEMU", function () {
  this.timeout(300_000);
  useTools("libvirtd", "qemu-system-x86_64", "qemu-io", "unshare", "setpriv", "ruby");
  before(function () {
    if (process.getuid?.() !== 0) skipBecause(this, "starting a second libvirt requires root");
  });

  /** Runs shell steps as oneadmin on the VM's host, and returns the output. */
  const runOnHost = (steps: string): Promise<string> =>
    runForOutput("bash", [join(fixtures, "real-machine"), getInstalledScriptsDir(), steps], {
      seconds: 200,
    });

  it("restores the deleted directory of a running VM", async () => {
    const output =
      await runOnHost(`rm -rf ../7; cd ..; probe; repair '{"restore":[["0/7"]]}'; cd 7; text
      probe; virsh -q destroy one-7; text`);
    const [before = "", repaired, text, after = "", last] = output.trimEnd().split("\n");
    expect(before).to.contain('"files":[["0/7/disk.0.snap/0",true,true]]');
    expect([repaired, text, last]).to.deep.equal(["{}", "what.it.has.writ", "what.it.has.writ"]);
    expect(after).to.contain('"files":[["0/7/disk.0.snap/0",true,false]]');
  });

  it("detects a leftover backup overlay, and merges it after the VM was killed", async () => {
    const output = await runOnHost(`mkdir tmp; touch tmp/overlay_0.qcow2
      virsh -q snapshot-create-as one-7 backup --disk-only --diskspec vda,file=$PWD/tmp/overlay_0.qcow2 >&2
      probe; kill -KILL "$(pgrep -x qemu-system-x86)"
      for try in {1..50}; do if probe | grep -q '"domains":..,"processes":..,'; then break; fi; done
      probe; repair '{"merge":[["0/7"]]}'; text; probe`);
    const [before = "", killed = "", merged, text, after = ""] = output.trimEnd().split("\n");
    expect(before)
      .to.contain('["0/7/tmp/overlay_0.qcow2",true,false]')
      .and.contain('"overlays":[0]');
    expect(killed).to.contain('"domains":[],"processes":[]').and.contain('"overlays":[0]');
    expect([merged, text]).to.deep.equal(["{}", "what.it.has.writ"]);
    expect(after).to.contain('"overlays":[]');
  });

  it("merges an overlay of a running VM, and sets aside an overlay that the VM doesn't use", async () => {
    const output = await runOnHost(`mkdir tmp; touch tmp/overlay_0.qcow2
      virsh -q snapshot-create-as one-7 one-7-backup --disk-only --diskspec vda,file=$PWD/tmp/overlay_0.qcow2 >&2
      repair '{"merge":[["0/7"]]}'; probe; virsh snapshot-list --name one-7
      mkdir tmp; echo old >tmp/overlay_0.qcow2
      repair '{"merge":[["0/7"]]}'; cat unmerged-*/overlay_0.qcow2`);
    const [merged, after = "", , unmerged, old] = output.trimEnd().split("\n");
    expect(merged).to.equal("{}");
    expect(after)
      .to.contain('"files":[["0/7/disk.0.snap/0",true,false]]')
      .and.contain('"overlays":[]');
    expect(unmerged).to.match(/^{"0\/7":"\/var\/lib\/one\/datastores\/0\/7\/unmerged-\d+"}$/);
    expect(old).to.equal("old");
  });

  it("keeps the writes between an unmerged backup overlay and a later snapshot", async () => {
    const output = await runOnHost(`mkdir tmp; touch tmp/overlay_0.qcow2
      put() {
        head -c 512 /dev/zero | tr '\\0' "$1" >text
        virsh -q qemu-monitor-command one-7 --hmp \
          "qemu-io -d /machine/peripheral/virtio-disk0/virtio-backend \\"write -s $PWD/text $2 512\\"" >&2
      }
      virsh -q snapshot-create-as one-7 one-7-backup --disk-only --diskspec vda,file=$PWD/tmp/overlay_0.qcow2 >&2
      put A 1M
      # As OpenNebula takes it.
      (cd disk.0.snap && qemu-img create -q -f qcow2 -o backing_fmt=qcow2 -b "$(readlink ../disk.0)" "$PWD/1")
      virsh -q snapshot-create-as one-7 --disk-only --no-metadata --reuse-external --diskspec vda,file=$PWD/disk.0.snap/1 >&2
      ln -sf disk.0.snap/1 disk.0
      put B 2M
      repair '{"merge":[["0/7"]]}'
      kill -KILL "$(pgrep -x qemu-system-x86)"; while pgrep -x qemu-system-x86 >&2; do sleep 0.1; done
      repair '{"merge":[["0/7"]]}'
      for offset in 1M 2M; do qemu-io -r -c "read -v $offset 16" disk.0 | sed -n 's/^0.*:.*  //p'; done`);
    const [running = "", off, ...texts] = output.trimEnd().split("\n");
    expect(running).to.contain("a snapshot was taken on top of the overlay");
    expect([off, ...texts]).to.deep.equal(["{}", "A".repeat(16), "B".repeat(16)]);
  });
});
