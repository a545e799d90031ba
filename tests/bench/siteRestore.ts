import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Pod } from "../image/support/pod";
import { projectRoot } from "../support/projectFiles";
import { formatFigure, measureRounds } from "./figure";
import { requireRealImage } from "./release";
import type { Benchmark } from "./run";

/**
 * `vm-backup restore --all` with real oned, restic and qemu-img, and simulated hosts: the restore compared with plain
 * `restic restore`, and planning compared with a tenth as many VMs.
 */
export const part: Benchmark = { runs: 3, measure };

/** Runs a command of tests/fixtures/simulated_site.rb in the front-end, and returns its output. */
type ScriptRunner = (...args: string[]) => Promise<string>;

interface Times {
  readonly seconds: number;
  readonly cpuSeconds: number;
}

type NamedRounds = readonly [name: string, rounds: readonly Times[]];

async function measure(runs: number): Promise<readonly string[]> {
  const image = await requireRealImage();
  const script = readFileSync(join(projectRoot, "tests/fixtures/simulated_site.rb"), "utf8");
  const pod = new Pod();
  try {
    await pod.create(image.reference);
    const oned = await pod.boot({ OPENNEBULA_SIMULATION: "yes" });
    const runScript: ScriptRunner = async (...args) => {
      const { code, stdout, stderr } = await oned.run("ruby", "-e", script, ...args);
      if (code !== 0) throw new Error(`${args.join(" ")} failed: ${stdout}${stderr}`);
      return stdout;
    };
    await runScript("prepare", "30", "1024");
    return [
      ...(await measureRestore(runs, runScript)),
      ...(await measurePlanning(runs, runScript)),
    ];
  } finally {
    await pod.remove();
  }
}

async function measureRestore(runs: number, runScript: ScriptRunner): Promise<string[]> {
  const [restored, plain]: [Times[], Times[]] = [[], []];
  await measureRounds(runs, {
    restored: () => record(restored, runScript("measure_restore")),
    plain: () => record(plain, runScript("measure_restic")),
  });
  return formatTimes(["restore of 12 VMs of 1 GiB", restored], ["`restic restore`", plain]);
}

async function measurePlanning(runs: number, runScript: ScriptRunner): Promise<string[]> {
  // Terminated VMs stay in oned's database, so the rounds of the two sizes don't alternate.
  const measureWith = async (count: string) => {
    const rounds: Times[] = [];
    await runScript("grow", count);
    await measureRounds(runs, { planned: () => record(rounds, runScript("measure_plan", count)) });
    return rounds;
  };
  const small = await measureWith("300");
  return formatTimes(["plan for 3,000 VMs", await measureWith("3000")], ["for 300", small]);
}

/** Adds the times that the script prints to `rounds`, and returns the elapsed seconds. */
async function record(rounds: Times[], output: Promise<string>): Promise<number> {
  const times = JSON.parse(await output) as Times;
  rounds.push(times);
  return times.seconds;
}

/** Formats one row for the elapsed time and one for the CPU time. */
function formatTimes([name, rounds]: NamedRounds, [baseline, baselineRounds]: NamedRounds) {
  const format = (title: string, key: keyof Times) =>
    formatFigure(
      "s",
      [title, rounds.map((times) => times[key])],
      [baseline, baselineRounds.map((times) => times[key])],
    );
  return [format(name, "seconds"), format(`${name}, CPU time`, "cpuSeconds")];
}
