import { kubectl } from "../../../support/kubernetes/kubectl";

/** The steps of one VM's failover, in seconds since fencing of its host first became possible. */
export interface FailoverTiming {
  readonly fenced: number;
  /** When OpenNebula received the request to start the VM on another host. */
  readonly ordered: number;
  readonly wrote: number;
}

/** Reads the log of the recovery pod, with timestamps. */
export function readRecoveryLog(namespace: string): Promise<string> {
  const pod = "app.kubernetes.io/component=recovery";
  return kubectl(["logs", "-n", namespace, "-l", pod, "--timestamps", "--tail=-1"]);
}

/** Reads the timing of a host's last failover from the log of the recovery pod, for each of its VMs. */
export async function readFailoverTimings(
  namespace: string,
  host: string,
  since: number,
  wrote: ReadonlyMap<number, number>,
): Promise<FailoverTiming[]> {
  const log = await readRecoveryLog(namespace);
  const lines = log.split("\n").filter((line) => line.includes(`: ${host}: `));
  const after = (text: string): number => {
    const line = lines.filter((line) => line.includes(text)).at(-1);
    return (Date.parse(line?.split(" ")[0] ?? "") - since) / 1000;
  };
  return [...wrote].map(([id, time]) => ({
    fenced: after("; failing over its VMs"),
    ordered: after(`: starting ${id} (`),
    wrote: (time - since) / 1000,
  }));
}

/** Formats a timing, such as "dead after 1.5 s, ordered after 2.0 s, wrote after 4.5 s". */
export function formatTiming({ fenced, ordered, wrote }: FailoverTiming): string {
  const [dead = "", sent = "", done = ""] = [fenced, ordered, wrote].map((time) => time.toFixed(1));
  return `dead after ${dead} s, ordered after ${sent} s, wrote after ${done} s`;
}

/**
 * Formats the median and the 95th percentile by fault and overall. Faults are random, so only equal ones are
 * comparable.
 */
export function summarizeTimings(timings: ReadonlyMap<string, readonly FailoverTiming[]>): string {
  const all = [...[...timings].sort(), ["any fault", [...timings.values()].flat()] as const];
  const lines = all.flatMap(([fault, some]) => {
    const [half, most] = [0.5, 0.95].map((share) => formatTiming(getPercentile(some, share)));
    return some.length === 0 ? [] : `${fault}: ${some.length} VMs. Median: ${half}; 95%: ${most}\n`;
  });
  return lines.join("");
}

/** Returns a percentile of each step's duration. */
function getPercentile(timings: readonly FailoverTiming[], share: number): FailoverTiming {
  const part = (step: keyof FailoverTiming): number => {
    const sorted = timings.map((timing) => timing[step]).sort((a, b) => a - b);
    return sorted[Math.ceil(sorted.length * share) - 1] ?? NaN;
  };
  return { fenced: part("fenced"), ordered: part("ordered"), wrote: part("wrote") };
}
