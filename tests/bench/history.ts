import { AgedCloud, vmsPerYear } from "../support/cluster/agedCloud";
import { buildCliArgs, selectStatelessStack } from "../support/cluster/frontEndCli";
import { Writers } from "../support/cluster/writers";
import { kubectl } from "../support/kubernetes/kubectl";
import { runForOutput } from "../support/util/runCommand";
import { formatFigure, measureSeconds, repeat } from "./figure";
import type { Benchmark } from "./run";

/** Routine work on SQLite after one and ten years of 100 VMs a day, compared with the same cloud when it was new. */
export const part: Benchmark = { runs: 2, measure };

/** Each measurement's name and unit. */
const units = {
  Backup: "s",
  "Longest wait of a write during a backup": "s",
  "New data in a backup": "MB",
  "`vm-backup list`": "s",
  "oned's share of `vm-backup list`": "s",
  "Memory of `vm-backup list`": "MB",
  "`check`": "s",
  "oned's share of `check`": "s",
  "Memory of `check`": "MB",
  "`status`": "s",
  "Restart of the pod": "s",
} as const;

type Sample = Record<keyof typeof units, number>;

async function measure(runs: number): Promise<readonly string[]> {
  const cloud = await AgedCloud.deploy({ vmBackup: {} });
  const sampleRounds = async (rounds: number): Promise<Sample[]> => {
    await cloud.backUp();
    return repeat(rounds, () => sample(cloud));
  };
  try {
    const fresh = await sampleRounds(runs);
    const lines: string[] = [];
    for (const [title, vms, rounds] of [
      ["One year", vmsPerYear, runs],
      ["Ten years", 9 * vmsPerYear, 1],
    ] as const) {
      await cloud.addHistory(vms);
      await cloud.addSamples();
      const aged = await sampleRounds(rounds);
      const rows = Object.entries(units).map(([name, unit]) => {
        const read = (samples: Sample[]) => samples.map((each) => each[name as keyof Sample]);
        return formatFigure(unit, [name, read(aged)], ["new cloud", read(fresh)]);
      });
      lines.push(`${title}: ${await describeDatabase(cloud)}`, ...rows);
      process.stderr.write(`${lines.join("\n")}\n`);
    }
    return lines;
  } finally {
    await cloud.frontEnd.remove();
  }
}

async function sample(cloud: AgedCloud): Promise<Sample> {
  const { frontEnd } = cloud;
  if ((await cloud.query("SELECT COUNT(*) > 1000 FROM vm_pool")) === "1") await cloud.addSamples();
  const start = performance.now();
  const { added } = await cloud.backUp();
  const backup = (performance.now() - start) / 1000;
  const list = await measureRole(cloud, "vm-backup list");
  const check = await measureRole(cloud, "check");
  const { options, env } = selectStatelessStack(frontEnd);
  const status = () => runForOutput(process.execPath, buildCliArgs("status", ...options), { env });
  return {
    Backup: backup,
    "New data in a backup": added / 1e6,
    "`vm-backup list`": list.seconds,
    "oned's share of `vm-backup list`": list.onedSeconds,
    "Memory of `vm-backup list`": list.megabytes,
    "`check`": check.seconds,
    "oned's share of `check`": check.onedSeconds,
    "Memory of `check`": check.megabytes,
    "`status`": await measureSeconds(status),
    "Longest wait of a write during a backup": await measureWriteWait(cloud),
    "Restart of the pod": await measureSeconds(async () => {
      await kubectl(["delete", "pod", "-n", frontEnd.namespace, frontEnd.pod]);
      await frontEnd.waitForPod("the pod is ready", ({ status: { conditions = [] } }) =>
        conditions.some(({ type, status: value }) => type === "Ready" && value === "True"),
      );
    }),
  };
}

/** Returns the longest time between two of ten writes a second. Throws if one fails. */
async function measureWriteWait(cloud: AgedCloud): Promise<number> {
  const writers = new Writers(cloud.frontEnd, { interval: 100, timeout: 120 });
  await writers.start();
  const start = Date.now();
  await cloud.backUp().finally(() => writers.stop());
  if (writers.failures > 0) throw new Error(`${writers.failures} writes failed during a backup.`);
  const seconds = writers.measureLongestPause(start);
  await writers.clean();
  return seconds;
}

/** Makes each Ruby process report its peak memory in kB, and the seconds that it has waited for oned's API. */
const probe = `require "net/http"
  waited = 0
  Net::HTTP.prepend(Module.new do
    define_method(:post) do |*arguments|
      start = Time.now
      super(*arguments).tap { waited += Time.now - start }
    end
  end)
  at_exit { File.write("/tmp/probe", "#{File.read("/proc/self/status")[/VmHWM:\\s*(\\d+)/, 1]} #{waited}\\n", mode: "a") }`;

/** Runs an entrypoint command in the pod, and returns its duration, oned's share of that, and the peak memory of its Ruby process. */
async function measureRole({ frontEnd }: AgedCloud, command: string) {
  const script = `echo '${probe}' >/tmp/probe.rb; rm -f /tmp/probe
    RUBYOPT="$RUBYOPT -r/tmp/probe.rb" entrypoint ${command} >/dev/null && sort -n /tmp/probe | tail -n 1`;
  const start = performance.now();
  const output = await frontEnd.run(script, frontEnd.pod, "sshd");
  const [kilobytes = NaN, onedSeconds = NaN] = output.split(" ").map(Number);
  return { seconds: (performance.now() - start) / 1000, onedSeconds, megabytes: kilobytes / 1000 };
}

/** Describes the database's size, and the time in which restic alone stores it in a new repository. */
function describeDatabase({ frontEnd }: AgedCloud): Promise<string> {
  return frontEnd.run(`export RESTIC_REPOSITORY=/tmp/alone RESTIC_PASSWORD=alone PATH=$PATH:~/remotes/datastore/restic
    restic --no-cache init >/dev/null; echo -n "$(($(stat -c %s ~/one.db) / 1000000)) MB, restic alone "
    TIMEFORMAT='%1R s'; { time restic --no-cache --quiet backup ~/one.db; } 2>&1; rm -rf /tmp/alone`);
}
