import { cpus } from "node:os";

function readCpuTimes(): { total: number; idle: number } {
  const times = cpus().map((cpu) => cpu.times);
  return {
    total: times.flatMap((modes) => Object.values(modes)).reduce((sum, time) => sum + time, 0),
    idle: times.reduce((sum, { idle }) => sum + idle, 0),
  };
}

/** Starts a timer. The returned function formats the elapsed time and the CPUs' idle share. */
export function startTimer(): () => string {
  const start = performance.now();
  const before = readCpuTimes();
  return () => {
    const { total, idle } = readCpuTimes();
    const idleShare = (idle - before.idle) / Math.max(total - before.total, 1);
    const seconds = (performance.now() - start) / 1000;
    return `${seconds.toFixed(0)} s, CPUs ${(idleShare * 100).toFixed(0)}% idle`;
  };
}
