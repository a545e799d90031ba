import { expect } from "chai";
import { openSettings } from "../../../../components/configuration/logLevels";
import { settingLine } from "../../../../components/configuration/settings";
import type { Services } from "../../../../index";
import { settingsOf } from "../../../support/podParts";
import { itJudges } from "../../../support/ruleTable";

const levels = (services: Services): string[] =>
  openSettings(settingsOf({ services })).map((setting) =>
    settingLine(setting, typeof setting.value === "string" ? setting.value : undefined),
  );

const roles = [
  ["oned", 5, "/etc/one/oned.conf set LOG/DEBUG_LEVEL"],
  ["hem", 3, "/etc/one/onehem-server.conf set :debug_level"],
  ["fireedge", 5, "/etc/one/fireedge-server.conf set debug_level"],
  ["oneflow", 3, "/etc/one/oneflow-server.conf set :log/:level"],
  ["onegate", 3, "/etc/one/onegate-server.conf set :log/:level"],
] as const;

describe("the level of a role's log", () => {
  it("is written where OpenNebula reads it, unless the role doesn't run", () => {
    expect(levels({})).to.deep.equal([]);
    expect(levels({ hem: { enabled: false, logLevel: 3 } })).to.deep.equal([]);
    for (const [role, most, line] of roles) {
      expect(levels({ [role]: { logLevel: 0 } })).to.deep.equal([`${line} 0`]);
      expect(levels({ [role]: { logLevel: most } })).to.deep.equal([`${line} ${most}`]);
    }
  });
});

const settings = [{ file: "/etc/one/oned.conf", path: "/LOG/debug_level", value: "1" }];
itJudges("level of a log", (args) => args, {
  allowed: [{ settings, services: { hem: { logLevel: 2 } } }],
  refused: [
    ...roles.flatMap(([role, most, line]) =>
      [-1, most + 1, 1.5].map(
        (logLevel) =>
          [
            { services: { [role]: { logLevel } } },
            `${role}.logLevel: ${logLevel} is not a level of ${line.split(" ")[0] ?? ""}; give a whole number from 0 to ${most}.`,
          ] as const,
      ),
    ),
    ...["guacd", "tls", "sshd", "sshAgent"].map(
      (role) => [{ services: { [role]: { logLevel: 1 } } }, `services.${role}.logLevel`] as const,
    ),
    [{ settings, services: { oned: { logLevel: 2 } } }, "is also set by `settings[0]`; remove one"],
  ],
});
