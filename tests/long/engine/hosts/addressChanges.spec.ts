import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect } from "chai";
import type { OpenNebulaArgs } from "../../../../index";
import { MetalLb } from "../../../support/cluster/metalLb";
import { coreServices } from "../../../support/cluster/replicaSettings";
import { getWorkstationAddress } from "../../../support/hosts/testbed";
import { Cleanup } from "../../../support/mocha/cleanup";
import { eventually } from "../../../support/util/eventually";
import { requireRealHosts } from "../../cluster/faults/realCloud";
import { hostname, UserCloud } from "./userCloud";

// The tests share one deployment and run in order.
describe("Changing the front-end's addresses while a VM runs", function () {
  this.timeout(1_800_000);
  const remains = new Cleanup();
  const mirror = createServer((_, response) => response.end("mirror"));
  let cloud: UserCloud;
  let request: (port: number, path?: string) => Promise<string>;
  let qemu: string;

  const readQemuPid = () => cloud.server.runAsRoot("pgrep -f '[g]uest=one-0,'");
  const reachesOneGate = async () => (await request(5030)).includes('"ID":"0"');
  const buildMirrorEntry = (servicePort: number, networks: string[]) => {
    const remotePort = (mirror.address() as AddressInfo).port;
    return { servicePort, remoteAddr: "mirror.example.net", remotePort, networks };
  };

  before(async function () {
    await requireRealHosts(this);
    await once(mirror.listen(0, getWorkstationAddress()), "listening");
    remains.add(() => Promise.resolve(void mirror.close()));
    cloud = await UserCloud.create(remains, "address-changes", await MetalLb.start(remains));
    await cloud.up({ services: { ...coreServices, onegate: {} } });
    await cloud.guests.prepare(cloud.server);
    request = await cloud.guests.attachClient(cloud.server, await cloud.guests.start(cloud.server));
    qemu = await readQemuPid();
    await eventually("the guest reaches OneGate", reachesOneGate);
  });

  afterEach(async function () {
    if (this.currentTest?.state === "failed") await cloud.printMonitoringState();
  });

  after(() => remains.run());

  /** Copies an image, and waits for a report over the network. */
  async function expectWorkingPaths(): Promise<void> {
    const { accepted } = await cloud.proxy.readStatus();
    await cloud.run(`onevm terminate --hard ${await cloud.guests.start(cloud.server)}`);
    await eventually(
      "a report arrives",
      async () => (await cloud.proxy.readStatus()).accepted > accepted,
    );
    expect(await readQemuPid(), "the first VM's process").to.equal(qemu);
    expect(await cloud.guests.read(0, "LCM_STATE"), "RUNNING").to.equal("3");
  }

  /** Each row has a change, and the ports of the transparent proxy that must work afterward. */
  const changes: Record<string, [() => Promise<Partial<OpenNebulaArgs>>, ports: number[]]> = {
    "the load balancer's address and `monitorAddress`": [
      () => cloud.moveLoadBalancer(hostname).then(() => ({ monitorAddress: cloud.address })),
      [5030],
    ],
    "`hostname` and `monitorAddress` to a new name": [
      () => {
        cloud.setDnsRecord("cloud.example.net", cloud.address);
        cloud.setDnsRecord(hostname, "127.0.0.254");
        return Promise.resolve({
          hostname: "cloud.example.net",
          monitorAddress: "cloud.example.net",
        });
      },
      [5030],
    ],
    "only the address behind that name": [
      () => cloud.moveLoadBalancer("cloud.example.net").then(() => ({})),
      [5030],
    ],
    "`tproxy` to disabled": [() => Promise.resolve({ tproxy: { enabled: false } }), []],
    "`tproxy` to enabled, with entries for this and another network": [
      () => {
        cloud.setDnsRecord("mirror.example.net", getWorkstationAddress());
        const entries = [buildMirrorEntry(8080, ["private"]), buildMirrorEntry(8081, ["other"])];
        return Promise.resolve({ tproxy: { enabled: true, entries } });
      },
      [5030, 8080],
    ],
    "the networks of the entries": [
      () => {
        const entries = [buildMirrorEntry(8080, ["other"]), buildMirrorEntry(8081, ["0"])];
        return Promise.resolve({ tproxy: { enabled: true, entries } });
      },
      [5030, 8081],
    ],
  };

  for (const [title, [change, ports]] of Object.entries(changes)) {
    it(`changes ${title}`, async () => {
      await cloud.up(await change());
      const working = [];
      for (const port of [5030, 8080, 8081]) if ((await request(port)) !== "") working.push(port);
      expect(working).to.deep.equal(ports);
      await expectWorkingPaths();
      expect(await cloud.check()).not.to.include(`stale-proxy-${cloud.server.host.name}`);
    });
  }

  it("follows a DNS record without an update", async () => {
    cloud.setDnsRecord("mirror.example.net", "127.0.0.254");
    await eventually(
      "the old target is unused",
      async () => (await request(8081)) === "",
      120,
      2000,
    );
    cloud.setDnsRecord("mirror.example.net", getWorkstationAddress());
    await eventually(
      "the new target is used",
      async () => (await request(8081)) === "mirror",
      120,
      2000,
    );
  });

  it("reports and repairs a stale proxy, and a VM with a previous OneGate URL", async () => {
    await cloud.server.runAsRoot(`nft delete element ip one_tproxy ep_guests '{ 5030 }'
      nft add element ip one_tproxy ep_guests '{ 5030 : 127.0.0.254 . 5030 }'`);
    await cloud.run(
      `onevm updateconf 0 --append <<<'CONTEXT=[ONEGATE_ENDPOINT="http://old:5030"]'`,
    );
    await eventually("the VM runs", async () => (await cloud.guests.read(0, "LCM_STATE")) === "3");
    const proxy = `stale-proxy-${cloud.server.host.name}`;
    expect(await cloud.check()).to.have.members([proxy, "stale-onegate-url-0"]);
    // The running guest would have no route to the proxy's URL.
    expect(await cloud.check("--repair", proxy, "stale-onegate-url")).to.deep.equal([
      "stale-onegate-url-0",
    ]);
    expect(await cloud.guests.read(0, "TEMPLATE/CONTEXT/ONEGATE_ENDPOINT")).to.contain("old");
    await cloud.run("onevm poweroff --hard 0");
    await eventually("the VM is off", async () => (await cloud.guests.read(0, "STATE")) === "8");
    expect(await cloud.check("--repair", "stale-onegate-url")).to.deep.equal([]);
    await cloud.run("onevm resume 0");
    await eventually("the VM runs", async () => (await cloud.guests.read(0, "LCM_STATE")) === "3");
    qemu = await readQemuPid();
    expect(await cloud.check()).to.deep.equal([]);
    expect(await reachesOneGate()).to.equal(true);
  });

  it("updates a host that was unreachable during the update", async () => {
    await cloud.server.loseNetwork();
    await cloud.moveLoadBalancer();
    const { address } = cloud;
    const output = await cloud.up({
      hostname: address,
      monitorAddress: address,
      tproxy: { enabled: true },
      // The update waits this long for the host.
      enrolment: { timeoutSeconds: 20 },
    });
    expect(output).to.contain("receive the missed changes");
    await cloud.server.restore();
    await eventually("the guest reaches OneGate", reachesOneGate, 300, 2000);
    const isMonitored = async () => (await cloud.run("onehost list --no-header -l STAT")) === "on";
    await eventually("the host is monitored", isMonitored, 300, 2000);
    await expectWorkingPaths();
  });
});
