import { appendFileSync, existsSync, readFileSync } from "node:fs";

/** Names the file to which each process of mocha adds what its spec files cost. */
export const costsVariable = "OPENNEBULA_TEST_COSTS";

/** The spec files in such a file, with their seconds. */
export function costsIn(file: string): [spec: string, seconds: number][] {
  const lines = existsSync(file) ? readFileSync(file, "utf8").trim().split("\n") : [];
  return lines.map((line) => JSON.parse(line) as [string, number]);
}

/** Seconds for which processors have worked for a process and for those that it started and that ended. */
function secondsOf(process: string): number {
  const fields = readFileSync(`/proc/${process}/stat`, "utf8").split(") ").at(-1)?.split(" ") ?? [];
  return fields.slice(11, 15).reduce((sum, field) => sum + Number(field) / 100, 0);
}

function processorSeconds(): number {
  // Linux counts in hundredths; elsewhere only this process is counted.
  try {
    const living = readFileSync(`/proc/self/task/${process.pid}/children`, "utf8");
    const all = ["self", ...living.split(" ").filter(Boolean)];
    return all.reduce((sum, each) => sum + secondsOf(each), 0);
  } catch {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1e6;
  }
}

const costs = new Map<string, number>();
let counted = 0;
let last = "";

function count(spec: string): void {
  const now = processorSeconds();
  costs.set(spec, (costs.get(spec) ?? 0) + now - counted);
  [counted, last] = [now, spec];
}

export const mochaHooks = {
  afterEach(this: Mocha.Context): void {
    count(this.currentTest?.file ?? last);
  },

  // Mocha runs it once for each spec file where several run side by side.
  afterAll(): void {
    count(last);
    const file = process.env[costsVariable];
    const lines = [...costs].map((cost) => `${JSON.stringify(cost)}\n`);
    if (file !== undefined) appendFileSync(file, lines.join(""));
    costs.clear();
  },
};
