// Root hooks for Mocha that record the CPU time of each spec file.
import { appendFileSync, existsSync, readFileSync } from "node:fs";

/** Environment variable with the file to which each Mocha process appends its measurements. */
export const cpuTimeVariable = "OPENNEBULA_TEST_CPU_TIME";

/** Reads the CPU seconds of each spec file from the file that the hooks wrote. */
export function readCpuTimes(file: string): [spec: string, seconds: number][] {
  const lines = existsSync(file) ? readFileSync(file, "utf8").trim().split("\n") : [];
  return lines.map((line) => JSON.parse(line) as [string, number]);
}

/** Returns the CPU seconds of a process and of its terminated children. */
function readProcessSeconds(pid: string): number {
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ").at(-1)?.split(" ") ?? [];
  // utime, stime, cutime and cstime, in hundredths of a second.
  return fields.slice(11, 15).reduce((sum, field) => sum + Number(field) / 100, 0);
}

function readTotalSeconds(): number {
  try {
    const children = readFileSync(`/proc/self/task/${process.pid}/children`, "utf8");
    const pids = ["self", ...children.split(" ").filter(Boolean)];
    return pids.reduce((sum, pid) => sum + readProcessSeconds(pid), 0);
  } catch {
    // Without /proc, only this process can be measured.
    const { user, system } = process.cpuUsage();
    return (user + system) / 1e6;
  }
}

const secondsBySpec = new Map<string, number>();
let recordedSeconds = 0;
let lastSpec = "";

function record(spec: string): void {
  const total = readTotalSeconds();
  secondsBySpec.set(spec, (secondsBySpec.get(spec) ?? 0) + total - recordedSeconds);
  recordedSeconds = total;
  lastSpec = spec;
}

export const mochaHooks = {
  afterEach(this: Mocha.Context): void {
    record(this.currentTest?.file ?? lastSpec);
  },

  // In parallel mode, Mocha calls this once per spec file.
  afterAll(): void {
    record(lastSpec);
    const file = process.env[cpuTimeVariable];
    const lines = [...secondsBySpec].map((entry) => `${JSON.stringify(entry)}\n`);
    if (file !== undefined) appendFileSync(file, lines.join(""));
    secondsBySpec.clear();
  },
};
