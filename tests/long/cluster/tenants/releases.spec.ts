import { isDeepStrictEqual } from "node:util";
import { expect } from "chai";
import { previousRelease, releaseWithoutDrain } from "../../../support/image/release";
import { Cleanup } from "../../../support/mocha/cleanup";
import { addGpuHost, gpu } from "../../../support/servers/gpuHost";
import { requireRealHosts } from "../faults/realCloud";
import { type Answer, TenantCloud, userIds } from "./cloud";
import { corrections } from "./corrections";
import { startRelease } from "./releaseServers";
import { callRoute, createObjects, listRoutes } from "./requests";
import { type Objects, routeTables } from "./routeTable";

const releases = [
  { commit: previousRelease, isGuarded: false, portOffset: 10_000 },
  { commit: releaseWithoutDrain, isGuarded: true, portOffset: 20_000 },
];
const users = ["bob", "alice"] as const;

/** Routes that read something random, or a service, of which each release has its own. */
const varyingReads = /^get \/(tfa|service|vm\/:id\/guacamole)/;
/** Fields that oned's monitoring changes between two calls. */
const monitoredFields = /^(MONITORING|LAST_POLL|(FREE|USED|TOTAL)_MB)$/;

/** Returns what a client relies on: the status, and after a success the JSON's values, or only their types. */
function observe({ status, text }: Answer, withValues: boolean): unknown {
  if (status >= 300) return { status };
  if (!text.startsWith("{")) return { status, text };
  const body: unknown = JSON.parse(text, (key, value: unknown) => {
    if (monitoredFields.test(key)) return undefined;
    return withValues || typeof value === "object" ? value : typeof value;
  });
  return { status, body };
}

describe("A tenant's answers, compared with earlier releases", function () {
  this.timeout(1_200_000);
  const remains = new Cleanup();
  const sides: { commit: string; cloud: TenantCloud; objects: Objects }[] = [];
  let cloud: TenantCloud;

  before(async function () {
    await requireRealHosts(this);
    cloud = await TenantCloud.deploy();
    remains.add(() => cloud.frontEnd.remove());
    await cloud.populate();
    await cloud.frontEnd.run(addGpuHost);
    const objects = await createObjects(cloud);
    sides.push({ commit: "today", cloud, objects });
    for (const release of releases) {
      const earlier = await startRelease(cloud, release, remains);
      for (const user of users) await earlier.logIn(user);
      sides.push({ commit: release.commit, cloud: earlier, objects });
    }
  });
  after(() => remains.run());

  async function renewServices(server: "fireedge" | "oneflow"): Promise<void> {
    const renew = async (side: (typeof sides)[number]) => {
      // Each FireEdge forwards to today's OneFlow.
      const { template, service, vm } = await (
        server === "oneflow" ? side.cloud : cloud
      ).startService();
      side.objects = { ...side.objects, service, serviceTemplate: template, serviceVm: vm };
    };
    await Promise.all(sides.map(renew));
  }

  /** Calls a route through each release, and returns the differences from today's answers, each with both bodies. */
  async function compare(
    server: "fireedge" | "oneflow",
    key: string,
    user: (typeof users)[number],
  ) {
    const withValues = key.startsWith("get ") && !varyingReads.test(key);
    const call = async (side: (typeof sides)[number]) => {
      const route = routeTables[server](side.objects)[key] ?? {};
      const answer = await callRoute(side.cloud, user, server, key, route);
      if (key.includes("/vm/save")) await cloud.waitFor("vm", side.objects.vm, "STATE", /^8$/);
      if (key.includes(" /service/") && !route.deletes) {
        await cloud.waitForService(side.objects.service);
      }
      return { commit: side.commit, ...answer, seen: observe(answer, withValues) };
    };
    const results = [];
    // oned saves a VM for only one caller at a time.
    const batches = key.includes("/vm/save") ? sides.map((side) => [side]) : [sides];
    for (const batch of batches) results.push(...(await Promise.all(batch.map(call))));
    const [now, ...earlier] = results;
    return earlier
      .filter(({ seen }) => !isDeepStrictEqual(seen, now?.seen))
      .map(({ commit, status, text }) => ({
        summary: `${commit} ${server} ${key} as ${user}: ${status} -> ${now?.status}`,
        bodies: [text, now?.text].map((body) => body?.slice(0, 300)),
      }));
  }

  for (const server of ["fireedge", "oneflow"] as const) {
    it(`differ in ${server} only by the listed corrections`, async () => {
      await renewServices(server);
      const installed = await listRoutes(cloud, server);
      const table = sides[0] ? routeTables[server](sides[0].objects) : {};
      const differences = [];
      // One handler passes on all of oned's methods, so those that read a pool stand for the others.
      for (const key of installed.filter((each) => /^get \/\w+pool\/info$/.test(each))) {
        differences.push(...(await compare(server, key, "alice")));
      }
      for (const [key, route] of Object.entries(table)) {
        if (route.isSkipped || !installed.includes(key)) continue;
        for (const user of users) differences.push(...(await compare(server, key, user)));
        if (route.deletes) await renewServices(server);
      }
      const summaries = differences.map(({ summary }) => summary);
      const listed = corrections.filter(({ pattern }) => pattern.source.includes(` ${server} `));
      expect({
        unlisted: differences.filter(
          ({ summary }) => !listed.some(({ pattern }) => pattern.test(summary)),
        ),
        obsolete: listed.filter(
          ({ pattern }) => !summaries.some((summary) => pattern.test(summary)),
        ),
      }).to.deep.equal({ unlisted: [], obsolete: [] });
    });
  }

  it("have what the forms need of hosts and clusters, and the rest only with the USE permission", async () => {
    const read = async (path: string): Promise<unknown> =>
      (JSON.parse((await cloud.send("bob", "fireedge", "get", path)).text) as { data: unknown })
        .data;
    expect(await read("/hostpool/admininfo"))
      .to.have.nested.property("HOST_POOL.HOST")
      .with.deep.members([
        { ID: "0", HOST_SHARE: { PCI_DEVICES: "" } },
        { ID: "1", HOST_SHARE: { PCI_DEVICES: { PCI: gpu } } },
      ]);
    expect(await read("/cluster/admininfo/0")).to.deep.equal({ ID: "0", NAME: "default" });
    await cloud.frontEnd.run(`oneacl create '#${userIds.bob} HOST+CLUSTER/* USE'`);
    for (const key of ["get /hostpool/admininfo", "get /cluster/admininfo/:id"]) {
      expect(await compare("fireedge", key, "bob")).to.deep.equal([]);
    }
  });
});
