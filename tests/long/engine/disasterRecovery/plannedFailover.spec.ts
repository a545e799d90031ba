import { expect } from "chai";
import { Cleanup } from "../../../support/mocha/cleanup";
import { requireInitialized } from "../../../support/mocha/requireInitialized";
import { skipAfterFailure, skipBecause } from "../../../support/mocha/skip";
import { eventually } from "../../../support/util/eventually";
import { findExecutableOnPath } from "../../../support/util/findExecutable";
import { requireRealHosts } from "../../cluster/faults/realCloud";
import { buildBackupArgs, createFirstSite, createSecondSite, importGuest } from "./createSites";
import { LoggingObjectStore } from "./loggingObjectStore";
import { kill, type Site, waitForOutput } from "./site";
import { waitForVms } from "./twoSites";
import { getMarker, listVms, readMarkers, writeMarkers } from "./vms";

/** Each VM's name, the index of its host or -1 to stay on hold, and more of its template. web-1 is alone on the second host. */
const vms = [
  ["db-0", 0, "DISK=[TYPE=fs,SIZE=4,FORMAT=qcow2,DEV_PREFIX=vd]\nCONTEXT=[A=b]\nBACKUP=NO"],
  ["web-0", 0, ""],
  ["web-1", 1, ""],
  ["app-0", 0, ""],
  ["app-1", -1, ""],
] as const;

/** Prints what a cancel or an exclusion must restore. */
const describeCloud = `ruby -r /usr/local/lib/opennebula-kubernetes/runtime/oned.rb <<'END'
  oned = Oned.new(port: 2633, timeout: 120)
  oned.document('one.vmpool.infoextended', -2, -1, -1, -1).root.element_children.reverse_each do |vm|
    puts vm.xpath('NAME | STATE | LOCK/LOCKED | LOCK/OWNER | TEMPLATE/CONTEXT/A').map(&:text).join(' ')
  end
  puts oned.document('one.backupjob.info', 1).xpath('//BACKUP_VMS').text
  puts oned.document('one.backupjob.info', 0).xpath('//MODE | //BACKUP_VOLATILE').map(&:text).sort.join(' ')
  puts oned.document('one.vm.info', 0).at_xpath('//BACKUP_CONFIG/KEEP_LAST').text
  puts oned.document('one.system.sqlquery', 'SELECT done FROM schedaction_pool').xpath('//done').text
END`;

