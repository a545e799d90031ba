import { Pod } from "../image/support/pod";
import { hostDriver } from "../long/cluster/faults/kvmHost";
import type { KvmHost } from "../long/cluster/faults/kvmHost";
import { addServer, createDatastoreDirectory } from "../long/cluster/faults/realCloud";
import { Guests } from "../long/engine/hosts/guests";
import { UserCloud } from "../long/engine/hosts/userCloud";
import { Cleanup } from "../support/mocha/cleanup";
import { eventually } from "../support/util/eventually";
import { sampleKeys } from "../support/util/sampleKeys";
import { formatFigure, measureRounds, measureSeconds } from "./figure";
import { requireRealImage } from "./release";
import type { Benchmark } from "./run";

/** Time from plain `pulumi up` to a running VM, compared with oned started by hand, and the time to add a host. */
export const part: Benchmark = { runs: 3, measure };

async function measure(runs: number): Promise<readonly string[]> {
  const { reference } = await requireRealImage();
  const additions: HostAddition[] = [];
  const { component, byHand } = await measureRounds(runs, {
    component: () =>
      runWithCleanup(async (remains) => {
        const cloud = await UserCloud.create(remains, "bench-first-vm");
        const seconds = await measureSeconds(async () => {
          await cloud.up();
          await startGuest(cloud.guests, cloud.server);
        });
        additions.push(await measureHostAddition(remains, cloud));
        return seconds;
      }),
    byHand: () => runWithCleanup((remains) => measureByHand(remains, reference)),
  });
  const updates = additions.map(({ update }) => update);
  const floors = additions.map(({ unchanged, copy }) => unchanged + copy);
  return [
    formatFigure(
      "s",
      ["`pulumi up` to the first VM", component],
      ["oned by hand, same image", byHand],
    ),
    formatFigure(
      "s",
      ["`pulumi up` after `enrolCommand`", updates],
      ["`up` without changes, plus a copy of the drivers", floors],
    ),
  ];
}

async function runWithCleanup(run: (remains: Cleanup) => Promise<number>): Promise<number> {
  const remains = new Cleanup();
  try {
    return await run(remains);
  } finally {
    await remains.run();
  }
}

async function startGuest(guests: Guests, server: KvmHost, hostName?: string): Promise<void> {
  await guests.prepare(server);
  await guests.start(server, hostName);
}

/** Starts oned and its SSH server in Docker on an empty volume, adds a prepared host, and starts a VM. */
async function measureByHand(remains: Cleanup, image: string): Promise<number> {
  const server = await addServer(remains, 0, createDatastoreDirectory());
  const pod = new Pod();
  remains.add(() => pod.remove());
  await pod.create(image);
  await pod.write("credentials/ssh-private-key", sampleKeys.pkcs1.privateKey);
  await pod.write("credentials/ssh-public-key", sampleKeys.pkcs1.publicKey);
  const address = await pod.address();
  server.host.write(".ssh/known_hosts", `${address} ${await pod.read("hostkey/ssh_host_key.pub")}`);
  await pod.declareAddresses({ monitorAddress: address });
  const environment = {
    OPENNEBULA_HOSTNAME: address,
    OPENNEBULA_ONEGATE_ENDPOINT: `http://${address}:5030`,
  };
  return measureSeconds(async () => {
    await pod.complete("prepare", environment);
    const [oned] = await Promise.all([
      pod.start("oned", environment),
      pod.start("sshd", environment),
    ]);
    await oned.waitUntilHealthy("oned");
    const run = async (script: string): Promise<string> => {
      const { code, stdout, stderr } = await oned.run("bash", "-ec", script);
      if (code !== 0) throw new Error(`${script} failed: ${stderr}${stdout}`);
      return stdout.trim();
    };
    await run(`onehost create ${server.host.address} -i ${hostDriver} -v ${hostDriver}`);
    const isMonitored = async () => (await run("onehost list --no-header -l STAT")) === "on";
    await eventually("the host is monitored", isMonitored, 120, 250);
    await startGuest(new Guests(run), server, server.host.address);
  });
}

interface HostAddition {
  readonly update: number;
  readonly unchanged: number;
  readonly copy: number;
}

/** Declares a host that rejects the front-end's key, runs `enrolCommand` on it, and times the next updates. */
async function measureHostAddition(remains: Cleanup, cloud: UserCloud): Promise<HostAddition> {
  const added = await addServer(remains, 1, createDatastoreDirectory());
  added.host.write(".ssh/authorized_keys", "");
  const hypervisors = [cloud.server, added].map(({ host: { name, address } }) => ({
    name,
    address,
  }));
  await cloud.up({ hypervisors });
  const output = ["pulumi", "stack", "output", "enrolCommand", "--show-secrets"];
  await added.runAsRoot(await cloud.project.succeed(output));
  const update = await measureSeconds(() => cloud.up());
  const states = await cloud.run("onehost list --no-header -l STAT");
  if (!/^on\s+on$/.test(states)) throw new Error(`Not both hosts are monitored: ${states}`);
  const unchanged = await measureSeconds(() => cloud.up({}, "--expect-no-changes"));
  await added.runAsRoot("rm -r /var/tmp/one/{tm,vmm,vnm,datastore}");
  const copy = await measureSeconds(() => cloud.run(`onehost sync --force ${added.host.name}`));
  return { update, unchanged, copy };
}
