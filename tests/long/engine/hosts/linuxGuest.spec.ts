import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";
import { coreServices } from "../../../support/cluster/replicaSettings";
import { getWorkstationAddress } from "../../../support/hosts/testbed";
import { forceDeletePod, kubectl } from "../../../support/kubernetes/kubectl";
import { Cleanup } from "../../../support/mocha/cleanup";
import { projectRoot } from "../../../support/projectFiles";
import { eventually } from "../../../support/util/eventually";
import type { KvmHost } from "../../cluster/faults/kvmHost";
import { requireRealHosts } from "../../cluster/faults/realCloud";
import { buildTemplate, LinuxGuest, requireLinuxImage, serveLinuxImage } from "./linuxGuest";
import { UserCloud } from "./userCloud";

const namespace = "linux-guest";
const gateway = "10.77.0.1";
const downtimeMs = 60_000;
/** The state RUNNING of a OneFlow service. */
const serviceRunning = 2;

// The tests share one deployment and run in order.
describe("A Linux guest with OpenNebula's contextualization", function () {
  this.timeout(1_800_000);
  const remains = new Cleanup();
  const mirror = createServer((_, response) => response.end("mirror"));
  let cloud: UserCloud;
  let secondHost: KvmHost;
  let guest: LinuxGuest;
  let silentService: number;

  const readId = async (script: string) => Number(/\d+/.exec(await cloud.run(script))?.[0]);
  const readService = async (id: number) =>
    (
      JSON.parse(await cloud.run(`oneflow show ${id} --json`)) as {
        DOCUMENT: { TEMPLATE: { BODY: { state: number } } };
      }
    ).DOCUMENT.TEMPLATE.BODY;
  const waitForField = (id: number, path: string, value: string) => {
    const matches = async () => (await cloud.guests.read(id, path)) === value;
    return eventually(`${path} of VM ${id} is ${value}`, matches, 600, 4000);
  };
  const waitForService = (id: number) => {
    const runs = async () => (await readService(id).catch(() => {}))?.state === serviceRunning;
    return eventually(`service ${id} runs`, runs, 180, 4000);
  };
  const readMirror = async () => (await guest.run("curl -sm 10 169.254.16.9:8080")).output;
  const scale = (replicas: number) =>
    kubectl(["scale", "-n", namespace, "statefulset/one", `--replicas=${replicas}`]);

  /** Instantiates a service with `ready_status_gate` and one VM, and returns both IDs when the VM runs on the first host. */
  async function startService(template: string): Promise<{ service: number; vm: number }> {
    const placed = `${template} SCHED_REQUIREMENTS="NAME=\\"${cloud.server.host.name}\\""`;
    const role = {
      name: "only",
      type: "vm",
      cardinality: 1,
      template_id: await readId(`onetemplate create <<'END'\n${placed}\nEND`),
    };
    const name = `service-${role.template_id}`;
    const document = { name, deployment: "straight", ready_status_gate: true, roles: [role] };
    await cloud.run(`oneflow-template create <<<'${JSON.stringify(document)}'`);
    const service = await readId(`oneflow-template instantiate ${name}`);
    const findVm = () => readId(`onevm list --csv --no-header -l ID -f 'NAME~service_${service})'`);
    await eventually("the service has a VM", async () => !Number.isNaN(await findVm()));
    const vm = await findVm();
    await waitForField(vm, "LCM_STATE", "3");
    return { service, vm };
  }

  /** Keeps the stopped front-end down for a minute, and waits until it is ready again. */
  async function restartAfterDowntime(): Promise<void> {
    await sleep(downtimeMs);
    await scale(1);
    await kubectl(["rollout", "status", "-n", namespace, "statefulset/one"], { seconds: 600 });
  }

  before(async function () {
    const image = requireLinuxImage(this);
    await requireRealHosts(this);
    await once(mirror.listen(0, getWorkstationAddress()), "listening");
    remains.add(() => Promise.resolve(void mirror.close()));
    cloud = await UserCloud.create(remains, namespace);
    secondHost = await cloud.addSecondHost(remains);
    await cloud.up({
      services: { ...coreServices, oneflow: {}, onegate: {} },
      tproxy: { enabled: false },
      importRanges: [`${getWorkstationAddress()}/32`],
      onegateEndpoint: `http://${cloud.address}:5030`,
    });
    await cloud.guests.prepare(cloud.server, `VN_MAD=fw GATEWAY=${gateway}`);
    // Without the proxy, the guest reaches OneGate through its host.
    await cloud.server
      .runAsRoot(`ip link add guests up type bridge; ip address add ${gateway}/24 dev guests
      echo 1 >/proc/sys/net/ipv4/ip_forward
      iptables -t nat -A POSTROUTING -s ${gateway}/24 -d ${cloud.address} -j MASQUERADE`);
    const url = await serveLinuxImage(remains, image);
    await cloud.run(`oneimage create -d default --name linux --path ${url} --no_check_capacity`);
    const isReady = async () => /STATE *: rdy/.test(await cloud.run("oneimage show linux"));
    await eventually("the image is ready", isReady, 300, 1000);
    const id = await readId(`onevm create --hold <<'END'\n${buildTemplate("linux")}\nEND`);
    await cloud.run(`onevm deploy ${id} ${cloud.server.host.name}`);
    guest = new LinuxGuest(cloud.server, id);
    await waitForField(id, "USER_TEMPLATE/READY", "YES");
  });

  after(() => remains.run());

  it("keeps OneGate when `tproxy` is enabled and repaired, and uses the proxy after a reboot", async () => {
    const remotePort = (mirror.address() as AddressInfo).port;
    const entry = { servicePort: 8080, remoteAddr: getWorkstationAddress(), remotePort };
    await cloud.up({
      onegateEndpoint: undefined,
      tproxy: { enabled: true, entries: [{ ...entry, networks: ["private"] }] },
    });
    const finding = `stale-onegate-url-${guest.id}`;
    expect(await cloud.check("--repair", finding)).to.deep.equal([finding]);
    expect(await guest.reachesOneGate()).to.equal(true);

    await guest.run("sync");
    await cloud.run(`onevm poweroff --hard ${guest.id}`);
    await waitForField(guest.id, "STATE", "8");
    expect(await cloud.check("--repair", "stale-onegate-url")).to.deep.equal([]);
    await cloud.run(`onevm resume ${guest.id}`);
    const hasBooted = "cd /run/one-context && test -e context.sh.network -a ! -e one-context.lock";
    await guest.waitUntil("has finished its contextualization", hasBooted);
    expect(await guest.reachesOneGate()).to.equal(true);
    expect(await readMirror()).to.equal("mirror");
  });

  it("keeps its entries when a neighbor starts on a reservation", async () => {
    await cloud.run("onevnet reserve private --name reserved --size 2");
    const neighbor = "NAME=neighbor CPU=0.1 MEMORY=32 DISK=[IMAGE=guest] NIC=[NETWORK=reserved]";
    ({ service: silentService } = await startService(neighbor));
    expect(await readMirror()).to.equal("mirror");
    expect(await guest.reachesOneGate()).to.equal(true);
  });

  it("has OneGate again within a minute after the proxy's daemons are killed", async () => {
    const attempts = await guest.pollDuring(async () => {
      await cloud.server.runAsRoot("pkill -KILL -f '^one_tproxy'");
    });
    expect(findLongestOutage(attempts)).to.be.within(3, 60);
  });

  it("needs the manual's rule in a security group that limits outbound traffic", async () => {
    const allowOutbound = async (rule: string) => {
      await cloud.run(`onesecgroup update 0 <<<'RULE=[RULE_TYPE=INBOUND,PROTOCOL=ALL]
        RULE=[RULE_TYPE=OUTBOUND,${rule}]'`);
    };
    const isBlocked = async () => (await readMirror()) === "";
    await allowOutbound("PROTOCOL=TCP,RANGE=5030,IP=169.254.16.9,SIZE=1");
    await eventually("the entry is blocked", isBlocked, 120);
    expect(await guest.reachesOneGate()).to.equal(true);
    await allowOutbound("PROTOCOL=ALL");
    await eventually("the entry works", async () => !(await isBlocked()), 120);
  });

  it("has OneGate within 5 seconds after a live migration", async () => {
    const attempts = await guest.pollDuring(async () => {
      await cloud.run(`onevm migrate --live ${guest.id} ${secondHost.host.name}`);
      await waitForField(guest.id, "LCM_STATE", "3");
      guest.server = secondHost;
    });
    const outage = findLongestOutage(attempts);
    process.stdout.write(`      longest pause between two responses: ${outage.toFixed(1)} s\n`);
    expect(outage).to.be.below(5);
  });

  it("gets no 401 from OneGate while oned restarts", async () => {
    const attempts = await guest.pollDuring(async () => {
      await cloud.run("(sleep 0.3; pkill -KILL -x oned) &>/dev/null &");
      const isUp = () =>
        cloud.run("onevm list").then(
          () => true,
          () => false,
        );
      await eventually("oned is down", async () => !(await isUp()));
      await eventually("oned is up", isUp, 180, 1000);
    });
    expect(findLongestOutage(attempts)).to.be.above(2);
    expect(attempts.map(({ status }) => status)).not.to.include(401);
  });

  it("reports READY although the front-end is stopped for a minute during its boot", async () => {
    const { service, vm } = await startService(buildTemplate("planned"));
    await scale(0);
    const follow = ["logs", "--follow", "-n", namespace, "one-0", "-c", "oned"];
    const log = await kubectl(follow, { seconds: 600 });
    process.stdout.write(`      ${log.match(/^drain: .*/gm)?.join("\n      ")}\n`);
    expect(log).to.contain(`the READY report of VM ${vm}`);
    await restartAfterDowntime();
    await waitForService(service);
    await cloud.run(`onevm poweroff --hard ${vm}`);
  });

  it("reports READY although the front-end crashes just before, and is down for a minute", async () => {
    const script = "touch /run/booted; until test -e /run/go; do sleep 1; done";
    const { service, vm } = await startService(buildTemplate("crash", script));
    const booting = new LinuxGuest(cloud.server, vm);
    await booting.waitUntil("runs its start script", "test -e /run/booted");
    await scale(0);
    await forceDeletePod({ namespace, pod: "one-0" });
    const isDown = () =>
      cloud.server.runAsRoot(`: </dev/tcp/${cloud.address}/5030`).then(
        () => false,
        () => true,
      );
    await eventually("OneGate is down", isDown);
    await booting.run("touch /run/go");
    await restartAfterDowntime();
    await waitForService(service);
  });

  it("keeps its route after a change of its context, with the manual's start script", async () => {
    const page = readFileSync(join(projectRoot, "docs/reference/limitations.md"), "utf8");
    const [, script] = /^START_SCRIPT="(.*)"$/m.exec(page) ?? [];
    const context = `CONTEXT=[START_SCRIPT="ip route >/run/routes; ${script}; touch /run/changed"]`;
    await cloud.run(`onevm updateconf ${guest.id} --append <<<'${context}'`);
    await guest.waitUntil("has repeated its contextualization", "test -e /run/changed");
    expect((await guest.run("cat /run/routes")).output).not.to.contain("169.254.16.9");
    expect(await guest.reachesOneGate()).to.equal(true);
  });

  it("is told how to continue a service whose guest hasn't reported", async () => {
    const [warning = "", ...others] = await cloud.listWarnings();
    expect([warning.startsWith(`Service ${silentService} `), others]).to.deep.equal([true, []]);
    const remedy = /`(.*)npx opennebula-kubernetes one (.*)`/.exec(warning);
    await cloud.run(`${remedy?.[1]}${remedy?.[2]}`);
    await waitForService(silentService);
    expect(await cloud.listWarnings()).to.deep.equal([]);
  });
});

/** Returns the longest time between two successful requests, in seconds. */
function findLongestOutage(attempts: readonly { at: number; status: number }[]): number {
  const times = attempts.filter(({ status }) => status === 200).map(({ at }) => at);
  return Math.max(...times.map((at, index) => at - (times[index - 1] ?? at)));
}
