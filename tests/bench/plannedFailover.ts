import { createFirstSite, importGuest } from "../long/engine/disasterRecovery/createSites";
import { LoggingObjectStore } from "../long/engine/disasterRecovery/loggingObjectStore";
import { type Site, waitForOutput } from "../long/engine/disasterRecovery/site";
import { waitForVms } from "../long/engine/disasterRecovery/twoSites";
import { writeMarkers } from "../long/engine/disasterRecovery/vms";
import { Cleanup } from "../support/mocha/cleanup";
import { requireInitialized } from "../support/mocha/requireInitialized";
import { formatFigure, measureSeconds, repeat } from "./figure";
import type { Benchmark } from "./run";

/** The time from the shutdown of a VM to the verified handover, with two disk sizes and the same change. */
export const part: Benchmark = { runs: 1, measure };

const smallMebibytes = 100;

async function measure(runs: number): Promise<readonly string[]> {
  const remains = new Cleanup();
  try {
    const site = await createFirstSite("failover-bench", await LoggingObjectStore.start(remains));
    remains.add(() => site.destroy());
    await site.run("up", "--yes");
    await importGuest(site, "acpi-guest", "guest", "default");
    const rounds = await repeat(runs, async () => ({
      small: await measureDowntime(site, smallMebibytes),
      large: await measureDowntime(site, 10 * smallMebibytes),
    }));
    const [large, small] = [rounds.map((each) => each.large), rounds.map((each) => each.small)];
    return [
      formatFigure(
        "s",
        ["downtime with ten times the disk", large],
        [`with ${smallMebibytes} MiB`, small],
      ),
    ];
  } finally {
    await remains.run();
  }
}

/** The data is random, and is on a volatile disk. */
async function measureDowntime(site: Site, mebibytes: number): Promise<number> {
  const server = requireInitialized(site.servers[0]);
  const id = await site.exec(`onevm create --hold <<'END' | grep -o '[0-9]*'
    NAME=db-0\nCPU=0.05\nMEMORY=32\nOS=[ARCH=x86_64,MACHINE=pc]\nFEATURES=[ACPI=yes,GUEST_AGENT=no]
    DISK=[IMAGE=guest]\nDISK=[TYPE=fs,SIZE=${mebibytes},FORMAT=qcow2,DEV_PREFIX=vd]\nEND
    onevm deploy db-0 ${server.host.name}`);
  await waitForVms(site, ["db-0"]);
  const write = `qemu-io -d /machine/peripheral/virtio-disk1/virtio-backend \\"write -s /var/tmp/data \${n}0M 10M\\"`;
  await server.runAsRoot(`for n in $(seq 0 ${mebibytes / 10 - 1}); do
    head -c 10M /dev/urandom >/var/tmp/data && virsh qemu-monitor-command one-${id} --hmp "${write}"; done
    test $(du -mL /var/lib/one/datastores/0/${id}/disk.1 | cut -f 1) -ge ${mebibytes}`);
  const command = site.start("failover", "--yes", "--accept=image:all");
  await waitForOutput(command, /Running Job one-backup-copy/);
  await writeMarkers(site, 1);
  await waitForOutput(command, /shutting down/);
  const seconds = await measureSeconds(async () => {
    if ((await command.ended).code !== 0) throw new Error(command.readOutput());
  });
  await site.exec(`onevm unlock ${id} && onevm terminate --hard ${id}`);
  await site.run("failover", "--cancel", "--yes");
  return seconds;
}
