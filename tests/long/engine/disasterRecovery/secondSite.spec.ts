import { existsSync, readdirSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import type { RestoredVm, SiteRestoreResult } from "../../../../cli/lib/siteRestore/protocol";
import { forceDeletePod, kubectl, readJsonPath } from "../../../support/kubernetes/kubectl";
import { Cleanup } from "../../../support/mocha/cleanup";
import { requireInitialized } from "../../../support/mocha/requireInitialized";
import { skipBecause } from "../../../support/mocha/skip";
import { eventually } from "../../../support/util/eventually";
import { findExecutableOnPath } from "../../../support/util/findExecutable";
import { runCommand } from "../../../support/util/runCommand";
import { requireRealHosts } from "../../cluster/faults/realCloud";
import { backUpSite, createFirstSite, createSecondSite, startVms, tiers } from "./createSites";
import { LoggingObjectStore } from "./loggingObjectStore";
import { kill, type Site, waitForOutput } from "./site";
import { getMarker, listVms, readMarkers, readStartTimes, type Vm, writeMarkers } from "./vms";

interface Report {
  readonly frontEnd: { readonly rpoSeconds: number; readonly rtoSeconds: number };
  readonly tiers: SiteRestoreResult["tiers"];
  readonly vms: readonly RestoredVm[];
}

const [firstNamespace, secondNamespace] = ["drill-first", "drill-second"];
const restoreAll = ["vm-backup", "restore", "--all", "--from-restore", "--site-lost", "--yes"];

/** Lists a process and its descendants, including those in other process groups. */
async function listProcessTree(pid: number): Promise<number[]> {
  const { stdout } = await runCommand("pgrep", ["-P", String(pid)]);
  const children = stdout.split("\n").filter(Boolean).map(Number);
  return [pid, ...(await Promise.all(children.map(listProcessTree))).flat()];
}

async function waitForFrontEnd(namespace: string): Promise<void> {
  const rollout = ["rollout", "status", "-n", namespace, "statefulset/one", "--timeout=600s"];
  await kubectl(rollout, { seconds: 610 });
}

// The tests share both sites and run in order.
describe("disaster recovery at a second site", function () {
  this.timeout(3_600_000);
  const remains = new Cleanup();
  let store: LoggingObjectStore;
  let first: Site;
  let second: Site;
  let originals: Vm[];
  /** The number of S3 requests before the first site stopped writing. */
  let requestCount: number;

  before(async function () {
    await requireRealHosts(this);
    if (!findExecutableOnPath("weed", process.env)) skipBecause(this, "weed is not on PATH");
    store = await LoggingObjectStore.start(remains);
    first = await createFirstSite(firstNamespace, store);
    remains.add(() => first.destroy());
    await first.run("up", "--yes");
    await startVms(first);
    await backUpSite(first, 1);
    originals = await listVms(first);
    second = await createSecondSite(secondNamespace, store, first);
    remains.add(() => second.destroy());
    remains.add(() => second.run("drill", "--delete"));
  });
  after(() => remains.run());

  async function scaleFirstFrontEnd(replicas: 0 | 1): Promise<void> {
    await kubectl(["scale", "-n", firstNamespace, "statefulset/one", `--replicas=${replicas}`]);
    if (replicas === 1) return waitForFrontEnd(firstNamespace);
    const wait = ["wait", "--for=delete", "-n", firstNamespace, "pod/one-0", "--timeout=600s"];
    await kubectl(wait, { seconds: 610 });
  }

  describe("a drill while the first site's VMs are running", () => {
    const countLogins = ["INPUT", "-p", "tcp", "--dport", "22", "--syn"];
    let startTimes: Record<string, number>;

    // Without the first site's front-end, every SSH connection to its hosts and every write would be the drill's.
    before(async () => {
      startTimes = await readStartTimes(first);
      await scaleFirstFrontEnd(0);
      requestCount = store.requests.length;
      for (const { host } of first.servers) await host.exec("iptables", "-w", "-I", ...countLogins);
    });
    after(async () => {
      await scaleFirstFrontEnd(1);
      expect(await readStartTimes(first)).to.deep.equal(startTimes);
    });

    const listDrills = () =>
      readJsonPath(
        "{..metadata.name}",
        "namespaces",
        `-lopennebula-kubernetes/drill-of=${secondNamespace}`,
      );

    async function expectNoTrace(): Promise<void> {
      const writes = ["first-", "second-"].flatMap((prefix) =>
        store.listWrites(prefix, requestCount),
      );
      expect(writes, "S3 writes").to.deep.equal([]);
      for (const { host } of first.servers) {
        const { stdout } = await host.exec("iptables", "-w", "-nvxL", "INPUT");
        expect(stdout, "SSH connections to the first site").to.match(/^ *0 +0 .*dpt:22/m);
      }
      expect(await listDrills()).to.equal("");
      const claims = () => readJsonPath("{..claimRef.namespace}", "pv");
      await eventually(
        "the volumes are deleted",
        async () => !(await claims()).includes("one-drill-"),
      );
      const leftovers = `virsh -q -c qemu:///system list --all; find /var/lib/one/datastores -path '*/datastores/1????*'
        ls /sys/class/net/*/bridge -d 2>/dev/null; pgrep -af '[m]onitord-client' || true`;
      for (const server of second.servers) {
        expect(await server.exec("bash", "-c", leftovers)).to.equal("");
      }
    }

    it("stops before OpenNebula starts if the stack declares a production host", async () => {
      const { project, servers } = second;
      const { configText } = project;
      const [own, production] = [servers, first.servers].map(
        ([server]) => requireInitialized(server).host.name,
      );
      project.configText = configText.replace(
        requireInitialized(own),
        requireInitialized(production),
      );
      const { code, stdout, stderr } = await second
        .start("drill")
        .ended.finally(() => (project.configText = configText));
      expect(code).to.equal(1);
      expect(stdout + stderr).to.contain("could reach production hosts");
      await expectNoTrace();
    });

    it("rejects a second drill, and removes everything after a kill", async () => {
      const drill = second.start("drill", "--label=db", "--owner=alice");
      await waitForOutput(drill, /Restoring the front-end/);
      const concurrent = await second.start("drill").ended;
      expect(concurrent.code, concurrent.stderr).to.equal(2);
      await waitForOutput(drill, /db-\d \(\d+\): running/);
      expect(drill.readOutput()).to.contain("To restore: 4 VMs in 1 tier");
      const projectDirectory = join(tmpdir(), `opennebula-drill-${await listDrills()}`);
      expect(existsSync(projectDirectory)).to.equal(true);
      await kill(drill);
      const isRemoved = () => Promise.resolve(!existsSync(projectDirectory));
      await eventually("the drill is removed", isRemoved, 900, 2000);
      await expectNoTrace();
    });

    it("reports the RPO and RTO of each tier, and leaves no trace", async () => {
      const report = JSON.parse(await second.run("drill", "--json", "--out=reports")) as Report;
      expect(report.vms.map(({ status }) => status)).to.deep.equal(Array(12).fill("responding"));
      expect(report.tiers.map(({ priority, vms }) => [priority, vms])).to.deep.equal(
        tiers.map(({ priority }) => [priority, 4]),
      );
      const times = [report.frontEnd, ...report.tiers].map(({ rtoSeconds }) => rtoSeconds ?? NaN);
      expect(times).to.deep.equal([...new Set(times)].sort((a, b) => a - b));
      // The front-end was backed up after the VMs.
      expect(report.frontEnd.rpoSeconds).to.be.above(0);
      for (const { rpoSeconds } of report.tiers) {
        expect(rpoSeconds).to.be.within(report.frontEnd.rpoSeconds, 7200);
      }
      const directory = join(second.project.directory, "reports");
      const file = requireInitialized(readdirSync(directory).find((name) => name.endsWith(".md")));
      const markdown = readFileSync(join(directory, file), "utf8");
      expect(markdown).to.contain("The drill passed: 12 of 12 VMs recovered");
      console.log(markdown);
      await expectNoTrace();
    });
  });

  describe("a failover after the first site is deleted", () => {
    before(async () => {
      await backUpSite(first, 2);
      await writeMarkers(first, 3);
      await first.destroy();
      requestCount = store.requests.length;
    });

    const pod = { namespace: secondNamespace, pod: "one-0" };

    it("restores the front-end with `up`, after a killed `up`", async () => {
      const killed = second.start("up", "--yes");
      const hasPod = async () =>
        (await kubectl(["get", "pod", "-n", pod.namespace, pod.pod, "--ignore-not-found"])) !== "";
      await eventually("the front-end's pod exists", hasPod, 900, 1000);
      const processes = await listProcessTree(requireInitialized(killed.process.pid));
      await runCommand("kill", ["-KILL", ...processes.map(String)]);
      await killed.ended;
      await forceDeletePod(pod);
      await second.run("pulumi", "cancel", "--yes");
      await second.run("up", "--yes");
      const hosts = await second.exec("onehost list --no-header -l STAT");
      expect(hosts.split(/\s+/).sort()).to.deep.equal(["off", "off", "on", "on"]);
    });

    it("rejects a drill, now that the second site's hosts are in use", async () => {
      expect((await second.start("drill").ended).code).to.equal(2);
    });

    it("restores the VMs with one command, after kills of the CLI, the Job and the front-end", async () => {
      const deleteJob = () => kubectl(["delete", "job", "-n", secondNamespace, "one-site-restore"]);
      const replacePod = async () => {
        await forceDeletePod(pod);
        await waitForFrontEnd(secondNamespace);
      };
      const faults: [RegExp, () => Promise<unknown>][] = [
        [/: copying/, () => Promise.resolve()],
        [/: copied/, deleteJob],
        [/\): starting/, replacePod],
        [/app-\d \(\d+\): starting/, deleteJob],
      ];
      for (const [pattern, injectFault] of faults) {
        const command = second.start(...restoreAll);
        await waitForOutput(command, pattern);
        await kill(command);
        await injectFault();
      }
      console.log(await second.run(...restoreAll));
    });

    it("has each VM once, with its owner, permissions and addresses", async () => {
      const describeVm = ({ name, isRunning, network, identity }: Vm) => ({
        name,
        isRunning,
        network,
        identity,
      });
      expect((await listVms(second)).map(describeVm)).to.deep.equal(originals.map(describeVm));
      const count = "virsh -q -c qemu:///system list --all --name | grep -c . || true";
      const counts = await Promise.all(
        second.servers.map((server) => server.exec("bash", "-c", count)),
      );
      expect(counts.reduce((sum, text) => sum + Number(text), 0)).to.equal(12);
    });

    it("has the data of each VM's last backup", async () => {
      const expected = originals.map(({ name }) => [name, getMarker(name, 2)] as const);
      expect(await readMarkers(second)).to.deep.equal(Object.fromEntries(expected));
    });

    it("has started the tiers in order", async () => {
      const started = Object.entries(await readStartTimes(second)).sort(([, a], [, b]) => a - b);
      const expected = tiers.flatMap(({ name }) => Array<string>(4).fill(name));
      expect(started.map(([name]) => name.split("-")[0])).to.deep.equal(expected);
    });

    it("backs up to its own buckets, and has never written to those of the first site", async () => {
      await backUpSite(second, 4);
      // OpenNebula would forget the backup's snapshot and prune the repository.
      await second.exec(
        "oneimage delete $(oneimage list --no-header -l ID,TYPE | awk '$2 == \"BK\" { id = $1 } END { print id }')",
      );
      const hasFailed = async () =>
        (await second.exec("oneimage list --no-header -l STAT")).includes("err");
      await eventually("deleting a backup of the first site fails", hasFailed, 120, 2000);
      expect(store.listWrites("second-", requestCount)).to.not.deep.equal([]);
      // The read-only key's attempts to notify the first site are rejected.
      const attempts = new Set(store.listWrites("first-", requestCount));
      expect([...attempts]).to.deep.equal(["PUT /first-copies/machines/failover-notice"]);
    });
  });
});
