import { setTimeout } from "node:timers/promises";
import { expect } from "chai";
import { kubectl } from "../../../support/kubernetes/kubectl";
import { Cleanup } from "../../../support/mocha/cleanup";
import { requireInitialized } from "../../../support/mocha/requireInitialized";
import { skipAfterFailure, skipBecause } from "../../../support/mocha/skip";
import { eventually } from "../../../support/util/eventually";
import { findExecutableOnPath } from "../../../support/util/findExecutable";
import { readManualCommands, translateForClone } from "../../../support/util/manualCommands";
import { requireRealHosts } from "../../cluster/faults/realCloud";
import { backUpSite } from "./createSites";
import { kill, type Site, waitForOutput } from "./site";
import * as sites from "./twoSites";
import { getMarker, listVms, readMarkers, type Vm, writeMarkers } from "./vms";

const manual = {
  sharePassword: readManualCommands("backup/second-site.md", "Prepare a second site"),
  drill: readManualCommands("backup/second-site.md", "Run a disaster recovery drill"),
  restoreFrontEnd: readManualCommands("backup/second-site.md", "Fail over to the second site"),
  restoreVms: readManualCommands("backup/second-site.md", "Fail over to the second site, 2"),
  backUpAndCheck: readManualCommands("backup/second-site.md", "Fail over to the second site, 3"),
  removeFirstSite: readManualCommands("backup/second-site.md", "When the first site returns"),
  returnPassword: readManualCommands("backup/second-site.md", "Fail back to the first site"),
  failBack: readManualCommands("backup/second-site.md", "Fail back to the first site, 2"),
  backUpFirstSite: readManualCommands("backup/second-site.md", "Fail back to the first site, 3"),
  removeSecondSite: readManualCommands("backup/second-site.md", "Fail back to the first site, 4"),
  cancel: readManualCommands("backup/second-site.md", "What a planned failover does"),
  restoreAgain: readManualCommands("backup/site-restore.md", "Restore a VM again"),
  readCopies: readManualCommands("backup/site-restore.md", "Restore a VM again, 2"),
};
const running = ["db-0", "web-0"];

