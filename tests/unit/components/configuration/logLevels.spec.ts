import { expect } from "chai";
import { listLogSettings } from "../../../../components/configuration/settings";
import type { Services } from "../../../../index";
import { resolveTestSettings } from "../../../support/pulumi/frontEndPod";
import { describeValidation } from "../../../support/validation/problems";

const formatLogSettings = (services: Services): string[] =>
  listLogSettings(resolveTestSettings({ services })).map(
    ({ file, action, path, value }) => `${file} ${action} ${path} ${value as string}`,
  );

const daemons = [
  ["oned", 5, "/etc/one/oned.conf set LOG/DEBUG_LEVEL"],
  ["hem", 3, "/etc/one/onehem-server.conf set :debug_level"],
  ["fireedge", 5, "/etc/one/fireedge-server.conf set debug_level"],
  ["oneflow", 3, "/etc/one/oneflow-server.conf set :log/:level"],
  ["onegate", 3, "/etc/one/onegate-server.conf set :log/:level"],
] as const;

describe("logLevel of a service", () => {
  it("is written to the service's configuration file, unless the service is disabled", () => {
    expect(formatLogSettings({})).to.deep.equal([]);
    expect(formatLogSettings({ hem: { enabled: false, logLevel: 3 } })).to.deep.equal([]);
    for (const [daemon, max, line] of daemons) {
      expect(formatLogSettings({ [daemon]: { logLevel: 0 } })).to.deep.equal([`${line} 0`]);
      expect(formatLogSettings({ [daemon]: { logLevel: max } })).to.deep.equal([`${line} ${max}`]);
    }
  });
});

const settings = [{ file: "/etc/one/oned.conf", path: "/LOG/debug_level", value: "1" }];
describeValidation("log levels", (args) => args, {
  valid: [{ settings, services: { hem: { logLevel: 2 } } }],
  invalid: [
    ...daemons.flatMap(([daemon, max]) =>
      [-1, max + 1, 1.5].map(
        (logLevel) =>
          [
            { services: { [daemon]: { logLevel } } },
            "Invalid",
            `services.${daemon}.logLevel`,
          ] as const,
      ),
    ),
    ...["guacd", "tls", "sshd"].map(
      (daemon) =>
        [
          { services: { [daemon]: { logLevel: 1 } } },
          "UnknownProperty",
          `services.${daemon}.logLevel`,
        ] as const,
    ),
    [{ settings, services: { oned: { logLevel: 2 } } }, "Conflict", "services.oned.logLevel"],
  ],
});
