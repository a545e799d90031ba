import { statSync } from "node:fs";
import { join } from "node:path";
import { getSimulatedCloud } from "../long/cluster/histories/frontEnd";
import { readBundle } from "../support/cli/supportBundleArchive";
import { buildCliArgs, printToLog, selectStatelessStack } from "../support/cluster/frontEndCli";
import { lowCpuServices } from "../support/cluster/replicaSettings";
import { TestFrontEnd } from "../support/cluster/testFrontEnd";
import { runForOutput } from "../support/util/runCommand";
import { createTempDir } from "../support/util/tempDir";
import { formatFigure, measureRounds, measureSeconds } from "./figure";
import type { Benchmark } from "./run";

/** Duration of `support-bundle` for 100 simulated hosts, compared with `status`. Needs real OpenNebula packages. */
export const part: Benchmark = { runs: 5, measure };

const hosts = Array.from({ length: 100 }, (_, number) => `kvm${number}`);

async function measure(runs: number): Promise<readonly string[]> {
  const frontEnd = await TestFrontEnd.deploy({ services: lowCpuServices }, undefined, true);
  try {
    const cloud = getSimulatedCloud(frontEnd);
    await cloud.populate(hosts, hosts.length);
    // Each distinct secret adds work for redaction.
    for (const { id } of await cloud.listHosts()) {
      await cloud.call("host.update", id, `IPMI_PASSWORD="password-of-bmc-${id}"`, 1);
    }
    // Repeat oned's log until it has as many lines as a bundle takes.
    const log = await frontEnd.readLog("oned");
    await printToLog(frontEnd, "one-0", log.repeat(Math.ceil(20_000 / log.split("\n").length)));
    const { options, env } = selectStatelessStack(frontEnd);
    const run = (...args: string[]) =>
      measureSeconds(() =>
        runForOutput(process.execPath, buildCliArgs(...args, ...options), { env }),
      );
    let file = "";
    const { bundle, status } = await measureRounds(runs, {
      bundle: async () => {
        file = join(createTempDir(), "bundle.tar.gz");
        const seconds = await run("support-bundle", "--output", file, "--timeout", "120");
        const { "summary.txt": summary = "" } = await readBundle(file);
        // A bundle that ran into its time limit would be fast only because it is incomplete.
        if (!summary.includes("100 of 100 hosts") || summary.includes("time limit")) {
          throw new Error(summary);
        }
        return seconds;
      },
      status: () => run("status"),
    });
    const name = `\`support-bundle\` for 100 hosts, 100 VMs and 20,000 log lines (${Math.ceil(statSync(file).size / 1024)} KiB)`;
    return [formatFigure("s", [name, bundle], ["`status`", status])];
  } finally {
    await frontEnd.remove();
  }
}
