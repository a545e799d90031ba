import { setTimeout as sleep } from "node:timers/promises";
import type { RpcValue } from "../image/support/xmlRpc";
import { poll, Tenant } from "../long/cluster/placement/tenant";
import { BusyCloud, password, readField, vmTemplate } from "../long/engine/operations/busyCloud";
import { Cleanup } from "../support/mocha/cleanup";
import { SunstoneSession } from "../support/servers/sunstoneSession";
import { formatFigure, measureSeconds } from "./figure";
import { buildPackagedImage } from "./packagedImage";
import { requireRealImage } from "./release";
import type { Benchmark } from "./run";
import { buildVmCopySql } from "./vmCopies";

/** A tenant's everyday operations on two real hosts, beside a release with the packaged scheduler and timers. */
export const part: Benchmark = { runs: 1, measure };

/** Sends a call with its parameters in XML-RPC's order, under the names that Sunstone's API has for them. */
type Client = (method: string, params: Readonly<Record<string, RpcValue>>) => Promise<string>;
type Timer = (name: string, run: () => Promise<unknown>) => Promise<void>;

const template = `${vmTemplate} DISK=[IMAGE_ID=1]`;
/** The guest needs this long to listen to its power button. */
const guestBootMs = 2000;

async function measure(runs: number): Promise<readonly string[]> {
  const current = await requireRealImage();
  const packaged = await buildPackagedImage();
  const remains = new Cleanup();
  try {
    const cloud = await BusyCloud.create(remains, "bench-operations");
    const tenant = await deploy(cloud, packaged);
    const held = await tenant.createVm(vmTemplate, true);
    const addVms = async (count: number) => {
      // The copies take no IDs from oned's counter, so they need a range of their own.
      const first = 100 * count;
      await cloud.call("system.sql", buildVmCopySql(held, count - 1, first), false);
      const counter = `UPDATE pool_control SET last_oid = ${first + count} WHERE tablename = 'vm_pool'`;
      await cloud.call("system.sql", counter, false);
    };
    await addVms(10);
    const before = await timeAll(cloud, tenant, runs);
    await cloud.stack.up({ image: { reference: current.reference } }, "--skip-preview");
    const small = await timeAll(cloud, tenant, runs);
    await addVms(10_000);
    const large = await timeAll(cloud, tenant, runs);
    return [...small].flatMap(([name, values]) => [
      formatFigure("s", [name, values], ["Packaged", before.get(name) ?? []]),
      formatFigure("s", [`${name}, 10,000 VMs`, large.get(name) ?? []], ["10 VMs", values]),
    ]);
  } finally {
    await remains.run();
  }
}

/** Deploys the cloud with a public qcow2 image, which allows disk snapshots. */
async function deploy(cloud: BusyCloud, reference: string): Promise<Tenant> {
  await cloud.deploy({ image: { reference } });
  await cloud.run(
    `cd /var/tmp; curl -sSo raw ${cloud.imageUrl}; qemu-img convert -O qcow2 raw guest`,
  );
  const image = Number(
    await cloud.call("image.allocate", 'NAME=guest PATH="/var/tmp/guest"', 1, true),
  );
  await cloud.waitForImage(image);
  await cloud.call("image.chmod", image, 1, 1, 0, 0, 0, 0, 1, 0, 0);
  await cloud.call("vn.chmod", 0, 1, 1, 0, 0, 0, 0, 1, 0, 0);
  return Tenant.create({ address: cloud.stack.address, password }, "alice");
}

/** Returns the seconds of each operation in each round. */
async function timeAll(
  cloud: BusyCloud,
  tenant: Tenant,
  runs: number,
): Promise<Map<string, number[]>> {
  const seconds = new Map<string, number[]>();
  const time: Timer = async (name, run) => {
    const result = await measureSeconds(run);
    seconds.set(name, [...(seconds.get(name) ?? []), result]);
    process.stderr.write(`${name}: ${result.toFixed(2)} s\n`);
  };
  const clients: Record<string, Client> = {
    "XML-RPC": (method, params) => tenant.call(method, ...Object.values(params)),
    Sunstone: await logInToSunstone(tenant),
  };
  // The first start on a host also opens its SSH connection.
  for (const host of [0, 1]) await timeDeployment(cloud, tenant, host, (_, run) => run().then());
  for (let round = 0; round < runs; round++) {
    await timeDeployment(cloud, tenant, 0, time);
    for (const [name, client] of Object.entries(clients)) {
      await timeVm(cloud, tenant, client, (operation, run) => time(`${operation}, ${name}`, run));
    }
    await timeService(tenant, (operation, run) => time(`${operation}, OneFlow`, run));
  }
  return seconds;
}