// The tests share both sites and run in order. app-0 is powered off throughout, and web-1 has opted out of backups.
describe("disaster recovery's round trip, with the manual's commands", function () {
  this.timeout(3_600_000);
  skipAfterFailure(this);
  const remains = new Cleanup();
  /** The sites, the VMs before the first loss, and a time between their first two backups. */
  const state = {} as sites.TwoSites & { originals: Vm[]; earlier: string; requestCount: number };

  before(async function () {
    await requireRealHosts(this);
    if (!findExecutableOnPath("weed", process.env)) skipBecause(this, "weed is not on PATH");
    Object.assign(state, await sites.createTwoSites(remains));
  });
  after(() => remains.run());

  /** Asserts that each VM exists once with its identity, and that the running VMs have these generations of data. */
  async function expectVms(site: Site, generations: Record<string, number>): Promise<void> {
    await sites.waitForVms(site, Object.keys(generations));
    const identify = (vms: Vm[]) => vms.map(({ name, identity }) => [name, identity]);
    expect(identify(await listVms(site))).to.deep.equal(identify(state.originals));
    const expected = Object.entries(generations).map(
      ([name, generation]) => [name, getMarker(name, generation)] as const,
    );
    expect(await readMarkers(site)).to.deep.equal(Object.fromEntries(expected));
    expect(await countDomains(site)).to.equal(expected.length);
    expect(new Set(await sites.listNfsServers(site))).to.deep.equal(
      new Set([`nfs.${site.namespace}.example.net`]),
    );
  }

  async function countDomains(site: Site): Promise<number> {
    const count = "virsh -q -c qemu:///system list --name | grep -c . || true";
    return Number(await requireInitialized(site.servers[0]).exec("bash", "-c", count));
  }

  /** Runs the last step of a failover. `check` reports the images whose files were lost with the other site. */
  async function backUpAndCheck(): Promise<void> {
    const { stdout, stderr } = await state.runbook.try(manual.backUpAndCheck);
    expect(stdout, stderr)
      .to.contain("after-failover created")
      .and.not.match(/danger/);
    await state.second.waitForJob("after-failover");
  }

  it("deploys the first site with VMs and incremental backups", async () => {
    const { first, runbook } = state;
    await first.run("up", "--yes");
    await sites.createStorageAndNetwork(first);
    await sites.createVms(first);
    await backUpSite(first, 1);
    state.earlier = new Date().toISOString().slice(0, 19);
    await writeMarkers(first, 2);
    await first.exec("onevm poweroff app-0");
    await sites.waitForVms(first, [...running, "web-1"]);
    await backUpSite(first, 2);
    expect(await first.exec("oneimage list --xml")).to.contain(
      "<TYPE><![CDATA[INCREMENT]]></TYPE>",
    );
    state.originals = await listVms(first);
    await runbook.run(translateForClone(manual.sharePassword));
  });

  it("passes a drill that names the VM that has opted out", async () => {
    expect(await state.runbook.run(manual.drill)).to.contain(
      "The drill passed: 3 of 4 VMs recovered, 1 opted out.",
    );
  });

  it("fails over after the first site is lost", async () => {
    const { first, second, runbook, store } = state;
    await writeMarkers(first, 3);
    await sites.setPower(first, false);
    state.requestCount = store.requests.length;
    await runbook.run(manual.restoreFrontEnd);
    await sites.createStorageAndNetwork(second, "second-");
    expect(await runbook.run(manual.restoreVms)).to.match(
      /Opted out:\n +web-1[^]*Restored 3 of 4 VMs/,
    );
    await expectVms(second, { "db-0": 2, "web-0": 2 });
    expect((await listVms(second)).find(({ name }) => name === "db-0")?.network).to.equal(
      "second-public",
    );
    expect(store.listWrites("first-", state.requestCount)).to.deep.equal([
      "PUT /first-copies/machines/failover-notice",
    ]);
  });

  it("restores and exports one VM from an earlier backup of the first site, whose power returns", async () => {
    const { first, second, runbook, earlier } = state;
    await sites.setPower(first, true);
    const fill = (commands: string) =>
      commands.replaceAll("web1", "web-0").replaceAll("2026-01-31T12:00", earlier);
    await runbook.run(`${fill(manual.restoreAgain).trimEnd()} --map-network public=second-public`);
    await expectVms(second, { "db-0": 2, "web-0": 1 });
    await runbook.run(
      `${fill(manual.readCopies)}qemu-img convert -O raw web-0/disk-0.qcow2 exported`,
    );
    expect(runbook.readFile("exported")[1 << 20]).to.equal(getMarker("web-0", 1));
    await backUpAndCheck();
  });

  it("locks the VMs of the first site", async () => {
    const { first, runbook } = state;
    const areHeld = async () => (await listVms(first)).every((vm) => vm.isLocked && vm.state === 8);
    await eventually("the first site's VMs are locked and found powered off", areHeld, 600, 5000);
    // The recovery pod looks for VMs to restart every 10 seconds.
    const [{ code, stderr }] = await Promise.all([
      first.start("failover", "--cancel", "--yes").ended,
      setTimeout(40_000),
    ]);
    expect([code, stderr.includes("--force")], stderr).to.deep.equal([1, true]);
    expect(await countDomains(first)).to.equal(0);
    expect(await kubectl(["get", "events", "-n", first.namespace])).to.contain("SiteFailedOver");
    await runbook.run(manual.removeFirstSite);
  });

  it("cancels a planned failover that was killed before the shutdown", async () => {
    const { second, runbook } = state;
    await writeMarkers(second, 4);
    const command = second.start("failover", "--yes", "--accept=image:all");
    await waitForOutput(command, /Running Job one-vm-backup-/);
    await kill(command);
    expect(await countDomains(second)).to.equal(2);
    await runbook.run(manual.cancel);
    await expectVms(second, { "db-0": 4, "web-0": 4 });
  });

  it("fails back without losing a write, after a killed attempt", async () => {
    const { first, second, runbook, store } = state;
    first.project.configText += `  opennebula-kubernetes:restore: ${JSON.stringify(sites.buildRestoreArgs(store, "second"))}\n`;
    await runbook.run(translateForClone(manual.returnPassword));
    await writeMarkers(second, 5);
    const command = second.start("failover", "--yes", "--accept=image:all");
    await waitForOutput(command, /shutting down/);
    await kill(command);
    await runbook.run(manual.failBack);
    await expectVms(first, { "db-0": 5, "web-0": 5 });
    expect(await countDomains(second)).to.equal(0);
  });

  it("backs up the first site to its earlier buckets, and makes the second site a standby", async () => {
    const { first, runbook } = state;
    await runbook.run(manual.backUpFirstSite);
    await first.waitForJob("after-failback");
    await runbook.run(manual.removeSecondSite);
    await backUpSite(first, 6);
  });

  it("fails over after a second loss, with the last backup of each VM", async () => {
    const { first, second, runbook } = state;
    await writeMarkers(first, 7);
    await sites.setPower(first, false);
    await runbook.run(manual.restoreFrontEnd);
    expect(await runbook.run(manual.restoreVms)).to.contain("Restored 3 of 4 VMs");
    await expectVms(second, { "db-0": 6, "web-0": 6 });
    await backUpAndCheck();
    await backUpSite(second, 6);
    await second.exec("onevm resume app-0");
    await expectVms(second, { "app-0": 2, "db-0": 6, "web-0": 6 });
  });
});