// The tests share both sites and run in order.
describe("a planned failover that is blocked, canceled and repeated", function () {
  this.timeout(1_800_000);
  skipAfterFailure(this);
  const remains = new Cleanup();
  let store: LoggingObjectStore;
  let first: Site;
  let second: Site;
  let original: string;

  const failOver = (...args: string[]) =>
    first.start("failover", "--yes", "--accept=image:0", ...args);
  const restore = (...args: string[]) =>
    second.start("vm-backup", "restore", "--all", "--from-restore", "--site-lost", "--yes", ...args)
      .ended;

  before(async function () {
    await requireRealHosts(this);
    if (!findExecutableOnPath("weed", process.env)) skipBecause(this, "weed is not on PATH");
    store = await LoggingObjectStore.start(remains);
    first = await createFirstSite("planned-first", store);
    remains.add(() => first.destroy());
    // Only an image without backups stays behind.
    first.project.setInput("backup", { ...buildBackupArgs(store, "first").backup, include: [] });
    await first.run("up", "--yes");
    await importGuest(first, "acpi-guest", "guest", "default");
    const create = vms.map(
      ([name, host, extra]) => `onevm create --hold <<'END'
        NAME=${name}\nCPU=0.05\nMEMORY=32\nDISK=[IMAGE=guest]\nOS=[ARCH=x86_64,MACHINE=pc]
        FEATURES=[ACPI=yes,GUEST_AGENT=no]\nBACKUP_TRIAL=NO\n${extra}\nEND
        ${host < 0 ? "" : `onevm deploy ${name} ${first.servers[host]?.host.name}`}`,
    );
    await first.exec(`set -e\n${create.join("\n")}`);
    await waitForVms(first, ["app-0", "db-0", "web-0", "web-1"]);
    await first.exec(`set -e; onevm suspend app-0; onevm reboot db-0 --schedule +86400
      onevm updateconf db-0 --append <<<'BACKUP_CONFIG=[KEEP_LAST=3]'
      oneuser create alice Password-of-alice && onevm chown web-0 alice users
      printf '%s\\n' NAME=own BACKUP_VMS=1 >/tmp/job && onebackupjob create /tmp/job
      onevm lock web-0 --manage --user alice --password Password-of-alice`);
    await waitForVms(first, ["db-0", "web-0", "web-1"]);
    original = await first.exec(describeCloud);
  });
  after(() => remains.run());

  it("names an image that would stay behind although `--accept` omits it", async () => {
    const { code, stdout, stderr } = await first.start(
      "failover",
      "--yes",
      "--accept=snapshots:all",
    ).ended;
    expect(code).to.equal(1);
    expect(stdout + stderr)
      .to.match(/would stay behind:\s+image:0: the image guest/)
      .and.contain("backup job 1");
  });

  it("stops nothing while a host is down", async () => {
    const server = requireInitialized(first.servers[1]);
    await server.loseNetwork();
    const { code, stdout, stderr } = await failOver().ended;
    await server.restore();
    expect(code).to.equal(1);
    expect(stdout + stderr).to.match(/Blocked:\s+web-1 \(2\): its host .* is unavailable/);
    expect(await first.exec(describeCloud)).to.equal(original);
  });

  it("copies the VMs while they run, and only increments after the shutdown", async () => {
    const command = failOver();
    await waitForOutput(command, /Running Job one-backup-copy/);
    expect((await listVms(first)).filter(({ isRunning }) => isRunning)).to.have.length(3);
    await kill(command);
    await first.run("failover", "--yes", "--accept=image:all");
    const lastTypes = await first.exec(`for id in 0 1 2; do
      oneimage list -x | xmllint --xpath "string(//IMAGE[TYPE=6 and VMS/ID=$id][1]//INCREMENT[last()]/TYPE)" -; done`);
    expect(lastTypes.split(/\s+/)).to.deep.equal(["INCREMENT", "INCREMENT", "INCREMENT"]);
    second = await createSecondSite("planned-second", store, first);
    remains.add(() => second.destroy());
    // A generated password would be lost with the first deployment.
    await second.project.configureSecret("backup.password", "of-the-second-site");
    await second.run("up", "--yes");
  });

  it("cancels exactly, after a kill", async () => {
    const command = first.start("failover", "--cancel", "--yes");
    await waitForOutput(command, /restoring the state/);
    await kill(command);
    await first.run("failover", "--cancel", "--yes");
    expect(await first.exec(describeCloud)).to.equal(original);
  });

  it("fails over again with a host down, and backs up the excluded VM when its host returns", async () => {
    await writeMarkers(first, 1);
    const server = requireInitialized(first.servers[1]);
    await server.loseNetwork();
    await first.exec(`onevm terminate --hard app-0 && onehost disable ${server.host.name}`);
    const command = failOver("--exclude=web-1");
    await waitForOutput(command, /Running Job one-backup-copy/);
    await server.restore();
    await writeMarkers(first, 2);
    const { code, stdout, stderr } = await command.ended;
    expect(code, stdout + stderr).to.equal(0);
    await first.exec(`onehost enable ${server.host.name}`);
    await waitForVms(first, ["web-1"]);
    await first.runJob("vm-backup", "nightly");
    expect(
      await first.exec("onebackupjob show 0 -x | xmllint --xpath 'string(//UPDATED_VMS)' -"),
    ).to.equal("2");
  });

  it("refuses to restore with the first attempt's database, and restores the last writes with the second's", async () => {
    const { code, stdout, stderr } = await restore();
    expect(
      [code, /database is from planned failover/.test(stdout + stderr)],
      stdout + stderr,
    ).to.deep.equal([1, true]);
    await second.run("destroy", "--yes");
    await second.removeNamespace();
    await second.run("up", "--yes");
    const restored = await restore();
    expect(restored.code, restored.stdout + restored.stderr).to.equal(0);
    await eventually(
      "the VMs run",
      async () => Object.keys(await readMarkers(second)).length === 2,
    );
    expect(await readMarkers(second)).to.deep.equal({
      "db-0": getMarker("db-0", 2),
      "web-0": getMarker("web-0", 2),
    });
  });
});
