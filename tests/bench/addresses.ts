import type { ProxiedService } from "../../index";
import { addServer, createDatastoreDirectory } from "../long/cluster/faults/realCloud";
import { hostname, UserCloud } from "../long/engine/hosts/userCloud";
import { coreServices, lowCpuServices } from "../support/cluster/replicaSettings";
import { Cleanup } from "../support/mocha/cleanup";
import { formatFigure, measureRounds, measureSeconds } from "./figure";
import type { Benchmark } from "./run";

/** Compares adding a `tproxy` entry with adding a prepared host, in a cloud with one host and a running VM. */
export const part: Benchmark = { runs: 3, measure };

async function measure(runs: number): Promise<readonly string[]> {
  const remains = new Cleanup();
  try {
    const second = await addServer(remains, 1, createDatastoreDirectory());
    const cloud = await UserCloud.create(remains, "bench-addresses");
    second.host.addHostsEntry(hostname, cloud.address);
    const hypervisors = [cloud.server.toHypervisorArgs()];
    await cloud.up(
      { hypervisors, services: { ...lowCpuServices, ...coreServices } },
      "--skip-preview",
    );
    await cloud.guests.prepare(cloud.server);
    await cloud.guests.start(cloud.server);
    const entries: ProxiedService[] = [];
    const { entry, host } = await measureRounds(runs, {
      entry: () => {
        entries.push({
          servicePort: 8000 + entries.length,
          remoteAddr: cloud.address,
          remotePort: 5030,
        });
        return measureSeconds(() => cloud.up({ tproxy: { enabled: true, entries } }));
      },
      host: async () => {
        const both = [...hypervisors, second.toHypervisorArgs()];
        const seconds = await measureSeconds(() => cloud.up({ hypervisors: both }));
        await cloud.up({ hypervisors }, "--skip-preview");
        return seconds;
      },
    });
    return [
      formatFigure(
        "s",
        ["`up` that adds a `tproxy` entry", entry],
        ["one that adds a prepared host", host],
      ),
    ];
  } finally {
    await remains.run();
  }
}