async function logInToSunstone({ address, name, password: secret }: Tenant): Promise<Client> {
  const origin = `http://${address}:2616`;
  const logIn = () => SunstoneSession.logIn(origin, name, secret);
  await poll("Sunstone responds", () => logIn().then(Boolean, () => false), 120, 1000);
  const headers = { ...(await logIn()).headers, "content-type": "application/json" };
  return async (method, { id, ...params }) => {
    const path = [...method.split("."), ...(id === undefined ? [] : [String(id)])].join("/");
    const write = {
      method: method.endsWith("create") ? "POST" : "PUT",
      body: JSON.stringify(params),
    };
    const response = await fetch(`${origin}/fireedge/api/${path}`, {
      headers,
      ...(!method.endsWith("info") && write),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`${path} failed with ${response.status}: ${text}`);
    return JSON.stringify((JSON.parse(text) as { data: unknown }).data);
  };
}

/** Times a start without the scheduler. */
async function timeDeployment(
  cloud: BusyCloud,
  tenant: Tenant,
  host: number,
  time: Timer,
): Promise<void> {
  let id = -1;
  await time("Create and `onevm deploy`", async () => {
    id = await tenant.createVm(template, true);
    await cloud.call("vm.deploy", id, host, false, -1, "");
    await tenant.waitForVm(id);
  });
  await tenant.call("vm.action", "terminate-hard", id);
  await tenant.waitForVm(id, "6/0");
}

async function timeVm(
  cloud: BusyCloud,
  tenant: Tenant,
  client: Client,
  time: Timer,
): Promise<void> {
  let id = -1;
  // oned may still show the old state when the call returns, but each of these operations changes the VM's XML in the end.
  const change = async (
    name: string,
    method: string,
    params: Parameters<Client>[1],
    state = "3/3",
  ) => {
    const before = await tenant.call("vm.info", id);
    await time(name, async () => {
      await client(method, params);
      await poll(`${name} begins`, async () => (await tenant.call("vm.info", id)) !== before);
      await tenant.waitForVm(id, state);
    });
    const error = await tenant.readVm(id, "ERROR");
    if (error !== "") throw new Error(`${name} failed for VM ${id}: ${error}`);
  };
  await time("Create", async () => {
    id = Number(await client("vm.allocate", { template, status: false }));
    await tenant.waitForVm(id);
  });
  await time("List", () => client("vmpool.info", { filter: -2, start: -1, end: -1, state: -1 }));
  await change("Attach a disk", "vm.attach", {
    id,
    template: "DISK=[TYPE=fs,SIZE=8,FORMAT=qcow2,DEV_PREFIX=vd]",
  });
  await change("Snapshot a disk", "vm.disksnapshotcreate", { id, disk: 0, description: "before" });
  await sleep(guestBootMs);
  await change("Power off", "vm.action", { action: "poweroff", id }, "8/0");
  await time("Save a disk as an image", async () => {
    const image = Number(
      await client("vm.disksaveas", { id, disk: 0, name: `disk-${id}`, type: "", snapshot: -1 }),
    );
    await poll(
      "the image is ready",
      async () => readField(await tenant.call("image.info", image), "STATE") === "1",
    );
    await tenant.waitForVm(id, "8/0");
  });
  await change("Resume", "vm.action", { action: "resume", id });
  // Only an owner with the ADMIN permission may migrate a VM.
  await cloud.call("vm.chmod", id, 1, 1, 1, 0, 0, 0, 0, 0, 0);
  const host = 1 - Number(await tenant.readVm(id, "HID"));
  await change("Migrate", "vm.migrate", {
    id,
    host,
    live: true,
    enforce: false,
    datastore: -1,
    type: 0,
  });
  await sleep(guestBootMs);
  await change("Terminate", "vm.action", { action: "terminate", id }, "6/0");
}

async function timeService(tenant: Tenant, time: Timer): Promise<void> {
  const serviceTemplate = await tenant.createServiceTemplate(template, ["db", "app", "web"]);
  let service = { id: -1, vms: [-1] };
  const waitForAll = (state: string) =>
    Promise.all(service.vms.map((vm) => tenant.waitForVm(vm, state)));
  const perform = async (action: string, state: string) => {
    await tenant.callFlow("POST", `service/${service.id}/action`, {
      action: { perform: action, params: {} },
    });
    await waitForAll(state);
  };
  await time(
    "Create three roles",
    async () => (service = await tenant.startService(serviceTemplate)),
  );
  await time("List", () => tenant.callFlow("GET", "service"));
  await sleep(guestBootMs);
  await time("Power off", () => perform("poweroff", "8/0"));
  await time("Resume", () => perform("resume", "3/3"));
  await sleep(guestBootMs);
  await time("Terminate", async () => {
    await tenant.callFlow("DELETE", `service/${service.id}`);
    await waitForAll("6/0");
  });
}
