import { replicaTestArgs } from "../../../support/cluster/replicaSettings";
import { EngineProject } from "../../../support/engine/engineProject";
import { Runbook } from "../../../support/engine/runbook";
import { installNfsClient } from "../../../support/hosts/nfsClient";
import { pushDatabaseImage } from "../../../support/image/auxiliaryImages";
import { kubectl } from "../../../support/kubernetes/kubectl";
import type { Cleanup } from "../../../support/mocha/cleanup";
import { requireInitialized } from "../../../support/mocha/requireInitialized";
import { eventually } from "../../../support/util/eventually";
import { readManualCommands } from "../../../support/util/manualCommands";
import { sampleKeys } from "../../../support/util/sampleKeys";
import { buildBackupArgs, importGuest } from "./createSites";
import { LoggingObjectStore } from "./loggingObjectStore";
import { Site } from "./site";
import { listVms } from "./vms";

/** Two sites with one host and MariaDB each, named as in the manual. The second has three replicas. */
export interface TwoSites {
  readonly store: LoggingObjectStore;
  readonly first: Site;
  readonly second: Site;
  readonly runbook: Runbook;
}

/** Returns the `restore` argument for the copies of the site "first" or "second". */
export function buildRestoreArgs(store: LoggingObjectStore, site: string) {
  return { host: `one-${site}/one`, repository: { s3: store.bucket(`${site}-copies`, "an-id") } };
}

/** Starts the hosts and writes both stack configurations. Neither site is deployed yet. */
export async function createTwoSites(remains: Cleanup): Promise<TwoSites> {
  const store = await LoggingObjectStore.start(remains);
  const stack = await EngineProject.create("first-site");
  const database = { bundled: { reference: await pushDatabaseImage(), size: "1Gi" } };
  const firstArgs = { database, recovery: {}, ...buildBackupArgs(store, "first") };
  const first = await Site.create("one-first", firstArgs, { hosts: 1, stack });
  remains.add(() => first.destroy());
  await stack.configureSecret("credentials.sshPrivateKey", sampleKeys.pkcs1.privateKey);
  const secondArgs = {
    database,
    replicas: 3,
    // The manual's advice for a slow node. Here, both sites and their hosts share the CPUs.
    raft: { electionTimeoutMilliseconds: 5000, electionStaggerMilliseconds: 1200 },
    storage: replicaTestArgs.storage,
    restore: buildRestoreArgs(store, "first"),
    ...buildBackupArgs(store, "second"),
  };
  const secondStack = await stack.addStack("second-site");
  const second = await Site.create("one-second", secondArgs, { hosts: 1, stack: secondStack });
  remains.add(() => second.destroy());
  for (const { host } of [...first.servers, ...second.servers]) installNfsClient(host);
  return { store, first, second, runbook: await Runbook.create(stack.directory) };
}

/** Creates a site's NFS datastores as the manual does, and a network. The first site's names have no prefix. */
export async function createStorageAndNetwork(site: Site, prefix?: string): Promise<void> {
  const commands = readManualCommands("hosts/shared-storage.md", "NFS")
    .replace("kvm1 kvm2", requireInitialized(site.servers[0]).host.name)
    .replace("nfs.example.net", `nfs.${site.namespace}.example.net`)
    .replaceAll('NAME="nfs-', `NAME="${prefix ?? "nfs-"}`);
  await site.exec(`set -e; one() { "$@"; }\n${commands}
    printf 'NAME=${prefix ?? ""}public\\nVN_MAD=bridge\\nBRIDGE=${prefix ?? ""}public\\nAR=[TYPE=IP4,IP=10.2.0.10,SIZE=50]' | onevnet create`);
}

/** Lists the NFS servers that a site's host has mounted. */
export async function listNfsServers(site: Site): Promise<string[]> {
  const mounts = await requireInitialized(site.servers[0]).listNfsMounts();
  return mounts.map((mount) => mount.replace(/:.*/, ""));
}

/** Starts db-0 on NFS, and on local disks app-0, web-0, and web-1, which opts out of backups. */
export async function createVms(site: Site): Promise<void> {
  await eventually(
    "NFS is mounted",
    async () => (await listNfsServers(site)).length === 2,
    300,
    3000,
  );
  await importGuest(site, "acpi-guest", "local", "default");
  await importGuest(site, "acpi-guest", "shared", "nfs-images");
  const vms = [
    ["db-0", "shared", "nfs-disks", "RECOVERY_PRIORITY=10"],
    ["app-0", "local", "system", ""],
    ["web-0", "local", "system", "NIC_ALIAS=[NETWORK=public,PARENT=NIC0]"],
    ["web-1", "local", "system", "BACKUP=NO"],
  ].map(
    ([name, image, system, extra]) => `onevm create --hold <<'END'
      NAME=${name}
      CPU=0.05
      MEMORY=32
      DISK=[IMAGE=${image}]
      NIC=[NETWORK=public]
      OS=[ARCH=x86_64,MACHINE=pc]
      FEATURES=[ACPI=yes,GUEST_AGENT=no]
      BACKUP_TRIAL=NO
      ${extra}\nEND
      onevm deploy ${name} 0 ${system}`,
  );
  await site.exec(`set -e\n${vms.join("\n")}
    oneuser create alice Password-of-alice && onevm chown web-0 alice users
    echo MODE=INCREMENT >/tmp/job && onebackupjob update vm-backup /tmp/job --append`);
  await waitForVms(site, ["app-0", "db-0", "web-0", "web-1"]);
}

/** Waits until exactly these VMs are running, and no VM is changing its state. */
export async function waitForVms(site: Site, running: readonly string[]): Promise<void> {
  const isSettled = async () =>
    (await listVms(site)).every(({ name, state, isRunning, host }) =>
      running.includes(name)
        ? isRunning
        : state !== 3 || !site.servers.some((own) => own.host.name === host),
    );
  await eventually(`the running VMs are ${running.join(", ")}`, isSettled, 600, 3000);
}

/** Cuts the power of a site's host and stops its pods, or brings both back. */
export async function setPower(site: Site, isOn: boolean): Promise<void> {
  const server = requireInitialized(site.servers[0]);
  await (isOn ? server.start() : server.powerOff());
  const workloads = ["-n", site.namespace, "statefulset,deployment", "--all"];
  await kubectl(["scale", ...workloads, `--replicas=${isOn ? 1 : 0}`]);
  const wait = isOn
    ? ["rollout", "status", "statefulset/one"]
    : ["wait", "--for=delete", "pod/one-0"];
  await kubectl([...wait, "-n", site.namespace, "--timeout=900s"], { seconds: 910 });
}
