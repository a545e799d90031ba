import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";
import { callAsOneadmin } from "../../../image/support/xmlRpc";
import { kubectl } from "../../../support/kubernetes/kubectl";
import { Cleanup } from "../../../support/mocha/cleanup";
import { requireRealHosts } from "../faults/realCloud";
import { placed, PlacementCloud, slowVm, smallVm } from "./cloud";
import { poll, Tenant } from "./tenant";

describe("VM placement with one replica", function () {
  this.timeout(900_000);
  const remains = new Cleanup();
  let cloud: PlacementCloud;

  before(async function () {
    await requireRealHosts(this);
    cloud = await PlacementCloud.deploy(remains, { metrics: {} });
    await cloud.addHosts(4);
  });
  afterEach(() => cloud.clear());
  after(() => remains.run());

  const pin = (host: number) => `SCHED_REQUIREMENTS="ID = ${host}"`;
  const create = (attributes = "") => cloud.tenant.createVm(`${smallVm} ${attributes}`);
  const expectPlaced = (vm: number) => cloud.tenant.waitForVm(vm, placed, 5);

  async function readHosts(vms: readonly number[]): Promise<number[]> {
    await cloud.waitUntilRunning(vms, 30);
    return Promise.all(vms.map(async (vm) => Number(await cloud.tenant.readVm(vm, "HID"))));
  }

  async function readReason(vm: number, field = "SCHED_MESSAGE"): Promise<string> {
    await poll(
      `VM ${vm} has a reason`,
      async () => (await cloud.tenant.readVm(vm, field)) !== "",
      5,
    );
    expect(await cloud.tenant.readVm(vm, "STATE")).to.equal("1");
    return cloud.tenant.readVm(vm, field);
  }

  it("spreads a burst evenly, as the default policy asks", async () => {
    const hosts = await readHosts(await cloud.createVms(12));
    expect(hosts.sort()).to.deep.equal([0, 0, 0, 1, 1, 1, 2, 2, 2, 3, 3, 3]);
  });

  it("follows a VM's rank and requirements, also those of a cluster's template and of monitoring data", async () => {
    await cloud.admin.call("cluster.update", 0, "RACK=a1", 1);
    const vm = await create('SCHED_RANK=ID SCHED_REQUIREMENTS="RACK = a1 & FREE_CPU > 0 & ID < 3"');
    expect(await readHosts([vm])).to.deep.equal([2]);
    expect(await readReason(await create('SCHED_REQUIREMENTS="ID = 9"'))).to.include(
      "No host meets",
    );
    expect(await readReason(await create('SCHED_DS_REQUIREMENTS="ID = 9"'))).to.include(
      "No system datastore",
    );
    expect(await readReason(await create('SCHED_REQUIREMENTS="ID = = 9"'))).to.include(
      "syntax error",
    );
  });

  it("never overcommits a host, and places the next VM once capacity is freed", async () => {
    const [first = 0, ...others] = (
      await cloud.createVms(3, await cloud.describeHostFiller(0))
    ).sort((a, b) => a - b);
    await cloud.tenant.waitForVm(first);
    for (const vm of others) expect(await readReason(vm)).to.include("Not enough MEMORY");
    await cloud.tenant.call("vm.action", "terminate-hard", first);
    await expectPlaced(others[0] ?? 0);
    await cloud.tenant.waitForVm(others[0] ?? 0);
    expect(await cloud.tenant.readVm(others[0] ?? 0, "SCHED_MESSAGE")).to.equal("");
    expect(await cloud.countVms("state = 1")).to.equal(1);
  });

  it("keeps the rules of VM groups", async () => {
    const roles = "ROLE=[NAME=apart,POLICY=ANTI_AFFINED] ROLE=[NAME=together,POLICY=AFFINED]";
    const group = await cloud.tenant.call("vmgroup.allocate", `NAME=group ${roles}`);
    const createRole = (role: string, count: number) =>
      cloud.createVms(count, `${smallVm} VMGROUP=[VMGROUP_ID=${group},ROLE=${role}]`);
    expect((await readHosts(await createRole("apart", 4))).sort()).to.deep.equal([0, 1, 2, 3]);
    const [extra = 0] = await createRole("apart", 1);
    expect(await readReason(extra)).to.include("affinity");
    expect(new Set(await readHosts(await createRole("together", 9))).size).to.equal(1);
  });

  it("uses only the hosts and networks that the owner may use", async () => {
    const cluster = Number(await cloud.admin.call("cluster.allocate", "reserved"));
    await cloud.admin.call("cluster.adddatastore", cluster, 0);
    await cloud.admin.call("cluster.addhost", cluster, 3);
    await cloud.admin.call("vdc.delcluster", 0, 0, -10);
    await cloud.admin.call("vdc.addcluster", 0, 0, 0);
    expect(await readReason(await create(pin(3)))).to.include("No host meets");
    const createNetwork = (name: string, clusterId: number) =>
      cloud.admin.call(
        "vn.allocate",
        `NAME=${name} VN_MAD=dummy BRIDGE=b AR=[TYPE=ETHER,SIZE=9]`,
        clusterId,
      );
    const share = (id: string) =>
      cloud.admin.call("vn.chmod", Number(id), 1, 1, 0, 0, 0, 0, 1, 0, 0);
    await createNetwork("private", 0);
    const nic = "NIC=[NETWORK_MODE=auto]";
    expect(await readReason(await create(nic))).to.include("may use no network");
    await share(await createNetwork("shared", 0));
    const vm = await create(nic);
    await cloud.tenant.waitForVm(vm);
    expect(await cloud.tenant.readVm(vm, "NETWORK")).to.equal("shared");
    await cloud.admin.call("cluster.addhost", 0, 3);
  });

  it("leaves a VM over its quota pending, without delaying others", async () => {
    const setQuota = (count: number) =>
      cloud.admin.call("user.quota", cloud.tenant.id, `VM=[CLUSTER_IDS="0",VMS=${count}]`);
    await setQuota(0);
    expect(await readReason(await create(), "ERROR")).to.include("quota");
    const other = Number(await cloud.admin.call("vm.allocate", smallVm, false));
    await cloud.waitUntilRunning([other], 5);
    await setQuota(-2);
  });

  it("starts four VMs on a host at a time, and others beside their slow copies", async () => {
    await cloud.slowDownCopies();
    await cloud.createVms(9, `${slowVm} ${pin(0)}`);
    await poll("four VMs copy", async () => (await cloud.countVms("lcm_state = 1")) === 4, 10);
    await cloud.tenant.waitForVm(await create(pin(1)), "3/3", 5);
    expect(await cloud.countVms("state = 1")).to.equal(5);
  });

  it("reschedules a VM, and uses a host as soon as it is enabled", async () => {
    const vm = await create();
    const [host = 0] = await readHosts([vm]);
    await cloud.admin.call("host.status", host, 1);
    const pinned = await create(pin(host));
    await cloud.admin.call("vm.action", "resched", vm);
    await poll("the VM moves", async () => (await cloud.admin.getVm(vm)).host !== `kvm${host}`, 20);
    await cloud.tenant.waitForVm(vm);
    await cloud.admin.call("host.status", host, 0);
    await cloud.tenant.waitForVm(pinned, "3/3", 15);
  });

  it("pauses for a drain, and resumes at once after it and after a restart", async () => {
    await cloud.frontEnd.run("touch /run/one/placement-paused");
    const first = await create();
    await sleep(3000);
    expect(await cloud.tenant.readVm(first, "STATE")).to.equal("1");
    await cloud.frontEnd.run("rm /run/one/placement-paused");
    await expectPlaced(first);
    await cloud.frontEnd.run("touch /run/one/placement-paused");
    const second = await create();
    await kubectl(["delete", "pod", "-n", cloud.frontEnd.namespace, cloud.frontEnd.pod]);
    const isUp = () =>
      callAsOneadmin(
        { address: cloud.frontEnd.address, password: cloud.frontEnd.password, seconds: 1 },
        "system.version",
      ).then(Boolean, () => false);
    await poll("oned responds", isUp);
    await expectPlaced(second);
  });

  it("starts no VM of a restored backup before the hosts have been checked", async () => {
    const vm = await cloud.tenant.createVm(smallVm, true);
    await cloud.frontEnd.run("pkill -STOP -f '[a]greement/nightly'", undefined, "sshd");
    const mark = (time: string) =>
      cloud.admin.call("cluster.update", 0, `RESTORED_BACKUP="${time}"`, 1);
    await mark(await cloud.tenant.readVm(vm, "STIME"));
    await cloud.tenant.call("vm.action", "release", vm);
    expect(await readReason(vm)).to.include("restored");
    await sleep(1000);
    await expectPlaced(await create());
    await mark("");
    await cloud.frontEnd.run("pkill -CONT -f '[a]greement/nightly'", undefined, "sshd");
  });

  it("is reported by `check` and a metric while the scheduler hangs", async () => {
    const readMetric = () =>
      cloud.frontEnd.run(
        "curl -s http://127.0.0.1:9925/metrics | grep ^opennebula_placement_stalled",
      );
    await cloud.frontEnd.run("pkill -STOP -f '[o]ne_sched'");
    const vm = await create();
    expect(await readMetric()).to.match(/ 0$/);
    await sleep(61_000);
    expect((await cloud.admin.runCheck()).map(({ id }) => id)).to.include("placement-stopped");
    expect(await readMetric()).to.match(/ 1$/);
    await cloud.frontEnd.run("pkill -CONT -f '[o]ne_sched'");
    await cloud.tenant.waitForVm(vm, "3/3", 5);
    expect((await cloud.admin.runCheck()).map(({ id }) => id)).not.to.include("placement-stopped");
  });

  it("starts 1,000 VMs that are created at once, each once, and another user's VM meanwhile", async () => {
    await cloud.addHosts(100);
    const other = await Tenant.create(cloud.frontEnd, "bob");
    const burst = await cloud.createVms(1000);
    await other.waitForVm(await other.createVm(smallVm), "3/3", 10);
    expect(await cloud.countVms("state = 1")).to.be.above(100);
    await cloud.waitUntilRunning(burst);
    expect(await cloud.admin.readSplitBrains()).to.equal("");
    expect(await cloud.admin.listMismatches()).to.deep.equal([]);
  });

  it("follows a user's limit and window, and survives a burst without a window", async () => {
    const settings = Object.entries({ MAX_ACTIONS_PER_HOST: "1", SCHED_MAX_WND_TIME: "0" }).map(
      ([path, value]) => ({ file: "/etc/one/oned.conf", path, value }),
    );
    await cloud.frontEnd.update({ ...cloud.frontEnd.overrides, settings });
    await cloud.admin.listHosts();
    await cloud.waitUntilRunning(await cloud.createVms(300));
    await cloud.slowDownCopies();
    await cloud.createVms(3, `${slowVm} ${pin(0)}`);
    await cloud.tenant.waitForVm(await create(pin(1)));
    expect(await cloud.countVms("state = 1")).to.equal(2);
  });
});
