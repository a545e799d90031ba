import { expect } from "chai";
import type { ApiResponse } from "../../../../../components/kubeClient";
import { Cluster } from "../../../../../components/kubernetes";
import { AddressWatch } from "../../../../../components/network/service/addressWatch";
import { recordLastAssignment } from "../../../../../components/network/service/assignment";
import { runGuard } from "../../../../support/kubernetes/guardHarness";

const key = "metallb.io/loadBalancerIPs";
const [first, second, typo] = ["192.0.2.50", "192.0.2.51", "192.0.3.50"];

function respond(body: object, status = 200): Promise<ApiResponse> {
  return Promise.resolve({ status, body: body as ApiResponse["body"] });
}

/** A Service in virtual time. tests/long/engine/updates/restarts.spec.ts has the real MetalLB. */
class TimedService {
  address: string | undefined;
  isPodReady = true;
  events: object[] = [];
  nodeLabels: object[] = [{}];
  pools: object[] = [{}];
  /** HTTP status of requests for the Service, by method. */
  statuses: Record<string, number> = {};
  private time = 0;
  private changeTime = 0;
  private request = {};
  private patched = {};
  private readonly cluster = new Cluster((method, path, body) => {
    if (path.includes("/services/")) {
      const status = this.statuses[method] ?? 200;
      if (method === "PATCH" && status === 200) {
        this.patched = (body as typeof this.object).metadata.annotations;
      }
      return respond(this.object, status);
    }
    if (path.includes("/ipaddresspools")) return respond({ items: this.pools });
    const conditions = [{ type: "Ready", status: this.isPodReady ? "True" : "False" }];
    const nodes = this.nodeLabels.map((labels) => ({ metadata: { labels } }));
    const others = path.endsWith("/nodes") ? nodes : [{ status: { conditions } }];
    return respond({ items: path.includes("/events") ? this.events : others });
  });

  private get object() {
    const managedFields = [
      { manager: "pulumi-kubernetes", time: new Date(this.changeTime).toISOString() },
    ];
    const annotations = { ...this.request, ...this.patched };
    return {
      metadata: { name: "one", namespace: "one", annotations, managedFields },
      spec: { type: "LoadBalancer" },
      status: { loadBalancer: { ingress: [{ ip: this.address }] } },
    };
  }

  async apply(address?: string, name = key): Promise<void> {
    await recordLastAssignment(this.cluster, this.object);
    this.request = address === undefined ? {} : { [name]: address };
    this.changeTime = this.time += 1000;
  }

  refuse(reason = "AllocationFailed"): void {
    this.events.push({
      reason,
      message: "not in the pool",
      lastTimestamp: new Date(this.time).toISOString(),
    });
  }

  passHour(): void {
    this.time += 3_600_000;
    this.events = [];
  }

  preview(address: string): Promise<string | undefined> {
    const metadata = { ...this.object.metadata, annotations: { [key]: address } };
    return new AddressWatch(this.cluster, { metadata }).predict();
  }

  /** Waits as an update does, while the load balancer assigns addresses after these numbers of seconds. */
  async up(assignments: Readonly<Record<number, string | undefined>> = {}) {
    const watch = new AddressWatch(this.cluster, this.object, () => this.time);
    let address: string | undefined;
    let seconds = 0;
    const outcome = await runGuard(async () => {
      for (; ; seconds++, this.time += 1000) {
        if (seconds in assignments) this.address = assignments[seconds];
        if ((address = await watch.check())) return;
      }
    });
    return { ...outcome, address, seconds };
  }
}

