import { expect } from "chai";
import type { BusyFrontEnd } from "../../../image/support/busyFrontEnd";
import { docker } from "../../../support/image/docker";
import { eventually } from "../../../support/util/eventually";

/** A fault that can be injected into a front-end, together with its recovery. */
export interface FrontEndFault {
  readonly name: string;
  /** Whether the fault applies to this front-end. Default: always. */
  readonly appliesTo?: (frontEnd: BusyFrontEnd) => boolean;
  /** Injects the fault and recovers. `timing`, between 0 and 1, selects the moment. */
  readonly inject: (frontEnd: BusyFrontEnd, timing: number) => Promise<void>;
}

const ballast = "/pod/data/ballast";

/** Faults that must not lose an acknowledged write. */
export const frontEndFaults: readonly FrontEndFault[] = [
  {
    name: "oned is killed",
    inject: async (frontEnd) => {
      await frontEnd.down("killed");
      await frontEnd.up();
    },
  },
  {
    name: "the pod is replaced",
    inject: async (frontEnd) => {
      await frontEnd.down("ends");
      await frontEnd.up();
    },
  },
  {
    name: "a start is killed",
    inject: async (frontEnd, timing) => {
      await frontEnd.down("killed");
      await frontEnd.interrupt(timing < 0.5 ? "prepare" : "oned", timing * 3000);
      await frontEnd.up();
    },
  },
  {
    name: "a backup is killed, and the next backup is verified",
    inject: async (frontEnd, timing) => {
      await frontEnd.interrupt("backup", 500 + timing * 4000);
      await frontEnd.backUp();
      await frontEnd.verifyBackup();
    },
  },
  {
    name: "an upgrade is killed",
    appliesTo: ({ standin, server }) => standin && server === undefined,
    inject: async (frontEnd, timing) => {
      await frontEnd.down("ends");
      await frontEnd.downgradeSchema();
      await frontEnd.interrupt("database", timing * 2000);
      await frontEnd.up();
    },
  },
  {
    name: "the volume is temporarily full",
    appliesTo: ({ server }) => server === undefined,
    inject: async (frontEnd, timing) => {
      const freeBytes = Math.floor(timing * 20000);
      // Retry, because oned can allocate space between `df` and `fallocate`.
      await frontEnd.pod.asRoot(
        `until fallocate -l $(($(df --output=avail -B1 /pod | tail -n 1) - ${freeBytes})) ${ballast}; do sleep 0.1; done`,
      );
      await new Promise((resolve) => setTimeout(resolve, 3000));
      await frontEnd.pod.asRoot(`rm ${ballast}`);
      if (!(await frontEnd.isUp())) await frontEnd.up();
    },
  },
  {
    name: "the database is killed",
    appliesTo: ({ server }) => server !== undefined,
    inject: (frontEnd) => interruptDatabase(frontEnd, ["kill"], 0),
  },
  {
    name: "the database is unavailable for a minute",
    appliesTo: ({ server }) => server !== undefined,
    inject: (frontEnd) => interruptDatabase(frontEnd, ["stop", "-t", "30"], 60_000),
  },
  {
    name: "the volume is lost, and the latest backup is restored",
    appliesTo: ({ server }) => server === undefined,
    inject: async (frontEnd) => {
      const { writers } = frontEnd;
      const backedUpWrites = writers.acknowledged.length;
      await frontEnd.backUp();
      await frontEnd.waitForWrites(3);
      await frontEnd.down("killed");
      await writers.stop();
      await frontEnd.loseVolume();
      const { code, stderr } = await frontEnd.restore();
      expect(code, stderr).to.equal(0);
      writers.forgetAfter(backedUpWrites);
      await frontEnd.up();
      await writers.start();
    },
  },
];

/** Stops and restarts the database server. Like a kubelet, restarts oned if it exited in the meantime. */
async function interruptDatabase(
  frontEnd: BusyFrontEnd,
  dockerArgs: readonly string[],
  downtimeMs: number,
): Promise<void> {
  const container = frontEnd.server?.container ?? "";
  await docker([...dockerArgs, container]);
  await new Promise((resolve) => setTimeout(resolve, downtimeMs));
  await docker(["start", container]);
  await eventually("MariaDB accepts connections", async () => {
    return (await frontEnd.server?.run("healthcheck.sh"))?.code === 0;
  });
  if (!(await frontEnd.isUp())) await frontEnd.up();
}
