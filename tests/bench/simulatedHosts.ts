import { setTimeout as sleep } from "node:timers/promises";
import { callAsOneadmin } from "../image/support/xmlRpc";
import { lowCpuServices } from "../support/cluster/replicaSettings";
import { TestFrontEnd } from "../support/cluster/testFrontEnd";
import { ExternalHost } from "../support/hosts/externalHost";
import { MonitoringSimulation } from "../support/hosts/monitoringSimulation";
import { pushDatabaseImage } from "../support/image/auxiliaryImages";
import { getConfiguredRepository } from "../support/image/packageRepository";

/** A monitoring driver that reports success for every host. The simulation sends the monitoring data. */
const driver = `#!/bin/bash
while read -r type _ id _; do
  case $type in
  INIT) echo "INIT SUCCESS 0 0" ;;
  FINALIZE) exit ;;
  *) echo "$type SUCCESS $id 0" ;;
  esac
done
`;
const driverPath = "/var/lib/one/remotes/im/simulated";

/** Seconds until OpenNebula has processed the initial reports of all hosts. */
const settlingSeconds = 60;

/** Measures a front-end with each number of hosts, which keep reporting for `seconds`. */
export async function measureSizes<T>(
  sizes: readonly number[],
  seconds: number,
  measure: (frontEnd: TestFrontEnd) => Promise<T>,
): Promise<T[]> {
  if (getConfiguredRepository() === undefined) {
    throw new Error("This benchmark requires the real OpenNebula packages.");
  }
  const frontEnd = await deploy();
  const host = await ExternalHost.add(false);
  const results: T[] = [];
  try {
    const { address } = frontEnd;
    if (address === undefined) throw new Error("No load balancer address range is configured.");
    for (const hosts of sizes) {
      await register(frontEnd, hosts);
      const settings = { address, hosts, seconds: settlingSeconds + seconds, areHosts: true };
      const simulation = new MonitoringSimulation(host, settings);
      await sleep(settlingSeconds * 1000);
      results.push(await measure(frontEnd));
      await simulation.finished;
    }
    return results;
  } finally {
    await host.remove();
    await frontEnd.remove();
  }
}

/** Deploys a front-end with MariaDB and the simulated monitoring driver. */
async function deploy(): Promise<TestFrontEnd> {
  const reference = await pushDatabaseImage();
  const keys = { NAME: "simulated", EXECUTABLE: driverPath, ARGUMENTS: "simulated", THREADS: "0" };
  return TestFrontEnd.deploy({
    services: lowCpuServices,
    database: { bundled: { reference, size: "5Gi" } },
    remotes: [{ path: "im/simulated", content: driver, executable: true }],
    settings: Object.entries(keys).map(([key, value]) => ({
      file: "/etc/one/monitord.conf",
      path: `IM_MAD/"simulated"/${key}`,
      value,
      action: "ins",
    })),
  });
}

/** Registers hosts until there are `count`. */
async function register(frontEnd: TestFrontEnd, count: number): Promise<void> {
  const known = (await callAsOneadmin(frontEnd, "hostpool.info")).split("<HOST>").length - 1;
  const missing = Array.from({ length: Math.max(0, count - known) }, (_, number) => known + number);
  const add = async (): Promise<void> => {
    for (let number = missing.shift(); number !== undefined; number = missing.shift()) {
      await callAsOneadmin(frontEnd, "host.allocate", `kvm${number}`, "simulated", "kvm", -1);
    }
  };
  await Promise.all(Array.from({ length: 8 }, add));
}
