import { readFileSync } from "node:fs";
import { join } from "node:path";
import { getStringOutput } from "../../../support/cluster/connectivity";
import { requireInitialized } from "../../../support/mocha/requireInitialized";
import { projectRoot } from "../../../support/projectFiles";
import { eventually } from "../../../support/util/eventually";
import { sampleKeys } from "../../../support/util/sampleKeys";
import type { LoggingObjectStore } from "./loggingObjectStore";
import { Site } from "./site";
import { listVms, writeMarkers } from "./vms";

/** The VMs' name prefixes and priorities, in start order. Each tier has four VMs. */
export const tiers = [
  { name: "db", priority: 20 },
  { name: "app", priority: 10 },
  { name: "web", priority: 0 },
] as const;

/** A cron schedule that doesn't fire during a test. */
const never = "0 0 29 2 *";

/** Returns the `backup` and `vmBackup` arguments of a site whose bucket names start with `prefix`. */
export function buildBackupArgs(store: LoggingObjectStore, prefix: string) {
  const copy = { days: 1, schedule: never, s3: store.bucket(`${prefix}-copies`, "an-id") };
  return {
    backup: {
      schedule: never,
      verify: { schedule: never },
      repository: { s3: store.bucket(`${prefix}-front-end`, "for-front-end") },
      copy,
    },
    vmBackup: {
      schedule: never,
      trial: { enabled: false },
      repository: { s3: store.bucket(`${prefix}-vms`, "for-vms") },
      copy,
    },
  };
}

/** Creates a site whose backups go to the buckets "first-...". The site isn't deployed yet. */
export async function createFirstSite(namespace: string, store: LoggingObjectStore): Promise<Site> {
  const site = await Site.create(namespace, buildBackupArgs(store, "first"));
  await site.project.configureSecret("credentials.sshPrivateKey", sampleKeys.pkcs1.privateKey);
  return site;
}

/** Creates an image from a boot sector in tests/outside-host. */
export async function importGuest(site: Site, program: string, name: string, datastore: string) {
  const source = readFileSync(join(projectRoot, `tests/outside-host/${program}.asm`), "utf8");
  const assemble =
    'printf %s "$1" >/tmp/guest.asm && nasm -o /tmp/guest /tmp/guest.asm && base64 /tmp/guest';
  await site.exec(
    `set -e
    base64 -d >/var/tmp/guest && truncate -s 2M /var/tmp/guest
    qemu-img convert -O qcow2 /var/tmp/guest /var/tmp/${name}.qcow2
    oneimage create -d ${datastore} --name ${name} --path /var/tmp/${name}.qcow2 --type OS --format qcow2 --prefix vd --no_check_capacity`,
    await requireInitialized(site.servers[0]).exec("bash", "-c", assemble, "-", source),
  );
  const isReady = async () =>
    (await site.exec(`oneimage list --no-header -l STAT -f NAME=${name}`)) === "rdy";
  await eventually(`the image ${name} is ready`, isReady, 300, 2000);
}

/** Starts 12 VMs of two owners in two networks. */
export async function startVms(site: Site): Promise<void> {
  await importGuest(site, "idle-guest", "guest", "default");
  const instantiate = tiers.map(
    ({ name, priority }) => `onetemplate create <<'END'
      NAME=${name}
      CPU=0.05
      MEMORY=32
      DISK=[IMAGE=guest]
      NIC=[NETWORK=${name === "db" ? "private" : "public"},MODEL=ne2k_pci]
      OS=[ARCH=x86_64,MACHINE=pc]
      FEATURES=[ACPI=yes,GUEST_AGENT=no]
      LABELS=${name}
      ${priority === 0 ? "" : `RECOVERY_PRIORITY=${priority}`}\nEND
      onetemplate instantiate ${name} --multiple 4 --name ${name}-%i --hold`,
  );
  await site.exec(
    `set -e
    for each in private:10.1.0.10 public:10.2.0.10; do
      printf 'NAME=%s\\nVN_MAD=bridge\\nBRIDGE=%s\\nAR=[TYPE=IP4,IP=%s,SIZE=50]' \${each%:*} \${each%:*} \${each#*:} | onevnet create
    done
    oneuser create alice Password-of-alice && oneuser create bob Password-of-bob`,
  );
  await site.exec(`set -e\n${instantiate.join("\n")}
    onevm chown 0..5 alice users && onevm chown 6..9 bob users && onevm chmod 2..7 640
    onevm deploy 0,2,4,6,8,10 0 && onevm deploy 1,3,5,7,9,11 1`);
  const areRunning = async () => (await listVms(site)).every(({ isRunning }) => isRunning);
  await eventually("all VMs are running", areRunning, 900, 10_000);
}

/** Writes the next generation of data to each VM, then backs up the VMs and the front-end and replicates both. */
export async function backUpSite(site: Site, generation: number): Promise<void> {
  // Until a restored database has been checked against the hosts, a backup Job refuses to prune, and fails.
  const isChecked = async () => !/RESTORED_BACKUP="\d/.test(await site.exec("onecluster show 0"));
  await eventually("the database has been checked against the hosts", isChecked, 600, 5000);
  await writeMarkers(site, generation);
  const run = (job: string) => site.runJob(job, `${job}-${generation}`);
  await run("vm-backup");
  await run("backup");
  await Promise.all([run("vm-backup-copy"), run("backup-copy")]);
}

/**
 * Creates a second site that has only a read-only key for the first site's copies, and their password. Its hosts accept
 * the first site's SSH key. Its own backups go to the buckets "second-...". The site isn't deployed yet.
 */
export async function createSecondSite(
  namespace: string,
  store: LoggingObjectStore,
  first: Site,
): Promise<Site> {
  const repository = { s3: store.bucket("first-copies", "a-reader") };
  const restore = { host: `${first.namespace}/one`, repository };
  const site = await Site.create(namespace, { restore, ...buildBackupArgs(store, "second") });
  const password = getStringOutput(await first.project.stack.outputs(), "backupPassword");
  await site.project.configureSecret("restore.password", password);
  return site;
}
