import { expect } from "chai";
import {
  scheduleRule,
  getMaxIntervalSeconds,
  spreadSchedule,
} from "../../../../components/kubernetes/schedule";
import { resolveOutput } from "../../../support/pulumi/sdkInternals";
import { describeRule } from "../../../support/validation/ruleCases";

const [minute, hour, day] = [60, 3600, 86_400];

/** Schedules that Kubernetes accepts, with the longest interval between two runs. */
const schedules: Readonly<Record<string, number | undefined>> = {
  "*/4 * * * *": 4 * minute,
  "3/4 * * * *": 4 * minute,
  "10/20 * * * *": 20 * minute,
  "*/100 * * * *": hour,
  "0 3 * * *": day,
  "000 03 * * *": day,
  "0,30 8-18/2 1 JAN-jun mon,Fri": 16_119_000,
  "0 0 */2 * 1": 2 * day,
  "0 0 ? * mon-fri": 3 * day,
  "5 4 ? * 0": 7 * day,
  "0 0 29 2 *": (8 * 365 + 1) * day,
  "0 0 31 2 *": undefined,
  "@hourly": hour,
  "@daily": day,
  "@every 1h30m": 90 * minute,
};

describeRule("a schedule", scheduleRule, {
  allowed: Object.keys(schedules),
  refused: [
    "",
    "* * * *",
    "* * * * * *",
    "60 * * * *",
    "* 24 * * *",
    "* * 0 * *",
    "* * * 13 *",
    "* * * * 7",
    "*/0 * * * *",
    "30-10 * * * *",
    "1-2-3 * * * *",
    "1/2/3 * * * *",
    "* * * mon *",
    "every day",
    "@often",
    "TZ=UTC * * * * *",
    "*,, * * * *",
    "1/ * * * *",
    "@every",
    "@every day",
    "@every 0s",
    "-5 * * * *",
    "5- * * * *",
    "1.5 * * * *",
  ],
});

describe("the longest interval between two runs", () => {
  for (const [schedule, seconds] of Object.entries(schedules)) {
    it(`of ${schedule} is ${seconds ?? "undefined"}`, () => {
      expect(getMaxIntervalSeconds(schedule)).to.equal(seconds);
    });
  }
});

describe("the default schedule", () => {
  const names = Array.from({ length: 50 }, (_, index) => `clouds/one${index}`);

  for (const [schedule, minutes, seconds] of [
    ["H/4 * * * *", /^[0-3]-59\/4 \* \* \* \*$/, 4 * minute],
    ["H 3 * * *", /^[1-5]?[0-9] 3 \* \* \*$/, day],
  ] as const) {
    it(`${schedule} gets its minute from a hash of the front-end's name`, async () => {
      const results = await Promise.all(
        names.map((name) => resolveOutput(spreadSchedule(schedule, name))),
      );
      for (const result of results) expect(result).to.match(minutes);
      for (const result of [schedule, ...new Set(results)].slice(0, 4)) {
        expect(getMaxIntervalSeconds(result)).to.equal(seconds);
      }
      expect(new Set(results).size).to.be.greaterThan(3);
      expect(await resolveOutput(spreadSchedule(schedule, names[0] ?? ""))).to.equal(results[0]);
    });
  }

  it("doesn't affect user-supplied schedules, which can't use H", () => {
    expect(spreadSchedule("*/4 * * * *", "clouds/one")).to.equal("*/4 * * * *");
    expect(scheduleRule("H/4 * * * *")).to.contain("is not a valid CronJob schedule");
  });
});
