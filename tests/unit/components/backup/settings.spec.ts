import { expect } from "chai";
import { resolveRetention, retentionOptions } from "../../../../components/backup/retention";
import { hostRule } from "../../../../components/backup/settings";
import { Problems } from "../../../../components/validation/problems";
import type { Retention } from "../../../../index";
import { itDecides, itJudges } from "../../../support/ruleTable";

describe("backups", () => {
  it("are kept by hours, days, weeks and months, or only as the user says", () => {
    const options = (retention?: Retention): string =>
      retentionOptions(resolveRetention(new Problems(), retention));
    expect(options()).to.equal(
      "--keep-last 30 --keep-hourly 48 --keep-daily 14 --keep-weekly 8 --keep-monthly 6",
    );
    expect(options({ keepYearly: 2, keepLast: 1, keepDaily: 0 })).to.equal(
      "--keep-last 1 --keep-yearly 2",
    );
  });
});

itJudges("arguments of backups", (backup) => ({ backup }), {
  refused: [
    [{ schedule: "*/4 * * *" }, 'backup.schedule: "*/4 * * *" '],
    [
      { include: ["images"] },
      'backup.include[0]: "images" can\'t be in a backup; give "datastores"',
    ],
    [{ datastoresSchedule: "daily" }, 'backup.datastoresSchedule: "daily" '],
    [{ host: "/" }, 'backup.host: "/" is'],
    [{ password: "canary of 3 words" }, "backup.password: the value (not shown)"],
    [
      { retention: { keepForever: 1 } },
      "backup.retention.keepForever: isn't a property; leave it out",
    ],
    [{ retention: { keepLast: 1.5 } }, "retention.keepLast: 1.5 is not a number of backups; give"],
    [{ retention: { keepDaily: -1, keepLast: 1 } }, "keepDaily: -1 is not a number of backups"],
    [{ retention: {} }, "backup.retention: {} would keep no backup at all; give"],
    [{ retention: { keepLast: 0 } }, 'retention: {"keepLast":0} would keep no backup at all; give'],
  ],
});

itDecides("a name for backups", hostRule, {
  allowed: ["one", "cloud/one", "Prod_1.example-net"],
  refused: ["", "/one", "one/", "a b", "a,b", 'a"b'],
});
