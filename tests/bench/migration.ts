import { Migration } from "../long/engine/migration/migration";
import { password, SourceServer } from "../long/engine/migration/sourceServer";
import { Writers } from "../support/cluster/writers";
import { docker } from "../support/image/docker";
import { getTestImage } from "../support/image/testImage";
import { kubectl } from "../support/kubernetes/kubectl";
import { Cleanup } from "../support/mocha/cleanup";
import { createTempDir } from "../support/util/tempDir";
import { formatFigure, measureSeconds, repeat } from "./figure";
import type { Benchmark } from "./run";

/** The downtime of a cutover, the copy of the images, and the inspection of many VMs. The source has SQLite and no hosts. */
export const part: Benchmark = { runs: 1, measure };

const imageMebibytes = 100;

async function measure(runs: number): Promise<readonly string[]> {
  const rounds = await repeat(runs, async () => {
    const remains = new Cleanup();
    return measureRound(remains).finally(() => remains.run());
  });
  const format = (...series: readonly (readonly [string, keyof (typeof rounds)[number]])[]) => {
    const [first, second] = series.map(
      ([name, key]) => [name, rounds.map((round) => round[key])] as const,
    );
    return first && second ? formatFigure("s", first, second) : "";
  };
  return [
    format(["downtime of a cutover with 2 images", "few"], ["a restart of the pod", "restart"]),
    format(["the same with 20 images", "many"], ["with 2", "few"]),
    format(["copy of 20 images", "copy"], ["restic backup and restore", "restic"]),
    format(["inspection of 10,000 VMs", "large"], ["of 1,000", "small"]),
  ];
}

async function measureRound(remains: Cleanup) {
  const directory = createTempDir();
  const source = await SourceServer.boot(remains, [`${directory}:/mnt/images`]);
  await source.runAsRoot(
    "chown oneadmin: /mnt/images && chmod 755 /mnt/images && rm -rf ~oneadmin/datastores/1 && ln -s /mnt/images ~oneadmin/datastores/1",
  );
  await source.start();
  const migration = await Migration.create(remains, "migration-bench");
  migration.project.setInput("storage", { size: "5Gi" });
  const inspect = () => measureSeconds(() => migration.succeed("inspect", source.location));
  const cutOver = async (images: number) => {
    await source.run(
      `for n in $(seq ${images}); do head -c ${imageMebibytes}M /dev/urandom >/mnt/images/$n; done`,
    );
    await inspect();
    return migration.expectNoLostWrite(source.address, migration.address, () =>
      migration.succeed("cutover", "--yes"),
    );
  };
  const few = await cutOver(2);
  const restart = await measureRestart(migration);
  await migration.succeed("back", "--yes");
  const many = await cutOver(20);
  const copy = migration.measureBetween("Copying the images", "Testing that");
  await migration.succeed("back", "--yes");
  const restic = await measureRestic(directory);
  await source.run("onevm create --name first --cpu 1 --memory 64 --hold");
  const inspectVms = async (count: number) => {
    const copies = `WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${count - 1})
      INSERT OR IGNORE INTO vm_pool (oid, name, body, state, lcm_state) SELECT i, name, body, state, lcm_state FROM n, vm_pool WHERE oid = 0`;
    await source.run(`sqlite3 -cmd '.timeout 60000' ~/one.db "${copies}"`);
    return inspect();
  };
  return {
    few,
    restart,
    many,
    copy,
    restic,
    small: await inspectVms(1000),
    large: await inspectVms(10_000),
  };
}

async function measureRestart({ name, address }: Migration): Promise<number> {
  const writers = new Writers({ address, password });
  await writers.start();
  const start = Date.now();
  try {
    await kubectl(["-n", name, "delete", "pod", `${name}-0`]);
    await writers.advance(2);
  } finally {
    await writers.stop();
  }
  return Math.max(...writers.listPausesSince(start));
}

async function measureRestic(directory: string): Promise<number> {
  const { reference } = await getTestImage();
  const script = `export RESTIC_REPOSITORY=/tmp/repository RESTIC_PASSWORD=bench; restic -q init >&2; start=$(date +%s%3N)
    restic -q backup /images >&2 && restic -q restore latest --target /tmp/restored >&2 && sync -f /tmp && echo $(($(date +%s%3N) - start))`;
  const options = ["--rm", "--volume", `${directory}:/images:ro`, "--entrypoint", "bash"];
  return Number(await docker(["run", ...options, reference, "-ec", script])) / 1000;
}
