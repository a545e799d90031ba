import { BusyFrontEnd } from "../image/support/busyFrontEnd";
import { formatFigure, measureRounds, measureSeconds } from "./figure";
import type { Benchmark } from "./run";

/** Restore of an incompressible 1 GB database, compared with copying the file. */
export const part: Benchmark = { runs: 3, measure };

const ballast = `CREATE TABLE ballast (b); WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 1000)
  INSERT INTO ballast SELECT randomblob(1000000) FROM n`;

async function measure(runs: number): Promise<readonly string[]> {
  const frontEnd = await BusyFrontEnd.start({ write: false });
  try {
    await frontEnd.down("ends");
    await frontEnd.pod.asRoot(`sqlite3 /pod/data/home/one.db "${ballast}"`);
    await frontEnd.backUp();
    const { restored, copied } = await measureRounds(runs, {
      restored: async () => {
        await frontEnd.loseVolume();
        return measureSeconds(async () => {
          const { code, stderr } = await frontEnd.restore();
          if (code !== 0) throw new Error(stderr);
        });
      },
      copied: () =>
        measureSeconds(() =>
          frontEnd.pod.asRoot("cp /pod/data/home/one.db /pod/copy && sync /pod/copy"),
        ),
    });
    const name = "restore of a database of 1 GB";
    return [formatFigure("s", [name, restored], ["copy of the file", copied])];
  } finally {
    await frontEnd.remove();
  }
}
