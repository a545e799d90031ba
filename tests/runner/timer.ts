import { cpus } from "node:os";

function processorTimes(): { all: number; idle: number } {
  const times = cpus().map((cpu) => cpu.times);
  return {
    all: times.flatMap((each) => Object.values(each)).reduce((sum, time) => sum + time, 0),
    idle: times.reduce((sum, { idle }) => sum + idle, 0),
  };
}

/** Begins a period; what it returns says how long that was, and how much of it the processors had nothing to do. */
export function beginPeriod(): () => string {
  const [start, before] = [performance.now(), processorTimes()];
  return () => {
    const { all, idle } = processorTimes();
    const share = (idle - before.idle) / Math.max(all - before.all, 1);
    const seconds = (performance.now() - start) / 1000;
    return `${seconds.toFixed(0)} s, processors idle for ${(share * 100).toFixed(0)} %`;
  };
}