describe("The wait for a load balancer's address", () => {
  let service: TimedService;

  beforeEach(() => {
    service = new TimedService();
  });

  async function deploy(request?: string, seconds = 0): Promise<void> {
    await service.apply(request);
    expect(await service.up({ 0: first })).to.deep.include({
      address: first,
      seconds,
      warnings: [],
    });
  }

  it("follows a slow move, whose result a preview doesn't know", async () => {
    await deploy(first);
    expect([await service.preview(first), await service.preview(second)]).to.deep.equal([
      first,
      undefined,
    ]);
    await service.apply(second);
    expect(await service.up({ 200: second })).to.deep.include({ address: second, warnings: [] });
  });

  it("expects no move if the current address is pinned or unpinned", async () => {
    await deploy();
    await deploy(first, 3);
    await deploy(undefined, 3);
    expect(await service.up()).to.include({ address: first, seconds: 0 });
  });

  it("notices that a change of another field has cost the address", async () => {
    await deploy(first);
    await service.apply(first);
    service.refuse();
    expect((await service.up({ 1: undefined })).error).to.contain(`has lost its address ${first}`);
  });

  it("warns if the annotation can't be written, and fails if the Service can't be read", async () => {
    await service.apply(first);
    service.statuses = { PATCH: 403 };
    const { address, warnings } = await service.up({ 0: first });
    expect([address, warnings.length]).to.deep.equal([first, 1]);
    service.statuses = { GET: 500 };
    expect((await service.up()).error).to.contain("failed to read");
  });

  it("warns about a new address if load balancers must skip every node", async () => {
    const excluded = { "node.kubernetes.io/exclude-from-external-load-balancers": "" };
    service.nodeLabels = [excluded, {}];
    await deploy(first);
    service.nodeLabels = [excluded];
    await service.apply(second);
    expect((await service.up({ 0: second })).warnings.join()).to.contain("--ignore-exclude-lb");
  });

  for (const request of [first, undefined]) {
    it(`fails until a refused address is corrected, from ${request ?? "any address"}`, async () => {
      await deploy(request);
      for (const wrong of [typo, `${typo}0`]) {
        await service.apply(wrong);
        service.address = undefined;
        service.refuse();
        const { error, seconds } = await service.up();
        expect(error).to.contain("not in the pool").and.to.contain(`"${key}" to "${first}"`);
        expect(seconds).to.be.below(60);
      }
      expect(await service.preview(first)).to.equal(first);
      await service.apply(first);
      expect(await service.up({ 100: first })).to.include({ address: first });
    });
  }

  it("knows the address of a Service that was deployed without the wait", async () => {
    service.address = first;
    await service.apply(typo);
    service.address = undefined;
    service.refuse();
    expect((await service.up()).error).to.contain(`to "${first}"`);
  });

  it("warns once about each annotation that the load balancer ignores", async () => {
    await service.apply(second);
    expect((await service.up({ 0: first })).warnings.join()).to.contain("metallb.universe.tf/");
    await service.apply(typo);
    service.refuse("deprecatedAnnotation");
    const { address, warnings } = await service.up();
    expect([address, warnings.length]).to.deep.equal([first, 1]);
    expect(await service.up()).to.deep.include({ address: first, seconds: 0, warnings: [] });
  });

  it("assumes a withdrawn address only while no pod is ready", async () => {
    await deploy(first);
    service.address = undefined;
    service.passHour();
    expect(await service.preview(first)).to.equal(undefined);
    expect(await service.up()).to.include({ address: undefined, seconds: 30 });
    service.isPodReady = false;
    expect(await service.preview(first)).to.equal(first);
    expect(await service.up()).to.include({ address: first });
  });

  it("lets a cloud retry a move, and reports its reason at the timeout", async () => {
    await deploy(first);
    await service.apply(second);
    service.refuse("SyncExternalLoadBalancerFailed");
    expect(await service.up({ 200: second })).to.include({ address: second });
    await service.apply(typo);
    service.refuse("SyncExternalLoadBalancerFailed");
    expect((await service.up()).error).to.contain("not in the pool");
  });

  for (const [name, seconds] of [
    ["service.beta.kubernetes.io/azure-pip-name", 200],
    ["networking.gke.io/load-balancer-ip-addresses", 200],
    ["example.net/contact-address", 3],
  ] as const) {
    it(`waits ${seconds} s for a slow load balancer after a change of ${name}`, async () => {
      await deploy();
      await service.apply("cloud", name);
      expect(await service.up({ 200: second })).to.deep.include({ seconds, warnings: [] });
    });
  }

  it("uses the old address with a warning if a move never happens", async () => {
    await deploy(first);
    await service.apply(second);
    const { address, seconds, warnings } = await service.up();
    expect([address, seconds, warnings.length]).to.deep.equal([first, 600, 1]);
  });

  it("names a MetalLB without a pool, which the same update may still create", async () => {
    service.pools = [];
    await service.apply(first);
    expect((await service.up()).error).to.contain("MetalLB has no IPAddressPool");
    await service.apply(second);
    expect(await service.up({ 100: second })).to.include({ address: second });
  });

  it("lets a cloud retry a new load balancer, but gives up on a definite refusal", async () => {
    await service.apply(first);
    service.refuse("SyncLoadBalancerFailed");
    expect(await service.up()).to.include({ address: undefined, seconds: 600 });
    await service.apply(typo);
    service.refuse();
    expect(await service.up()).to.include({ address: undefined, seconds: 30 });
  });
});
