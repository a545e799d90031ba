import { expect } from "chai";
import { backupLines } from "../../../../../cli/commands/backup/command";

const made = {
  name: "one",
  namespace: "cloud",
  job: "one-backup-1",
  reason: undefined,
  backup: {},
};

const place = { snapshot: "0a1b2c3d", time: "2026-01-01T00:00:00Z" };

describe("the line of a backup", () => {
  for (const [more, line] of [
    [
      { backup: { ...place, size: 3 * 2 ** 20, added: 2 ** 19 } },
      "one: backup 0a1b2c3d of 2026-01-01T00:00:00Z, 3.0 MiB in total, 0.5 MiB new\n",
    ],
    [{}, "one: the Job one-backup-1 made a backup.\n"],
    [
      { reason: "the repository is full." },
      "one: the backup failed: the repository is full. See kubectl -n cloud logs job/one-backup-1.\n",
    ],
  ] as const) {
    it(line.trim(), () => {
      expect(backupLines([{ ...made, ...more }])).to.equal(line);
    });
  }
});
